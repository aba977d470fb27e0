package io.balsa.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Flow control of one follower (FC), and its invariants under arbitrary responses (rp07). */
class ProgressTest {
  private static final RaftOptions OPTIONS =
      new RaftOptions(10, 3, 100, 3, 1000, 1 << 16, false, false);

  @Test
  void sendsOneProbeAtATime() {
    Progress p = new Progress(OPTIONS, 5);
    assertThat(p.hasRoom()).isTrue();
    p.sentAndWaits(0);
    assertThat(p.hasRoom()).isFalse();
    p.matched(6, 0, 1);
    assertThat(p.hasRoom()).isTrue();
    assertThat(p.isStreaming()).isTrue();
    assertThat(p.nextIndex()).isEqualTo(7);
  }

  @Test
  void limitsMessagesInFlight() {
    Progress p = streaming();
    for (int i = 1; i <= 3; i++) {
      assertThat(p.hasRoom()).isTrue();
      p.sent(i, 10, 0);
    }
    assertThat(p.hasRoom()).isFalse();
    p.matched(2, 0, 1);
    p.sent(4, 10, 1);
    p.sent(5, 10, 1);
    assertThat(p.hasRoom()).isFalse();
  }

  @Test
  void limitsBytesInFlightButAllowsOneLargeMessage() {
    Progress p = streaming();
    p.sent(1, 1000, 0);
    assertThat(p.hasRoom()).isFalse();
    p.matched(1, 0, 0);
    assertThat(p.hasRoom()).isTrue();
    p.sent(2, 5000, 0); // larger than the window, and alone in it
    assertThat(p.hasRoom()).isFalse();
    p.matched(2, 0, 0);
    assertThat(p.hasRoom()).isTrue();
  }

  @Test
  void rp13_hasNothingInFlightWhenAllIsAcknowledged() {
    Progress p = streaming();
    long last = 0;
    for (int i = 0; i < 100_000; i++) {
      p.sent(++last, 400, i);
      p.sent(++last, 400, i);
      p.matched(i % 3 == 0 ? last - 1 : last, 0, i);
      p.matched(last, 0, i);
      if (i % 7 == 0) {
        p.sent(++last, 900, i);
        p.lost();
        p.matched(last - 1, 0, i);
        last--;
        p.sentAndWaits(i);
        p.matched(++last, 0, i);
      }
      assertThat(p.hasRoom()).isTrue();
      assertThat(isStuck(p, i + 1000)).isFalse();
    }
  }

  @Test
  void resendsOverdueMessages() {
    Progress p = new Progress(OPTIONS, 5);
    assertThat(isStuck(p, 100)).isFalse();
    p.sentAndWaits(100);
    assertThat(isStuck(p, 105)).isFalse();
    assertThat(isStuck(p, 106)).isTrue();
    p.matched(5, 0, 106);
    p.sentAndWaits(106);
    assertThat(isStuck(p, 117)).isFalse(); // twice the previous timeout
    p.matched(6, 0, 107);
    p.sent(7, 1, 107);
    assertThat(isStuck(p, 116)).isFalse();
    assertThat(isStuck(p, 117)).isTrue();
  }

  private static boolean isStuck(Progress p, long now) {
    boolean hadRoom = p.hasRoom();
    long next = p.nextIndex();
    p.expireOverdue(now, 6, 10);
    return p.nextIndex() < next || (!hadRoom && p.hasRoom());
  }

  /**
   * A link that takes some ticks for each message, in order, and a follower that pauses once. If
   * every late message were taken for lost, most entries would be sent repeatedly without an end.
   */
  @ParameterizedTest
  @CsvSource({"5,true", "20,true", "30,true", "60,true", "100,true", "30,false", "100,false"})
  void rp12_doesNotFloodSlowLinkWithRepetitions(int ticksForMessage, boolean knowsSizes) {
    Progress p = new Progress(new RaftOptions(50, 5, 100, 8, 1000, 1 << 16, false, false), 1);
    p.matched(0, 0, 0);
    Deque<Long> link = new ArrayDeque<>();
    int sent = 0;
    for (int now = 0; now < 1000 * ticksForMessage; now++) {
      if (now % ticksForMessage == 0 && !link.isEmpty() && (now < 1000 || now > 1100)) {
        p.matched(Math.max(p.matchIndex(), link.remove()), 0, now);
      }
      if (now % 10 == 0 && p.repeatsTail(now, 10)) {
        link.add(p.nextIndex() - 1);
        sent++;
      }
      p.expireOverdue(now, 10, 50);
      while (p.hasRoom()) {
        link.add(p.nextIndex());
        sent++;
        if (p.isStreaming() && knowsSizes) {
          p.sent(p.nextIndex(), 1, now);
        } else {
          p.sentAndWaits(now);
        }
      }
    }
    assertThat(sent - p.matchIndex()).as("sent more than once").isBetween(1L, 100L);
    assertThat(p.matchIndex()).isGreaterThan(800);
  }

  @Test
  void ignoresRejectionsOfEarlierProbes() {
    Progress p = new Progress(OPTIONS, 9);
    assertThat(p.isRejectedBy(8)).isTrue();
    assertThat(p.isRejectedBy(7)).isFalse();
    p.probe(4);
    assertThat(p.isRejectedBy(8)).isFalse(); // BT06: settled long ago
    p.matched(5, 0, 0);
    assertThat(p.isRejectedBy(5)).isFalse();
    assertThat(p.isRejectedBy(6)).isTrue();
  }

  @Test
  void rp07_matchIndexNeverFalls() {
    for (long seed = 0; seed < 2000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      long last = 1 + random.nextInt(20);
      Progress p = new Progress(OPTIONS, last);
      long match = 0;
      for (int i = 0; i < 200; i++) {
        long index = random.nextLong(last + 1);
        switch (random.nextInt(6)) {
          case 0 -> p.matched(index, 0, i);
          case 1 -> {
            if (p.isRejectedBy(index)) {
              p.probe(random.nextLong(index) + 1);
            }
          }
          case 2 -> {
            if (p.hasRoom() && p.nextIndex() <= last && p.isStreaming()) {
              p.sent(p.nextIndex() + random.nextLong(last - p.nextIndex() + 1), 50, i);
            } else if (p.hasRoom()) {
              p.sentAndWaits(i);
            }
          }
          case 3 -> last++;
          case 4 -> p.lost();
          default -> p.acked(index, 0);
        }
        assertThat(p.nextIndex()).as("seed %s", seed).isBetween(p.matchIndex() + 1, last + 1);
        assertThat(p.matchIndex()).isGreaterThanOrEqualTo(match);
        match = p.matchIndex();
      }
    }
  }

  @Test
  void lostMessagesNeedNoRoom() {
    Progress p = streaming();
    p.sent(1, 900, 0);
    p.lost();
    p.sentAndWaits(0);
    p.matched(1, 0, 1);
    p.sent(2, 900, 1);
    assertThat(p.hasRoom()).isTrue();
  }

  private static Progress streaming() {
    Progress p = new Progress(OPTIONS, 1);
    p.matched(0, 0, 0);
    return p;
  }
}

package io.balsa.raft.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares the log's positions with a model that keeps every entry. */
class LogOutlineTest {
  private static RaftLog empty() {
    return new RaftLog(RecoveredLog.EMPTY, 1 << 16);
  }

  private static RaftLog of(long... terms) {
    RaftLog log = empty();
    for (int i = 0; i < terms.length; i++) {
      log.append(new Entry(terms[i], i + 1, EntryType.COMMAND, new byte[4]));
    }
    return log;
  }

  @Test
  void matchesModelWithAllEntries() {
    for (long seed = 0; seed < 300; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      RaftLog log = empty();
      List<Entry> model = new ArrayList<>();
      long term = 1;
      for (int i = 0; i < 120; i++) {
        if (random.nextInt(6) == 0 && !model.isEmpty()) {
          int keep = model.size() - random.nextInt(model.size());
          model.subList(keep - 1, model.size()).clear();
          log.truncate(keep);
        } else {
          term += random.nextInt(5) == 0 ? 1 : 0;
          byte[] data = new byte[random.nextInt(20)];
          Entry entry = new Entry(term, model.size() + 1, EntryType.COMMAND, data);
          model.add(entry);
          log.append(entry);
        }
        assertThat(log.lastIndex()).isEqualTo(model.size());
        for (int index = 1; index <= model.size(); index++) {
          assertThat(log.termAt(index)).isEqualTo(model.get(index - 1).term());
        }
        long at = random.nextInt(model.size() + 3);
        long other = random.nextLong(term + 2);
        assertThat(log.lastPossibleMatch(new LogPosition(other, at)).index())
            .isEqualTo(modelMatch(model, other, at));
        checkSizes(log, model, random);
      }
    }
  }

  private static long modelMatch(List<Entry> model, long term, long index) {
    long i = Math.min(index, model.size());
    while (i > 0 && model.get((int) i - 1).term() > term) {
      i--;
    }
    return i;
  }

  private static void checkSizes(RaftLog log, List<Entry> model, SplittableRandom random) {
    if (model.isEmpty() || !log.sizes().knows(1)) {
      return;
    }
    int first = 1 + random.nextInt(model.size());
    long limit = random.nextInt(400);
    long bytes = 0;
    int last = first - 1;
    while (last < model.size() && bytes + model.get(last).size() <= limit) {
      bytes += model.get(last++).size();
    }
    long expected = Math.max(first, last);
    assertThat(log.sizes().lastWithin(first, limit)).isEqualTo(expected);
    if (last >= first) {
      assertThat(log.sizes().bytes(first, last)).isEqualTo(bytes);
    }
  }

  @Test
  void knowsSizesOfLatestEntries() {
    RaftLog log = empty();
    int count = 70_000;
    for (int i = 1; i <= count; i++) {
      log.append(new Entry(1, i, EntryType.COMMAND, new byte[i % 3]));
    }
    assertThat(log.sizes().knows(1)).isFalse();
    assertThat(log.sizes().knows(count - 60_000)).isTrue();
    assertThat(log.sizes().bytes(count - 2, count)).isEqualTo(3 * 64 + 3);
    assertThat(log.sizes().knownBytesAfter(count - 3)).isEqualTo(3 * 64 + 3);
    assertThat(log.sizes().knownBytesAfter(0)).isEqualTo(65_535 * 65);
    log.truncate(100);
    assertThat(log.sizes().knows(99)).isFalse();
    log.append(new Entry(2, 100, EntryType.COMMAND, new byte[8]));
    assertThat(log.sizes().knows(100)).isTrue();
    assertThat(log.sizes().bytes(100, 100)).isEqualTo(72);
    assertThat(log.sizes().knownBytesAfter(0)).isEqualTo(72);
    assertThat(log.sizes().knownBytesAfter(100)).isZero();
  }

  @Test
  void bt01_skipsWholeTerms() {
    RaftLog leader = of(1, 2, 2, 4, 4, 4, 4);
    RaftLog follower = of(1, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3);
    LogPosition hint = follower.lastPossibleMatch(leader.last());
    assertThat(hint).isEqualTo(new LogPosition(3, 7));
    assertThat(leader.lastPossibleMatch(hint)).isEqualTo(new LogPosition(2, 3));
  }

  @Test
  void bt03_hintSkipsLaterTermsOfFollower() {
    RaftLog leader = of(1, 1, 1, 1);
    RaftLog follower = of(1, 2, 2, 4);
    LogPosition hint = follower.lastPossibleMatch(leader.last());
    assertThat(hint).isEqualTo(new LogPosition(1, 1));
  }

  @Test
  void refusesInvalidLogOperations() {
    RaftLog log = of(1, 1, 2);
    log.commit(2);
    assertThatThrownBy(() -> log.truncate(2)).hasMessageContaining("index 2 is committed");
    assertThatThrownBy(() -> log.commit(1)).hasMessageContaining("index 2 is committed");
    assertThatThrownBy(() -> log.commit(4)).hasMessageContaining("index 2 is committed");
    assertThatThrownBy(() -> log.termAt(4)).hasMessageContaining("a log from 0@0 to 3");
    assertThatThrownBy(() -> log.append(Entry.noOp(2, 5))).hasMessageContaining("to 3");
  }
}

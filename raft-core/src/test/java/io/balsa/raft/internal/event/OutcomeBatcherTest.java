package io.balsa.raft.internal.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.fakes.KeptPackets;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutcomeBatcherTest {
  private static final NodeId ORIGIN = new NodeId("n2");
  private static final int COMMAND_BYTES = 2000;
  private static final Limits LIMITS =
      new Limits(1 << 20, 1 << 20, 1 << 20, 1000, 1, COMMAND_BYTES, 1 << 20, 1 << 20, 1 << 20);

  private final KeptPackets link = new KeptPackets();
  private final OutcomeBatcher outcomes = new OutcomeBatcher(link, LIMITS, new ByteBudget(5000));

  private void executed(int id, int bytes) {
    outcomes.executed(ORIGIN, id, 10 + id, new byte[bytes], 0);
  }

  @Test
  void sendsManyOutcomesInOnePacket() {
    executed(1, 1);
    executed(2, 1);
    assertThat(link.packets).isEmpty();
    outcomes.send();
    outcomes.send();
    assertThat(link.outcomes()).extracting(List::size).containsExactly(2);
  }

  @Test
  void rp21_sendsOutcomesInBatches() {
    executed(1, 400);
    executed(2, 400);
    executed(3, COMMAND_BYTES);
    executed(4, 1);
    executed(5, 1);
    assertThat(link.outcomes())
        .as("sent when a batch is full")
        .extracting(List::size)
        .contains(2, 1);
    outcomes.send();
    assertThat(link.outcomes()).extracting(List::size).containsExactly(2, 1, 2);
    assertThat(link.outcomes().stream().flatMap(List::stream).map(Packet.Outcome::id))
        .containsExactly(1L, 2L, 3L, 4L, 5L);
  }

  @Test
  void rp21_replacesResultThatIsTooLargeByError() {
    executed(1, COMMAND_BYTES + 1);
    outcomes.send();
    Packet.Outcome outcome = link.outcomes().get(0).get(0);
    assertThat(outcome.failure()).isEqualTo(Failure.RESPONSE_LOST);
    assertThat(new String(outcome.response(), StandardCharsets.UTF_8))
        .contains("index 11", "2001 bytes", "2000 bytes", "heap/16");
  }

  @Test
  void sendsAllPartsOfAResultOrNone() {
    link.room = 1;
    outcomes.executed(ORIGIN, 1, 11, new byte[4500], 4500);
    outcomes.executed(ORIGIN, 2, 12, new byte[4500], 4500);
    outcomes.send();
    link.room = Integer.MAX_VALUE;
    outcomes.send();
    outcomes.executed(ORIGIN, 3, 13, new byte[2001], 4500);
    outcomes.send();
    assertThat(link.outcomes().stream().flatMap(List::stream))
        .extracting(Packet.Outcome::id, Packet.Outcome::failure, Packet.Outcome::offset)
        .containsExactly(
            tuple(1L, null, 0L),
            tuple(1L, null, 2000L),
            tuple(1L, null, 4000L),
            tuple(2L, Failure.RESPONSE_LOST, 0L),
            tuple(3L, null, 0L),
            tuple(3L, null, 2000L));
    assertThat(link.outcomes().stream().flatMap(List::stream))
        .filteredOn(outcome -> outcome.failure() != null)
        .allMatch(lost -> new String(lost.response(), StandardCharsets.UTF_8).contains("memory"));
  }

  @Test
  void outcomesWaitForAFullSendQueueWithinTheBudget() {
    for (int first : List.of(1, 4)) {
      link.room = 0;
      for (int id = first; id < first + 3; id++) {
        executed(id, COMMAND_BYTES);
      }
      outcomes.send();
      link.room = Integer.MAX_VALUE;
      outcomes.send();
    }
    assertThat(link.outcomes())
        .extracting(batch -> batch.get(0).id())
        .containsExactly(1L, 2L, 4L, 5L);
    assertThat(outcomes.isEmpty()).isTrue();
  }
}

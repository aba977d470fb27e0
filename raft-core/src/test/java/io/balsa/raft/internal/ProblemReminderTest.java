package io.balsa.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NodeStatus;
import io.balsa.raft.NodeStatus.State;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.monitor.ProblemReminder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemReminderTest {
  private int second;
  private boolean permitsLines = true;
  private final List<Integer> loggedAt = new ArrayList<>();
  private final ProblemReminder reminder =
      new ProblemReminder(
          new EventRecorder(
              "a/n1", () -> Instant.EPOCH, text -> permitsLines && loggedAt.add(second)));

  private void runUntil(int end, State state, String problem) {
    for (; second < end; second++) {
      reminder.check(
          second * 1_000_000_000L, new NodeStatus.Health(state, problem.formatted(second)));
    }
  }

  @Test
  void doublesThePauseUntilTheProblemEnds() {
    runUntil(200, State.BLOCKED, "blocked by 0x%x");
    runUntil(300, State.OK, "");
    runUntil(340, State.BLOCKED, "blocked for %d s");
    assertThat(loggedAt).containsExactly(10, 30, 70, 150, 310, 330);
  }

  @Test
  void logsANewCauseWithinThePause() {
    runUntil(75, State.OK, "slow");
    runUntil(95, State.FAILED, "failed");
    runUntil(140, State.OK, "slow");
    assertThat(loggedAt).containsExactly(10, 30, 70, 80);
  }

  @Test
  void repeatsALineThatTheHostHasSuppressed() {
    permitsLines = false;
    runUntil(75, State.BLOCKED, "blocked");
    permitsLines = true;
    runUntil(140, State.BLOCKED, "blocked");
    assertThat(loggedAt).containsExactly(80);
  }

  @Test
  void ignoresANodeThatWaitsOrIsClosed() {
    runUntil(100, State.WAITING, "waiting");
    runUntil(200, State.CLOSED, "closed");
    assertThat(loggedAt).isEmpty();
  }
}

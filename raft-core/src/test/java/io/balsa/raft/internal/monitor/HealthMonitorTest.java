package io.balsa.raft.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A call of the state machine counts as blocked after 10 ticks. */
class HealthMonitorTest {
  private static final int BLOCKED = 10;

  private long nanos;
  private final EventRecorder events = TestSettings.events();
  private boolean waits;
  private final UserCodeMonitor userCode =
      new UserCodeMonitor(getClass().getClassLoader(), () -> waits);
  private final DiskMonitor disk = TestSettings.disk(() -> nanos);
  private List<Problem> ofTransport = List.of();
  private final HealthMonitor monitor =
      new HealthMonitor(events, userCode, disk, () -> ofTransport, BLOCKED / 2);

  private NodeStatus.Health healthAfter(int ticks) {
    for (int i = 0; i < ticks; i++) {
      nanos += 100_000_000;
      monitor.tick(1);
    }
    return monitor.current();
  }

  @Test
  void nodeIsBlockedUntilStateMachineReturns() {
    userCode.begin("apply", 17);
    assertThat(healthAfter(BLOCKED - 1).state()).isEqualTo(NodeStatus.State.OK);
    assertThat(monitor.canApply()).isTrue();
    NodeStatus.Health blocked = healthAfter(2);
    assertThat(blocked.state()).isEqualTo(NodeStatus.State.BLOCKED);
    assertThat(blocked.problem()).contains("apply at index 17", Thread.currentThread().getName());
    assertThat(monitor.canApply()).as("another node must lead").isFalse();
    userCode.end();
    assertThat(healthAfter(1)).isEqualTo(new NodeStatus.Health(NodeStatus.State.OK, ""));
    assertThat(monitor.canApply()).isTrue();
    assertThat(events.latest()).hasSize(2);
  }

  /** Otherwise, the node would look healthy and do nothing. */
  @Test
  void nodeIsBlockedWhileItsStateMachineGetsNoThread() {
    waits = true;
    assertThat(healthAfter(BLOCKED).problem()).contains("no thread has called the state machine");
    assertThat(monitor.canApply()).as("another node must lead").isFalse();
    waits = false;
    assertThat(healthAfter(1).state()).isEqualTo(NodeStatus.State.OK);
  }

  /** A state machine with much to do always has waiting calls. */
  @Test
  void busyStateMachineIsNotBlocked() {
    waits = true;
    for (int i = 0; i < 2 * BLOCKED; i++) {
      userCode.begin("apply", i);
      userCode.end();
      assertThat(healthAfter(1).state()).isEqualTo(NodeStatus.State.OK);
    }
  }

  @Test
  void suspendedNodeMustNotLead() {
    NodeStatus.Health outdated = new NodeStatus.Health(NodeStatus.State.OUTDATED, "old version");
    monitor.onSuspended(outdated);
    assertThat(healthAfter(1)).isEqualTo(outdated);
    assertThat(monitor.canApply()).isFalse();
    waits = true; // new commands, which this node skips
    healthAfter(2 * BLOCKED);
    assertThat(events.latest()).as("only the first problem").hasSize(1);
  }

  /** Otherwise, {@code balsa status} would name the problem for some more time. */
  @Test
  void reportsTheEndOfALackOfSessions() {
    monitor.set(Condition.SESSIONS_FULL, "too many sessions");
    monitor.set(Condition.SESSIONS_FULL, "");

    assertThat(events.latest()).extracting(NodeEvent::isProblem).containsExactly(true, false);
  }

  /** These problems do not prevent the node from working. */
  @Test
  void namesAllProblemsOfWorkingNode() {
    monitor.set(Condition.SESSIONS_FULL, "too many sessions");
    assertThat(monitor.current().problem()).isEqualTo("SESSIONS_FULL: too many sessions");
    disk.beginWrite();
    for (int i = 0; i < 100; i++) {
      disk.tick(1, false);
    }
    assertThat(monitor.current().conditions()).contains(Condition.DISK);
    monitor.set(Condition.CALLBACKS_BLOCKED, "a callback blocks thread callbacks-1");
    assertThat(monitor.current().problem()).contains("callbacks-1", "disk is slow", "sessions");
    monitor.set(Condition.CALLBACKS_BLOCKED, "a callback blocks thread callbacks-2");
    assertThat(events.latest().toString()).containsOnlyOnce("blocks thread callbacks-");
    ofTransport = List.of(new Problem(Condition.CERTIFICATE, "expires"));
    monitor.tick(1);
    assertThat(monitor.current().warning()).isEqualTo("CERTIFICATE: expires");
    assertThat(monitor.current().problem()).doesNotContain("CERTIFICATE");
    assertThat(monitor.current().state()).isEqualTo(NodeStatus.State.OK);
  }
}

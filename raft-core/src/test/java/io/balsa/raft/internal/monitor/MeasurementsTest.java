package io.balsa.raft.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.request.PendingProposals;
import io.balsa.raft.internal.request.Proposal;
import io.balsa.raft.internal.request.ReadRequest;
import io.balsa.raft.internal.request.RequestContext;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.internal.value.NodeMetricsRecord.LeaderChangesRecord;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeMetrics;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The election timeout is one second. */
class MeasurementsTest {
  private final EventRecorder events = TestSettings.events();
  private final ByteBudget budget = new ByteBudget(1 << 20);
  private long millis;
  private final Measurements measurements =
      new Measurements(events, Duration.ofSeconds(1), () -> millis * 1_000_000);

  private final RequestContext context =
      new RequestContext(budget, new LongAccumulator(Math::max, 0), Runnable::run, measurements);

  private Proposal command() {
    return new Proposal(EntryType.COMMAND, new byte[1], context, 0);
  }

  private List<String> texts() {
    return events.latest().stream().map(NodeEvent::text).toList();
  }

  /** Appends a command, and lets it make progress at the given times. */
  private Proposal commit(long appendedAt, long syncedAt, long committedAt) {
    PendingProposals pending = new PendingProposals();
    Proposal command = command();
    pending.add(new LogPosition(1, 17), List.of(command), appendedAt * 1_000_000);
    if (syncedAt <= committedAt) {
      pending.advance(17, 16, syncedAt * 1_000_000);
    }
    pending.advance(16, 17, committedAt * 1_000_000);
    pending.advance(17, 17, Math.max(syncedAt, committedAt) * 1_000_000);
    return command;
  }

  @Test
  void slowCommandIsReportedWithItsTimes() {
    measurements.onReady();
    Proposal command = commit(12, 1912, 2312);
    millis = 2340;
    measurements.executed(true, command.startedAt, command.times, 17, measurements.now());
    assertThat(events.latest().get(0).kind()).isEqualTo(NodeEvent.Kind.SLOW_REQUEST);
    assertThat(texts())
        .containsExactly(
            "the command at index 17 took 2340 ms: queue 12 ms, disk 1900 ms, other nodes 400 ms,"
                + " state machine 28 ms");
  }

  /** The command is durable on a quorum without this node. */
  @Test
  void diskTimeEndsWithCommit() {
    measurements.onReady();
    Proposal command = commit(0, 5000, 600);
    millis = 700;
    measurements.executed(true, command.startedAt, command.times, 17, measurements.now());
    assertThat(texts().get(0)).endsWith("disk 600 ms, other nodes 0 ms, state machine 100 ms");
  }

  @Test
  void onlySlowRequestsAreReported() {
    measurements.onReady();
    Proposal command = commit(1, 2, 3);
    millis = 500;
    measurements.executed(true, command.startedAt, command.times, 17, measurements.now());
    measurements.executedBy(new NodeId("n2"), command.startedAt, 17);
    measurements.completedRead(measurements.read, 0, 17);
    measurements.resumed(500_000_000);
    assertThat(texts()).isEmpty();
    millis = 501;
    measurements.executedBy(new NodeId("n2"), command.startedAt, 17);
    measurements.resumed(501_000_000);
    assertThat(texts())
        .containsExactly(
            "the command at index 17 took 501 ms, forwarded to leader n2",
            "this node was paused for 501 ms. Check the garbage collection of the process, and the"
                + " load of the machine");
  }

  @Test
  void reportsAreLimited() {
    measurements.onReady();
    millis = 1000;
    for (int i = 0; i < 100; i++) {
      measurements.completedRead(measurements.read, 0, 17);
    }
    millis = 10_999;
    measurements.completedRead(measurements.read, 0, 18);
    millis = 11_000;
    measurements.completedRead(measurements.read, 0, 19);
    millis = 21_000;
    measurements.completedRead(measurements.read, 0, 20);
    assertThat(texts())
        .containsExactly(
            "a read at index 17 took 1000 ms",
            "a read at index 19 took 11000 ms",
            "a read at index 20 took 21000 ms");
    assertThat(measurements.read().slowRequests()).isEqualTo(103);
  }

  @Test
  void slowRequestsHideNoFailure() {
    measurements.onReady();
    millis = 1000;
    measurements.completedRead(measurements.read, 0, 17);
    measurements.refused("overloaded");
    assertThat(texts()).hasSize(2);
  }

  @Test
  void commandIsMeasuredInEachPart() {
    Proposal command = commit(10, 15, 30);
    millis = 70;
    measurements.executed(true, command.startedAt, command.times, 17, measurements.now());
    NodeMetrics metrics = measurements.read();
    assertThat(metrics.queue().total()).isEqualTo(Duration.ofMillis(10));
    assertThat(metrics.replication().total()).isEqualTo(Duration.ofMillis(20));
    assertThat(metrics.apply().total()).isEqualTo(Duration.ofMillis(40));
    assertThat(metrics.commit().total()).isEqualTo(Duration.ofMillis(70));
  }

  @Test
  void measuresEachKindOfRead() {
    Supplier<Integer> query = () -> 1;
    new ReadRequest.Linearizable<>(query, context, 0).execute(1);
    new ReadRequest.When<>("topic", query, context, 0).execute(1);
    new ReadRequest.ByLease<>(query, context, 0).execute(1);
    new ReadRequest.After<>(1, query, context, 0).execute(1);
    NodeMetrics metrics = measurements.read();
    assertThat(metrics.read().count()).isEqualTo(2);
    assertThat(metrics.leaseRead().count()).isEqualTo(1);
    assertThat(metrics.staleRead().count()).isZero();
    assertThat(metrics.readAfter().count()).isEqualTo(1);
    assertThat(metrics.read().plus(metrics.leaseRead()).count()).isEqualTo(3);
  }

  @Test
  void newLeaderCountsFirstReason() {
    measurements.foundLeader(true);
    measurements.lostLeader(LeaderLoss.CONNECTION);
    measurements.lostLeader(LeaderLoss.SILENCE);
    measurements.foundLeader(true);
    measurements.lostLeader(LeaderLoss.SILENCE);
    measurements.foundLeader(false); // another node counts this change
    measurements.roleChanged(Role.FOLLOWER, Role.CANDIDATE);
    measurements.lostLeader(LeaderLoss.SILENCE);
    measurements.foundLeader(true);
    measurements.foundLeader(true); // the only voter replaces another leader in a single step
    assertThat(measurements.read().leaderChanges()).isEqualTo(new LeaderChangesRecord(1, 1, 1, 1));
  }

  @Test
  void countsElectionsAndRefusals() {
    measurements.roleChanged(Role.FOLLOWER, Role.PRE_CANDIDATE);
    measurements.roleChanged(Role.PRE_CANDIDATE, Role.CANDIDATE);
    measurements.roleChanged(Role.CANDIDATE, Role.LEADER);
    measurements.roleChanged(Role.LEADER, Role.FOLLOWER);
    measurements.roleChanged(Role.FOLLOWER, Role.CANDIDATE); // after a leadership transfer
    measurements.refused("overloaded");
    measurements.failed("the leader is overloaded"); // the leader counts it
    NodeMetrics metrics = measurements.read();
    assertThat(metrics.elections()).isEqualTo(2);
    assertThat(metrics.rejectedRequests()).isEqualTo(1);
    assertThat(texts()).containsExactly("a request failed: overloaded");
  }

  @Test
  void waitForTheStartIsNotSlow() {
    millis = 1000;
    measurements.completedRead(measurements.read, 0, 2);
    measurements.onReady();
    measurements.completedRead(measurements.read, 0, 2);
    assertThat(texts()).isEmpty();
    assertThat(measurements.read().slowRequests()).isZero();
  }
}

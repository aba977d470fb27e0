package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.explain.ClusterHistory;
import io.balsa.raft.cli.explain.Explanation;
import io.balsa.raft.cli.explain.LeaderChange;
import io.balsa.raft.cli.explain.SlowRequest;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The command {@code balsa explain} names the fault that the simulator injected. The clocks of the
 * nodes differ by minutes.
 */
@Tag("slow")
class ExplanationsTest {
  private static final long SECOND = RunParameters.SECOND;
  private static final int SEEDS = 3;

  /**
   * Faults of a leader, and a pattern in the explanation of its replacement. A leader that is
   * closed transfers its leadership, unless the followers lack entries.
   */
  enum LeaderFault {
    KILLED(
        (cluster, leader) -> {
          cluster.advance(RunParameters.MILLI / 2); // the followers have forwarded their requests
          leader.stayDown();
        },
        "%s does not respond now: connection refused"),
    RESTARTED(
        (cluster, leader) -> {
          leader.kill();
          cluster.timeline().after(5 * SECOND, leader::start);
        },
        "The process of %s ended, and has started again"),
    CLOSED(
        (cluster, leader) -> {
          leader.stop();
          cluster.timeline().after(5 * SECOND, leader::start);
        },
        "process of %s ended, and has started again"),
    PAUSED(
        (cluster, leader) -> leader.process().pauseUntil(cluster.timeline().now() + 4 * SECOND),
        "%s reported: this node was paused for"),
    DISK_STALLED(
        (cluster, leader) -> leader.process().stallDiskUntil(cluster.timeline().now() + 9 * SECOND),
        "%s (reported: the disk is slow|.*: its disk has not finished a save)"),
    /** The next leader can be elected before the former one notices the missing quorum. */
    MUTE(
        (cluster, leader) ->
            cluster
                .hosts()
                .forEach(host ->
                    cluster
                        .network()
                        .silence(leader.id(), host.id(), cluster.timeline().now() + 9 * SECOND)),
        "%s (became follower in term 2: no quorum responded|reported no problem. Check the network)");

    private final BiConsumer<SimulatedCluster<?>, SimulatedHost<?>> injection;
    private final String answer;

    LeaderFault(BiConsumer<SimulatedCluster<?>, SimulatedHost<?>> injection, String answer) {
      this.injection = injection;
      this.answer = answer;
    }
  }

  private static ClusterHistory history(SimulatedCluster<Registers.Machine> cluster) {
    Map<NodeId, NodeStatus> nodes = new TreeMap<>();
    Map<NodeId, List<NodeEvent>> events = new TreeMap<>();
    Map<NodeId, String> missing = new TreeMap<>();
    for (SimulatedHost<Registers.Machine> host : cluster.hosts()) {
      if (host.isUp()) {
        nodes.put(host.id(), host.process().node().status());
        events.put(host.id(), host.process().node().events());
      } else {
        missing.put(host.id(), "connection refused");
      }
    }
    return new ClusterHistory(nodes, events, missing);
  }

  /** Replaces the leader while it has commands that are not committed. */
  private static ClusterHistory replaceLeader(LeaderFault fault, long seed) {
    return history(clusterWithNewLeader(fault, seed));
  }

  private static SimulatedCluster<Registers.Machine> clusterWithNewLeader(
      LeaderFault fault, long seed) {
    SimulatedCluster<Registers.Machine> cluster =
        new SimulatedCluster<>(
            new SimulationSettings<>(new Registers(false), FileStorage::open, CodecRoundTrip::of),
            seed,
            GreyFailuresTest.parameters(3, 10_000_000),
            null);
    cluster.hosts().forEach(SimulatedHost::start);
    cluster.advance(3 * SECOND);
    SimulatedHost<Registers.Machine> leader =
        cluster.hosts().stream().filter(SimulatedHost::leads).findFirst().orElseThrow();
    for (int i = 0; i < 20; i++) {
      cluster.hosts().forEach(host -> cluster.clients().sendOnce(host.process()));
    }
    fault.injection.accept(cluster, leader);
    for (int second = 0; second < 15; second++) { // an idle cluster would quiesce
      cluster.hosts().stream()
          .filter(host -> host.isUp() && host != leader)
          .forEach(host -> cluster.clients().sendOnce(host.process()));
      cluster.advance(SECOND);
    }
    assertThat(cluster.failure()).isNull();
    return cluster;
  }

  @ParameterizedTest
  @EnumSource
  void namesTheFaultOfTheFormerLeader(LeaderFault fault) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      ClusterHistory history = replaceLeader(fault, seed);
      long term = history.leaders().lastKey();
      NodeId former = history.leaders().lowerEntry(term).getValue();
      Explanation explanation = LeaderChange.explain(history, term);
      assertThat(explanation.answer()).containsPattern(fault.answer.formatted(former));
      assertThat(explanation.evidence())
          .extracting(Explanation.Evidence::text)
          .anyMatch(text -> text.startsWith("became leader in term " + term));
    }
  }

  /** The former leader knew its successor before it stopped, so another fault came first. */
  @Test
  void doesNotBlameLaterRestart() {
    SimulatedCluster<Registers.Machine> cluster = clusterWithNewLeader(LeaderFault.PAUSED, 1);
    NodeId former = history(cluster).leaders().firstEntry().getValue();
    for (SimulatedHost<Registers.Machine> host : cluster.hosts()) {
      if (host.id().equals(former)) {
        host.kill();
        host.start();
      }
    }
    cluster.advance(5 * SECOND);
    ClusterHistory history = history(cluster);
    assertThat(LeaderChange.explain(history, history.leaders().lastKey()).answer())
        .contains("has lost its events in a later restart");
  }

  /** The events of a killed leader are lost, and with them the places of its commands. */
  @Test
  void saysWhichOutcomesTheEventsDoNotShow() {
    assertThat(SlowRequest.latest(replaceLeader(LeaderFault.KILLED, 1)))
        .extracting(Explanation::answer)
        .anyMatch(answer -> answer.contains("do not show the outcome"));
  }

  /** A mute leader cannot copy its commands. A leader with a hanging disk can. */
  @ParameterizedTest
  @CsvSource({"MUTE, never executed", "DISK_STALLED, : executed"})
  void tellsWhetherUnfinishedCommandsWereExecuted(LeaderFault fault, String outcome) {
    List<String> answers =
        LongStream.rangeClosed(1, SEEDS)
            .mapToObj(seed -> SlowRequest.latest(replaceLeader(fault, seed)))
            .flatMap(List::stream)
            .map(Explanation::answer)
            .filter(answer -> answer.startsWith("The commands"))
            .toList();
    assertThat(answers).isNotEmpty().allMatch(answer -> answer.contains(outcome));
  }
}

package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.status.NodeStatus.State;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * With one release and no other fault, commands that throw need no operator: each request gets a
 * definite answer, and no node stops. The campaign cannot show that, because its operator helps.
 */
class BugsWithoutFaultsTest {
  private static final int SEEDS = Integer.getInteger("balsa.bugs.seeds", 40);

  @Test
  void eachRequestIsAnsweredAndEachNodeStaysHealthy() {
    SimulationSettings<Registers.Machine> settings =
        new SimulationSettings<>(new Registers(false), FileStorage::open, CodecRoundTrip::of)
            .withBugs();
    int skips = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      RunParameters parameters =
          GreyFailuresTest.parameters(seed % 3 == 0 ? 5 : 3, seed % 2 == 0 ? 1_000 : 10_000_000);
      var cluster = new SimulatedCluster<>(settings, seed, parameters, null);
      if (cluster.bugs().areInEachProcess()) {
        run(cluster, "seed " + seed);
        skips += cluster.counts().skips();
      }
    }
    assertThat(skips).isGreaterThan(SEEDS);
  }

  private static void run(SimulatedCluster<Registers.Machine> cluster, String name) {
    cluster.hosts().forEach(SimulatedHost::start);
    List<?> processes = processes(cluster);
    cluster.advance(5 * RunParameters.SECOND);
    cluster.clients().start();
    cluster.staleReaders().start();
    for (int step = 0; step < 200; step++) {
      if (step == 100) {
        cluster.clients().stopRequests();
        cluster.staleReaders().stop();
      }
      cluster.advance(RunParameters.SECOND / 10);
      assertThat(cluster.failure()).as(name).isNull();
      assertThat(cluster.hosts())
          .as(name)
          .extracting(host -> host.process().node().status().health().state())
          .containsOnly(State.OK);
    }
    assertThat(processes(cluster)).as(name).isEqualTo(processes);
    assertThat(cluster.clients().responseCount())
        .as(name)
        .isEqualTo(cluster.clients().requestCount());
    assertThat(cluster.staleReaders().pendingReads()).as(name).isEmpty();
    cluster.clients().checkHistory();
    cluster.hosts().forEach(SimulatedHost::stop);
    cluster.advance(RunParameters.SECOND);
    assertThat(cluster.failure()).as(name).isNull();
  }

  private static List<?> processes(SimulatedCluster<?> cluster) {
    return cluster.hosts().stream().map(SimulatedHost::process).toList();
  }
}

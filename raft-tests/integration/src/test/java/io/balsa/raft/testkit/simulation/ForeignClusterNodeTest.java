package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends messages of another cluster's node to this cluster. */
@Tag("slow")
class ForeignClusterNodeTest {
  private static final long LONG = 20 * RunParameters.SECOND;

  /** Returns all decisions of a cluster, with or without a foreign node. */
  private static List<String> decisions(long seed, String foreignNode) {
    SimulationSettings<Registers.Machine> setting =
        new SimulationSettings<>(new Registers(false), FileStorage::open, CodecRoundTrip::of);
    RunParameters parameters = RunParameters.draw(new SplittableRandom(seed)).withoutFaults();
    List<String> decisions = new ArrayList<>();
    SimulatedCluster<Registers.Machine> cluster =
        new SimulatedCluster<>(setting, seed, parameters, decisions::add);
    cluster.startAll();
    cluster.clients().start();
    if (foreignNode != null) {
      var ownRandom = new SplittableRandom(7);
      new ForeignClusterNode<>(cluster, new NodeId(foreignNode), ownRandom, LONG).sendMessages();
    }
    cluster.advance(LONG);
    assertThat(cluster.failure()).isNull();
    assertThat(cluster.counts().refusals() > 0).isEqualTo(foreignNode != null);
    cluster.hosts().forEach(SimulatedHost::kill);
    return decisions;
  }

  @ParameterizedTest
  @CsvSource({"1, n1", "2, n1", "3, foreigner", "4, foreigner"})
  void cm18_ignoresMessagesOfAnotherCluster(long seed, String name) {
    List<String> undisturbed = decisions(seed, null);
    assertThat(undisturbed).hasSizeGreaterThan(100);
    assertThat(decisions(seed, name)).isEqualTo(undisturbed);
  }

  /** Until its first turn, a restarted creator does not report that it waits for its members. */
  @Test
  void sparesAnUnfinishedCreationAfterARestart() {
    SimulatedCluster<?> cluster = withSeveralHosts();
    SimulatedHost<?> creator = cluster.hosts().get(0);
    creator.start();
    cluster.advance(RunParameters.SECOND);
    UUID created = creator.process().node().status().configuration().clusterId();
    creator.kill();
    creator.start();
    for (int seed = 0; seed < 20; seed++) { // each picks a random host
      new ForeignClusterNode<>(cluster, new NodeId("n2"), new SplittableRandom(seed), 0)
          .sendMessages();
    }
    cluster.advance(RunParameters.SECOND);
    assertThat(cluster.failure()).isNull();
    assertThat(creator.process().node().status().configuration().clusterId()).isEqualTo(created);
    creator.kill();
  }

  private static SimulatedCluster<?> withSeveralHosts() {
    SimulationSettings<Registers.Machine> settings =
        new SimulationSettings<>(new Registers(false), FileStorage::open, CodecRoundTrip::of)
            .withHosts(SharedDirectoryStorage::open);
    for (long seed = 1; ; seed++) {
      RunParameters parameters = RunParameters.draw(new SplittableRandom(seed)).withoutFaults();
      SimulatedCluster<?> cluster = new SimulatedCluster<>(settings, seed, parameters, null);
      if (cluster.backgroundGroups().count() > 0 && cluster.hosts().size() > 1) {
        return cluster;
      }
    }
  }
}

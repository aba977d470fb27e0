package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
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
}

package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import java.io.InputStream;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The simulation notices a replica that stops, and a wrong state that the nodes cannot see. */
class StoppedReplicasTest {
  private static final long WITH_DIGEST = 2;
  private static final long WITHOUT_DIGEST = 1;

  /** Its digest changes with the first command, because different founders would not connect. */
  private static final class Machine implements StateMachine {
    private final long laterDigest;
    private long digest = 1;

    Machine(long laterDigest) {
      this.laterDigest = laterDigest;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      digest = laterDigest;
      return command;
    }

    @Override
    public long digest() {
      return digest;
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  /** The replicas differ in nothing but the digest of the first state machine. */
  private static final class Echo implements Workload<Machine, Integer, Integer, Integer> {
    private long nextDigest;

    Echo(long firstDigest) {
      nextDigest = firstDigest;
    }

    @Override
    public Machine stateMachine() {
      Machine machine = new Machine(nextDigest);
      nextDigest = 1;
      return machine;
    }

    @Override
    public Integer next(RandomGenerator random) {
      return 0;
    }

    @Override
    public CompletableFuture<Integer> execute(RaftNode<Machine> node, Integer input) {
      return node.propose(new byte[1]).thenApply(result -> input);
    }

    @Override
    public Object state(Machine machine) {
      return null;
    }

    @Override
    public Integer initial() {
      return 0;
    }

    @Override
    public Step<Integer, Integer> step(Integer state, Integer input) {
      return new Step<>(state, input);
    }
  }

  private static SimulatedCluster<Machine> threeNodes(long seed, long firstDigest) {
    RunParameters parameters =
        LongStream.iterate(1, i -> i + 1)
            .mapToObj(i -> RunParameters.draw(new SplittableRandom(i)).withoutFaults())
            .filter(drawn -> drawn.nodes() == 3)
            .findFirst()
            .orElseThrow();
    SimulationSettings<Machine> settings =
        new SimulationSettings<>(new Echo(firstDigest), FileStorage::open, CodecRoundTrip::of);
    SimulatedCluster<Machine> cluster =
        new SimulatedCluster<>(settings.withHiddenDigests(), seed, parameters, null);
    cluster.startAll();
    cluster.clients().start();
    cluster.advance(20 * RunParameters.SECOND);
    return cluster;
  }

  private static Throwable failureOf(SimulatedCluster<?> cluster) {
    Throwable failure = cluster.failure();
    cluster.hosts().forEach(SimulatedHost::kill);
    return failure;
  }

  @Test
  void failsIfAReplicaDiverges() {
    assertThat(failureOf(threeNodes(WITH_DIGEST, 2))).hasMessageContaining("has diverged");
  }

  @Test
  void comparesTheDigestsThatItHides() {
    assertThat(failureOf(threeNodes(WITHOUT_DIGEST, 2))).hasMessageContaining("Equal States");
  }

  @Test
  void hidesTheDigestFromTheNodes() {
    SimulatedCluster<Machine> cluster = threeNodes(WITHOUT_DIGEST, 1);
    assertThat(cluster.hosts())
        .allMatch(host -> host.process().machine().digest() == StateMachine.NO_DIGEST);
    assertThat(cluster.counts().isDigestHidden()).isTrue();
    assertThat(cluster.clients().responseCount()).isPositive();
    assertThat(failureOf(cluster)).isNull();
  }

  @Test
  void failsIfAReplicaIsOutdatedWithoutAnUpgrade() {
    SimulatedCluster<Machine> cluster = threeNodes(WITHOUT_DIGEST, 1);
    SimulatedHost<Machine> host = cluster.hosts().get(0);
    host.upgrade(); // the administrator does not know of it
    cluster.advance(20 * RunParameters.SECOND);
    host.process().node().transferLeadership(host.id().value());
    cluster.advance(20 * RunParameters.SECOND);
    assertThat(cluster.failure()).isNull();
    cluster.network().request(host.id(), LaterRelease.REQUEST, response -> {});
    cluster.advance(20 * RunParameters.SECOND);
    assertThat(failureOf(cluster)).hasMessageContaining("is outdated without an upgrade");
  }

  @Test
  void hidesTheDigestInMemoryAndOnDiskWithAndWithoutHosts() {
    SimulationSettings<Registers.Machine> settings =
        new SimulationSettings<>(new Registers(), FileStorage::open, CodecRoundTrip::of)
            .withHosts(SharedDirectoryStorage::open)
            .withHiddenDigests();
    assertThat(
            LongStream.rangeClosed(1, 100)
                .mapToObj(seed -> new SimulatedCluster<>(settings, seed, null))
                .map(cluster ->
                    List.of(
                        cluster.hidesDigest(),
                        cluster.statesAreOnDisk(),
                        cluster.backgroundGroups().count() > 0))
                .distinct())
        .hasSize(8);
  }
}

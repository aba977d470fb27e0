package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One link or node is impaired for a long time, without any notification. Meanwhile and afterwards:
 *
 * <ul>
 *   <li>Each request at a healthy node is executed within two election timeouts.
 *   <li>A healthy leader keeps its term. An impaired leader is replaced once, within {@link
 *       #SETTLED} election timeouts.
 *   <li>After the fault all nodes become equal, and the results are linearizable.
 * </ul>
 */
@Tag("slow")
class GreyFailuresTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
  private static final long ET = ELECTION_TIMEOUT.toNanos();
  private static final int SEEDS = Integer.getInteger("balsa.grey.seeds", 3);

  /** Election timeouts until an impaired leader is replaced; a stalled disk may take three. */
  private static final int SETTLED = 6;

  private static final int ROUNDS = 12;
  private static final int CLIENTS = 4;
  private static final long LASTS = 40 * ET;

  /** The node whose requests may fail during a fault. */
  private enum Impaired {
    NONE,
    LEADER,
    FOLLOWER
  }

  /** Applies a fault to a leader, a follower, or the link between them, until a time. */
  @FunctionalInterface
  private interface Injection {
    void apply(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until);
  }

  /** Faults that last. */
  enum LastingFault {
    TR01_BLACK_HOLE_BETWEEN_LEADER_AND_FOLLOWER(
        Impaired.FOLLOWER, Injections::blackHoleBetweenLeaderAndFollower),
    TR04_FOLLOWER_HEARS_NO_LEADER(Impaired.FOLLOWER, Injections::followerHearsNoLeader),
    TR04_LEADER_HEARS_NO_FOLLOWER(Impaired.FOLLOWER, Injections::leaderHearsNoFollower),
    TR01_CUT_BETWEEN_LEADER_AND_FOLLOWER(
        Impaired.FOLLOWER, Injections::cutBetweenLeaderAndFollower),
    TR01_FOLLOWER_IN_A_BLACK_HOLE_BUT_FOR_THE_LEADER(
        Impaired.NONE, Injections::followerInABlackHoleButForTheLeader),
    EL20_LEADER_IS_MUTE(Impaired.LEADER, Injections::leaderIsMute),
    EL20_LEADER_IS_DEAF(Impaired.LEADER, Injections::leaderIsDeaf),
    TR02_SLOW_LINK_BETWEEN_LEADER_AND_FOLLOWER(
        Impaired.NONE, Injections::slowLinkBetweenLeaderAndFollower),
    RT02_DISK_OF_THE_LEADER_STALLS(Impaired.LEADER, Injections::diskOfTheLeaderStalls),
    RT02_DISK_OF_A_FOLLOWER_STALLS(Impaired.FOLLOWER, Injections::diskOfAFollowerStalls),
    RT02_STATE_MACHINE_OF_A_FOLLOWER_BLOCKS(
        Impaired.FOLLOWER, Injections::stateMachineOfAFollowerBlocks),
    RT07_LEADER_IS_PAUSED(Impaired.LEADER, Injections::leaderIsPaused),
    RT07_FOLLOWER_IS_PAUSED(Impaired.FOLLOWER, Injections::followerIsPaused),
    RT16_PROCESSOR_OF_THE_LEADER_IS_SLOW(Impaired.NONE, Injections::processorOfTheLeaderIsSlow);

    private final Impaired impaired;
    private final Injection injection;

    LastingFault(Impaired impaired, Injection injection) {
      this.impaired = impaired;
      this.injection = injection;
    }
  }

  /** The implementations of the faults. */
  private static final class Injections {
    private Injections() {}

    static void blackHoleBetweenLeaderAndFollower(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      cluster.network().silence(leader.id(), follower.id(), until);
      cluster.network().silence(follower.id(), leader.id(), until);
    }

    static void followerHearsNoLeader(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      cluster.network().silence(leader.id(), follower.id(), until);
    }

    static void leaderHearsNoFollower(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      cluster.network().silence(follower.id(), leader.id(), until);
    }

    static void cutBetweenLeaderAndFollower(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      cluster.network().cut(leader.id(), follower.id(), until);
      cluster.network().cut(follower.id(), leader.id(), until);
    }

    static void followerInABlackHoleButForTheLeader(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      for (SimulatedHost<?> other : cluster.hosts()) {
        if (other != leader && other != follower) {
          cluster.network().silence(other.id(), follower.id(), until);
          cluster.network().silence(follower.id(), other.id(), until);
        }
      }
    }

    static void leaderIsMute(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      cluster.hosts().forEach(h -> cluster.network().silence(leader.id(), h.id(), until));
    }

    static void leaderIsDeaf(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      cluster.hosts().forEach(h -> cluster.network().silence(h.id(), leader.id(), until));
    }

    static void slowLinkBetweenLeaderAndFollower(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      cluster.network().slow(leader.id(), follower.id(), until);
      cluster.network().slow(follower.id(), leader.id(), until);
    }

    static void diskOfTheLeaderStalls(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      leader.process().stallDiskUntil(until);
    }

    static void diskOfAFollowerStalls(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      follower.process().stallDiskUntil(until);
    }

    static void stateMachineOfAFollowerBlocks(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      follower.process().blockStateMachineUntil(until);
    }

    static void leaderIsPaused(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      leader.process().pauseUntil(until);
    }

    static void followerIsPaused(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      follower.process().pauseUntil(until);
    }

    static void processorOfTheLeaderIsSlow(
        SimulatedCluster<?> cluster,
        SimulatedHost<?> leader,
        SimulatedHost<?> follower,
        long until) {
      leader.process().slowUntil(until);
    }
  }

  @ParameterizedTest
  @EnumSource
  void healthyNodesServeRequestsDuring(LastingFault fault) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      new Case(fault, seed).run();
    }
  }

  /** A cluster without random faults, in which each result fits into a message. */
  static RunParameters parameters(int nodes, int snapshotThresholdBytes) {
    return new RunParameters(
        nodes,
        ELECTION_TIMEOUT,
        new Limits(
            1 << 20, 5_000, 1 << 20, 1_000, 8, 1 << 13, snapshotThresholdBytes, 1 << 20, 20_000),
        0,
        2,
        50 * RunParameters.MILLI,
        false,
        false,
        200 * RunParameters.MICRO,
        0,
        0,
        0,
        true,
        500 * RunParameters.MICRO,
        0,
        0.01,
        false,
        0,
        Map.of());
  }

  /** One cluster of three or five nodes, with many or few snapshots. */
  private static final class Case {
    private final LastingFault fault;
    private final String name;
    private final SimulatedCluster<Registers.Machine> cluster;

    Case(LastingFault fault, long seed) {
      this.fault = fault;
      name = fault + ", seed " + seed;
      boolean large = seed % 3 == 0;
      int snapshotThresholdBytes = seed % 2 == 0 ? 1_000 : 10_000_000;
      SimulationSettings<Registers.Machine> setting =
          new SimulationSettings<>(new Registers(false), FileStorage::open, CodecRoundTrip::of);
      cluster =
          new SimulatedCluster<>(
              setting, seed, parameters(large ? 5 : 3, snapshotThresholdBytes), null);
    }

    void run() {
      cluster.hosts().forEach(SimulatedHost::start);
      await("a leader of all", 10, () -> leader(cluster.hosts()) != null);
      SimulatedHost<Registers.Machine> leader = leader(cluster.hosts());
      SimulatedHost<Registers.Machine> follower =
          cluster.hosts().get(cluster.hosts().get(0) == leader ? 1 : 0);
      List<SimulatedHost<Registers.Machine>> healthy = new ArrayList<>(cluster.hosts());
      healthy.forEach(this::requestAndWait);
      cluster.advance(ET);

      long end = cluster.timeline().now() + LASTS;
      fault.injection.apply(cluster, leader, follower, end);
      if (fault.impaired == Impaired.LEADER) {
        healthy.remove(leader);
        healthy.forEach(this::sendRequests); // a disk that is not needed is not missed
        cluster.advance(SETTLED * ET);
        leader = leader(healthy);
        assertThat(leader).as("another leader with %s:%n%s", name, cluster.trace()).isNotNull();
      } else if (fault.impaired == Impaired.FOLLOWER) {
        healthy.remove(follower);
      }
      long term = leader.process().node().status().term();
      for (int round = 0; round < ROUNDS; round++) {
        healthy.forEach(this::requestAndWait);
        cluster.advance(ET);
      }
      assertThat(cluster.timeline().now()).as("that it still stands: %s", name).isLessThan(end);
      assertThat(leader(healthy)).as("the leader with %s", name).isSameAs(leader);
      assertThat(leader.process().node().status().term()).as("term, %s", name).isEqualTo(term);
      recover(end);
    }

    /** Returns the leader that all given hosts know, or null. */
    private SimulatedHost<Registers.Machine> leader(List<SimulatedHost<Registers.Machine>> hosts) {
      for (SimulatedHost<Registers.Machine> host : hosts) {
        if (host.leads() && hosts.stream().allMatch(h -> knows(h, host))) {
          return host;
        }
      }
      return null;
    }

    private static boolean knows(SimulatedHost<?> host, SimulatedHost<?> leader) {
      return leader.id().equals(host.process().node().status().leader());
    }

    /** Sends some requests at once and waits for all responses. */
    private void requestAndWait(SimulatedHost<Registers.Machine> host) {
      int enough = cluster.clients().responseCount() + CLIENTS;
      sendRequests(host);
      await("requests at " + host, 2, () -> cluster.clients().responseCount() >= enough);
    }

    private void sendRequests(SimulatedHost<Registers.Machine> host) {
      for (int client = 0; client < CLIENTS; client++) {
        cluster.clients().sendOnce(host.process());
      }
    }

    private void recover(long end) {
      cluster.advance(end - cluster.timeline().now());
      cluster.endFaults();
      await("all to be equal", 20, this::allEqual);
      await("all answers", 20, () -> cluster.clients().pendingRequests().isEmpty());
      cluster.clients().checkHistory();
      cluster.hosts().forEach(SimulatedHost::stop);
      cluster.advance(ET);
      assertThat(cluster.failure()).as(name).isNull();
    }

    private boolean allEqual() {
      SimulatedHost<Registers.Machine> leader = leader(cluster.hosts());
      return leader != null
          && cluster.hosts().stream()
              .map(h -> h.process().node().status())
              .allMatch(s -> s.appliedIndex() == leader.process().node().status().lastIndex());
    }

    private void await(String what, int electionTimeouts, BooleanSupplier condition) {
      long longest = cluster.timeline().now() + electionTimeouts * ET;
      while (cluster.failure() == null && !condition.getAsBoolean()) {
        assertThat(cluster.timeline().now())
            .as("%s, in time, with %s:%n%s", what, name, cluster.trace())
            .isLessThan(longest);
        cluster.advance(RunParameters.SECOND / 100);
      }
      assertThat(cluster.failure()).as(name).isNull();
    }
  }
}

package io.balsa.raft.testkit.simulation;

import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.protocol.Packet;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The input of a simulation.
 *
 * @param workload the state machine and its clients
 * @param storage opens the directory of a node that runs alone
 * @param hosts opens the directory of a host with several groups, or null to simulate no such hosts
 * @param codec encodes and decodes a packet
 * @param remoteClients opens the clients that run no node
 * @param leaks returns the resources that idle objects have not released
 * @param mixesReleases whether each leader refuses some commands that other leaders know
 * @param hidesDigests whether the nodes of some seeds see no digest
 * @param hasBugs whether the state machine of some seeds throws for some commands
 */
record SimulationSettings<M extends StateMachine>(
    Workload<M, ?, ?, ?> workload,
    Simulation.Opener storage,
    Simulation.@Nullable HostOpener hosts,
    UnaryOperator<Packet> codec,
    RemoteClients.Opener remoteClients,
    Function<Object[], List<String>> leaks,
    boolean mixesReleases,
    boolean hidesDigests,
    boolean hasBugs) {

  SimulationSettings(
      Workload<M, ?, ?, ?> workload, Simulation.Opener storage, UnaryOperator<Packet> codec) {
    this(
        workload,
        storage,
        null,
        codec,
        RemoteClients.NONE,
        roots -> List.of(),
        false,
        false,
        false);
  }

  SimulationSettings<M> withHosts(Simulation.HostOpener opener) {
    return new SimulationSettings<>(
        workload,
        storage,
        opener,
        codec,
        remoteClients,
        leaks,
        mixesReleases,
        hidesDigests,
        hasBugs);
  }

  SimulationSettings<M> withRemoteClients(RemoteClients.Opener opener) {
    return new SimulationSettings<>(
        workload, storage, hosts, codec, opener, leaks, mixesReleases, hidesDigests, hasBugs);
  }

  SimulationSettings<M> withLeaks(Function<Object[], List<String>> check) {
    return new SimulationSettings<>(
        workload,
        storage,
        hosts,
        codec,
        remoteClients,
        check,
        mixesReleases,
        hidesDigests,
        hasBugs);
  }

  SimulationSettings<M> withMixedReleases() {
    return new SimulationSettings<>(
        workload, storage, hosts, codec, remoteClients, leaks, true, hidesDigests, hasBugs);
  }

  SimulationSettings<M> withHiddenDigests() {
    return new SimulationSettings<>(
        workload, storage, hosts, codec, remoteClients, leaks, mixesReleases, true, hasBugs);
  }

  /**
   * Draws no random number, so all other choices of a seed are the same with and without a digest.
   */
  boolean hidesDigest(long seed) {
    return hidesDigests && Math.floorMod(seed, 5) < 2;
  }

  SimulationSettings<M> withBugs() {
    return new SimulationSettings<>(
        workload, storage, hosts, codec, remoteClients, leaks, mixesReleases, hidesDigests, true);
  }

  /** None of these seeds hides the digest. */
  boolean hasBugs(long seed) {
    return hasBugs && Math.floorMod(seed, 5) > 2;
  }
}

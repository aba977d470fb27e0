package io.balsa.raft.testkit;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.internal.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Runs the three nodes n1, n2 and n3 in this process, on a {@link MemoryNetwork} and a {@link
 * SimulatedDisk}. The nodes use real threads and the real clock. The cluster is not thread-safe,
 * but its nodes are.
 *
 * @param <S> the type of the state machine
 */
public final class MemoryCluster<S extends StateMachine> implements AutoCloseable {
  private static final List<String> IDS = List.of("n1", "n2", "n3");

  private final MemoryNetwork network = new MemoryNetwork();
  private final SimulatedDisk disk = new SimulatedDisk(new Random(0));
  private final Map<String, RaftNode<S>> running = new TreeMap<>();
  private final Supplier<S> stateMachines;

  private MemoryCluster(Supplier<S> stateMachines) {
    this.stateMachines = stateMachines;
  }

  /**
   * Starts a new cluster, and blocks until all nodes are ready.
   *
   * @param stateMachines creates an empty state machine for each start of a node
   * @param <S> the type of the state machine
   * @return the cluster, which the caller must close
   * @throws AssertionError if the nodes are not ready within 2 minutes
   * @throws java.util.concurrent.CompletionException if a node fails before it is ready
   */
  public static <S extends StateMachine> MemoryCluster<S> start(Supplier<S> stateMachines) {
    MemoryCluster<S> cluster = new MemoryCluster<>(stateMachines);
    try {
      IDS.forEach(cluster::startNode);
      for (RaftNode<S> node : cluster.nodes()) {
        var ready = node.ready();
        Await.until("all nodes are ready", ready::isDone);
        ready.join();
      }
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  private RaftNode<S> startNode(String id) {
    try {
      RaftNode<S> node =
          RaftNode.builder(id, stateMachines.get())
              .members(IDS.stream().map(member -> member + "=" + member + ":1").toList())
              .storage(FileStorage.open(disk.root().resolve(id)))
              .transport(network.transport())
              .start();
      running.put(id, node);
      return node;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the nodes that were not stopped.
   *
   * @return an immutable list, sorted by id
   */
  public List<RaftNode<S>> nodes() {
    return List.copyOf(running.values());
  }

  /**
   * Blocks until a node is the leader.
   *
   * @return the leader
   * @throws AssertionError if there is no leader within 2 minutes
   */
  public RaftNode<S> leader() {
    List<RaftNode<S>> leaders = new ArrayList<>();
    Await.until(
        "a leader among " + running.keySet(),
        () ->
            leaders.addAll(
                nodes().stream().filter(n -> n.status().role() == Role.LEADER).toList()));
    return leaders.get(0);
  }

  /**
   * Closes a node, and keeps its log and snapshots. Does nothing if the node is stopped.
   *
   * @param node a node of this cluster
   */
  public void stop(RaftNode<S> node) {
    running.values().remove(node);
    node.close();
  }

  /**
   * Stops a node if it runs, and starts it with a new state machine from its log and snapshots.
   * Does not wait until the node has caught up.
   *
   * @param node a node of this cluster
   * @return the new node with the same id
   */
  public RaftNode<S> restart(RaftNode<S> node) {
    String id = node.status().id().value();
    stop(running.getOrDefault(id, node));
    return startNode(id);
  }

  /** Closes all nodes. */
  @Override
  public void close() {
    nodes().forEach(this::stop);
  }
}

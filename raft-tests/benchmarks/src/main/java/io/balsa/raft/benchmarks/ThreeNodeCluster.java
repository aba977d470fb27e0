package io.balsa.raft.benchmarks;

import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Three nodes in this process, each with a table. Nodes can be stopped and restarted. */
final class ThreeNodeCluster implements AutoCloseable {
  private static final int SIZE = 3;
  private static final int TIMEOUT_SECONDS = 120;

  private final Path dir;
  private final Table initial;
  private final List<String> members = new ArrayList<>();
  private final RaftNode<?>[] nodes = new RaftNode<?>[SIZE];
  private final TableMachine[] machines = new TableMachine[SIZE];

  private ThreeNodeCluster(Path dir, Table initial) {
    this.dir = dir;
    this.initial = initial;
  }

  /** Starts the nodes with the same initial table, whose unmodified pages they share. */
  static ThreeNodeCluster start(Path dir, Table initial) throws Exception {
    ThreeNodeCluster cluster = new ThreeNodeCluster(dir, initial);
    for (int i = 0; i < SIZE; i++) {
      cluster.members.add("n" + i + "=127.0.0.1:" + BenchmarkCluster.freePort());
    }
    for (int i = 0; i < SIZE; i++) {
      cluster.start(i);
    }
    cluster
        .nodes[0]
        .proposeAtMostOnce(new byte[Integer.BYTES])
        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return cluster;
  }

  void start(int i) throws IOException {
    String[] idAndAddress = members.get(i).split("=");
    machines[i] = new TableMachine(initial);
    nodes[i] =
        RaftNode.builder(idAndAddress[0], machines[i])
            .members(members)
            .storage(FileStorage.open(dir.resolve(idAndAddress[0])))
            .transport(NettyTransport.insecure(idAndAddress[1]))
            .start();
  }

  void stop(int i) {
    nodes[i].close();
  }

  RaftNode<?> node(int i) {
    return nodes[i];
  }

  TableMachine machine(int i) {
    return machines[i];
  }

  /** Waits for a leader and returns its number. */
  int leader() throws InterruptedException, TimeoutException {
    await("a leader", () -> find(Role.LEADER) >= 0);
    return find(Role.LEADER);
  }

  /** Waits for a follower and returns its number. */
  int follower() throws InterruptedException, TimeoutException {
    await("a follower", () -> find(Role.LEADER) >= 0 && find(Role.FOLLOWER) >= 0);
    return find(Role.FOLLOWER);
  }

  private int find(Role role) {
    for (int i = 0; i < SIZE; i++) {
      if (nodes[i].status().role() == role && !isClosed(i)) {
        return i;
      }
    }
    return -1;
  }

  private boolean isClosed(int i) {
    return nodes[i].status().health().state() == NodeStatus.State.CLOSED;
  }

  /** Waits until a node is at most 10 ms behind the leader. */
  void awaitCaughtUp(int i) throws InterruptedException, TimeoutException {
    long target = nodes[leader()].status().appliedIndex();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (nodes[i].status().appliedIndex() < target) {
      // Under load the target moves: it is the leader's index 10 ms ago.
      target = nodes[leader()].status().appliedIndex();
      TimeUnit.MILLISECONDS.sleep(10);
      if (System.nanoTime() > deadline) {
        throw new TimeoutException(
            "the follower has not caught up after " + TIMEOUT_SECONDS + " s: " + nodes[i].status());
      }
    }
  }

  private static void await(String event, BooleanSupplier condition)
      throws InterruptedException, TimeoutException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (!condition.getAsBoolean()) {
      TimeUnit.MILLISECONDS.sleep(1);
      if (System.nanoTime() > deadline) {
        throw new TimeoutException(
            "timed out after " + TIMEOUT_SECONDS + " s waiting for " + event);
      }
    }
  }

  @Override
  public void close() {
    for (RaftNode<?> node : nodes) {
      if (node != null) {
        node.close();
      }
    }
  }
}

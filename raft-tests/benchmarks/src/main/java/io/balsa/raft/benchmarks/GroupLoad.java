package io.balsa.raft.benchmarks;

import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps commands of 256 bytes pending at the leaders of groups, until it is closed. */
final class GroupLoad implements AutoCloseable {
  final AtomicLong completed = new AtomicLong();
  final AtomicLong failed = new AtomicLong();
  private final byte[] command = new byte[256];
  private volatile boolean closed;

  /** Adds one pending command to the group with these nodes. */
  void add(List<? extends RaftNode<?>> nodes) {
    propose(leader(nodes), nodes);
  }

  /** Returns the leader, or any node if there is none. */
  static RaftNode<?> leader(List<? extends RaftNode<?>> nodes) {
    RaftNode<?> leader = nodes.get(0);
    for (RaftNode<?> node : nodes) {
      leader = node.status().role() == Role.LEADER ? node : leader;
    }
    return leader;
  }

  private void propose(RaftNode<?> leader, List<? extends RaftNode<?>> nodes) {
    if (closed) {
      return;
    }
    leader
        .proposeAtMostOnce(command)
        .whenComplete((response, problem) -> {
          if (problem != null) { // there may be no leader for a while
            failed.incrementAndGet();
            CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS).execute(() -> add(nodes));
          } else if (completed.incrementAndGet() % 1000 == 0) { // the leader may have changed
            add(nodes);
          } else {
            propose(leader, nodes);
          }
        });
  }

  @Override
  public void close() {
    closed = true;
  }
}

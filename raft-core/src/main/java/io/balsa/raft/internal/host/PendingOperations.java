package io.balsa.raft.internal.host;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.BackgroundLogger;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Reports starts and deletions of groups that take long. They run on threads of the service, and
 * the group has no node that could report them. Thread-safe.
 */
public final class PendingOperations {
  /** The duration of an operation that is a problem, in election timeouts. */
  private static final int LIMIT = 5;

  private static final BackgroundLogger LOG = new BackgroundLogger(PendingOperations.class);

  private final NodeId host;
  private final long limitNanos;
  private final LongSupplier nanoTime;
  private final Set<Operation> pending = ConcurrentHashMap.newKeySet();

  public PendingOperations(NodeId host, Duration electionTimeout, LongSupplier nanoTime) {
    this.host = host;
    this.nanoTime = nanoTime;
    limitNanos = LIMIT * electionTimeout.toNanos();
  }

  /** An operation that has begun. */
  public final class Operation implements AutoCloseable {
    private final String group;
    private final String problem;
    private final long startedAt = nanoTime.getAsLong();
    private volatile boolean isLogged;

    private Operation(String group, String problem) {
      this.group = group;
      this.problem = problem;
    }

    private boolean isLate() {
      return Math.abs(nanoTime.getAsLong() - startedAt) > limitNanos;
    }

    @Override
    public void close() {
      pending.remove(this);
    }
  }

  /**
   * Watches an operation until the caller closes the result.
   *
   * @param name the name of the operation, such as "start"
   */
  public Operation begin(String group, String name) {
    Operation operation =
        new Operation(
            group,
            ("the " + name + " of the group has not ended after five election timeouts, and other")
                + " starts can wait for it. Check the disk, and the caller in a thread dump");
    pending.add(operation);
    return operation;
  }

  /** Passes the group and the problem of each operation that takes long. */
  public void forEachProblem(BiConsumer<String, String> action) {
    for (Operation operation : pending) {
      if (operation.isLate()) {
        action.accept(operation.group, operation.problem);
      }
    }
  }

  /** Logs each problem once. Called periodically. */
  public void check() {
    for (Operation operation : pending) {
      if (!operation.isLogged && operation.isLate()) {
        operation.isLogged = true;
        LOG.warn("{}/{}: {}", operation.group, host, operation.problem);
      }
    }
  }
}

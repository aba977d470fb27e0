package io.balsa.raft.coordination;

import io.balsa.raft.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The way to the cluster: through a node of this process, or through a client. The futures fail
 * like those of {@link io.balsa.raft.RaftNode}.
 */
interface ClusterAccess {
  /** A problem that is {@linkplain #report reported} this often stays in the status. */
  Duration REPORT_PERIOD = Duration.ofSeconds(4);

  CompletableFuture<Session> openSession(Duration timeout);

  /** Executes a command exactly once, independently of the sessions of the caller. */
  CompletableFuture<byte[]> propose(byte[] command);

  /**
   * Executes a command without a session, as a revocation requires. A client cannot do that: it
   * uses its session, and the state machine rejects the revocation.
   */
  default CompletableFuture<byte[]> proposeAsAdmin(byte[] command) {
    return propose(command);
  }

  /** Returns the time within which {@link #propose} ends, and so must each other write. */
  default Duration requestTimeout() {
    return Coordination.SHORTEST_SESSION;
  }

  /** Runs an action that proposes commands, and keeps all callbacks away from it. */
  default <T> T withoutCallbacks(Supplier<T> action) {
    return action.get(); // a node or client runs them on its own threads
  }

  /** Returns how many queries of this process may wait on a node at the same time. */
  default int waitingPlaces() {
    return 256;
  }

  /** Returns the name of this process for the listing of locks. */
  default String process() {
    return "local";
  }

  /** Executes a query, whose result is null if there is none. */
  <R> CompletableFuture<@Nullable R> read(CoordinationQuery<R> query);

  /** Waits for 1 to 10 minutes until a query has a result. */
  <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query);

  /**
   * Identifies the cluster of the latest results. A client can find another cluster at its
   * addresses, for example after the restore of a backup.
   */
  default Object clusterId() {
    return this;
  }

  /** Returns false if the local node lags, so that {@link #readWhen} would see a change late. */
  default boolean isUpToDate() {
    return true;
  }

  /** Returns whether this process has a node, and the node knows no leader. */
  default boolean lacksLeader() {
    return false;
  }

  /** Sets whether a task is still running although its lock is lost, for the node's status. */
  default void setOverdue(Object task, boolean isOverdue) {}

  /** Lets the status of the local node report a problem for 5 s. */
  default void report(String problem) {}

  /** Runs a task soon on another thread, which may block. */
  default void offload(Runnable task) {
    schedule(Duration.ZERO, task);
  }

  /** Returns the time of the monotonic clock. */
  default long nanoTime() {
    return System.nanoTime();
  }

  /** Returns the time of the wall clock. */
  default long wallMillis() {
    return System.currentTimeMillis();
  }

  /**
   * Runs a task after a delay. If the task throws, the access {@linkplain #fail fails}.
   *
   * @return a timer, which can be cancelled
   */
  Future<?> schedule(Duration delay, Runnable task);

  /** Fails the node, or closes the client, so that its sessions and requests end. Idempotent. */
  void fail(Throwable cause);
}

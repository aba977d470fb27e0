package io.balsa.raft.coordination;

import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Uses a node in a simulation. Delayed tasks run when the simulation sends the next request. */
final class SimulatedAccess implements ClusterAccess {
  /** Short, so that sessions end during the faults, but longer than the time between heartbeats. */
  private static final int ELECTION_TIMEOUTS_PER_SESSION = 3;

  private static final Duration SHORTEST_SESSION = Duration.ofSeconds(1);

  private final RaftNode<?> node;
  private final NodeAccess access;
  private final Queue<Runnable> delayed = new ArrayDeque<>();
  private long nanos;

  SimulatedAccess(RaftNode<CoordinationState> node) {
    this.node = node;
    access = new NodeAccess(node, CoordinationState.class::cast);
  }

  /** Uses the locks and maps of the cluster. */
  Coordination open() {
    Duration session = node.status().electionTimeout().multipliedBy(ELECTION_TIMEOUTS_PER_SESSION);
    return new Coordination(
        this, session.compareTo(SHORTEST_SESSION) > 0 ? session : SHORTEST_SESSION);
  }

  @Override
  public CompletableFuture<Session> openSession(Duration timeout) {
    return access.openSession(timeout);
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command) {
    return access.propose(command);
  }

  @Override
  public <R> CompletableFuture<@Nullable R> read(CoordinationQuery<R> query) {
    return access.read(query);
  }

  @Override
  public <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query) {
    return access.readWhen(topic, query);
  }

  /** So few that the workloads also wait without a place. */
  @Override
  public int waitingPlaces() {
    return 1;
  }

  @Override
  public Duration requestTimeout() {
    return access.requestTimeout();
  }

  @Override
  public boolean isUpToDate() {
    return access.isUpToDate();
  }

  /** Advances with each call, so that no result depends on the real clock. */
  @Override
  public long nanoTime() {
    return nanos++;
  }

  @Override
  public long wallMillis() {
    return 0;
  }

  @Override
  public CompletableFuture<?> schedule(Duration delay, Runnable task) {
    CompletableFuture<Void> timer = new CompletableFuture<>();
    new CallbackGuard(this).then(timer, due -> task.run());
    delayed.add(() -> timer.complete(null));
    return timer;
  }

  @Override
  public void fail(Throwable cause) {
    access.fail(cause);
  }

  /** Moves the clock of this object, and runs the delayed tasks. */
  void advance(Duration time) {
    nanos += time.toNanos();
    runDelayedTasks();
  }

  boolean hasDelayedTasks() {
    return !delayed.isEmpty();
  }

  void runDelayedTasks() {
    for (int count = delayed.size(); count > 0; count--) {
      delayed.remove().run();
    }
  }
}

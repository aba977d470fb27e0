package io.balsa.raft.coordination;

import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.internal.support.TaskListener;
import io.balsa.raft.status.NodeStatus;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Uses a node of this process. */
final class NodeAccess implements ClusterAccess, TaskListener {
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(10);

  private final RaftNode<?> node;
  private final Function<Object, CoordinationState> state;
  private final Set<Object> overdueTasks = ConcurrentHashMap.newKeySet();
  private final RecentProblems problems = new RecentProblems();
  private final DelayedTasks delayedTasks = new DelayedTasks(this);
  private boolean isListening;

  /** Creates the access. {@code state} returns the state of the node for its state machine. */
  NodeAccess(RaftNode<?> node, Function<Object, CoordinationState> state) {
    this.node = node;
    this.state = state;
  }

  @Override
  public CompletableFuture<Session> openSession(Duration timeout) {
    return node.openSession(timeout);
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command) {
    return node.propose(command);
  }

  @Override
  public CompletableFuture<byte[]> proposeAsAdmin(byte[] command) {
    return node.proposeAtMostOnce(command);
  }

  @Override
  public Duration requestTimeout() {
    return node.requestTimeout();
  }

  @Override
  public String process() {
    return node.status().id().value();
  }

  @Override
  public <R> CompletableFuture<@Nullable R> read(CoordinationQuery<R> query) {
    return node.read(state.andThen(query::execute));
  }

  @Override
  public <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query) {
    return node.withTimeout(LONGEST_WAIT).readWhen(topic, state.andThen(query::execute));
  }

  @Override
  public void setOverdue(Object task, boolean isOverdue) {
    if (!isOverdue) {
      overdueTasks.remove(task);
    } else {
      overdueTasks.add(task);
      listen();
    }
  }

  @Override
  public void report(String problem) {
    problems.add(problem, nanoTime());
    listen();
  }

  /** Listens only from the first problem on, because a node never removes a listener. */
  private synchronized void listen() {
    if (!isListening) {
      node.addListener(this);
      isListening = true;
    }
  }

  @Override
  public String problem() {
    return problems.describe(nanoTime());
  }

  @Override
  public boolean isStopping() {
    return !overdueTasks.isEmpty();
  }

  @Override
  public boolean lacksLeader() {
    return node.status().leader() == null;
  }

  /** Without a leader, the state does not change. A closed node refuses all queries. */
  @Override
  public boolean isUpToDate() {
    NodeStatus status = node.status();
    return status.ready().ok()
        || !status.live().ok()
        || (status.health().state() == NodeStatus.State.OK && status.leader() == null);
  }

  @Override
  public Future<?> schedule(Duration delay, Runnable task) {
    return delayedTasks.schedule(delay, task);
  }

  @Override
  public void fail(Throwable cause) {
    node.addListener(new FailingListener(cause));
  }

  /** A node reports its health to each new listener, and fails if a {@link TaskListener} throws. */
  private record FailingListener(Throwable cause) implements TaskListener {
    @Override
    public void healthChanged(NodeStatus.Health health) {
      if (health.state() != NodeStatus.State.FAILED) {
        if (cause instanceof Error error) {
          throw error;
        }
        throw new IllegalStateException("coordination failed: " + cause, cause);
      }
    }

    @Override
    public boolean isStopping() {
      return false;
    }
  }
}

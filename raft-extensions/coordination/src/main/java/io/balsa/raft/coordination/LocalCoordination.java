package io.balsa.raft.coordination;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.Session;
import io.balsa.raft.Timers;
import io.balsa.raft.internal.support.IsolatedFuture;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.internal.value.CommandContextRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the cluster in unit tests of an application. The test needs no node and no files, and
 * decides when time passes and when a process loses its locks:
 *
 * <pre>{@code
 * LocalCoordination cluster = new LocalCoordination();
 * Coordination ann = cluster.connect();
 * Coordination bob = cluster.connect();
 * Grant grant = ann.lock("printer").acquire();
 * cluster.loseSession(ann); // now grant.isValid() returns false
 * bob.lock("printer").acquire(); // returns a higher token
 * }</pre>
 *
 * <p>Futures complete on the thread that causes their completion. The timeouts of methods that
 * block, such as {@link ClusterLock#tryAcquire(Duration)}, still run in real time. Thread-safe.
 */
public final class LocalCoordination {

  /** A query that waits until it has a result. */
  private static final class Waiting<R> {
    final String topic;
    final CoordinationQuery<R> query;
    final CompletableFuture<R> future = new IsolatedFuture<>();

    Waiting(String topic, CoordinationQuery<R> query) {
      this.topic = topic;
      this.query = query;
    }

    /** Returns the completion of the future, or null if the query still waits. */
    @Nullable Runnable execute(CoordinationState state) {
      R result = query.execute(state);
      return result == null ? null : () -> future.complete(result);
    }
  }

  private final CoordinationState state = new CoordinationState();
  private final List<Waiting<?>> waiting = new ArrayList<>();

  /** The tasks of processes and the commands of the state machine, by the time and a number. */
  private final Map<List<Long>, Runnable> timers = new TreeMap<>(LocalCoordination::compare);

  /**
   * The completions that wait until their thread has left {@link ClusterAccess#withoutCallbacks}.
   */
  private final ThreadLocal<@Nullable List<Runnable>> deferred = new ThreadLocal<>();

  private long lastTimer;
  private long lastIndex;
  private Duration time = Duration.ZERO;

  /** Creates a cluster with an empty state. */
  public LocalCoordination() {
    state.useFormat(LogFormat.LATEST);
  }

  private static int compare(List<Long> a, List<Long> b) {
    int order = a.get(0).compareTo(b.get(0));
    return order == 0 ? a.get(1).compareTo(b.get(1)) : order;
  }

  /**
   * Returns the {@link Coordination} of a new simulated process. Processes compete with each other
   * for locks.
   *
   * @return an object that works like one of a real process
   */
  public Coordination connect() {
    return new Coordination(new LocalAccess(), Coordination.SHORTEST_SESSION);
  }

  /**
   * Ends the session of a process, as after a pause or a loss of the connection. The process loses
   * all its grants, and can acquire locks again.
   *
   * @param process an object from {@link #connect}
   * @throws IllegalArgumentException if the object belongs to another cluster
   */
  public void loseSession(Coordination process) {
    if (!(process.sender().access() instanceof LocalAccess access) || access.cluster() != this) {
      throw new IllegalArgumentException("the process does not belong to this cluster");
    }
    access.endSession();
  }

  /**
   * Lets time pass in the cluster and in all processes. {@linkplain Grant#setTimeLimit Time limits}
   * of grants and {@linkplain Lifetime lifetimes} of map entries can expire. The sessions stay
   * open.
   *
   * @param duration the time, not negative
   */
  public void advance(Duration duration) {
    Duration end = time().plus(duration);
    Runnable next = nextTimer(end);
    while (next != null) {
      next.run();
      next = nextTimer(end);
    }
  }

  private synchronized Duration time() {
    return time;
  }

  /** Removes the next timer that is due at the given time, or sets this time. */
  private synchronized @Nullable Runnable nextTimer(Duration end) {
    Iterator<Map.Entry<List<Long>, Runnable>> first = timers.entrySet().iterator();
    if (first.hasNext()) {
      Map.Entry<List<Long>, Runnable> timer = first.next();
      Duration due = Duration.ofNanos(timer.getKey().get(0));
      if (due.compareTo(end) <= 0) {
        first.remove();
        if (due.compareTo(time) > 0) {
          time = due;
        }
        return timer.getValue();
      }
    }
    if (end.compareTo(time) > 0) {
      time = end; // a task may have let more time pass
    }
    return null;
  }

  private synchronized void addTimer(Duration due, Runnable task) {
    timers.put(List.of(due.toNanos(), ++lastTimer), task);
  }

  private byte[] execute(long session, byte[] command) {
    return change(session, context -> state.apply(context, command));
  }

  /** Changes the state, and completes the waiting queries without a lock. */
  private <T extends @Nullable Object> T change(long session, Function<CommandContext, T> command) {
    List<Runnable> completions = new ArrayList<>();
    T result;
    synchronized (this) {
      Set<String> changed = new HashSet<>();
      result =
          command.apply(
              new CommandContextRecord(
                  ++lastIndex, time, session, 1, new StateTimers(), changed::add, problem -> {}));
      waiting.removeIf(query -> {
        Runnable completion = changed.contains(query.topic) ? query.execute(state) : null;
        return completion != null && completions.add(completion);
      });
    }
    List<Runnable> later = deferred.get();
    if (later == null) {
      completions.forEach(Runnable::run);
    } else {
      later.addAll(completions);
    }
    return result;
  }

  private synchronized <R> CompletableFuture<R> await(String topic, CoordinationQuery<R> query) {
    R result = query.execute(state);
    if (result != null) {
      return IsolatedFuture.completedFuture(result);
    }
    Waiting<R> added = new Waiting<>(topic, query);
    waiting.add(added);
    return added.future;
  }

  private synchronized <R> @Nullable R read(CoordinationQuery<R> query) {
    return query.execute(state);
  }

  /** The state machine accepts a timer that fires too often, so old timers are not removed. */
  private final class StateTimers implements Timers {
    @Override
    public void schedule(String name, Duration due, byte[] command) {
      addTimer(due, () -> execute(0, command));
    }

    @Override
    public void cancel(String name) {
      throw new UnsupportedOperationException("the state machine cancels no timers");
    }
  }

  private final class LocalAccess implements ClusterAccess {
    private volatile @Nullable LocalSession session;

    LocalCoordination cluster() {
      return LocalCoordination.this;
    }

    @Override
    public CompletableFuture<Session> openSession(Duration timeout) {
      LocalSession opened = change(0, context -> new LocalSession(context.index()));
      session = opened;
      return IsolatedFuture.completedFuture(opened);
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] command) {
      try {
        return IsolatedFuture.completedFuture(execute(0, command));
      } catch (CommandRejectedException e) {
        return IsolatedFuture.failedFuture(e);
      }
    }

    @Override
    public <R> CompletableFuture<@Nullable R> read(CoordinationQuery<R> query) {
      return IsolatedFuture.completedFuture(LocalCoordination.this.read(query));
    }

    @Override
    public <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query) {
      return await(topic, query);
    }

    @Override
    public <T> T withoutCallbacks(Supplier<T> action) {
      List<Runnable> completions = new ArrayList<>();
      deferred.set(completions);
      try {
        return action.get();
      } finally {
        deferred.remove();
        completions.forEach(Runnable::run);
      }
    }

    @Override
    public long nanoTime() {
      return time().toNanos();
    }

    /** All results are complete when a call returns. */
    @Override
    public void offload(Runnable task) {
      task.run();
    }

    @Override
    public CompletableFuture<?> schedule(Duration delay, Runnable task) {
      CompletableFuture<@Nullable Void> timer = new IsolatedFuture<>();
      new CallbackGuard(this).then(timer, due -> task.run());
      addTimer(time().plus(delay), () -> timer.complete(null));
      return timer;
    }

    /** There is no node that could fail. */
    @Override
    public void fail(Throwable cause) {
      endSession();
    }

    void endSession() {
      LocalSession last = session;
      if (last != null) {
        last.close();
      }
    }
  }

  private final class LocalSession implements Session {
    private final long id;
    private final CompletableFuture<@Nullable Void> ended = new IsolatedFuture<>();

    /** Whether the state has ended the claims of the session. Guarded by the cluster. */
    private boolean isRemoved;

    LocalSession(long id) {
      this.id = id;
    }

    @Override
    public long id() {
      return id;
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] command) {
      byte[] result = change(id, context -> isRemoved ? null : state.apply(context, command));
      return result == null
          ? IsolatedFuture.failedFuture(new ClosedException("the session has ended", null))
          : IsolatedFuture.completedFuture(result);
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] command, Duration timeout) {
      return propose(command);
    }

    @Override
    public boolean isOpen() {
      return !ended.isDone();
    }

    @Override
    public void onEnd(Runnable action) {
      ended.thenRun(action);
    }

    /** The process learns of the end before another process can get its locks. */
    @Override
    public void close() {
      if (ended.complete(null)) {
        change(
            0,
            context -> {
              isRemoved = true;
              state.sessionsEnded(context, List.of(id));
              return true;
            });
      }
    }
  }
}

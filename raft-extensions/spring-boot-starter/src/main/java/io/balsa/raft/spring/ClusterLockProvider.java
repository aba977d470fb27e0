package io.balsa.raft.spring;

import io.balsa.raft.RaftException;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * The locks of the cluster for scheduled tasks. The shutdown waits for these tasks, because only
 * some schedulers do that themselves.
 */
final class ClusterLockProvider implements ExtensibleLockProvider, SmartLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterLockProvider.class);

  /** An election of a leader takes less time. */
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final Coordination coordination;
  private int tasks;

  /** Runs when the last task has ended; null until the shutdown. */
  private @Nullable Runnable stopped;

  ClusterLockProvider(Coordination coordination) {
    this.coordination = coordination;
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration task) {
    if (!beginTask()) {
      return Optional.empty();
    }
    Optional<SimpleLock> lock = Optional.empty();
    try {
      lock = tryLock(task);
      return lock;
    } finally {
      if (lock.isEmpty()) {
        endTask();
      }
    }
  }

  private synchronized boolean beginTask() {
    tasks += isRunning() ? 1 : 0;
    return isRunning();
  }

  /** Returns an action that ends a task once. ShedLock may never unlock a lock that is lost. */
  private Runnable endOfTask(Grant grant) {
    AtomicBoolean hasEnded = new AtomicBoolean();
    Runnable end =
        () -> {
          if (!hasEnded.getAndSet(true)) {
            endTask();
          }
        };
    grant.onLost(end);
    return end;
  }

  private synchronized void endTask() {
    if (--tasks == 0 && stopped != null) {
      stopped.run();
    }
  }

  @Override
  public synchronized void start() {
    stopped = null;
  }

  @Override
  public void stop() {
    stop(() -> {});
  }

  @Override
  public synchronized void stop(Runnable callback) {
    stopped = callback;
    if (tasks == 0) {
      callback.run();
    }
  }

  @Override
  public synchronized boolean isRunning() {
    return stopped == null;
  }

  @Override
  public int getPhase() {
    return ExecutorConfigurationSupport.DEFAULT_PHASE;
  }

  private Optional<SimpleLock> tryLock(LockConfiguration task) {
    Grant grant = acquire(task.getName());
    if (grant == null) {
      return Optional.empty();
    }
    try {
      if (!grant.setTimeLimit(task.getLockAtMostFor())) {
        grant.closeInBackground();
        return Optional.empty();
      } else if (isCalledByExecutor()) {
        grant.bindToThread();
      }
      return Optional.of(new TaskLock(task, grant, grant.interruptOnLoss(), endOfTask(grant)));
    } catch (RuntimeException e) { // for example, the time limit is out of range
      grant.close();
      throw e;
    }
  }

  /**
   * ShedLock's executor, which {@code @SchedulerLock} uses, runs the task on this thread and always
   * unlocks. Other callers may hand the lock on, or leave it to {@code lockAtMostFor}.
   */
  private static boolean isCalledByExecutor() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames ->
            frames
                .map(StackWalker.StackFrame::getDeclaringClass)
                .dropWhile(LockProvider.class::isAssignableFrom)
                .limit(1)
                .anyMatch(DefaultLockingTaskExecutor.class::equals));
  }

  /** Returns null if another process has the lock, or after a failure. The lock logs a timeout. */
  private @Nullable Grant acquire(String name) {
    try {
      return coordination.lock(name).tryAcquireIfFree(LIMIT);
    } catch (RaftException e) {
      LOG.warn("the scheduled task {} does not run now: {}", name, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      LOG.warn("the scheduled task {} does not run now: its thread was interrupted", name);
    }
    return null;
  }
}

package io.balsa.raft.spring;

import io.balsa.raft.coordination.Grant;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * The lock of a scheduled task that runs in this process. Unlike ShedLock's {@code
 * AbstractSimpleLock}, it can be unlocked after a failed extension, so that its thread can write
 * again.
 */
final class TaskLock implements SimpleLock {
  private final LockConfiguration task;
  private final Grant grant;
  private final Runnable endInterrupts;
  private final Runnable onEnd;

  /**
   * The lock stays taken for some time from now on. Without a leader, all replicas get their turn
   * late, one after the other, and only the first one must run the task.
   */
  private final long startedAt = System.nanoTime();

  /** False once the lock is unlocked, or an extension has replaced it. */
  private volatile boolean isCurrent = true;

  TaskLock(LockConfiguration task, Grant grant, Runnable endInterrupts, Runnable onEnd) {
    this.task = task;
    this.grant = grant;
    this.endInterrupts = endInterrupts;
    this.onEnd = onEnd;
  }

  @Override
  public void unlock() {
    checkCurrent();
    isCurrent = false;
    endInterrupts.run();
    Duration rest = task.getLockAtLeastFor().minusNanos(System.nanoTime() - startedAt);
    grant.closeAt(Instant.now().plus(rest));
    onEnd.run();
  }

  @Override
  public Optional<SimpleLock> extend(Duration atMostFor, Duration atLeastFor) {
    checkCurrent();
    var extended =
        new LockConfiguration(ClockProvider.now(), task.getName(), atMostFor, atLeastFor);
    if (!grant.setTimeLimit(atMostFor)) {
      return Optional.empty();
    }
    isCurrent = false;
    return Optional.of(new TaskLock(extended, grant, endInterrupts, onEnd));
  }

  private void checkCurrent() {
    if (!isCurrent) {
      throw new IllegalStateException(
          "the lock %s was already unlocked, or replaced by an extension"
              .formatted(task.getName()));
    }
  }
}

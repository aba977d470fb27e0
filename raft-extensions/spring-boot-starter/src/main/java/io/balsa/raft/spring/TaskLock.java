package io.balsa.raft.spring;

import io.balsa.raft.coordination.Grant;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** The lock of a scheduled task that runs in this process. */
final class TaskLock extends AbstractSimpleLock {
  private final Grant grant;
  private final Runnable endInterrupts;
  private final Runnable onEnd;

  /**
   * The lock stays taken for some time from now on. Without a leader, all replicas get their turn
   * late, one after the other, and only the first one must run the task.
   */
  private final long startedAt = System.nanoTime();

  TaskLock(LockConfiguration task, Grant grant, Runnable endInterrupts, Runnable onEnd) {
    super(task);
    this.grant = grant;
    this.endInterrupts = endInterrupts;
    this.onEnd = onEnd;
  }

  @Override
  protected void doUnlock() {
    endInterrupts.run();
    Duration rest = lockConfiguration.getLockAtLeastFor().minusNanos(System.nanoTime() - startedAt);
    grant.closeAt(Instant.now().plus(rest));
    onEnd.run();
  }

  @Override
  protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
    return grant.setTimeLimit(extended.getLockAtMostFor())
        ? Optional.of(new TaskLock(extended, grant, endInterrupts, onEnd))
        : Optional.empty();
  }
}

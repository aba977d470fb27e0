package io.balsa.raft.spring;

import io.balsa.raft.RaftException;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.coordination.TaskInterrupter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The locks of the cluster for scheduled tasks. */
final class ClusterLockProvider implements LockProvider {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterLockProvider.class);

  /** An election of a leader takes less time. */
  private static final long LIMIT_SECONDS = 5;

  private final Coordination coordination;

  ClusterLockProvider(Coordination coordination) {
    this.coordination = coordination;
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration task) {
    Grant grant = acquire(task.getName());
    try {
      return grant != null && grant.limit(task.getLockAtMostFor())
          ? Optional.of(new TaskLock(task, grant, new TaskInterrupter(grant)))
          : Optional.empty();
    } catch (RuntimeException | Error e) { // for example, the time limit is out of range
      grant.close();
      throw e;
    }
  }

  /** Returns null if another process has the lock, or if the cluster does not respond. */
  private @Nullable Grant acquire(String name) {
    CompletableFuture<@Nullable Grant> request = coordination.lock(name).tryAcquireAsync();
    try {
      return request.orTimeout(LIMIT_SECONDS, TimeUnit.SECONDS).join();
    } catch (Error e) { // a grant without a caller would keep the lock for ever
      request.complete(null); // needs no memory, unlike a cancellation
      if (!request.isCompletedExceptionally() && request.join() != null) {
        request.join().close();
      }
      throw e;
    } catch (CompletionException e) {
      String reason =
          e.getCause() instanceof RaftException failure
              ? failure.getMessage()
              : "the cluster did not respond within %d s".formatted(LIMIT_SECONDS);
      LOG.warn("the scheduled task {} does not run now: {}", name, reason);
      return null;
    }
  }
}

package io.balsa.raft.spring;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * The locks of the cluster for Spring Integration. The name of a lock is the text of its key.
 *
 * <p>The registry keeps no lock objects. The owner of a lock is not stored in such an object, so a
 * new object for the same key can release the lock.
 */
final class ClusterLockRegistry
    implements ExpirableLockRegistry<Lock>, RenewableLockRegistry<Lock> {
  private static final Duration LONGEST_LIMIT = Duration.ofDays(365);

  private final Coordination coordination;

  ClusterLockRegistry(Coordination coordination) {
    this.coordination = coordination;
  }

  @Override
  public Lock obtain(Object key) {
    return coordination.lock(key.toString()).asLock();
  }

  @Override
  public void expireUnusedOlderThan(long age) {}

  /** A lock has no time to live by default, so the longest limit replaces an earlier one. */
  @Override
  public void renewLock(Object key) {
    renewLock(key, LONGEST_LIMIT);
  }

  @Override
  public void renewLock(Object key, Duration timeToLive) {
    Grant grant = coordination.lock(key.toString()).grantOfCurrentThread();
    if (!grant.setTimeLimit(timeToLive)) {
      grant.check();
    }
  }
}

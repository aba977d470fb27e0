package io.balsa.raft.spring;

import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * The locks of the cluster for Spring Integration. The name of a lock is the text of its key.
 *
 * <p>The registry keeps a lock object only while the application refers to it. The owner of a lock
 * is not stored in this object, so a new object for the same key can release the lock.
 */
final class ClusterLockRegistry implements ExpirableLockRegistry, RenewableLockRegistry {
  private static final Duration LONGEST_LIMIT = Duration.ofDays(365);

  private final Coordination coordination;
  private final Map<String, LockReference> locks = new HashMap<>();
  private final ReferenceQueue<Lock> unused = new ReferenceQueue<>();

  private static final class LockReference extends WeakReference<Lock> {
    final String name;

    LockReference(String name, Lock lock, ReferenceQueue<Lock> queue) {
      super(lock, queue);
      this.name = name;
    }
  }

  ClusterLockRegistry(Coordination coordination) {
    this.coordination = coordination;
  }

  @Override
  public synchronized Lock obtain(Object key) {
    expireUnusedOlderThan(0);
    String name = key.toString();
    LockReference known = locks.get(name);
    Lock lock = known == null ? null : known.get();
    if (lock == null) {
      lock = coordination.lock(name).asLock();
      locks.put(name, new LockReference(name, lock, unused));
    }
    return lock;
  }

  /** Ignores the age, because the GC decides which lock objects are unused. */
  @Override
  public synchronized void expireUnusedOlderThan(long age) {
    while (unused.poll() instanceof LockReference reference) {
      locks.remove(reference.name, reference);
    }
  }

  /** A lock has no time to live by default, so the longest limit replaces an earlier one. */
  @Override
  public void renewLock(Object key) {
    renewLock(key, LONGEST_LIMIT);
  }

  /** Implements the method that {@link RenewableLockRegistry} has since Spring Integration 7. */
  public void renewLock(Object key, Duration timeToLive) {
    Grant grant = coordination.lock(key.toString()).grantOfCurrentThread();
    if (!grant.setTimeLimit(timeToLive)) {
      grant.check();
    }
  }
}

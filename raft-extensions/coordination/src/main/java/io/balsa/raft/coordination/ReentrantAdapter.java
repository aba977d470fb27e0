package io.balsa.raft.coordination;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** Gives a {@link ClusterLock} the interface of the JDK, with a thread as the owner. */
final class ReentrantAdapter implements Lock {

  /** The locks of all threads. All adapters of a {@link Coordination} share them. */
  static final class Owners {
    private final ThreadLocal<Map<String, Ownership>> ofThread =
        ThreadLocal.withInitial(HashMap::new);
  }

  /** A lock that a thread has. Only this thread uses the object. */
  private static final class Ownership {
    final Grant grant;
    int depth = 1;

    Ownership(Grant grant) {
      this.grant = grant;
    }
  }

  private final ClusterLock lock;
  private final String name;
  private final Owners owners;

  ReentrantAdapter(ClusterLock lock, String name, Owners owners) {
    this.lock = lock;
    this.name = name;
    this.owners = owners;
  }

  private Map<String, Ownership> ownerships() {
    return owners.ofThread.get();
  }

  private boolean own(@Nullable Grant grant) {
    if (grant != null) {
      ownerships().put(name, new Ownership(grant));
      lock.threadGrants().add(grant);
    }
    return grant != null;
  }

  private void disown(Ownership ownership) {
    ownerships().remove(name);
    lock.threadGrants().remove(ownership.grant);
  }

  /** Returns false if this thread does not have the lock. */
  private boolean reenter() {
    Ownership ownership = ownerships().get(name);
    if (ownership == null) {
      return false;
    }
    ownership.grant.check();
    ownership.depth++;
    return true;
  }

  @Override
  public void lock() {
    if (!reenter()) {
      own(lock.acquireUninterruptibly(true));
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    checkInterrupt();
    if (!reenter()) {
      own(lock.acquire());
    }
  }

  @Override
  public boolean tryLock() {
    return hasOwnership() ? reenterOrEnd() : own(lock.acquireUninterruptibly(false));
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    checkInterrupt();
    if (hasOwnership()) {
      return reenterOrEnd();
    }
    return own(lock.tryAcquire(Duration.ofNanos(unit.toNanos(Math.max(time, 0)))));
  }

  private static void checkInterrupt() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private boolean hasOwnership() {
    return ownerships().containsKey(name);
  }

  /** Ends a lost ownership, so that the owner learns of the loss before it competes again. */
  private boolean reenterOrEnd() {
    Ownership ownership = requireNonNull(ownerships().get(name));
    if (ownership.grant.isValid()) {
      ownership.depth++;
      return true;
    }
    disown(ownership);
    ownership.grant.closeInBackground();
    return false;
  }

  Grant grant() {
    return ownership().grant;
  }

  private Ownership ownership() {
    Ownership ownership = ownerships().get(name);
    if (ownership == null) {
      throw new IllegalMonitorStateException(
          "this thread does not have " + name + ", or has lost it, as tryLock has reported");
    }
    return ownership;
  }

  @Override
  public void unlock() {
    Ownership ownership = ownership();
    boolean wasExclusive = ownership.grant.claim.isExclusive(); // also during a shutdown
    if (--ownership.depth == 0) {
      disown(ownership);
      ownership.grant.close();
    }
    if (!wasExclusive) {
      throw ownership.grant.lostException(null);
    }
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "a lock of the cluster has no conditions; wait for a change with ClusterMap.watch");
  }

  @Override
  public String toString() {
    return name;
  }
}

package io.balsa.raft.internal.support;

import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;

/**
 * A reentrant lock that the library's threads share with callers, for short work that never blocks.
 *
 * <p>A monitor or a plain lock wakes one of its waiters, and lets the others sleep until that one
 * has run. A virtual thread runs only when a carrier thread is free, so a busy application could
 * stop the event loop. Here, only platform threads queue for the lock. Virtual threads poll it, so
 * no thread waits behind one of them. The holder must take no other lock and no monitor, at which
 * it could lose its carrier.
 */
@NullMarked
public final class CallerLock implements AutoCloseable {
  /** A few microseconds, after which the holder has usually finished, unless it has no CPU. */
  private static final int SPINS = 64;

  private static final long FIRST_PAUSE_NANOS = 100_000;
  private static final long MAX_PAUSE_NANOS = 2_000_000;

  private final ReentrantLock lock = new ReentrantLock();

  /** Takes the lock, for a {@code try} statement. Preserves the interrupt status. */
  public CallerLock hold() {
    if (!lock.tryLock()) {
      await();
    }
    return this;
  }

  private void await() {
    boolean wasInterrupted = false;
    for (long pause = FIRST_PAUSE_NANOS; !spin(); pause = Math.min(2 * pause, MAX_PAUSE_NANOS)) {
      if (!Thread.currentThread().isVirtual()) {
        lock.lock();
        break;
      }
      wasInterrupted |= Thread.interrupted(); // or the thread would keep its carrier
      LockSupport.parkNanos(this, pause);
    }
    Interrupts.restore(wasInterrupted);
  }

  private boolean spin() {
    for (int i = 0; i < SPINS; i++) {
      if (lock.tryLock()) {
        return true;
      }
      Thread.onSpinWait();
    }
    return false;
  }

  /** Releases the lock. */
  @Override
  public void close() {
    lock.unlock();
  }
}

package io.balsa.raft.internal.support;

import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.NullMarked;

/**
 * A reentrant lock that the library's threads share with callers, for short work that never blocks.
 *
 * <p>A monitor or a plain lock wakes one of its waiters, and lets the others sleep until that one
 * has run. A virtual thread runs only when a carrier thread is free, so a busy application could
 * stop the event loop. Here, only platform threads queue for the lock. Virtual threads queue at a
 * turnstile, and the first of them polls the lock, so no platform thread waits behind them.
 */
@NullMarked
public final class CallerLock implements AutoCloseable {
  /** A few microseconds, after which the holder has usually finished, unless it has no CPU. */
  private static final int SPINS = 64;

  private static final long POLL_NANOS = 20_000;

  private final ReentrantLock lock = new ReentrantLock();
  private final ReentrantLock turnstile = new ReentrantLock();

  /** Takes the lock, for a {@code try} statement. Preserves the interrupt status. */
  public CallerLock hold() {
    if (spin()) {
      return this;
    } else if (Thread.currentThread().isVirtual()) {
      poll();
    } else {
      lock.lock();
    }
    return this;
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

  private void poll() {
    turnstile.lock();
    try {
      while (!spin()) {
        LockSupport.parkNanos(this, POLL_NANOS);
      }
    } finally {
      turnstile.unlock();
    }
  }

  /** Releases the lock. */
  @Override
  public void close() {
    lock.unlock();
  }
}

package io.balsa.raft.internal;

import java.util.concurrent.atomic.AtomicLong;

/** A limit for the memory of requests. Thread-safe. */
final class ByteBudget {
  private final long all;
  private final long limit;
  private final AtomicLong taken = new AtomicLong();

  /** Creates the budget. A sixteenth is reserved for keep-alives. */
  ByteBudget(long all) {
    this.all = all;
    this.limit = all - all / 16;
  }

  /** Reserves bytes and returns true, unless the limit would be exceeded. */
  boolean take(long bytes) {
    return takeUpTo(limit, bytes);
  }

  /**
   * Like {@link #take}, with access to the reserve. Keep-alives use it, so that sessions survive an
   * overload.
   */
  boolean takeReserved(long bytes) {
    return takeUpTo(all, bytes);
  }

  private boolean takeUpTo(long most, long bytes) {
    if (taken.addAndGet(bytes) <= most) {
      return true;
    }
    taken.addAndGet(-bytes);
    return false;
  }

  void release(long bytes) {
    taken.addAndGet(-bytes);
  }

  long taken() {
    return taken.get();
  }

  /** Returns the limit without the reserve. */
  long limit() {
    return limit;
  }
}

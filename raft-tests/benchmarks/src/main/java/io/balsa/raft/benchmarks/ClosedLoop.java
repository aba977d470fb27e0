package io.balsa.raft.benchmarks;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Keeps a number of requests in flight, from the calling thread. */
final class ClosedLoop {
  private ClosedLoop() {}

  /** Returns the number of requests once all are complete. Throws if one has failed. */
  static long run(Supplier<CompletableFuture<?>> request, int outstanding, int seconds) {
    Semaphore free = new Semaphore(outstanding);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    long count = 0;
    for (; System.nanoTime() < end && failure.get() == null; count++) {
      free.acquireUninterruptibly();
      request
          .get()
          .whenComplete((result, problem) -> {
            failure.compareAndSet(null, problem);
            free.release();
          });
    }
    free.acquireUninterruptibly(outstanding);
    if (failure.get() != null) {
      throw new IllegalStateException("a request failed", failure.get());
    }
    return count;
  }
}

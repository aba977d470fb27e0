package io.balsa.raft.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/** Measures callers that each repeat one operation. Any failure ends the run. */
final class Trial {
  interface Operation<T> {
    T run(int caller) throws Exception;
  }

  private static final ExecutorService THREADS = Executors.newCachedThreadPool();

  private final Histogram latencies = new AtomicHistogram(TimeUnit.MINUTES.toNanos(5), 2);
  private final Usage before = Usage.now();
  private final long start = System.nanoTime();
  private final long end;

  Trial(double seconds) {
    end = start + (long) (seconds * 1e9);
  }

  /** Each result starts the next operation of its caller. */
  Map<String, Double> asynchronous(int callers, Operation<CompletableFuture<?>> operation)
      throws Exception {
    return run(
        callers,
        caller -> {
          CompletableFuture<Void> done = new CompletableFuture<>();
          next(caller, operation, done);
          return done;
        });
  }

  private void next(
      int caller, Operation<CompletableFuture<?>> operation, CompletableFuture<Void> done) {
    try {
      while (isRunning()) { // a loop keeps the stack small
        long began = System.nanoTime();
        CompletableFuture<?> result = operation.run(caller).thenRun(() -> record(began));
        if (!result.isDone()) {
          result.whenComplete((value, failure) -> {
            if (failure == null) {
              next(caller, operation, done);
            } else {
              done.completeExceptionally(failure);
            }
          });
          return;
        }
        result.getNow(null);
      }
      done.complete(null);
    } catch (Exception e) {
      done.completeExceptionally(e);
    }
  }

  /** Each caller has a thread. An operation returns whether it counts. */
  Map<String, Double> blocking(int callers, Operation<Boolean> operation) throws Exception {
    return run(callers, caller -> THREADS.submit(() -> repeat(caller, operation)));
  }

  private Void repeat(int caller, Operation<Boolean> operation) throws Exception {
    while (isRunning()) {
      long began = System.nanoTime();
      if (operation.run(caller)) {
        record(began);
      }
    }
    return null;
  }

  private boolean isRunning() {
    return System.nanoTime() - end < 0;
  }

  private void record(long began) {
    latencies.recordValue(System.nanoTime() - began);
  }

  private Map<String, Double> run(int callers, Operation<Future<?>> starter) throws Exception {
    List<Future<?>> running = new ArrayList<>();
    for (int caller = 0; caller < callers; caller++) {
      running.add(starter.run(caller));
    }
    for (Future<?> caller : running) {
      caller.get(end - start + TimeUnit.SECONDS.toNanos(30), TimeUnit.NANOSECONDS);
    }
    Map<String, Double> values = Load.describe(latencies, System.nanoTime() - start);
    Usage.now().addTo(values, before, latencies.getTotalCount());
    return values;
  }
}

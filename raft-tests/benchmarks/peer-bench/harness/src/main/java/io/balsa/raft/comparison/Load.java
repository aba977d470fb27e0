package io.balsa.raft.comparison;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Keeps a number of requests outstanding, from one thread. A single request is that of a caller who
 * waits for each result, as a thread of a web service does. More requests have callbacks. The
 * latency of a request is the time from the call of the library to the result.
 */
final class Load {
  private static final int TIMEOUT_SECONDS = 30;

  private final Supplier<CompletableFuture<?>> request;
  private final int outstanding;
  private final Semaphore free;
  private final Recorder latencies = new Recorder(3);
  private final LongAdder completed = new LongAdder();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final Thread thread = new Thread(this::run, "load");
  private volatile boolean stopped;

  private Load(Supplier<CompletableFuture<?>> request, int outstanding) {
    this.request = request;
    this.outstanding = outstanding;
    free = new Semaphore(outstanding);
    thread.start();
  }

  /** Runs the load without a measurement, and returns the number of requests. */
  static long run(Supplier<CompletableFuture<?>> request, int outstanding, int seconds)
      throws Exception {
    Load load = new Load(request, outstanding);
    TimeUnit.SECONDS.sleep(seconds);
    return load.stop();
  }

  /**
   * Measures the load after one second, and adds the results to the values.
   *
   * @return the number of all requests
   */
  static long measure(
      Supplier<CompletableFuture<?>> request,
      int outstanding,
      int seconds,
      Map<String, Double> values)
      throws Exception {
    Load load = new Load(request, outstanding);
    TimeUnit.SECONDS.sleep(1);
    load.latencies.getIntervalHistogram();
    Usage before = Usage.now();
    TimeUnit.SECONDS.sleep(seconds);
    Usage after = Usage.now();
    Histogram histogram = load.latencies.getIntervalHistogram();
    values.putAll(describe(histogram, after.nanos() - before.nanos()));
    after.addTo(values, before, histogram.getTotalCount());
    return load.stop();
  }

  static Map<String, Double> describe(Histogram latencies, long nanos) {
    Map<String, Double> values = new LinkedHashMap<>();
    values.put("ops/s", latencies.getTotalCount() * 1e9 / nanos);
    values.put("p50 µs", latencies.getValueAtPercentile(50) / 1e3);
    values.put("p99 µs", latencies.getValueAtPercentile(99) / 1e3);
    values.put("p99.9 µs", latencies.getValueAtPercentile(99.9) / 1e3);
    return values;
  }

  private void run() {
    while (!stopped && failure.get() == null) {
      free.acquireUninterruptibly();
      long start = System.nanoTime();
      CompletableFuture<?> result = request.get();
      if (outstanding == 1) {
        complete(start, await(result));
      } else {
        result.whenComplete((response, problem) -> complete(start, problem));
      }
    }
  }

  private static Throwable await(CompletableFuture<?> result) {
    try {
      result.join();
      return null;
    } catch (CompletionException e) {
      return e;
    }
  }

  private void complete(long start, Throwable problem) {
    latencies.recordValue(System.nanoTime() - start);
    completed.increment();
    failure.compareAndSet(null, problem);
    free.release();
  }

  private long stop() throws Exception {
    stopped = true;
    thread.join(TIMEOUT_SECONDS * 1_000);
    if (thread.isAlive() || !free.tryAcquire(outstanding, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException("requests have no result after " + TIMEOUT_SECONDS + " s");
    }
    if (failure.get() != null) {
      throw new IOException("a request failed", failure.get());
    }
    return completed.sum();
  }
}

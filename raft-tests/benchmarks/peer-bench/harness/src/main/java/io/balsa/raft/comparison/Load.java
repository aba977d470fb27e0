package io.balsa.raft.comparison;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Sends requests from threads of its own, from its creation until its measurement ends. The latency
 * of a request is the time from the call of the library to the result, except for {@link
 * #arrivals}.
 */
final class Load {
  static final String BULK_RATE = "bulk ops/s";

  private static final int TIMEOUT_SECONDS = 30;

  /** Further arrivals wait in the load generator, so that an overloaded library refuses none. */
  private static final int MAX_OUTSTANDING_ARRIVALS = 4096;

  private final Supplier<CompletableFuture<?>> request;
  private final int outstanding;
  private final Semaphore free;
  private final Recorder latencies = new Recorder(3);
  private final LongAdder completed = new LongAdder();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  private Load(Supplier<CompletableFuture<?>> request, int outstanding) {
    this.request = request;
    this.outstanding = outstanding;
    free = new Semaphore(outstanding);
  }

  /**
   * Keeps a number of requests outstanding, from one thread. A single request is that of a caller
   * who waits for each result. More requests have callbacks.
   */
  static Load outstanding(Supplier<CompletableFuture<?>> request, int outstanding) {
    if (outstanding == 1) {
      return threads(request, Thread.ofPlatform(), 1, 0);
    }
    Load load = new Load(request, outstanding);
    load.repeat(Thread.ofPlatform(), () -> load.send(System::nanoTime));
    return load;
  }

  /**
   * Starts threads that each wait for their result, as those of a web service do.
   *
   * @param thinkMicros the mean of a thread's random pause between two requests, or 0
   */
  static Load threads(
      Supplier<CompletableFuture<?>> request, Thread.Builder kind, int threads, int thinkMicros) {
    Load load = new Load(request, threads);
    for (int i = 0; i < threads; i++) {
      SplittableRandom random = new SplittableRandom(i);
      load.repeat(
          kind,
          () -> {
            long start = System.nanoTime();
            load.record(start, await(request.get()));
            if (thinkMicros > 0) {
              pauseUntil(System.nanoTime() + (long) (random.nextExponential() * thinkMicros * 1e3));
            }
          });
    }
    return load;
  }

  /**
   * Sends requests at random times, as a Poisson process that is the same in each run. The latency
   * counts from the planned time, so a stall counts for each request that it delays.
   */
  static Load arrivals(Supplier<CompletableFuture<?>> request, int perSecond) {
    Load load = new Load(request, MAX_OUTSTANDING_ARRIVALS);
    SplittableRandom random = new SplittableRandom(1);
    AtomicLong planned = new AtomicLong(System.nanoTime());
    load.repeat(
        Thread.ofPlatform(),
        () -> {
          pauseUntil(planned.addAndGet((long) (random.nextExponential() * 1e9 / perSecond)));
          load.send(planned::get);
        });
    return load;
  }

  /** Runs the load without a measurement, stops it, and returns the number of requests. */
  long run(int seconds) throws Exception {
    TimeUnit.SECONDS.sleep(seconds);
    return stop();
  }

  /**
   * Measures the load after one second, adds the results to the values, and stops the load.
   *
   * @param beside loads that run at the same time, and are stopped too. Their requests count for
   *     the resources of a request, but not for the latencies.
   * @return the number of all requests
   */
  long measure(int seconds, Map<String, Double> values, Load... beside) throws Exception {
    TimeUnit.SECONDS.sleep(1);
    Usage before = Usage.now(); // takes a while, so both ends read the requests after it
    long start = System.nanoTime();
    latencies.getIntervalHistogram();
    long earlier = completedBy(beside);
    TimeUnit.SECONDS.sleep(seconds);
    Usage after = Usage.now();
    Histogram histogram = latencies.getIntervalHistogram();
    long others = completedBy(beside) - earlier;
    long nanos = System.nanoTime() - start;
    values.putAll(describe(histogram, nanos));
    if (beside.length > 0) {
      values.put(BULK_RATE, others * 1e9 / nanos);
    }
    after.addTo(values, before, histogram.getTotalCount() + others);
    long requests = stop();
    for (Load other : beside) {
      requests += other.stop();
    }
    return requests;
  }

  private static long completedBy(Load... loads) {
    return Stream.of(loads).mapToLong(load -> load.completed.sum()).sum();
  }

  static Map<String, Double> describe(Histogram latencies, long nanos) {
    Map<String, Double> values = new LinkedHashMap<>();
    values.put("ops/s", latencies.getTotalCount() * 1e9 / nanos);
    values.put("p50 µs", latencies.getValueAtPercentile(50) / 1e3);
    values.put("p99 µs", latencies.getValueAtPercentile(99) / 1e3);
    values.put("p99.9 µs", latencies.getValueAtPercentile(99.9) / 1e3);
    return values;
  }

  /** Blocks until a time of {@link System#nanoTime}. */
  static void pauseUntil(long time) {
    for (long left; (left = time - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
  }

  private void repeat(Thread.Builder kind, Runnable step) {
    kind.name("load")
        .uncaughtExceptionHandler((_, problem) -> failure.compareAndSet(null, problem));
    threads.add(
        kind.start(() -> {
          while (!stopped && failure.get() == null) {
            step.run();
          }
        }));
  }

  private void send(LongSupplier startTime) {
    free.acquireUninterruptibly();
    long start = startTime.getAsLong();
    request
        .get()
        .whenComplete((response, problem) -> {
          record(start, problem);
          free.release();
        });
  }

  private static Throwable await(CompletableFuture<?> result) {
    try {
      result.join();
      return null;
    } catch (CompletionException e) {
      return e;
    }
  }

  private void record(long start, Throwable problem) {
    latencies.recordValue(System.nanoTime() - start);
    completed.increment();
    failure.compareAndSet(null, problem);
  }

  private long stop() throws Exception {
    stopped = true;
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    for (Thread thread : threads) {
      TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
    }
    if (threads.stream().anyMatch(Thread::isAlive)
        || !free.tryAcquire(outstanding, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException("requests have no result after " + TIMEOUT_SECONDS + " s");
    }
    if (failure.get() != null) {
      throw new IOException("a request failed", failure.get());
    }
    return completed.sum();
  }
}

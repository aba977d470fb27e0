package io.balsa.raft.tests.builds;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Repeats workloads, and halts the process at the first round that fails or stalls. */
final class WorkloadRunner {
  /** A longer round is an outage. This is also the default timeout of a single request. */
  private static final Duration ROUND_LIMIT = Duration.ofSeconds(10);

  /** Leaves CPU time for the process that is starting. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final ExecutorService rounds = Executors.newCachedThreadPool();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  void start(String name, Workload workload, Tally tally) {
    Thread thread = new Thread(() -> repeat(name, workload, tally), name);
    threads.add(thread);
    thread.start();
  }

  private void repeat(String name, Workload workload, Tally tally) {
    for (long round = 1; !stopped; round++) {
      long begin = System.nanoTime();
      try {
        submit(workload, round).get(ROUND_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        halt(name + " stalled for " + ROUND_LIMIT.toSeconds() + " s in round " + round, e);
      } catch (ExecutionException | InterruptedException e) {
        halt(name + " failed in round " + round + ": " + e.getMessage(), e);
      }
      tally.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private Future<?> submit(Workload workload, long round) {
    return rounds.submit(() -> {
      workload.run(round);
      return null;
    });
  }

  private static synchronized void halt(String problem, Exception cause) {
    cause.printStackTrace();
    System.err.println(Application.FAILURE + problem);
    Runtime.getRuntime().halt(1);
  }

  /** Lets each workload finish its round, so that no write has an unknown outcome. */
  void stop() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    rounds.shutdown();
  }
}

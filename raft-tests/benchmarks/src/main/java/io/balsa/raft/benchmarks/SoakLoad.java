package io.balsa.raft.benchmarks;

import io.balsa.raft.client.RaftClient;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;

/**
 * Writes to random {@link Accounts} at a fixed rate. Latency counts from the planned time of each
 * command, so a stall also shows in the commands that it has delayed.
 */
final class SoakLoad {
  /** The latencies in nanoseconds of commands that overlap no restart, and of the others. */
  final Recorder steady = new Recorder(3);

  final Recorder inRestart = new Recorder(3);

  /** The sum of the amounts of all acknowledged commands. */
  final LongAdder total = new LongAdder();

  final LongAdder acknowledged = new LongAdder();
  final AtomicLong failed = new AtomicLong();

  /** Of the writes since the last {@link #start}. */
  volatile SlowestWrite slowest = new SlowestWrite();

  private final List<RaftClient> groups;
  private final int payload;
  private final SplittableRandom random = new SplittableRandom(1);
  private final AtomicLong pending = new AtomicLong();
  private CompletableFuture<Void> sender;
  private volatile boolean isStopped;
  private volatile long restartEnd = Long.MIN_VALUE;

  SoakLoad(List<RaftClient> groups, int payload) {
    this.payload = payload;
    this.groups = groups;
  }

  /** Proposes one command. */
  CompletableFuture<?> propose() {
    long amount = random.nextLong();
    return groups
        .get(random.nextInt(groups.size()))
        .propose(Accounts.add(amount, payload))
        .thenRun(() -> {
          total.add(amount);
          acknowledged.increment();
        });
  }

  void start(long perSecond) {
    isStopped = false;
    slowest = new SlowestWrite();
    sender =
        CompletableFuture.runAsync(
            () -> send(1_000_000_000 / perSecond), task -> new Thread(task, "load").start());
  }

  private void send(long periodNanos) {
    for (long next = System.nanoTime(); !isStopped; next += periodNanos) {
      long planned = next;
      while (System.nanoTime() < planned) {
        LockSupport.parkNanos(1_000_000); // a wake-up for each command would cost much CPU time
      }
      pending.incrementAndGet();
      long sent = System.nanoTime();
      propose().whenComplete((none, problem) -> complete(planned, sent, problem));
    }
  }

  private void complete(long planned, long sent, Throwable problem) {
    slowest.ended(planned, sent);
    if (problem == null) {
      (planned < restartEnd ? inRestart : steady).recordValue(System.nanoTime() - planned);
    } else if (failed.getAndIncrement() == 0) {
      System.err.println("the first failed command: " + problem);
    }
    pending.decrementAndGet();
  }

  void beginRestart() {
    restartEnd = Long.MAX_VALUE;
  }

  void endRestart() {
    restartEnd = System.nanoTime();
  }

  /** Stops sending, and waits for all results. */
  void stop() throws InterruptedException {
    isStopped = true;
    sender.join();
    while (pending.get() > 0) {
      TimeUnit.MILLISECONDS.sleep(1);
    }
  }
}

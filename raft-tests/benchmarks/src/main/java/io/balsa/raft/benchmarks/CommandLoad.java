package io.balsa.raft.benchmarks;

import io.balsa.raft.RaftNode;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps a number of 256-byte commands outstanding at a node, from a separate thread. A command that
 * fails is counted and replaced by another one.
 */
final class CommandLoad implements AutoCloseable {
  private static final int BYTES = 256;

  private final RaftNode<?> node;
  private final int outstanding;
  private final Semaphore free;
  private final Thread thread = new Thread(this::propose, "load");
  private final LongAdder completed = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private volatile long remaining;

  private CommandLoad(RaftNode<?> node, int outstanding, long commands) {
    this.node = node;
    this.outstanding = outstanding;
    free = new Semaphore(outstanding);
    remaining = commands;
    thread.start();
  }

  /** Starts a load that runs until it is closed. With 0 outstanding commands there is no load. */
  static CommandLoad start(RaftNode<?> node, int outstanding) {
    return new CommandLoad(node, outstanding, outstanding == 0 ? 0 : Long.MAX_VALUE);
  }

  /** Runs this number of commands, and waits for their results. */
  static void run(RaftNode<?> node, int outstanding, long commands) throws InterruptedException {
    CommandLoad load = new CommandLoad(node, outstanding, commands);
    load.awaitResults();
  }

  private void propose() {
    byte[] command = new byte[BYTES];
    for (long i = 0; i < remaining; i++) {
      free.acquireUninterruptibly();
      ByteBuffer.wrap(command).putInt(ThreadLocalRandom.current().nextInt());
      node.proposeAtMostOnce(command)
          .whenComplete((response, problem) -> {
            (problem == null ? completed : failed).increment();
            free.release();
          });
      if (failed.sum() > 0) { // there may be no leader for a while
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
      }
    }
  }

  /** Returns the number of executed commands. */
  long completed() {
    return completed.sum();
  }

  /** Measures the executed commands per second, for this number of seconds. */
  double rate(int seconds) throws InterruptedException {
    long before = completed();
    long start = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    return (completed() - before) * 1e9 / (System.nanoTime() - start);
  }

  private void awaitResults() throws InterruptedException {
    thread.join();
    free.acquire(outstanding);
    if (failed.sum() > 0) {
      System.out.println("(" + failed.sum() + " commands failed during a change of the leader)");
    }
  }

  @Override
  public void close() {
    remaining = 0;
    try {
      awaitResults();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

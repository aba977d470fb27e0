package io.balsa.raft.benchmarks;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Measures the CPU time of the longest call that changes a state machine. */
record TimedMachine(StateMachine machine, Longest longest) implements StateMachine {

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /** The longest call on all nodes. */
  static final class Longest {
    private final AtomicLong nanos = new AtomicLong();

    private void endOfCall(long start) {
      nanos.accumulateAndGet(now() - start, Math::max);
    }

    void reset() {
      nanos.set(0);
    }

    long millis() {
      return nanos.get() / 1_000_000;
    }
  }

  private static long now() {
    return THREADS.getCurrentThreadCpuTime();
  }

  @Override
  public void checkKnown(byte[] command) {
    machine.checkKnown(command);
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    long start = now();
    byte[] result = machine.apply(context, command);
    longest.endOfCall(start);
    return result;
  }

  @Override
  public void sessionsEnded(CommandContext context, List<Long> sessions) {
    long start = now();
    machine.sessionsEnded(context, sessions);
    longest.endOfCall(start);
  }

  @Override
  public long appliedIndex() {
    return machine.appliedIndex();
  }

  @Override
  public byte[] query(byte[] query) {
    return machine.query(query);
  }

  @Override
  public long digest() {
    return machine.digest();
  }

  @Override
  public SnapshotWriter snapshot() {
    return machine.snapshot();
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    machine.restore(snapshot);
  }
}

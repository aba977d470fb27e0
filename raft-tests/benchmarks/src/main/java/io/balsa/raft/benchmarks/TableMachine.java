package io.balsa.raft.benchmarks;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.LongAccumulator;

/** A state machine with a {@link Table}, which measures its own calls. */
final class TableMachine implements StateMachine {
  private static final byte[] NOTHING = {};

  private final LongAccumulator longestGap = new LongAccumulator(Long::max, 0);
  private Table table;
  private long lastAppliedAt;
  private volatile long captureNanos;
  private volatile long writeNanos;
  private volatile long restoreNanos;

  TableMachine(Table table) {
    this.table = table;
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    table = table.with(ByteBuffer.wrap(command).getInt(), command);
    long now = System.nanoTime();
    longestGap.accumulate(lastAppliedAt == 0 ? 0 : now - lastAppliedAt);
    lastAppliedAt = now;
    return NOTHING;
  }

  @Override
  public SnapshotWriter snapshot() {
    long start = System.nanoTime();
    Table captured = table;
    captureNanos = System.nanoTime() - start;
    return out -> {
      long writeStart = System.nanoTime();
      captured.writeTo(out);
      writeNanos = System.nanoTime() - writeStart;
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    long start = System.nanoTime();
    table = Table.read(snapshot);
    restoreNanos = System.nanoTime() - start;
  }

  /** Returns the longest time between two commands since the previous call of this method. */
  long longestGapNanos() {
    return longestGap.getThenReset();
  }

  long captureNanos() {
    return captureNanos;
  }

  /** Returns the time to write the latest snapshot, without the fsync. */
  long writeNanos() {
    return writeNanos;
  }

  /** Returns the duration of the latest restore, 0 without one. */
  long restoreNanos() {
    return restoreNanos;
  }
}

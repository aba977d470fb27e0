package io.balsa.raft.testkit.simulation;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the user's state machine, and reports each violation of its contract where it happens. The
 * later effects on the cluster would look like other errors.
 */
final class CheckedMachine implements StateMachine {
  /** Snapshots above this size count as endless. */
  private static final long LARGEST_IMAGE = 64L << 20;

  private final StateMachine machine;
  private final String name;
  private final BooleanSupplier hasEnded;
  private final Consumer<AssertionError> fail;
  private long respondedAt;
  private byte @Nullable [] lastResponse;
  private int responseHash;
  private int openWriters;

  CheckedMachine(
      StateMachine machine, String node, BooleanSupplier hasEnded, Consumer<AssertionError> fail) {
    this.machine = machine;
    this.hasEnded = hasEnded;
    this.fail = fail;
    name = "the state machine of " + node;
  }

  /** An exception for a command would pause all nodes, or even stop them. */
  @Override
  public byte @Nullable [] apply(CommandContext context, byte[] command) {
    byte[] copy = command.clone();
    try {
      byte[] response = machine.apply(context, command);
      check(command, copy, context.index());
      remember(context.index(), response);
      return response;
    } catch (CommandRejectedException e) {
      throw e;
    } catch (Throwable e) {
      String advice = "; throw a CommandRejectedException for an invalid command";
      report(
          "throws an exception at index "
              + context.index()
              + ", which pauses or stops the nodes: "
              + e
              + advice,
          e);
      throw e;
    }
  }

  /** The workload and the nodes have the same release, so each command must pass. */
  @Override
  public void checkKnown(byte[] command) {
    try {
      machine.checkKnown(command);
    } catch (Throwable e) {
      report("refuses a command of the workload in checkKnown: " + e, e);
      throw e;
    }
  }

  @Override
  public void sessionsEnded(CommandContext context, List<Long> sessions) {
    call("sessionsEnded", context.index(), () -> machine.sessionsEnded(context, sessions));
  }

  @Override
  public void batchApplied(long lastIndex) {
    call("batchApplied", lastIndex, () -> machine.batchApplied(lastIndex));
  }

  private void call(String method, long index, Runnable body) {
    try {
      body.run();
    } catch (Throwable e) {
      report("throws an exception in %s at index %d: %s".formatted(method, index, e), e);
      throw e;
    }
  }

  private void check(byte[] command, byte[] copy, long index) {
    if (!Arrays.equals(command, copy)) {
      report("modifies the command at index " + index + ", which belongs to the log", null);
    }
    if (Arrays.hashCode(lastResponse) != responseHash) {
      String when = " while it applies index " + index + "; return a new array for each command";
      report("modifies its response at index " + respondedAt + when, null);
    }
  }

  private void remember(long index, byte @Nullable [] response) {
    respondedAt = index;
    lastResponse = response;
    responseHash = Arrays.hashCode(response);
  }

  @Override
  public SnapshotWriter snapshot() {
    SnapshotWriter writer;
    try {
      writer = machine.snapshot();
    } catch (Throwable e) {
      report("throws an exception in snapshot(), so the log grows without limit: " + e, e);
      throw e;
    }
    if (writer == null) {
      report("returns null from snapshot(), so the log grows without limit", null);
    }
    return new CheckedWriter(requireNonNull(writer));
  }

  /** Called after an orderly end of the node. */
  void checkWritersAreClosed() {
    if (openWriters > 0) {
      report("has " + openWriters + " SnapshotWriters that the closed node has not closed", null);
    }
  }

  /** Checks that the node closes a writer once, and does not use it afterwards. */
  private final class CheckedWriter implements SnapshotWriter {
    private final SnapshotWriter writer;
    private boolean isClosed;

    CheckedWriter(SnapshotWriter writer) {
      this.writer = writer;
      openWriters++;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
      checkIsOpen();
      write(writer, out);
    }

    @Override
    public void close() throws IOException {
      checkIsOpen();
      isClosed = true;
      openWriters--;
      try {
        writer.close();
      } catch (Throwable e) {
        report("throws an exception while it closes a SnapshotWriter: " + e, e);
        throw e;
      }
    }

    private void checkIsOpen() {
      if (isClosed) {
        report("gets a call of a SnapshotWriter that the node has closed", null);
      }
    }
  }

  private void write(SnapshotWriter writer, OutputStream out) throws IOException {
    Counted counted = new Counted(out);
    try {
      writer.writeTo(counted);
    } catch (Throwable e) {
      if (!counted.failed) {
        report(
            "throws an exception while it writes a snapshot, so the log grows without limit: " + e,
            e);
      }
      throw e;
    }
  }

  @Override
  public void restore(InputStream image) throws IOException {
    Source source = new Source(image);
    try {
      machine.restore(source);
      lastResponse = null;
      responseHash = 0;
    } catch (Throwable e) {
      if (!source.failed) {
        String position = " of its own snapshot, after " + source.bytes + " bytes";
        report("throws an exception in the restore" + position + ": " + e, e);
      }
      throw e;
    }
  }

  private void report(String what, @Nullable Throwable cause) {
    if (!hasEnded.getAsBoolean()) {
      fail.accept(new AssertionError(name + " " + what, cause));
    }
  }

  /** The target of a snapshot. Its failures are not errors of the state machine. */
  private final class Counted extends OutputStream {
    private final OutputStream out;
    private long bytes;
    private boolean failed;

    Counted(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] data, int offset, int length) throws IOException {
      bytes += length;
      if (bytes > LARGEST_IMAGE) {
        failed = true;
        report("has written " + bytes + " bytes of a snapshot, which seems endless", null);
        throw new IOException("the snapshot is too large for a simulation");
      }
      try {
        out.write(data, offset, length);
      } catch (IOException | RuntimeException | Error e) {
        failed = true;
        throw e;
      }
    }
  }

  /** The source of a snapshot. Its failures are not errors of the state machine. */
  private static final class Source extends FilterInputStream {
    private long bytes;
    private boolean failed;

    Source(InputStream image) {
      super(image);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] data, int offset, int length) throws IOException {
      try {
        int count = in.read(data, offset, length);
        bytes += Math.max(0, count);
        return count;
      } catch (IOException | RuntimeException | Error e) {
        failed = true;
        throw e;
      }
    }
  }
}

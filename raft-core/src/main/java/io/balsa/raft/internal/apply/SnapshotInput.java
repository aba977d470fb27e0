package io.balsa.raft.internal.apply;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The stream from which a state machine restores its state. It notices two ways to lose data
 * without an exception: classes like {@link java.util.Scanner} take a failed read for the end of
 * the data, and a loop can take a record that it does not know for the end.
 */
final class SnapshotInput extends InputStream {
  /** Unread bytes within these limits may be a dropped field, or come from a compression. */
  private static final long MIN_UNREAD_BYTES = 4096;

  private static final int UNREAD_PART = 16;

  private final InputStream in;
  private volatile IOException failure;
  private long position;

  SnapshotInput(InputStream in) {
    this.in = in;
  }

  /** Returns the exception of a failed read, or null. */
  IOException failure() {
    return failure;
  }

  /**
   * Describes the data that {@code restore} has left behind, or returns null. Unread bytes can also
   * be a trailer, such as the index of a ZIP file. A new snapshot would have that again, so its
   * size decides.
   */
  String findLoss(StateMachine restored) throws IOException {
    long unread = in.transferTo(OutputStream.nullOutputStream());
    long size = position + unread;
    if (unread <= Math.max(MIN_UNREAD_BYTES, size / UNREAD_PART)
        || sizeOfSnapshot(restored) >= size - unread / 2) {
      return null;
    }
    return ("restore(...) has returned after %d of the %d bytes of the snapshot, and the state lacks"
            + " the rest. To drop that data on purpose, read the snapshot to its end")
        .formatted(position, size);
  }

  /** Throws if the state has more than the snapshot, from which it was just restored. */
  void checkNothingIsLeft(StateMachine restored) throws IOException {
    long size = position + in.transferTo(OutputStream.nullOutputStream());
    long now = sizeOfSnapshot(restored);
    if (now > size && now != Long.MAX_VALUE) {
      throw new IOException(
          ("restore(...) has read %d bytes, but a new snapshot has %d. It must replace the whole state,"
                  + " and an equal state must not give a larger snapshot")
              .formatted(size, now));
    }
  }

  private static long sizeOfSnapshot(StateMachine machine) {
    var counter =
        new OutputStream() {
          long bytes;

          @Override
          public void write(int value) {
            bytes++;
          }

          @Override
          public void write(byte[] values, int offset, int length) {
            bytes += length;
          }
        };
    try (SnapshotWriter image = machine.snapshot()) {
      image.writeTo(counter);
      return counter.bytes;
    } catch (IOException | RuntimeException e) {
      return Long.MAX_VALUE; // a failed snapshot is no evidence, and must not stop the node
    }
  }

  @Override
  public int read() throws IOException {
    try {
      int value = in.read();
      position += value < 0 ? 0 : 1;
      return value;
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  /** Fills the range like a file, because many callers ignore the count. */
  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    try {
      int count = in.readNBytes(bytes, offset, length);
      position += count;
      return count == 0 && length > 0 ? -1 : count;
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  @Override
  public int available() throws IOException {
    return in.available();
  }
}

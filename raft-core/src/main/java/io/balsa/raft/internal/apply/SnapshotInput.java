package io.balsa.raft.internal.apply;

import java.io.IOException;
import java.io.InputStream;

/**
 * The stream from which a state machine restores its state. It remembers a failed read, because
 * classes like {@link java.util.Scanner} take the failure for the end of the data.
 */
final class SnapshotInput extends InputStream {
  private final InputStream in;
  private volatile IOException failure;

  SnapshotInput(InputStream in) {
    this.in = in;
  }

  /** Returns the exception of a failed read, or null. */
  IOException failure() {
    return failure;
  }

  @Override
  public int read() throws IOException {
    try {
      return in.read();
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

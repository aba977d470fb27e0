package io.balsa.raft.testkit.disk;

import java.io.IOException;

/**
 * Thrown by a {@link DiskInterceptor} to make a write fail after it has written some of its bytes.
 */
public final class TornWriteException extends IOException {
  private static final long serialVersionUID = 1;

  private final int bytes;

  /**
   * Creates the exception.
   *
   * @param bytes the maximum number of bytes that are written
   */
  public TornWriteException(int bytes) {
    super("the write was torn after " + bytes + " bytes");
    this.bytes = bytes;
  }

  /**
   * Returns the maximum number of bytes that the failed write stores on the disk.
   *
   * @return the maximum number of bytes that are written
   */
  public int bytes() {
    return bytes;
  }
}

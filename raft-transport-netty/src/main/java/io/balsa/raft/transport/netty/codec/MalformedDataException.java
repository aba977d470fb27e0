package io.balsa.raft.transport.netty.codec;

import java.io.IOException;

/** Thrown for received bytes that the wire format does not allow. */
public final class MalformedDataException extends IOException {
  private static final long serialVersionUID = 1L;

  public MalformedDataException(String reason) {
    super(reason);
  }

  static void require(boolean condition, String reason) throws MalformedDataException {
    if (!condition) {
      throw new MalformedDataException(reason);
    }
  }

  /**
   * Creates no stack trace, because an unauthenticated sender can cause any number of these
   * exceptions.
   */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}

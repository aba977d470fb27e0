package io.balsa.raft.transport.netty.codec;

import io.balsa.raft.internal.support.Text;
import java.security.cert.CertificateException;

/** The protocol versions, and the texts that describe bad input. */
public final class Wire {
  /** The lowest supported protocol version. */
  public static final int MIN_VERSION = 1;

  /** The highest supported protocol version. */
  public static final int MAX_VERSION = 1;

  private static final int MAX_REASON = 400;

  private Wire() {}

  /** Returns the most specific message: that of a certificate error, or of the innermost cause. */
  public static String rootMessage(Throwable failure) {
    Throwable deepest = failure;
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof CertificateException && t.getMessage() != null) {
        return t.getMessage();
      }
      if (t.getMessage() != null) {
        deepest = t;
      }
    }
    return deepest.getMessage() == null ? failure.getClass().getSimpleName() : deepest.getMessage();
  }

  /**
   * Shortens text from the network and replaces its control characters, so that a sender cannot
   * forge log lines.
   */
  public static String printable(String text) {
    return Text.printable(text, MAX_REASON);
  }
}

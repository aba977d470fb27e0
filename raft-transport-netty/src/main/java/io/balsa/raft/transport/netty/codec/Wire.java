package io.balsa.raft.transport.netty.codec;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;

/** The protocol versions, and the descriptions of errors for both ends of a connection. */
public final class Wire {
  /** The lowest supported protocol version. */
  public static final int MIN_VERSION = 1;

  /** The highest supported protocol version. */
  public static final int MAX_VERSION = 1;

  private static final int MAX_REASON = 400;

  private Wire() {}

  /** Returns whether the other side has closed the connection or has disappeared. */
  public static boolean isDisconnect(Throwable failure) {
    if (failure instanceof SSLException) { // the JDK cannot read the alert that cancels a handshake
      return rootOf(failure).startsWith("Insufficient buffer remaining for AEAD");
    }
    // This text comes from the JDK. Those of the operating system depend on the locale.
    return failure instanceof ClosedChannelException
        || (failure instanceof IOException && rootOf(failure).startsWith("Connection reset"));
  }

  /** Returns the most specific message: that of a certificate error, or of the innermost cause. */
  private static String rootOf(Throwable failure) {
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
    String shortened = text.length() > MAX_REASON ? text.substring(0, MAX_REASON) : text;
    return shortened.replaceAll("[^ -~]", "?");
  }

  /** Returns a short description of a failure, never "null". */
  public static String describe(Throwable failure) {
    Throwable cause =
        failure instanceof DecoderException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof NotSslRecordException) {
      return "the other side does not use TLS";
    }
    if (cause instanceof ClosedChannelException) {
      return "connection closed by peer";
    }
    if (cause instanceof SSLException) {
      String reason = printable(rootOf(cause));
      if (reason.equals("Empty client certificate chain")) {
        return "TLS handshake failed: the other side has no certificate of an authority that this process trusts";
      }
      boolean isRefused = reason.matches(".*fatal alert.*certificate.*");
      return "TLS handshake failed: "
          + (isRefused
              ? "the other side refused the certificate of this process. Its log names the reason ("
                  + reason
                  + ")"
              : reason);
    }
    if (cause instanceof UnknownHostException) {
      return "unknown host: " + cause.getMessage();
    }
    String message = rootOf(cause);
    boolean isRefused = cause instanceof ConnectException && message.contains("refused");
    return isRefused ? "connection refused" : message;
  }
}

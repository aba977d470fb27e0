package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.transport.netty.codec.Wire;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLException;

/** Classifies and describes the failures of TCP and TLS, for both ends of a connection. */
final class ConnectionErrors {
  private ConnectionErrors() {}

  /** Returns whether the other side has closed the connection or has disappeared. */
  static boolean isDisconnect(Throwable failure) {
    if (failure instanceof SSLException) { // the JDK cannot read the alert that cancels a handshake
      return Wire.rootMessage(failure).contains("Unexpected plaintext alert");
    }
    // This text comes from the JDK. Those of the operating system depend on the locale.
    return failure instanceof ClosedChannelException
        || (failure instanceof IOException
            && Wire.rootMessage(failure).startsWith("Connection reset"));
  }

  /** Returns a short description of a failure, never "null". */
  static String describe(Throwable failure) {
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
      String reason = Wire.printable(Wire.rootMessage(cause));
      if (reason.endsWith("Empty client certificate chain")) {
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
    String message = Wire.rootMessage(cause);
    boolean isRefused = cause instanceof ConnectException && message.contains("refused");
    return isRefused ? "connection refused" : message;
  }
}

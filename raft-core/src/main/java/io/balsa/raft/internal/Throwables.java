package io.balsa.raft.internal;

import java.util.List;

/** Describes exceptions. */
final class Throwables {
  private static final int MAX_BRIEF = 300;

  private Throwables() {}

  /** Returns an exception of the service, or a substitute if its description fails. */
  static Throwable readable(Throwable thrown) {
    try {
      var unused = List.of(thrown.toString(), message(thrown));
      return thrown;
    } catch (OutOfMemoryError e) {
      return thrown;
    } catch (Throwable e) {
      Throwable substitute =
          new RuntimeException(thrown.getClass().getName() + " with an unreadable message");
      substitute.setStackTrace(thrown.getStackTrace());
      return substitute;
    }
  }

  /** Describes an exception of the service in a short line. It may quote the bytes of a client. */
  static String brief(Throwable thrown) {
    String text = readable(thrown).toString();
    return text.substring(0, Math.min(text.length(), MAX_BRIEF)).replaceAll("\\p{Cc}", " ");
  }

  /** Returns the message of an exception, or its class name if it has none. */
  static String message(Throwable thrown) {
    return thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
  }
}

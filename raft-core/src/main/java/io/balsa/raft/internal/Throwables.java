package io.balsa.raft.internal;

import java.util.List;

/** Describes exceptions. */
final class Throwables {
  private static final int MAX_BRIEF = 300;

  /** Causes can form a cycle. */
  static final int MAX_CAUSES = 8;

  private Throwables() {}

  /** Returns an exception of the service, or a substitute if it or a cause cannot be described. */
  static Throwable readable(Throwable thrown) {
    try {
      Throwable e = thrown;
      for (int i = 0; i < MAX_CAUSES && e != null; i++) {
        var unused = List.of(e.toString(), message(e));
        e = e.getCause();
      }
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
    try {
      String text = thrown.toString();
      return text.substring(0, Math.min(text.length(), MAX_BRIEF)).replaceAll("\\p{Cc}", " ");
    } catch (Throwable e) { // for example, the message is too large for the heap
      return thrown.getClass().getName() + " with an unreadable message";
    }
  }

  /** Returns the message of an exception, or its class name if it has none. */
  static String message(Throwable thrown) {
    return thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
  }
}

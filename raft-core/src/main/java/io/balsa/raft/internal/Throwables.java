package io.balsa.raft.internal;

/** Describes exceptions. */
final class Throwables {
  private static final int MAX_BRIEF = 300;

  /** Each future that depends on a failed one copies the text, and never ends without memory. */
  static final int MAX_TEXT = 1 << 20;

  /** Causes can form a cycle. */
  static final int MAX_CAUSES = 8;

  private Throwables() {}

  /** Returns an exception of the service, or a substitute if it or a cause cannot be described. */
  static Throwable readable(Throwable thrown) {
    if (isReadable(thrown)) {
      return thrown;
    }
    try {
      String type = thrown.getClass().getName();
      String text = brief(thrown);
      Throwable substitute =
          new RuntimeException(
              (text.startsWith(type) ? text : type + ": " + text)
                  + " (its message or that of a cause is unreadable or too long)");
      return withStackOf(thrown, substitute);
    } catch (OutOfMemoryError e) {
      return thrown;
    }
  }

  private static Throwable withStackOf(Throwable thrown, Throwable substitute) {
    try {
      substitute.setStackTrace(thrown.getStackTrace());
    } catch (OutOfMemoryError e) {
      throw e;
    } catch (Throwable e) {
      // the stack is unreadable, too, so the substitute keeps its own
    }
    return substitute;
  }

  private static boolean isReadable(Throwable thrown) {
    try {
      Throwable e = thrown;
      for (int i = 0; i < MAX_CAUSES && e != null; i++) {
        if (message(e).length() > MAX_TEXT || e.toString().length() > MAX_TEXT) {
          return false;
        }
        e = e.getCause();
      }
      return true;
    } catch (Throwable e) {
      return false;
    }
  }

  /** Describes an exception of the service in a short line. It may quote the bytes of a client. */
  static String brief(Throwable thrown) {
    try {
      String text = thrown.toString();
      String cut = text.length() > MAX_BRIEF ? text.substring(0, MAX_BRIEF) + "..." : text;
      return cut.replaceAll("\\p{Cc}", " ");
    } catch (Throwable e) { // for example, the message is too large for the heap
      return thrown.getClass().getName();
    }
  }

  /** Returns the message of an exception, or its class name if it has none. */
  static String message(Throwable thrown) {
    return thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
  }
}

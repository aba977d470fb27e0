package io.balsa.raft.internal;

/** Describes exceptions. */
final class Throwables {
  private Throwables() {}

  /** Returns an exception of the service, or a substitute if its description fails. */
  static Throwable readable(Throwable thrown) {
    try {
      var unused = thrown.toString();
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

  /** Returns the message of an exception, or its class name if it has none. */
  static String message(Throwable thrown) {
    return thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
  }
}

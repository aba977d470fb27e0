package io.balsa.raft.internal.support;

/** Describes exceptions. */
public final class Throwables {
  private static final int MAX_BRIEF = 300;
  private static final int MAX_CAUSES = 5;

  private Throwables() {}

  /** Describes an exception of the service in a short line. It may quote the bytes of a client. */
  public static String brief(Throwable thrown) {
    return brief(thrown.toString());
  }

  public static String brief(String text) {
    String cut = text.length() > MAX_BRIEF ? text.substring(0, MAX_BRIEF) + "..." : text;
    return cut.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ");
  }

  /** Copies an exception and its first causes for the log: same stack traces, brief messages. */
  public static Throwable briefCopy(Throwable thrown) {
    return briefCopy(thrown, MAX_CAUSES);
  }

  private static Throwable briefCopy(Throwable thrown, int causes) {
    Throwable copy = new Exception(brief(thrown));
    copy.setStackTrace(thrown.getStackTrace());
    Throwable cause = thrown.getCause();
    if (cause != null && causes > 0) {
      copy.initCause(briefCopy(cause, causes - 1));
    }
    return copy;
  }

  /** Returns the message of an exception, or its class name if it has none. */
  public static String message(Throwable thrown) {
    return thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
  }
}

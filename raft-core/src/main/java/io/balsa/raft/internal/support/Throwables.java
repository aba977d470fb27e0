package io.balsa.raft.internal.support;

/** Describes exceptions. */
public final class Throwables {
  private static final int MAX_BRIEF = 300;

  private Throwables() {}

  /** Describes an exception of the service in a short line. It may quote the bytes of a client. */
  public static String brief(Throwable thrown) {
    return brief(thrown.toString());
  }

  public static String brief(String text) {
    String cut = text.length() > MAX_BRIEF ? text.substring(0, MAX_BRIEF) + "..." : text;
    return cut.replaceAll("\\p{Cc}", " ");
  }

  /** Returns the message of an exception, or its class name if it has none. */
  public static String message(Throwable thrown) {
    return thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
  }
}

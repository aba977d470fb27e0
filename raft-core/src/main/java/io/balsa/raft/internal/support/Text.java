package io.balsa.raft.internal.support;

import java.util.regex.Pattern;

/** Prepares the text of users and other processes for a log, a terminal or a shell. */
public final class Text {
  /** The reasons for rejections pass through this pattern, so a change alters stored results. */
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

  private Text() {}

  /** Returns one line without control characters, which could forge lines or control a terminal. */
  public static String printable(String text) {
    return CONTROL.matcher(text).replaceAll(" ");
  }

  /** Like {@link #printable(String)}, and replaces the rest of a longer text with three dots. */
  public static String printable(String text, int maxLength) {
    return printable(text.length() > maxLength ? text.substring(0, maxLength) + "..." : text);
  }

  /** Returns a value as one word of a suggested command, in quotes if a POSIX shell needs them. */
  public static String shellWord(Object value) {
    String word = value.toString();
    return word.matches("[\\w./:@,-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}

package io.balsa.raft.internal.support;

import java.io.File;
import java.util.regex.Pattern;

/**
 * Keeps private keys out of messages. Secret stores hand out keys as environment variables, so a
 * setting for the path of a key easily gets the key itself, which "file not found" would then log.
 */
public final class Secrets {
  /** A line of PEM has 64 characters, but a path merges repeated slashes. */
  private static final Pattern BASE64_LINE = Pattern.compile("[A-Za-z0-9+/]{60,}");

  /** A long path can be valid Base64, too, but it has far fewer capitals than encoded bytes. */
  private static final int MIN_CAPITALS = 12;

  private Secrets() {}

  /** Returns whether a text contains something that looks like a key in PEM or Base64. */
  public static boolean mayContainKey(String text) {
    return BASE64_LINE
        .matcher(text)
        .results()
        .anyMatch(
            run -> run.group().chars().filter(Character::isUpperCase).count() >= MIN_CAPITALS);
  }

  /**
   * Checks that a setting has a path as its value. Call this before {@code Path.of}, whose
   * exception on Windows repeats a value with line breaks.
   *
   * @throws IllegalArgumentException if the value looks like a key, and no file has that name
   */
  public static void checkIsPath(String setting, String value) {
    if (mayContainKey(value) && !new File(value).exists()) {
      throw new IllegalArgumentException(
          setting
              + " must be the path of a PEM file, but its value looks like a key or certificate,"
              + " and is not shown. Save the PEM text in a file, and use the path of that file");
    }
  }
}

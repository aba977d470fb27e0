package io.balsa.raft.testkit.simulation;

import java.util.Arrays;

/** Shortens a long text to the place where it differs from another one. */
final class TextDifference {
  private static final int BEFORE = 60;
  private static final int AFTER = 140;

  private TextDifference() {}

  static String of(String text, String other) {
    int difference = Math.max(0, Arrays.mismatch(text.toCharArray(), other.toCharArray()));
    int from = Math.max(0, difference - BEFORE);
    int to = Math.min(text.length(), difference + AFTER);
    return (from > 0 ? "…" : "") + text.substring(from, to) + (to < text.length() ? "…" : "");
  }
}

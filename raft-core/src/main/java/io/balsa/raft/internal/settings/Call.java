package io.balsa.raft.internal.settings;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A call of {@code apply} or {@code sessionsEnded}, the same on all replicas.
 *
 * @param index the index of the entry
 * @param number counts the calls for this entry from 1; only timers and ended sessions share one
 */
public record Call(long index, int number) {
  /** The system property with the calls that a node skips. */
  public static final String SKIP_PROPERTY = "balsa.skip";

  private static final Pattern ITEM = Pattern.compile("([\\w.-]+):(\\d{1,18})(?:\\.(\\d{1,9}))?");

  /**
   * Returns the calls of one group in a list such as {@code orders:17,users:40.2}.
   *
   * @throws IllegalArgumentException if an item is invalid
   */
  public static Set<Call> parse(String list, String group) {
    Set<Call> calls = new HashSet<>();
    for (String text : list.isBlank() ? new String[0] : list.split(",")) {
      Matcher item = ITEM.matcher(text.strip());
      if (!item.matches()) {
        throw new IllegalArgumentException(
            "a command to skip must be group:index, for example %s:17: %s".formatted(group, text));
      }
      if (item.group(1).equals(group)) {
        int number = item.group(3) == null ? 1 : Integer.parseInt(item.group(3));
        calls.add(new Call(Long.parseLong(item.group(2)), number));
      }
    }
    return calls;
  }

  /** Returns the option of the JVM that skips this call. */
  public String skipOption(String group) {
    return "-D" + SKIP_PROPERTY + "=" + group + ":" + index + (number > 1 ? "." + number : "");
  }
}

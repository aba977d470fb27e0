package io.balsa.raft.internal.settings;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The option with which an operator skips calls of the state machine.
 *
 * @param list the value of the option, which can also have items of other groups
 * @param calls the calls that this group skips
 */
public record SkipOption(String list, Set<Call> calls) {
  /** The system property with the calls that a node skips. */
  public static final String PROPERTY = "balsa.skip";

  private static final Pattern ITEM = Pattern.compile("([\\w.-]+):(\\d{1,18})(?:\\.(\\d{1,9}))?");

  /**
   * Finds the calls of one group in a list such as {@code orders:17,users:40.2}.
   *
   * @throws IllegalArgumentException if an item is invalid
   */
  public static SkipOption parse(String list, String group) {
    Set<Call> calls = new HashSet<>();
    for (String text : items(list)) {
      Matcher item = ITEM.matcher(text);
      if (!item.matches()) {
        throw new IllegalArgumentException(
            "a command to skip must be group:index, for example %s:17: %s".formatted(group, text));
      }
      if (item.group(1).equals(group)) {
        int number = item.group(3) == null ? 1 : Integer.parseInt(item.group(3));
        calls.add(new Call(Long.parseLong(item.group(2)), number));
      }
    }
    return new SkipOption(list, calls);
  }

  /** Returns the option of the JVM that skips one more call. It has no spaces, for a shell. */
  public String including(String group, Call call) {
    StringJoiner option = new StringJoiner(",", "-D" + PROPERTY + "=", "");
    items(list).forEach(option::add);
    option.add(group + ":" + call.index() + (call.number() > 1 ? "." + call.number() : ""));
    return option.toString();
  }

  private static List<String> items(String list) {
    return list.isBlank() ? List.of() : Stream.of(list.split(",")).map(String::strip).toList();
  }
}

package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** The replicated state machine: variables, which commands such as "x=3" set. */
final class Variables {
  private final Map<String, String> values;
  private long appliedIndex;

  Variables(Snapshot snapshot) {
    values = new TreeMap<>(snapshot == null ? Map.of() : snapshot.variables());
    appliedIndex = snapshot == null ? 0 : snapshot.metadata().index();
  }

  long appliedIndex() {
    return appliedIndex;
  }

  Map<String, String> copy() {
    return new TreeMap<>(values);
  }

  void apply(Entry entry) {
    appliedIndex = entry.index();
    if (entry.type() == EntryType.COMMAND) {
      String command = textOf(entry);
      int sign = command.indexOf('=');
      values.put(
          sign < 0 ? command : command.substring(0, sign),
          sign < 0 ? "" : command.substring(sign + 1));
    }
  }

  static String textOf(Entry entry) {
    return new String(entry.data(), StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    values.forEach(
        (name, value) -> text.append(name).append(value.isEmpty() ? "" : "=" + value).append(' '));
    return text.toString().trim();
  }
}

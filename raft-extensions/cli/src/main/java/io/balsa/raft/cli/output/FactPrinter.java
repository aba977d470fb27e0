package io.balsa.raft.cli.output;

import io.balsa.raft.internal.support.Text;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Prints one fact a line, as text or as JSON:
 *
 * <pre>
 *   entry  index 12  term 3  type COMMAND  bytes 40
 *   {"line":"entry","index":12,"term":3,"type":"COMMAND","bytes":40}
 * </pre>
 */
public record FactPrinter(PrintStream out, boolean json) {
  /**
   * Prints a line.
   *
   * @param kind the kind of the fact
   * @param fields names and values in turns; a field without a value is left out
   */
  public void print(String kind, Object... fields) {
    Map<String, Object> values = new LinkedHashMap<>(Map.of("line", kind));
    StringBuilder text = new StringBuilder("%-10s".formatted(kind));
    for (int i = 0; i < fields.length; i += 2) {
      if (fields[i + 1] != null) {
        values.put(fields[i].toString(), fields[i + 1]);
        text.append(" " + fields[i] + " " + fields[i + 1] + " ");
      }
    }
    out.println(
        json ? Output.GSON.toJson(values) : Text.printable(text.toString()).stripTrailing());
  }
}

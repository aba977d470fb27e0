package io.balsa.raft.cli.output;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.balsa.raft.internal.support.Text;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints results as text, or as one JSON object per result. */
public final class Output {
  public static final Gson GSON = new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

  @Option(names = "--json", description = "Print JSON, one object in each line.")
  private boolean json;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  public boolean isJson() {
    return json;
  }

  private PrintWriter out() {
    return command.commandLine().getOut();
  }

  /** Prints a sentence, or a JSON object with these values. */
  public void print(String text, Map<String, ?> values) {
    out().println(json ? GSON.toJson(values) : printable(text));
    out().flush();
  }

  /** Returns a text whose only control characters are its line breaks. */
  public static String printable(String text) {
    return String.join("\n", Stream.of(text.split("\r?\n", -1)).map(Text::printable).toList());
  }

  /** Prints the fields of a record as a JSON object. */
  public void printJson(Record values) {
    out().println(GSON.toJson(values));
    out().flush();
  }

  /** Prints lines of cells in columns. */
  public void table(List<List<String>> rows) {
    List<Integer> widths = new ArrayList<>();
    for (List<String> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        int width = row.get(i).length();
        if (i == widths.size()) {
          widths.add(width);
        } else {
          widths.set(i, Math.max(widths.get(i), width));
        }
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        line.append(row.get(i)).append(" ".repeat(widths.get(i) - row.get(i).length() + 2));
      }
      out().println(Text.printable(line.toString()).stripTrailing());
    }
    out().flush();
  }
}

package io.balsa.raft.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;

/**
 * A measured value, which is a line of the file with the results.
 *
 * @param load the kind of request, for example writes
 * @param subject the name of a library, or of a limit of the machine
 * @param outstanding the number of outstanding requests, or 0
 * @param metric the measured quantity with its unit
 */
record Sample(String load, int outstanding, String subject, String metric, double value) {
  static void append(
      Path file, String load, int outstanding, String subject, Map<String, Double> values)
      throws IOException {
    StringBuilder lines = new StringBuilder();
    values.forEach((metric, value) ->
        lines.append(
            String.join(
                "\t", load, "" + outstanding, subject, metric, String.valueOf(value) + "\n")));
    Files.writeString(file, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  static List<Sample> readAll(Path file) throws IOException {
    return Files.readAllLines(file).stream().map(Sample::parse).toList();
  }

  private static Sample parse(String line) {
    String[] f = line.split("\t");
    return new Sample(f[0], Integer.parseInt(f[1]), f[2], f[3], Double.parseDouble(f[4]));
  }
}

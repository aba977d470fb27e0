package io.balsa.raft.comparison;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates the table of the systems. */
final class ServerReport {
  private record Row(String title, String load, int callers, String metric) {
    boolean contains(Sample sample) {
      return sample.load().equals(load)
          && sample.outstanding() == callers
          && sample.metric().equals(metric);
    }
  }

  private static final String RATE = "ops/s";
  private static final Row PUTS = new Row("puts/s, 64 callers", "put", ServerRun.CALLERS, RATE);
  private static final Row MEMORY = new Row("memory after start, MiB", "start", 0, "MiB");
  private static final List<Row> ROWS =
      List.of(
          new Row("puts/s, one caller", "put", 1, RATE),
          PUTS,
          new Row("gets/s, one caller", "get", 1, RATE),
          new Row("gets/s, 64 callers", "get", ServerRun.CALLERS, RATE),
          new Row("lock-unlock pairs/s, one caller", "lock", 1, RATE),
          new Row("lock-unlock pairs/s, 64 locks", "lock", ServerRun.CALLERS, RATE),
          new Row("lock hand-overs/s, 8 contenders", "hand-over", 0, RATE),
          new Row("put-watch round trips/s", "watch", 0, RATE),
          new Row("failover after `kill -9`, ms", "failover", 0, "ms"),
          new Row("cold start until first put, s", "start", 0, "s"),
          new Row("next 512 puts, ms each", "start", 0, "put ms"),
          MEMORY,
          new Row("memory after load, MiB", "idle", 0, "MiB"),
          new Row("idle CPU, % of a core", "idle", 0, "CPU %"));

  private final List<Sample> samples;
  private final List<String> systems;
  private final int rounds;

  /** Reports those of the systems that have samples. */
  ServerReport(List<Sample> samples, List<String> systems) {
    this.samples = samples;
    this.systems = systems.stream().filter(system -> !best(MEMORY, system).isEmpty()).toList();
    rounds = systems.stream().mapToInt(system -> best(MEMORY, system).size()).max().orElseThrow();
  }

  String table() {
    StringBuilder table =
        new StringBuilder(line("median of " + rounds + " rounds", systems.stream()));
    table.append("|---".repeat(systems.size() + 1)).append("|\n");
    for (Row row : ROWS) {
      table.append(line(row.title, systems.stream().map(system -> cell(row, system))));
    }
    double spread =
        ROWS.stream()
            .filter(row -> row.metric.equals(RATE))
            .flatMap(row -> systems.stream().map(system -> best(row, system)))
            .filter(cell -> !cell.isEmpty())
            .mapToDouble(ServerReport::spread)
            .max()
            .orElse(1);
    double others =
        Report.median(samples.stream().filter(s -> s.metric().equals("others' CPU %")).toList());
    return String.format(
        Locale.ROOT,
        "%s\nRates differed between rounds by up to %.1f times. Other programs used %.0f %% of the CPU (median).\n",
        table,
        spread,
        others);
  }

  /** Refuses to publish a table in which one of the compared systems is missing. */
  void checkPublishable() {
    if (Stream.of("balsa", "zookeeper", "etcd").anyMatch(system -> best(PUTS, system).isEmpty())) {
      throw new IllegalArgumentException(
          "--publish needs results of balsa, zookeeper and etcd; add the missing ones with --results");
    }
  }

  private static String line(String title, Stream<String> cells) {
    return cells.collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
  }

  private String cell(Row row, String system) {
    List<Sample> cell = best(row, system);
    if (cell.isEmpty()) {
      return "failed";
    }
    String value = Report.format(Report.median(cell));
    return cell.size() < rounds ? value + " (" + cell.size() + " of " + rounds + ")" : value;
  }

  private static double spread(List<Sample> cell) {
    var values = cell.stream().mapToDouble(Sample::value).summaryStatistics();
    return values.getMax() / values.getMin();
  }

  /** Returns the rounds of the better number of connections. Only rates have more than one. */
  private List<Sample> best(Row row, String system) {
    return ServerRun.CONNECTIONS.stream()
        .map(connections -> samplesOf(row, ServerRun.subject(system, connections)))
        .filter(cell -> !cell.isEmpty())
        .max(Comparator.comparingDouble(cell -> Report.median(cell)))
        .orElse(List.of());
  }

  private List<Sample> samplesOf(Row row, String subject) {
    return samples.stream().filter(s -> row.contains(s) && s.subject().equals(subject)).toList();
  }
}

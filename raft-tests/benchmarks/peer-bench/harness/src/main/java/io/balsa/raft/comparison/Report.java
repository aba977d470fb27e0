package io.balsa.raft.comparison;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates Markdown tables from the results. Each value is the median of all rounds. */
final class Report {
  private static final String BALSA = "balsa";

  private static final String RATE = "ops/s";
  private static final String TAIL = "p99.9 µs";

  /** The metrics in which Balsa is compared with each other library and build. */
  private static final List<String> COMPARED =
      List.of(RATE, "p50 µs", "p99 µs", "leader's process CPU µs", Load.BULK_RATE);

  /** Metrics that only the file with all results has. */
  private static final Set<String> DETAILS = Set.of("GC µs", "disk B", "fsyncs");

  private final List<Sample> samples;
  private final StringBuilder text = new StringBuilder();

  private Report(List<Sample> samples) {
    this.samples = samples;
  }

  static String create(List<Sample> samples) {
    Report report = new Report(samples);
    report.addRatios();
    report.addRatiosToEach();
    for (String load : distinct(samples, Sample::load)) {
      report.addTable(load);
    }
    return report.text.toString();
  }

  /** Refuses to publish a run in which a write load has nothing to compare. */
  static void checkPublishable(List<Sample> samples) {
    List<Sample> writes = samples.stream().filter(s -> s.load().startsWith("writes")).toList();
    if (writes.isEmpty()) {
      throw new IllegalArgumentException("--publish needs results for --outstanding");
    }
    for (String load : loads(writes)) {
      for (int outstanding : outstanding(writes)) {
        checkComparable(writes, load, outstanding);
      }
    }
  }

  private static void checkComparable(List<Sample> writes, String load, int outstanding) {
    List<Sample> row =
        writes.stream()
            .filter(s -> s.load().equals(load) && s.outstanding() == outstanding)
            .toList();
    double other = best(row, RATE, true).map(name -> medianOf(row, name, RATE)).orElse(Double.NaN);
    if (Double.isNaN(medianOf(row, BALSA, RATE)) || Double.isNaN(other)) {
      throw new IllegalArgumentException(
          "--publish needs results of balsa and of another library: %s, %d in flight"
              .formatted(load, outstanding));
    }
  }

  /** Returns the tables of the documentation: one for each load, with a row for each library. */
  static String compact(List<Sample> samples) {
    Report report = new Report(samples.stream().filter(s -> s.outstanding() > 0).toList());
    loads(report.samples).forEach(report::addCompactTable);
    return report.text
        + "Other programs used at most %.0f %% of the CPU (median of the rounds).\n\n"
            .formatted(report.highestMedian("others' CPU %"));
  }

  private void addCompactTable(String load) {
    List<Sample> table = select(s -> s.load().equals(load));
    text.append(Character.toUpperCase(load.charAt(0))).append(load.substring(1));
    text.append(", per second (p99 in ms):\n\n");
    List<String> header = new ArrayList<>(List.of("library"));
    outstanding(table).forEach(n -> header.add(n == 1 ? "one caller" : n + " in flight"));
    addHeader(header);
    for (String subject : distinct(table, Sample::subject)) {
      List<String> cells = new ArrayList<>(List.of(subject));
      for (int outstanding : outstanding(table)) {
        List<Sample> row = table.stream().filter(s -> s.outstanding() == outstanding).toList();
        double rate = medianOf(row, subject, RATE);
        double millis = medianOf(row, subject, "p99 µs") / 1000;
        cells.add(Double.isNaN(rate) ? "failed" : format(rate) + " (" + format(millis) + ")");
      }
      addRow(cells);
    }
    text.append('\n');
  }

  private double highestMedian(String metric) {
    return select(s -> s.metric().equals(metric)).stream()
        .collect(Collectors.groupingBy(s -> List.of(s.load(), s.outstanding(), s.subject())))
        .values()
        .stream()
        .mapToDouble(Report::median)
        .max()
        .orElse(Double.NaN);
  }

  static <T> List<T> distinct(List<Sample> samples, Function<Sample, T> part) {
    return samples.stream().map(part).distinct().toList();
  }

  /** Returns the kinds of requests, writes first. */
  static List<String> loads(List<Sample> samples) {
    return distinct(samples, Sample::load).stream()
        .sorted(Comparator.comparing(load -> !load.startsWith("writes")))
        .toList();
  }

  static List<Integer> outstanding(List<Sample> samples) {
    return distinct(samples, Sample::outstanding).stream().sorted().toList();
  }

  private List<Sample> select(Predicate<Sample> condition) {
    return samples.stream().filter(condition).toList();
  }

  private void addRow(Collection<String> cells) {
    text.append("| ").append(String.join(" | ", cells)).append(" |\n");
  }

  private void addHeader(List<String> columns) {
    addRow(columns);
    text.append("|---".repeat(columns.size())).append("|\n");
  }

  /** Compares Balsa with the best of the other libraries. */
  private void addRatios() {
    List<Sample> balsa = select(s -> s.subject().equals(BALSA) && s.outstanding() > 0);
    if (balsa.isEmpty()) {
      return;
    }
    addHeader(
        List.of(
            "Balsa",
            "outstanding",
            "ops/s / best other library",
            "p99.9 / best other library",
            "CPU / best other library",
            "context switches / best other library",
            "p50 / " + LimitProbe.COMMAND));
    double limit = median(select(s -> s.subject().equals(LimitProbe.COMMAND)));
    for (String load : distinct(balsa, Sample::load)) {
      for (int outstanding : outstanding(balsa)) {
        List<Sample> row = select(s -> s.load().equals(load) && s.outstanding() == outstanding);
        boolean isLimited = load.startsWith("writes") && outstanding == 1;
        addRow(
            List.of(
                load,
                "" + outstanding,
                ratio(row, RATE, true),
                ratio(row, TAIL, false),
                ratio(row, "CPU µs", false),
                ratio(row, "context switches", false),
                isLimited ? format(medianOf(row, BALSA, "p50 µs") / limit) : ""));
      }
    }
    text.append('\n');
  }

  /** Divides Balsa's medians by those of each other library and build, for each load. */
  private void addRatiosToEach() {
    List<Sample> rates = select(s -> s.subject().equals(BALSA) && s.metric().equals(RATE));
    List<String> metrics =
        COMPARED.stream().filter(distinct(samples, Sample::metric)::contains).toList();
    List<List<String>> rows = new ArrayList<>();
    for (String load : distinct(rates, Sample::load)) {
      List<Sample> table = select(s -> s.load().equals(load));
      for (int outstanding : outstanding(table)) {
        List<Sample> row = table.stream().filter(s -> s.outstanding() == outstanding).toList();
        String name = load + (outstanding > 0 ? ", " + outstanding + " in flight" : "");
        for (String other : distinct(row, Sample::subject)) {
          if (!other.equals(BALSA)) {
            Stream<String> ratios = metrics.stream().map(metric -> ratioTo(other, row, metric));
            rows.add(Stream.concat(Stream.of(name, other), ratios).toList());
          }
        }
      }
    }
    if (!rows.isEmpty()) {
      addHeader(Stream.concat(Stream.of("Balsa", "divided by"), metrics.stream()).toList());
      rows.forEach(this::addRow);
      text.append('\n');
    }
  }

  private static String ratioTo(String other, List<Sample> row, String metric) {
    double ratio = medianOf(row, BALSA, metric) / medianOf(row, other, metric);
    return Double.isNaN(ratio) ? "" : format(ratio);
  }

  /** Returns the other library with the best median of a metric. */
  private static Optional<String> best(List<Sample> row, String metric, boolean highest) {
    double sign = highest ? -1 : 1;
    return distinct(row, Sample::subject).stream()
        .filter(library -> !Comparison.module(library).equals(BALSA))
        .min(Comparator.comparingDouble(library -> sign * medianOf(row, library, metric)));
  }

  private static String ratio(List<Sample> row, String metric, boolean highest) {
    return best(row, metric, highest)
        .map(best ->
            format(medianOf(row, BALSA, metric) / medianOf(row, best, metric)) + " (" + best + ")")
        .orElse("");
  }

  private void addTable(String load) {
    List<Sample> table = select(s -> s.load().equals(load));
    List<String> metrics =
        distinct(table, Sample::metric).stream().filter(m -> !DETAILS.contains(m)).toList();
    boolean hasOutstanding = table.get(0).outstanding() > 0;
    Stream<String> first = hasOutstanding ? Stream.of(load, "outstanding") : Stream.of(load);
    addHeader(Stream.concat(first, metrics.stream()).toList());
    for (int outstanding : outstanding(table)) {
      for (String subject : distinct(table, Sample::subject)) {
        List<Sample> row =
            table.stream()
                .filter(s -> s.outstanding() == outstanding && s.subject().equals(subject))
                .toList();
        Stream<String> name =
            hasOutstanding ? Stream.of(subject, "" + outstanding) : Stream.of(subject);
        addRow(Stream.concat(name, metrics.stream().map(metric -> cell(row, metric))).toList());
      }
    }
    text.append('\n');
  }

  /** Returns the median, and for rates also the lowest and the highest value. */
  private static String cell(List<Sample> row, String metric) {
    double[] values = sorted(row.stream().filter(s -> s.metric().equals(metric)).toList());
    if (values.length == 0) {
      return "";
    }
    String median = format(median(values));
    return metric.equals(RATE) && values.length > 1
        ? median + " (" + format(values[0]) + " to " + format(values[values.length - 1]) + ")"
        : median;
  }

  private static double medianOf(List<Sample> row, String subject, String metric) {
    return median(
        row.stream()
            .filter(s -> s.subject().equals(subject) && s.metric().equals(metric))
            .toList());
  }

  private static double[] sorted(List<Sample> samples) {
    return samples.stream().mapToDouble(Sample::value).sorted().toArray();
  }

  static double median(List<Sample> samples) {
    return median(sorted(samples));
  }

  private static double median(double[] sorted) {
    int n = sorted.length;
    return n == 0 ? Double.NaN : (sorted[(n - 1) / 2] + sorted[n / 2]) / 2;
  }

  static String format(double value) {
    String pattern = value >= 100 ? "%,.0f" : value >= 10 ? "%.1f" : value >= 0.1 ? "%.2f" : "%.3f";
    return String.format(Locale.ROOT, pattern, value);
  }
}

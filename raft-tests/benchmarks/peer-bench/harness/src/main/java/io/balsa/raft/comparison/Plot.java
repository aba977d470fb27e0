package io.balsa.raft.comparison;

import java.text.NumberFormat;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/**
 * Draws the latency against the throughput of each library, as an SVG image. Each point is the
 * median of all rounds with a number of outstanding requests. Both axes are logarithmic. The image
 * has the width of a page of the site, so its labels keep their size.
 */
final class Plot {
  private static final int WIDTH = 380;
  private static final int HEIGHT = 200;
  private static final int LEFT = 80;
  private static final int TOP = 34;
  private static final int PANEL = TOP + HEIGHT + 50;
  private static final int LEGEND = WIDTH + 30;
  private static final int PAGE = 680;
  private static final double MARGIN = 1.3;
  private static final String LATENCY = "p99.9 µs";
  private static final List<String> COLORS =
      List.of(
          "#0b5fff", "#d1495b", "#f28cb1", "#2e933c", "#b8860b", "#7b2d8b", "#5a6570", "#00838f");

  private final StringBuilder svg = new StringBuilder();
  private final List<Sample> samples;
  private final List<String> libraries;
  private Axis rates;
  private Axis latencies;

  /** A logarithmic axis. */
  private record Axis(double from, double to) {
    double position(double value) {
      return Math.log(value / from) / Math.log(to / from);
    }

    double[] ticks() {
      return DoubleStream.iterate(1, decade -> decade <= to, decade -> 10 * decade)
          .flatMap(decade -> DoubleStream.of(decade, 3 * decade))
          .filter(tick -> tick >= from && tick <= to)
          .toArray();
    }
  }

  private Plot(List<Sample> samples) {
    this.samples = samples.stream().filter(s -> s.outstanding() > 0).toList();
    libraries =
        Report.distinct(this.samples, Sample::subject).stream()
            .sorted(
                Comparator.comparing((String name) -> !name.equals("balsa"))
                    .thenComparing(name -> name))
            .toList();
  }

  /** Returns an axis around the medians of one load. */
  private Axis axis(String load, String metric) {
    DoubleSummaryStatistics medians =
        samples.stream()
            .filter(s -> s.load().equals(load) && s.metric().equals(metric))
            .collect(Collectors.groupingBy(s -> List.of(s.subject(), s.outstanding())))
            .values()
            .stream()
            .mapToDouble(Report::median)
            .summaryStatistics();
    return new Axis(medians.getMin() / MARGIN, medians.getMax() * MARGIN);
  }

  static String create(List<Sample> samples) {
    Plot plot = new Plot(samples);
    List<String> loads = Report.loads(plot.samples);
    plot.add(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\""
            + " font-size=\"14\" fill=\"#222\">",
        PAGE, PANEL * loads.size());
    plot.add("<title>Latency against throughput of Raft libraries</title>");
    plot.add("<rect width=\"100%%\" height=\"100%%\" fill=\"#fff\"/>");
    for (int i = 0; i < loads.size(); i++) {
      plot.add("<g transform=\"translate(%d %d)\">", LEFT, TOP + PANEL * i);
      plot.addAxes(loads.get(i));
      for (String library : plot.libraries) {
        plot.addLine(loads.get(i), library);
      }
      plot.add("</g>");
    }

    plot.add("</svg>");
    return plot.svg.toString();
  }

  private void add(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }

  private double x(double rate) {
    return WIDTH * rates.position(rate);
  }

  private double y(double latency) {
    return HEIGHT * (1 - latencies.position(latency));
  }

  private void addAxes(String load) {
    rates = axis(load, "ops/s");
    latencies = axis(load, LATENCY);
    NumberFormat compact =
        NumberFormat.getCompactNumberInstance(Locale.US, NumberFormat.Style.SHORT);
    add("<text x=\"0\" y=\"-14\" font-weight=\"bold\">latency (p99.9) of %s</text>", load);
    for (double rate : rates.ticks()) {
      add("<path d=\"M%.0f 0V%d\" stroke=\"#ddd\"/>", x(rate), HEIGHT);
      add(
          "<text x=\"%.0f\" y=\"%d\" text-anchor=\"middle\">%s</text>",
          x(rate), HEIGHT + 17, compact.format(rate));
    }
    for (double latency : latencies.ticks()) {
      add("<path d=\"M0 %.0fH%d\" stroke=\"#ddd\"/>", y(latency), WIDTH);
      add(
          "<text x=\"-6\" y=\"%.0f\" text-anchor=\"end\">%s ms</text>",
          y(latency) + 4,
          latency < 1e3
              ? String.valueOf(latency / 1e3)
              : String.format(Locale.ROOT, "%,.0f", latency / 1e3));
    }
    add(
        "<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">requests per second</text>",
        WIDTH / 2, HEIGHT + 36);
  }

  private void addLine(String load, String library) {
    List<Sample> line =
        samples.stream().filter(s -> s.load().equals(load) && s.subject().equals(library)).toList();
    if (line.isEmpty()) {
      return;
    }
    addLegend(library);
    StringBuilder path = new StringBuilder();
    for (int outstanding : Report.outstanding(line)) {
      double x = x(median(line, outstanding, "ops/s"));
      double y = y(median(line, outstanding, LATENCY));
      path.append(String.format(Locale.ROOT, "%s%.1f %.1f", path.isEmpty() ? "M" : "L", x, y));
      add(
          "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\" fill=\"%s\"><title>%s, %d"
              + " outstanding</title></circle>",
          x, y, color(library), library, outstanding);
    }
    add(
        "<path d=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"%s\"/>",
        path, color(library), library.equals("balsa") ? "3" : "1.5");
  }

  private static double median(List<Sample> line, int outstanding, String metric) {
    return Report.median(
        line.stream()
            .filter(s -> s.outstanding() == outstanding && s.metric().equals(metric))
            .toList());
  }

  private String color(String library) {
    return COLORS.get(libraries.indexOf(library) % COLORS.size());
  }

  private void addLegend(String library) {
    int y = 16 + 24 * libraries.indexOf(library);
    add("<circle cx=\"%d\" cy=\"%d\" r=\"5\" fill=\"%s\"/>", LEGEND, y - 5, color(library));
    add("<text x=\"%d\" y=\"%d\">%s</text>", LEGEND + 12, y, library);
  }
}

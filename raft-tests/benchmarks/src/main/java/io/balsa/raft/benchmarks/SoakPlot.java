package io.balsa.raft.benchmarks;

import io.balsa.raft.benchmarks.SoakSample.Resources;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Draws the samples of a soak run as an SVG image, which has the width of a page of the site. */
final class SoakPlot {
  private static final int WIDTH = 264;
  private static final int HEIGHT = 100;
  private static final int LEFT = 56;
  private static final int TOP = 64;
  private static final int COLUMN = LEFT + WIDTH + 20;
  private static final int ROW = HEIGHT + 64;
  private static final List<String> COLORS = List.of("#0b5fff", "#d1495b");

  private record Line(String name, ToDoubleFunction<SoakSample> value) {}

  private final StringBuilder svg = new StringBuilder();
  private final List<SoakSample> samples;
  private final double minutes;
  private int panels;

  private SoakPlot(List<SoakSample> samples) {
    this.samples = samples;
    minutes = samples.getLast().minute();
  }

  static String create(String title, List<SoakSample> samples) {
    SoakPlot plot = new SoakPlot(samples);
    plot.add(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d'",
        2 * COLUMN, 3 * ROW + TOP / 2);
    plot.add(" font-family='sans-serif' font-size='13' fill='#222'>");
    plot.add("<title>%s</title><rect width='100%%' height='100%%' fill='#fff'/>", title);
    plot.add("<text x='%d' y='22' font-size='15' text-anchor='middle'>%s</text>", COLUMN, title);
    plot.addPanel("p99, ms", List.of(new Line("", SoakSample::p99)));
    plot.addPanel(
        "longest write, ms",
        List.of(
            new Line("steady", SoakSample::longest),
            new Line("restart", SoakSample::longestInRestart)));
    plot.addPanel("heap after GC, MiB", plot.ofMembers(Resources::heapMib));
    plot.addPanel("disk, MiB", plot.ofMembers(Resources::diskMib));
    plot.addPanel("threads", plot.ofMembers(Resources::threads));
    plot.addPanel("file descriptors", plot.ofMembers(Resources::files));
    plot.add("</svg>");
    return plot.svg.toString();
  }

  private void add(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }

  private List<Line> ofMembers(ToDoubleFunction<Resources> metric) {
    List<Resources> members = samples.get(0).members();
    return IntStream.range(0, members.size())
        .mapToObj(i -> new Line(members.get(i).id(), s -> metric.applyAsDouble(s.members().get(i))))
        .toList();
  }

  private void addPanel(String title, List<Line> lines) {
    add("<g transform='translate(%d %d)'>", LEFT + panels % 2 * COLUMN, TOP + panels / 2 * ROW);
    panels++;
    add("<text y='-12' font-weight='bold'>%s</text>", title);
    double highest =
        lines.stream()
            .flatMapToDouble(line -> samples.stream().mapToDouble(line.value))
            .filter(Double::isFinite)
            .reduce(1, Math::max);
    double step = step(highest);
    double top = step * Math.ceil(highest / step);
    for (double value = 0; value <= top; value += step) {
      double y = HEIGHT * (1 - value / top);
      add("<path d='M0 %.0fH%d' stroke='#ddd'/>", y, WIDTH);
      add("<text x='-6' y='%.0f' text-anchor='end'>%,.0f</text>", y + 4, value);
    }
    for (double minute = 0; minute <= minutes; minute += step(minutes)) {
      add(
          "<text x='%.0f' y='%d' text-anchor='middle'>%.0f%s</text>",
          WIDTH * minute / minutes, HEIGHT + 19, minute, minute == 0 ? " min" : "");
    }
    for (int i = 0; i < lines.size(); i++) {
      add(
          "<text x='%d' y='-12' text-anchor='end' fill='%s'>%s</text>",
          WIDTH - 54 * (lines.size() - 1 - i), COLORS.get(i), lines.get(i).name);
      addLine(lines.get(i), COLORS.get(i), top);
    }
    add("</g>");
  }

  /** Returns a round distance of labels that divides a range into at most four parts. */
  private static double step(double range) {
    double least = Math.max(1, range / 4);
    double decade = Math.pow(10, Math.floor(Math.log10(least)));
    return decade * IntStream.of(1, 2, 5).filter(n -> n * decade >= least).findFirst().orElse(10);
  }

  /** Leaves a gap for each missing value. */
  private void addLine(Line line, String color, double top) {
    StringBuilder path = new StringBuilder();
    boolean continues = false;
    for (SoakSample sample : samples) {
      double x = WIDTH * sample.minute() / minutes;
      double y = HEIGHT * (1 - line.value.applyAsDouble(sample) / top);
      if (Double.isFinite(y)) {
        path.append(String.format(Locale.ROOT, "%s%.1f %.1f", continues ? "L" : "M", x, y));
        if (!continues) {
          add("<circle cx='%.1f' cy='%.1f' r='2.5' fill='%s'/>", x, y, color);
        }
      }
      continues = Double.isFinite(y);
    }
    add("<path d='%s' fill='none' stroke='%s' stroke-width='1.5'/>", path, color);
  }
}

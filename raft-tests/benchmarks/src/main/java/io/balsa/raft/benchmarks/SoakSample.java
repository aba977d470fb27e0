package io.balsa.raft.benchmarks;

import io.balsa.raft.benchmarks.MemberMain.Request;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/**
 * The measurements of one interval. Latencies are in milliseconds, and NaN without a command.
 *
 * @param minute the end of the interval
 * @param failed the failed commands since the start
 * @param p99 of all commands
 * @param longest of the commands that overlap no restart
 * @param members the processes that run throughout
 */
record SoakSample(
    double minute,
    long rate,
    long failed,
    double p99,
    double longest,
    double longestInRestart,
    List<Resources> members) {
  private static final String ROW = "%6s %8s %6s %7s %10s %10s %9s %9s %7s %7s %11s";
  static final String HEADER =
      ROW.formatted(
          "minute",
          "writes/s",
          "failed",
          "p99 ms",
          "longest ms",
          "in restart",
          "GC ms",
          "heap MiB",
          "threads",
          "files",
          "disk MiB");

  record Resources(
      String id, long pauseMillis, long heapMib, long threads, long files, long diskMib) {
    static Resources of(MemberProcess member) {
      return new Resources(
          member.id,
          member.ask(Request.PAUSE_MILLIS),
          member.ask(Request.HEAP_BYTES) >> 20,
          member.ask(Request.THREADS),
          member.ask(Request.FILE_DESCRIPTORS),
          member.diskBytes() >> 20);
    }
  }

  static SoakSample take(double minute, int seconds, SoakLoad load, List<MemberProcess> members) {
    Histogram steady = load.steady.getIntervalHistogram();
    Histogram inRestart = load.inRestart.getIntervalHistogram();
    Histogram all = new Histogram(3);
    all.add(steady);
    all.add(inRestart);
    return new SoakSample(
        minute,
        all.getTotalCount() / seconds,
        load.failed.get(),
        millis(all, 99),
        millis(steady, 100),
        millis(inRestart, 100),
        members.stream().map(Resources::of).toList());
  }

  private static double millis(Histogram nanos, double percentile) {
    return nanos.getTotalCount() == 0 ? Double.NaN : nanos.getValueAtPercentile(percentile) / 1e6;
  }

  String row() {
    return ROW.formatted(
        format(minute),
        rate,
        failed,
        format(p99),
        format(longest),
        format(longestInRestart),
        each(Resources::pauseMillis),
        each(Resources::heapMib),
        each(Resources::threads),
        each(Resources::files),
        each(Resources::diskMib));
  }

  private static String format(double value) {
    return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%.1f", value);
  }

  private String each(ToLongFunction<Resources> metric) {
    return members.stream()
        .map(member -> "" + metric.applyAsLong(member))
        .collect(Collectors.joining("/"));
  }
}

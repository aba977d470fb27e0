package io.balsa.raft.benchmarks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the slowest write of a load, and reports where it spent its time. The split tells a stall,
 * during which no write ends, from a backlog. Times are those of {@link System#nanoTime}.
 * Thread-safe.
 */
@NullMarked
final class SlowestWrite {
  /** A steady load has a result at least this often. */
  private static final long STALL_NANOS = MILLISECONDS.toNanos(50);

  /** The cause may be logged before the write, and a slow request is logged when it has ended. */
  private static final long MARGIN_NANOS = SECONDS.toNanos(1);

  private record Span(long from, long to) {
    long nanos() {
      return to - from;
    }

    long overlap(long start, long end) {
      return Math.max(0, Math.min(to, end) - Math.max(from, start));
    }
  }

  private final List<Span> stalls = new ArrayList<>();
  private long lastResult = System.nanoTime();
  private Span slowest = new Span(lastResult, lastResult);
  private long slowestSent = lastResult;

  /** Records a write that ends now. It was due at one time, and proposed at another. */
  synchronized void ended(long planned, long sent) {
    long now = System.nanoTime();
    if (now - lastResult > STALL_NANOS) {
      stalls.add(new Span(lastResult, now));
    }
    lastResult = now;
    if (now - planned > slowest.nanos()) {
      slowest = new Span(planned, now);
      slowestSent = sent;
    }
  }

  /** Prints the split, and what the members logged meanwhile. */
  synchronized void report(List<MemberProcess> members) {
    long stalled = stalls.stream().mapToLong(s -> s.overlap(slowestSent, slowest.to())).sum();
    System.out.printf(
        "the slowest write took %,d ms: %,d until it was proposed, %,d while no write ended,"
            + " and %,d while others did%n",
        NANOSECONDS.toMillis(slowest.nanos()),
        NANOSECONDS.toMillis(slowestSent - slowest.from()),
        NANOSECONDS.toMillis(stalled),
        NANOSECONDS.toMillis(slowest.to() - slowestSent - stalled));
    members.stream()
        .flatMap(member -> member.log.stream())
        .filter(line -> line.time() > slowest.from() - MARGIN_NANOS)
        .filter(line -> line.time() < slowest.to() + MARGIN_NANOS)
        .sorted(Comparator.comparingLong(MemberProcess.LogLine::time))
        .forEach(line ->
            System.out.printf(
                "  %+,7d ms  %s%n",
                NANOSECONDS.toMillis(line.time() - slowest.from()), line.text()));
  }
}

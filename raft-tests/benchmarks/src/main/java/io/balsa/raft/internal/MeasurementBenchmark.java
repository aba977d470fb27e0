package io.balsa.raft.internal;

import io.balsa.raft.internal.monitor.CommitTimes;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.monitor.Measurements;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures the cost of the latency histograms for each command. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class MeasurementBenchmark {
  private Measurements measurements;
  private CommitTimes times;

  @Setup
  public void setUp() {
    Duration timeout = Duration.ofDays(1); // no command is slow
    EventRecorder events = new EventRecorder("n1", Instant::now, text -> true);
    measurements = new Measurements(events, timeout, System::nanoTime);
    times = new CommitTimes(measurements.now());
    times.syncedAt = times.appendedAt;
    times.committedAt = times.appendedAt;
  }

  /** Reads the clock at the call and at the result, and records four durations. */
  @Benchmark
  public long command() {
    long startedAt = measurements.now();
    measurements.executed(true, times.appendedAt, times, 1, measurements.now());
    return startedAt;
  }
}

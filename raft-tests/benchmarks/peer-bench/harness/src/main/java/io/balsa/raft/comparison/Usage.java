package io.balsa.raft.comparison;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The resources that this process and the machine have used so far. The figures of the machine are
 * 0 on systems other than Linux.
 *
 * @param cpuNanos the CPU time of the processes of all members
 * @param ownCpuNanos the CPU time of this process, which runs the leader and the load generator
 * @param contextSwitches how often a thread of this process has begun to wait
 * @param machineCpuNanos the CPU time of all processes
 * @param diskBytes the bytes written to the disk of this directory, by all processes
 * @param diskFlushes the flushes of that disk
 */
record Usage(
    long nanos,
    long cpuNanos,
    long ownCpuNanos,
    long gcNanos,
    long heapBytes,
    long contextSwitches,
    long machineCpuNanos,
    long diskBytes,
    long diskFlushes) {
  private static final Path DISK = disk();

  private static final Path THREADS = Path.of("/proc/self/task");
  private static final String CHANGES = "voluntary_ctxt_switches:";

  /** The process that has started this one, and all others of the comparison. */
  private static final ProcessHandle PARENT = ProcessHandle.current().parent().orElseThrow();

  /** The allocated bytes of each thread. Threads that have ended count, too. */
  private static final Map<Long, Long> HEAP_BYTES = new HashMap<>();

  private static final Map<Path, Long> THREAD_CHANGES = new HashMap<>();

  static Usage now() {
    long gcMillis =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .mapToLong(GarbageCollectorMXBean::getCollectionTime)
            .sum();
    long[] cpu = numbers(Path.of("/proc/stat"));
    long[] disk = numbers(DISK);
    return new Usage(
        System.nanoTime(),
        cpuNanosOf(PARENT.descendants()),
        cpuNanosOf(Stream.of(ProcessHandle.current())),
        gcMillis * 1_000_000,
        heapBytesNow(),
        threadChangesNow(),
        (at(cpu, 0) + at(cpu, 1) + at(cpu, 2) + at(cpu, 5) + at(cpu, 6)) * 10_000_000,
        at(disk, 6) * 512,
        at(disk, 15));
  }

  private static long cpuNanosOf(Stream<ProcessHandle> processes) {
    return processes
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .mapToLong(Duration::toNanos)
        .sum();
  }

  private static long heapBytesNow() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long[] ids = threads.getAllThreadIds();
    long[] bytes = threads.getThreadAllocatedBytes(ids);
    for (int i = 0; i < ids.length; i++) {
      HEAP_BYTES.merge(ids[i], bytes[i], Math::max);
    }
    return HEAP_BYTES.values().stream().mapToLong(Long::longValue).sum();
  }

  private static long threadChangesNow() {
    try (Stream<Path> threads = Files.list(THREADS)) {
      threads.forEach(thread -> THREAD_CHANGES.merge(thread, changes(thread), Math::max));
    } catch (IOException e) {
      return 0; // not on Linux
    }
    return THREAD_CHANGES.values().stream().mapToLong(Long::longValue).sum();
  }

  private static long changes(Path thread) {
    try (Stream<String> lines = Files.lines(thread.resolve("status"))) {
      return lines
          .filter(line -> line.startsWith(CHANGES))
          .mapToLong(line -> Long.parseLong(line.substring(CHANGES.length()).trim()))
          .sum();
    } catch (IOException | UncheckedIOException e) {
      return 0; // the thread has ended
    }
  }

  /** Returns the file with the counters of the disk that contains the working directory. */
  private static Path disk() {
    try {
      long id = (Long) Files.getAttribute(Path.of(""), "unix:dev");
      return Path.of("/sys/dev/block/%d:%d/stat".formatted((id >>> 8) & 0xfff, id & 0xff));
    } catch (IOException | UnsupportedOperationException e) {
      return Path.of("no such file");
    }
  }

  /** Returns the numbers in the first line of a file, or none. */
  private static long[] numbers(Path file) {
    try {
      String line = Files.readAllLines(file).get(0).replaceFirst("^\\D+", "");
      return Arrays.stream(line.split("\\s+")).mapToLong(Long::parseLong).toArray();
    } catch (IOException e) {
      return new long[0];
    }
  }

  private static long at(long[] numbers, int index) {
    return index < numbers.length ? numbers[index] : 0;
  }

  /** Adds the use of resources since an earlier time to the results of a load. */
  void addTo(Map<String, Double> values, Usage before, double requests) {
    double cpu = cpuNanos - before.cpuNanos;
    values.put("CPU µs", cpu / 1e3 / requests);
    values.put("leader's process CPU µs", (ownCpuNanos - before.ownCpuNanos) / 1e3 / requests);
    values.put("context switches", (contextSwitches - before.contextSwitches) / requests);
    values.put("GC µs", (gcNanos - before.gcNanos) / 1e3 / requests);
    values.put("heap B", (heapBytes - before.heapBytes) / requests);
    if (Files.exists(DISK)) {
      values.put("disk B", (diskBytes - before.diskBytes) / requests);
      values.put("fsyncs", (diskFlushes - before.diskFlushes) / requests);
    }
    double others = machineCpuNanos - before.machineCpuNanos - cpu;
    int cores = Runtime.getRuntime().availableProcessors();
    values.put("others' CPU %", Math.max(0, 100 * others / cores / (nanos - before.nanos)));
  }
}

package io.balsa.raft.tests.builds;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.coordination.ClusterMap;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.MapEntry;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * One use of the library, which a process repeats in rounds. Each process has its own keys and
 * never retries, so it knows each result in advance, and notices a lost or doubled write at once.
 */
public abstract class Workload {
  /** The names of all workloads. */
  public static final List<String> NAMES = List.of("locks", "maps", "watch", "counters", "json");

  final String process;

  Workload(String process) {
    this.process = process;
  }

  /** Returns the workload with one of the {@link #NAMES}, without sending any request. */
  public static Workload of(
      String name, String process, RaftGroup group, Coordination coordination, Path directory) {
    return switch (name) {
      case "locks" -> new LockWorkload(process, coordination, directory);
      case "maps" -> new MapWorkload(process, coordination);
      case "watch" -> new WatchWorkload(process, coordination);
      case "counters" -> new CounterWorkload(process, coordination);
      case "json" -> new JsonWorkload(process, group);
      default -> throw new IllegalArgumentException("unknown workload " + name);
    };
  }

  /** Runs a round, counted from 1, and throws if a request fails or has a wrong result. */
  abstract void run(long round) throws Exception;

  /** Returns the number of rounds of this process according to the cluster. */
  public abstract long storedRounds();

  static long numberAt(ClusterMap map, String key) {
    MapEntry entry = map.get(key).join();
    return entry == null ? 0 : Long.parseLong(entry.value());
  }

  static void expect(String what, Object expected, Object actual) {
    check(Objects.equals(expected, actual), what + " is " + actual + " instead of " + expected);
  }

  static void check(boolean condition, String problem) {
    if (!condition) {
      throw new AssertionError(problem);
    }
  }
}

package io.balsa.raft.micrometer;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.status.NodeMetrics;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The sum of a counter of all groups of a host. It never decreases: the counters of closed groups
 * remain in the sum. Thread-safe.
 */
final class GroupTotal {
  private final RaftHost<?> host;
  private final ToLongFunction<NodeMetrics> counter;
  private Set<RaftNode<?>> open = Set.of();

  /** The sum of the groups that have been closed. */
  private long closed;

  GroupTotal(RaftHost<?> host, ToLongFunction<NodeMetrics> counter) {
    this.host = host;
    this.counter = counter;
  }

  synchronized long get() {
    Set<RaftNode<?>> present = Set.copyOf(host.groups().values());
    closed += sum(open.stream().filter(node -> !present.contains(node)));
    open = present;
    return closed + sum(open.stream());
  }

  private long sum(Stream<RaftNode<?>> nodes) {
    return nodes.mapToLong(node -> counter.applyAsLong(node.metrics())).sum();
  }
}

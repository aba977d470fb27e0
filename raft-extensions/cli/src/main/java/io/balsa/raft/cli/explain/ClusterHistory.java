package io.balsa.raft.cli.explain;

import io.balsa.raft.cli.explain.Explanation.Evidence;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeEvent.Kind;
import io.balsa.raft.status.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The events and the present state of all nodes that respond.
 *
 * @param nodes the status of each node that responds, by id
 * @param events the events of each of these nodes, the oldest first, by id
 * @param missing the reason for each member whose events are missing, by id
 */
public record ClusterHistory(
    Map<NodeId, NodeStatus> nodes,
    Map<NodeId, List<NodeEvent>> events,
    Map<NodeId, String> missing) {
  /** The longest time between a problem and its effect, if their clocks agree. */
  private static final int ELECTION_TIMEOUTS = 12;

  /** The kinds of problems that last until the next event of their kind. */
  private static final Set<Kind> LASTING =
      EnumSet.of(Kind.NODE, Kind.STORAGE, Kind.STATE_MACHINE, Kind.SNAPSHOT);

  /** Returns the leader of each term that the events mention. */
  public NavigableMap<Long, NodeId> leaders() {
    NavigableMap<Long, NodeId> leaders = new TreeMap<>();
    for (List<NodeEvent> all : events.values()) {
      all.stream().filter(e -> e.leader() != null).forEach(e -> leaders.put(e.term(), e.leader()));
    }
    return leaders;
  }

  List<NodeEvent> of(NodeId node) {
    return events.getOrDefault(node, List.of());
  }

  Stream<Evidence> evidence(NodeId node, Predicate<NodeEvent> which) {
    return of(node).stream().filter(which).map(event -> new Evidence(node, event));
  }

  /** Returns whether an event is a problem of a node, which can have other problems as effects. */
  private static boolean isCause(NodeEvent event) {
    return event.kind() == Kind.PAUSE || (event.isProblem() && !isRequest(event));
  }

  /** Returns whether an event is about slow requests, or about requests without a result. */
  public static boolean isRequest(NodeEvent event) {
    return event.kind() == Kind.SLOW_REQUEST || event.kind() == Kind.NO_RESULT;
  }

  /**
   * Returns the problems that a node had between two times on its clock, the latest of each kind. A
   * disk that was slow before is still slow, unless the node has reported its end.
   */
  List<NodeEvent> problems(NodeId node, Instant from, Instant to) {
    Map<Kind, NodeEvent> latest = new EnumMap<>(Kind.class);
    for (NodeEvent event : of(node)) {
      boolean isOver = event.time().isBefore(from);
      if (event.time().isAfter(to)) {
        break;
      } else if (isCause(event) && (!isOver || LASTING.contains(event.kind()))) {
        latest.put(event.kind(), event);
      } else if (isOver) {
        latest.keySet().removeIf(kind -> kind == event.kind() || event.kind() == Kind.START);
      }
    }
    return latest.values().stream()
        .sorted(Comparator.comparing(NodeEvent::isProblem).thenComparing(NodeEvent::time))
        .toList();
  }

  /** Returns the longest time between a problem and its effect. */
  Duration delay() {
    return nodes.values().stream()
        .map(NodeStatus::electionTimeout)
        .max(Duration::compareTo)
        .orElse(Duration.ofSeconds(1))
        .multipliedBy(ELECTION_TIMEOUTS);
  }
}

package io.balsa.raft.cli.explain;

import io.balsa.raft.cli.explain.Explanation.Evidence;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeEvent.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Explains a single event, by finding the request or the election that it belongs to. */
@NullMarked
public final class EventCause {
  private static final Set<Kind> OF_ELECTIONS =
      EnumSet.of(Kind.ROLE, Kind.TRANSFER, Kind.VOTE, Kind.LEADER);

  private EventCause() {}

  /** Explains an event that a node has in the history. */
  public static Explanation explain(ClusterHistory history, NodeId node, NodeEvent event) {
    if (ClusterHistory.isRequest(event)) {
      return SlowRequest.explain(history, node, event);
    } else if (!OF_ELECTIONS.contains(event.kind())) {
      return withPresentState("", history, node);
    }
    return event.leader() == null
        ? withoutLeader(history, node, event)
        : LeaderChange.explain(history, event.term());
  }

  /**
   * A node knows no leader at both ends of a term: during the election, and after it has lost the
   * winner. The term of the event is the same, so only the node's earlier events tell them apart.
   */
  private static Explanation withoutLeader(ClusterHistory history, NodeId node, NodeEvent event) {
    List<NodeEvent> events = history.of(node);
    int position = events.indexOf(event);
    long term = event.term();
    boolean isAfterElection =
        events.subList(0, position).stream()
            .anyMatch(e -> e.term() == term && (e.leader() != null || e.kind() == Kind.START));
    if (isAfterElection) {
      for (NodeEvent later : events.subList(position, events.size())) {
        if (later.term() == term && later.leader() != null) {
          return new Explanation(
              "%s had no contact with %s, the leader of term %d, and then found it again."
                  .formatted(node, later.leader(), term),
              List.of(new Evidence(node, event), new Evidence(node, later)));
        }
      }
    }
    Long next = history.leaders().ceilingKey(isAfterElection ? term + 1 : term);
    if (next != null) {
      return LeaderChange.explain(history, next);
    }
    Map.Entry<Long, NodeId> last = history.leaders().lastEntry();
    return last == null
        ? withPresentState("The events show no leader. ", history, node)
        : withPresentState(
            "The events show no leader after %s, the leader of term %d. "
                .formatted(last.getValue(), last.getKey()),
            history,
            last.getValue());
  }

  /** The present state of a node is a hint, and must not read as the cause of an earlier event. */
  private static Explanation withPresentState(String facts, ClusterHistory history, NodeId node) {
    Explanation state = MemberState.explain(history, node);
    return new Explanation(facts + "At present, " + state.answer(), state.evidence());
  }
}

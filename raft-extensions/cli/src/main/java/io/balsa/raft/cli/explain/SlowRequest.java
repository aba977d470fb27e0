package io.balsa.raft.cli.explain;

import io.balsa.raft.cli.explain.Explanation.Evidence;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeEvent.Kind;
import io.balsa.raft.status.NodeStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Explains why a request was slow, or how a request without a result ended. */
public final class SlowRequest {
  private final ClusterHistory history;
  private final NodeId node;
  private final NodeEvent event;

  private SlowRequest(ClusterHistory history, NodeId node, NodeEvent event) {
    this.history = history;
    this.node = node;
    this.event = event;
  }

  /**
   * Explains an event about requests.
   *
   * @param node the node that recorded the event
   */
  public static Explanation explain(ClusterHistory history, NodeId node, NodeEvent event) {
    return new SlowRequest(history, node, event).explain();
  }

  /**
   * Explains the latest slow request of each node, and its latest requests without a result, the
   * latest first.
   */
  public static List<Explanation> latest(ClusterHistory history) {
    Map<String, Explanation> latest = new LinkedHashMap<>();
    history
        .events()
        .forEach((node, events) ->
            events.stream()
                .filter(ClusterHistory::isRequest)
                .forEach(e -> latest.put(node + " " + e.kind(), explain(history, node, e))));
    return latest.values().stream()
        .distinct()
        .sorted(Comparator.comparing(SlowRequest::time).reversed())
        .toList();
  }

  private static Instant time(Explanation explanation) {
    return explanation.evidence().get(0).time();
  }

  /** Explains the slow or unfinished command at an index of the log. */
  public static Explanation atIndex(ClusterHistory history, long index) {
    for (Map.Entry<NodeId, List<NodeEvent>> node : history.events().entrySet()) {
      for (NodeEvent event : node.getValue()) {
        if (ClusterHistory.isRequest(event)
            && event.firstIndex() <= index
            && index <= event.lastIndex()) {
          return explain(history, node.getKey(), event);
        }
      }
    }
    return new Explanation(
        ("No node has an event about a command at index %d. Nodes record only slow and unfinished"
                + " commands, and not each of them.")
            .formatted(index),
        List.of());
  }

  private Explanation explain() {
    if (event.kind() == Kind.NO_RESULT) {
      return event.firstIndex() > 0 ? explainOutcome() : explainMissingResult();
    }
    for (NodeEvent other : history.of(event.leader())) {
      boolean isSame = event.firstIndex() > 0 && other.firstIndex() == event.firstIndex();
      if (isSame && other.kind() == Kind.SLOW_REQUEST && !node.equals(event.leader())) {
        return explain(history, event.leader(), other); // this node forwarded the command
      }
    }
    return withProblems("A request on " + node + " was slow.");
  }

  private Explanation explainMissingResult() {
    return withProblems(
        ("Requests on %s got no result, and the events do not show the outcome. A session repeats"
                + " its requests. Without a session, repeat only idempotent commands.")
            .formatted(node));
  }

  /** Adds the problems that this node, and then other nodes, had at the same time. */
  private Explanation withProblems(String answer) {
    List<Evidence> problems = new ArrayList<>(problems(node));
    history.events().keySet().forEach(other -> problems.addAll(problems(other)));
    String result =
        problems.isEmpty()
            ? " No node reported a problem at that time."
            : " At that time, nodes reported problems:";
    problems.add(0, new Evidence(node, event));
    return new Explanation(answer + result, problems);
  }

  private List<Evidence> problems(NodeId of) {
    Instant from = event.time().minus(history.delay());
    Instant to = event.time().plus(history.delay());
    return history.problems(of, from, to).stream()
        .map(problem -> new Evidence(of, problem))
        .toList();
  }

  /**
   * The log of the former leader shows the outcome: the commands are still there, or the next
   * leader replaced them. A replacement is final when an entry at the same index is committed.
   */
  private Explanation explainOutcome() {
    long first = event.firstIndex();
    long last = event.lastIndex();
    List<NodeEvent> later = history.of(node);
    List<NodeEvent> changes =
        later.subList(later.indexOf(event) + 1, later.size()).stream()
            .filter(e -> e.kind() == Kind.LOG && e.firstIndex() <= last)
            .toList();
    List<Evidence> evidence = new ArrayList<>(List.of(new Evidence(node, event)));
    changes.forEach(change -> evidence.add(new Evidence(node, change)));
    String name = first == last ? "The command " + first : "The commands " + first + " to " + last;
    long removed = changes.isEmpty() ? last + 1 : changes.get(0).firstIndex();
    NodeStatus status = history.nodes().get(node);
    String outcome;
    if (changes.size() > 1 || removed == 0) {
      outcome =
          "the events do not show the outcome, because the log of %s was replaced several times or by a snapshot. Repeat the command only if it is idempotent."
              .formatted(node);
    } else if (status == null || status.commitIndex() < Math.min(last, removed)) {
      outcome =
          "the events show the outcome as soon as %s has caught up with the next leader."
              .formatted(node);
    } else {
      outcome = outcome(first, last, removed);
    }
    return new Explanation(name + ": " + outcome, evidence);
  }

  /** Describes commands of which those from an index on were removed. */
  private static String outcome(long first, long last, long removed) {
    if (removed > last) {
      return "executed. The next leader had them in its log.";
    } else if (removed <= first) {
      return "never executed. The next leader did not have them in its log.";
    }
    return "executed up to index %d. The next leader did not have the others in its log."
        .formatted(removed - 1);
  }
}

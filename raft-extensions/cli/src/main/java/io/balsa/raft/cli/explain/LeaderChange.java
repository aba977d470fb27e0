package io.balsa.raft.cli.explain;

import io.balsa.raft.cli.explain.Explanation.Evidence;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeEvent.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Explains why a node became the leader of a term, and why the former leader lost its office. */
public final class LeaderChange {
  private final ClusterHistory history;
  private final long term;
  private final NodeId leader;
  private final List<Evidence> evidence = new ArrayList<>();

  /** The former leader and its term, or null. */
  private final NodeId former;

  private final long formerTerm;

  private LeaderChange(ClusterHistory history, long term) {
    this.history = history;
    this.term = term;
    leader = history.leaders().get(term);
    Map.Entry<Long, NodeId> before = history.leaders().lowerEntry(term);
    former = before == null ? null : before.getValue();
    formerTerm = before == null ? 0 : before.getKey();
  }

  /**
   * Explains the election of a leader.
   *
   * @param term a term in which {@link ClusterHistory#leaders} has a leader
   */
  public static Explanation explain(ClusterHistory history, long term) {
    return new LeaderChange(history, term).explain();
  }

  private Explanation explain() {
    String answer = "%s became the leader in term %d".formatted(leader, term);
    if (former == null) {
      answer += ". The events show no earlier leader.";
    } else {
      boolean isTransfer =
          history.of(leader).stream().anyMatch(e -> e.kind() == Kind.TRANSFER && e.term() == term);
      answer +=
          (isTransfer
                  ? ", because %s, the leader of term %d, transferred the leadership. "
                  : ", because it lost %s, the leader of term %d. ")
              .formatted(former, formerTerm);
      answer += whyLost(isTransfer);
    }
    addCandidacy();
    for (NodeId voter : history.events().keySet()) {
      history
          .evidence(voter, e -> e.kind() == Kind.VOTE && e.term() == term && e.leader() == null)
          .forEach(evidence::add);
    }
    return new Explanation(answer, evidence);
  }

  /**
   * Adds the changes of the new leader's role from the loss of the former leader to the election.
   */
  private void addCandidacy() {
    List<Evidence> changes = new ArrayList<>();
    for (NodeEvent event : history.of(leader)) {
      if (event.term() == term && event.leader() != null) {
        break;
      } else if (event.term() == formerTerm && event.leader() != null) {
        changes.clear();
      } else if (isElection(event) && isBetween(event)) {
        changes.add(new Evidence(leader, event));
      }
    }
    evidence.addAll(changes);
  }

  private static boolean isElection(NodeEvent event) {
    return event.kind() == Kind.ROLE || event.kind() == Kind.TRANSFER;
  }

  private boolean isBetween(NodeEvent event) {
    return event.term() >= formerTerm && event.term() <= term;
  }

  private String whyLost(boolean isTransfer) {
    String missing = history.missing().get(former);
    String silence =
        missing == null ? "" : "%s does not respond now: %s.".formatted(former, missing);
    List<NodeEvent> events = history.of(former);
    NodeEvent end = endOfLeadership(events);
    if (end == null) {
      return silence;
    }
    Instant from = end.time().minus(history.delay());
    Instant begin =
        events.stream()
            .filter(event -> isOfLeadership(event) && !event.time().isBefore(from))
            .map(NodeEvent::time)
            .findFirst()
            .orElse(end.time());
    List<NodeEvent> causes = history.problems(former, begin, end.time());
    causes.forEach(cause -> evidence.add(new Evidence(former, cause)));
    evidence.add(new Evidence(former, end));
    if (!causes.isEmpty()) {
      return "%s reported: %s. %s"
          .formatted(former, causes.get(causes.size() - 1).text(), silence)
          .strip();
    } else if (missing != null) {
      return silence;
    } else if (end.kind() == Kind.START) {
      return end.term() < term
          ? "The process of %s ended, and has started again since then.".formatted(former)
          : "%s has lost its events in a later restart. See its log file.".formatted(former);
    }
    List<Evidence> others = isTransfer ? List.of() : problemsOfOthers();
    evidence.addAll(0, others);
    boolean steppedDown = end.kind() == Kind.ROLE && end.term() == formerTerm;
    StringBuilder answer = new StringBuilder(former + " ");
    answer.append(steppedDown ? end.text() : "reported no problem").append('.');
    others.forEach(e -> answer.append(" %s reported: %s.".formatted(e.node(), e.text())));
    boolean isExplained = steppedDown || isTransfer || !others.isEmpty();
    return answer + (isExplained ? "" : " Check the network between the two nodes.");
  }

  /** Returns the problems that the other nodes had before they knew the new leader. */
  private List<Evidence> problemsOfOthers() {
    List<Evidence> problems = new ArrayList<>();
    for (NodeId node : history.events().keySet()) {
      history.of(node).stream()
          .filter(event -> !node.equals(former) && event.term() == term && event.leader() != null)
          .findFirst()
          .map(NodeEvent::time)
          .map(time -> history.problems(node, time.minus(history.delay()), time))
          .ifPresent(all -> all.forEach(p -> problems.add(new Evidence(node, p))));
    }
    return problems;
  }

  private boolean isOfLeadership(NodeEvent event) {
    return event.term() == formerTerm && former.equals(event.leader());
  }

  /**
   * Returns the first event after the leadership. If the events of the leadership are missing, the
   * process has started again since then. Returns null without events.
   */
  private NodeEvent endOfLeadership(List<NodeEvent> events) {
    NodeEvent start = null;
    boolean hasLed = false;
    for (NodeEvent event : events) {
      if (hasLed && !isOfLeadership(event)) {
        return event;
      }
      hasLed |= isOfLeadership(event);
      if (start == null && event.kind() == Kind.START) {
        start = event;
      }
    }
    return hasLed ? events.get(events.size() - 1) : start;
  }
}

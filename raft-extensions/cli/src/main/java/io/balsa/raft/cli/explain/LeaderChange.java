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
    String answer = "%s became the leader in term %d%s".formatted(leader, term, reason()).strip();
    if (isCandidacyKnown()) {
      addCandidacy();
    }
    for (NodeId voter : history.events().keySet()) {
      history
          .evidence(voter, e -> e.kind() == Kind.VOTE && e.term() == term && e.leader() == null)
          .forEach(evidence::add);
    }
    return new Explanation(answer, evidence);
  }

  private String reason() {
    if (former == null) {
      return ". The events show no earlier leader.";
    } else if (former.equals(leader)) {
      return ", after it had led term %d. %s".formatted(formerTerm, whyLost(true));
    }
    String predecessor = "%s, the leader of term %d".formatted(former, formerTerm);
    if (history.of(leader).stream().anyMatch(e -> e.kind() == Kind.TRANSFER && e.term() == term)) {
      return ", because %s, transferred the leadership. %s".formatted(predecessor, whyLost(false));
    } else if (isCandidacyKnown()) {
      return ", because it lost %s. %s".formatted(predecessor, whyLost(true));
    }
    return (", after %s. It is unknown whether that was a leadership transfer or a failure, because"
            + " the events of %s from that time are missing. %s")
        .formatted(predecessor, leader, whyLost(false));
  }

  /** Only the process that has won the election records whether it began with a transfer. */
  private boolean isCandidacyKnown() {
    return history.of(leader).stream().anyMatch(e -> e.term() == term && e.leader() != null);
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

  /**
   * Returns what is known about the end of the former leadership.
   *
   * @param isFailure whether something is known to have failed, so that a cause must exist
   */
  private String whyLost(boolean isFailure) {
    List<NodeEvent> events = history.of(former);
    boolean hasSeenElection = events.stream().anyMatch(event -> event.term() >= term);
    String missing = hasSeenElection ? null : history.missing().get(former); // or it stopped later
    String silence =
        missing == null ? "" : "%s does not respond now: %s.".formatted(former, missing);
    NodeEvent end = endOfLeadership(events);
    if (end == null) {
      return silence;
    }
    // Without a later event, the node may have led for any time after its last one. Then only the
    // problems that have not ended can be a cause, and not a pause that the leader has survived.
    boolean hasEnded = !isOfLeadership(end);
    List<NodeEvent> causes =
        hasEnded ? problemsBefore(end, events) : history.problems(former, Instant.MAX, Instant.MAX);
    causes.forEach(cause -> evidence.add(new Evidence(former, cause)));
    if (hasEnded) {
      evidence.add(new Evidence(former, end));
    }
    if (!causes.isEmpty()) {
      return "%s reported: %s. %s".formatted(former, causes.getLast().text(), silence).strip();
    } else if (missing != null) {
      return silence;
    } else if (end.kind() == Kind.START) {
      return end.term() < term
          ? "The process of %s ended, and has started again since then.".formatted(former)
          : "%s has lost its events in a later restart. See its log file.".formatted(former);
    }
    List<Evidence> others = isFailure ? problemsOfOthers() : List.of();
    evidence.addAll(0, others);
    boolean steppedDown = hasEnded && end.kind() == Kind.ROLE && end.term() == formerTerm;
    StringBuilder answer = new StringBuilder(former + " ");
    answer.append(steppedDown ? end.text() : "reported no problem").append('.');
    others.forEach(e -> answer.append(" %s reported: %s.".formatted(e.node(), e.text())));
    boolean isExplained = steppedDown || !isFailure || !others.isEmpty();
    return answer + (isExplained ? "" : " Check the network between the nodes.");
  }

  /** Returns the problems that the former leader had shortly before the end of its leadership. */
  private List<NodeEvent> problemsBefore(NodeEvent end, List<NodeEvent> events) {
    Instant from = end.time().minus(history.delay());
    Instant begin =
        events.stream()
            .filter(event -> isOfLeadership(event) && !event.time().isBefore(from))
            .map(NodeEvent::time)
            .findFirst()
            .orElse(end.time());
    return history.problems(former, begin, end.time());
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
   * Returns the first event after the leadership, or else its last event. If the events of the
   * leadership are missing, the process has started again since then. Returns null without events.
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
    return hasLed ? events.getLast() : start;
  }
}

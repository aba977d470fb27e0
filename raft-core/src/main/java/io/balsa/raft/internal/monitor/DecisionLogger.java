package io.balsa.raft.internal.monitor;

import io.balsa.raft.core.Decision;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeEvent.Kind;
import java.util.Locale;
import org.slf4j.event.Level;

/**
 * Records the decisions of the algorithm that matter to operators.
 *
 * <ul>
 *   <li>A node without a majority campaigns at each election timeout. Only the first candidacy
 *       since there was a leader is an event. The others are logged at DEBUG.
 * </ul>
 */
public final class DecisionLogger {
  private final EventRecorder events;
  private final Measurements measurements;
  private boolean campaigning;

  public DecisionLogger(EventRecorder events, Measurements measurements) {
    this.events = events;
    this.measurements = measurements;
  }

  /**
   * Records a decision.
   *
   * @param decision the decision
   * @param leader the leader that the node knows now, or null
   */
  public void write(Decision decision, NodeId leader) {
    if (decision instanceof Decision.RoleChanged d) {
      events.setTerm(d.term(), null);
      measurements.roleChanged(d.from(), d.to());
      String text = "became %s in term %d: %s".formatted(name(d.to()), d.term(), d.reason());
      if (isRepeated(d.to(), leader)) {
        events.trace(text);
      } else {
        boolean isTransfer = d.from() == Role.FOLLOWER && d.to() == Role.CANDIDATE;
        events.info(isTransfer ? Kind.TRANSFER : Kind.ROLE, text);
      }
    } else if (decision instanceof Decision.Voted d) {
      String vote = d.granted() ? "voted for node " : "refused to vote for node ";
      events.debug(Kind.VOTE, vote + d.candidate() + ": " + d.reason());
    } else if (decision instanceof Decision.Truncated d) {
      events.record(
          Level.INFO,
          Kind.LOG,
          d.first().index(),
          0,
          "removed the log entries from %s on, because the leader has other ones"
              .formatted(d.first()));
    } else if (decision instanceof Decision.Installed d) {
      events.info(
          Kind.LOG,
          "replaced the log with snapshot %s from another node".formatted(d.snapshot().last()));
    } else if (decision instanceof Decision.Noted d) {
      events.warn(Kind.MEMBERS, d.text());
    } else if (decision instanceof Decision.Refused d) {
      events.warn(Kind.REFUSAL, "refused a message from node " + d.from() + ": " + d.reason());
    }
  }

  /** The loser of an election learns of the winner without another change of its role. */
  public void onLeaderFound() {
    campaigning = false;
  }

  private boolean isRepeated(Role role, NodeId leader) {
    boolean hasLeader = leader != null || role == Role.LEADER;
    boolean isRepeated = campaigning && !hasLeader && role != Role.STOPPED;
    campaigning = !hasLeader && (campaigning || isCandidate(role));
    return isRepeated;
  }

  private static boolean isCandidate(Role role) {
    return role == Role.PRE_CANDIDATE || role == Role.CANDIDATE;
  }

  private static String name(Role role) {
    return role.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}

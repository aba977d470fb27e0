package io.balsa.raft.internal.monitor;

import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import java.time.Duration;
import java.util.stream.Collectors;

/**
 * Finds a node without results, for any cause. The other monitors look for known causes. Confined
 * to the event loop; times without a unit are ticks.
 */
public final class ProgressMonitor {
  /** The time without a commit that is a problem, in election timeouts. */
  private static final int STALL = 3;

  /** The duration of a lag that is a problem, in election timeouts. */
  public static final int LAG = 5;

  private static final String BEHIND =
      "the state of this node has lagged for five election timeouts, so its requests wait. If"
          + " the node does not catch up, check whether commands or queries take too long, and the"
          + " speed of its disk and network";

  private static final String NO_LEADER =
      "this node has known no leader for five election timeouts. Check that a majority of the voters"
          + " runs and reaches this node, and that this node was not removed from the cluster";

  private static final String LATE_TIMERS =
      "timers of the state machine are overdue, so locks and entries of maps also expire late."
          + " Schedule fewer timers, or make their commands shorter";

  private final long electionTicks;

  private long committed;
  private long ticksStalled;
  private String stall = "";
  private long ticksBehind;
  private long ticksWithoutLeader;
  private long ticksOverdue;

  ProgressMonitor(long electionTicks) {
    this.electionTicks = electionTicks;
  }

  void tick(long ticks, NodeStatus status, Duration timerDelay) {
    boolean waits =
        status.leaderCommitIndex() == committed && status.lastIndex() > status.leaderCommitIndex();
    committed = status.leaderCommitIndex();
    ticksStalled = waits ? ticksStalled + (status.leader() == null ? 0 : ticks) : 0;
    boolean isStalled = status.leader() != null && ticksStalled >= STALL * electionTicks;
    stall = isStalled ? describeStall(status) : "";

    boolean isBehind =
        status.health().state() == NodeStatus.State.OK
            && status.lag().compareTo(status.electionTimeout()) >= 0;
    boolean hasNewStart = status.leader() != null && lacksLeader(); // unlike after a short loss
    ticksBehind = isBehind && !hasNewStart ? ticksBehind + ticks : 0;
    ticksWithoutLeader = status.leader() == null ? ticksWithoutLeader + ticks : 0;
    ticksOverdue = timerDelay.compareTo(status.electionTimeout()) >= 0 ? ticksOverdue + ticks : 0;
  }

  private boolean lacksLeader() {
    return ticksWithoutLeader >= LAG * electionTicks;
  }

  private static String describeStall(NodeStatus status) {
    String lagging =
        status.followers().stream()
            .filter(follower -> follower.matchIndex() <= status.commitIndex())
            .map(follower -> follower.id().value())
            .collect(Collectors.joining(", "));
    String advice;
    if (!lagging.isEmpty()) {
      advice = "Check the disk, memory and network of the nodes that store no entries: " + lagging;
    } else if (status.role() == Role.LEADER) {
      advice = "Check the disk of this node";
    } else {
      advice = "See the status of the leader, node " + status.leader();
    }
    return "the leader has committed no entry for three election timeouts, so commands wait. "
        + advice;
  }

  /** Returns why no command is executed, or an empty string. */
  String stall() {
    return stall;
  }

  /** Returns that the state does not keep up with the cluster or its timers, or an empty string. */
  String lag(String catchUp) {
    if (ticksBehind >= (ticksWithoutLeader == 0 ? LAG : 2 * LAG) * electionTicks) {
      // Later without a leader, because the lag begins before the loss is noticed.
      return catchUp.isEmpty() ? BEHIND : "requests wait while this node is " + catchUp;
    }
    return ticksOverdue < LAG * electionTicks ? "" : LATE_TIMERS;
  }

  /** Returns that this node knows no leader, or an empty string. */
  String noLeader() {
    return ticksBehind >= LAG * electionTicks && lacksLeader() ? NO_LEADER : "";
  }
}

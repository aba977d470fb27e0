package io.balsa.raft.internal.monitor;

import io.balsa.raft.NodeStatus;
import java.util.stream.Collectors;

/**
 * Finds a node without results, for any cause. The other monitors look for known causes. Confined
 * to the event loop; all times are ticks.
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

  private final long electionTicks;

  private long committed;
  private long ticksStalled;
  private String stall = "";
  private long ticksBehind;
  private boolean hasLeader;

  ProgressMonitor(long electionTicks) {
    this.electionTicks = electionTicks;
  }

  void tick(long ticks, NodeStatus status) {
    boolean waits =
        status.leaderCommitIndex() == committed && status.lastIndex() > status.leaderCommitIndex();
    committed = status.leaderCommitIndex();
    ticksStalled = waits ? ticksStalled + (status.leader() == null ? 0 : ticks) : 0;
    boolean isStalled = status.leader() != null && ticksStalled >= STALL * electionTicks;
    stall = isStalled ? describeStall(status) : "";

    boolean isBehind =
        status.health().state() == NodeStatus.State.OK
            && status.lag().compareTo(status.electionTimeout()) >= 0;
    ticksBehind = isBehind && hasLeader == (status.leader() != null) ? ticksBehind + ticks : 0;
    hasLeader = status.leader() != null;
  }

  private static String describeStall(NodeStatus status) {
    String lagging =
        status.followers().stream()
            .filter(follower -> follower.matchIndex() <= status.commitIndex())
            .map(follower -> follower.id().value())
            .collect(Collectors.joining(", "));
    return "the leader has committed no entry for three election timeouts, so commands wait. "
        + (lagging.isEmpty()
            ? "See the status of the leader, node " + status.leader()
            : "Check the disk, memory and network of the nodes that store no entries: " + lagging);
  }

  /** Returns why no command is executed, or an empty string. */
  String stall() {
    return stall;
  }

  /** Returns that the state does not keep up with the cluster, or an empty string. */
  String lag() {
    return ticksBehind < LAG * electionTicks ? "" : hasLeader ? BEHIND : NO_LEADER;
  }
}

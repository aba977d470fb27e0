package io.balsa.raft.internal.monitor;

import io.balsa.raft.NodeStatus;
import java.util.stream.Collectors;

/**
 * Finds a node without results, for any cause. The other monitors look for known causes. Confined
 * to the event loop; all times are ticks.
 */
final class ProgressMonitor {
  /** The time without a commit that is a problem, in election timeouts. */
  private static final int STALL = 3;

  /** The duration of a lag or of a series of timeouts that is a problem, in election timeouts. */
  private static final int SERIES = 5;

  private static final String TIMEOUTS =
      "requests of this node keep reaching their timeout or being refused because of overload. Check whether commands or queries take too long, or are too many, and see the status of the leader";

  private static final String BEHIND =
      "the state of this node has lagged for five election timeouts, so its requests wait. If"
          + " the node does not catch up, check whether commands or queries take too long, and the"
          + " speed of its disk and network";

  private static final String NO_LEADER =
      "this node has known no leader for five election timeouts. Check that a majority of the voters"
          + " runs and reaches this node, and that this node was not removed from the cluster";

  private final long electionTicks;

  /** The time without a timeout that ends a series. A caller may send one request at a time. */
  private final long gapTicks;

  private long committed;
  private long ticksStalled;
  private String stall = "";
  private long ticksBehind;
  private boolean hasLeader;

  /** The time since the first and the latest timeout of the present series. */
  private long sinceFirst;

  private long sinceLatest;

  ProgressMonitor(long electionTicks, long requestTicks) {
    this.electionTicks = electionTicks;
    gapTicks = requestTicks + 2 * electionTicks;
    sinceLatest = gapTicks;
  }

  /** A refusal because of overload counts as a timeout. */
  void tick(long ticks, NodeStatus status, boolean hasTimeouts) {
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

    sinceFirst = isWatching() ? sinceFirst + ticks : 0;
    sinceLatest = hasTimeouts ? 0 : sinceLatest + ticks;
    if (status.leader() == null || status.health().state() != NodeStatus.State.OK) {
      endSeries(); // the status has a better explanation
    }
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
    return ticksBehind < SERIES * electionTicks ? "" : hasLeader ? BEHIND : NO_LEADER;
  }

  /** Returns that requests keep failing, or an empty string. */
  String timeouts() {
    return isWatching() && sinceFirst - sinceLatest >= SERIES * electionTicks ? TIMEOUTS : "";
  }

  /** Forgets the timeouts so far. */
  void endSeries() {
    sinceLatest = gapTicks;
  }

  /** Returns whether a series of timeouts has begun, and not ended. */
  private boolean isWatching() {
    return sinceLatest < gapTicks;
  }
}

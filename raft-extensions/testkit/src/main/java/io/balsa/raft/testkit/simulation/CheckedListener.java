package io.balsa.raft.testkit.simulation;

import io.balsa.raft.RaftListener;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The listener of a simulated process.
 *
 * <ul>
 *   <li>Its node must gain and lose the leadership in turn.
 *   <li>No two nodes gain the leadership in the same term. A process does so again only in the last
 *       term that it lost, after a pause.
 *   <li>When the cluster is quiet, and when the node is closed, the listener knows the state of the
 *       node.
 * </ul>
 */
final class CheckedListener implements RaftListener {
  private final SimulatedCluster<?> cluster;
  private final SimulatedProcess<?> process;

  /** The term of the present leadership, or 0. */
  private long term;

  private long lostTerm;

  private @Nullable NodeId leader;
  private @Nullable Configuration configuration;
  private NodeStatus.@Nullable Health health;

  CheckedListener(SimulatedCluster<?> cluster, SimulatedProcess<?> process) {
    this.cluster = cluster;
    this.process = process;
  }

  @Override
  public void leadershipGained(long gained) {
    check(term == 0, "gained the leadership of term " + gained + " while it led term " + term);
    check(
        gained == lostTerm || cluster.gainedTerms().add(gained),
        "gained the leadership of term " + gained + ", as before");
    term = gained;
  }

  @Override
  public void leadershipLost(long lost) {
    check(term == lost, "lost the leadership of term " + lost + " while it led term " + term);
    term = 0;
    lostTerm = lost;
  }

  @Override
  public void leaderChanged(@Nullable NodeId next) {
    leader = next;
  }

  @Override
  public void configurationChanged(Configuration next) {
    configuration = next;
  }

  @Override
  public void healthChanged(NodeStatus.Health next) {
    health = next;
  }

  /** Checks that the listener knows that its node is closed. */
  void onClosed() {
    check(isUpToDate(), "knows " + this + ", but its node is closed: " + process.node().status());
  }

  /** Returns true if the listener knows the latest state of its node. */
  boolean isUpToDate() {
    NodeStatus status = process.node().status();
    boolean leads = status.id().equals(status.leader());
    return term == (leads ? status.term() : 0)
        && Objects.equals(status.leader(), leader)
        && status.configuration().equals(configuration)
        && status.health().equals(health);
  }

  private void check(boolean holds, String problem) {
    if (!holds) {
      cluster.fail(new AssertionError("the listener of " + process + " " + problem));
    }
  }

  @Override
  public String toString() {
    return "term %d, leader %s, %s, %s".formatted(term, leader, configuration, health);
  }
}

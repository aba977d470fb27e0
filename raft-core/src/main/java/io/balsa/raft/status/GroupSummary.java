package io.balsa.raft.status;

import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.Unstable;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group in one process. {@link RaftNode#status} has the details. Only the library
 * implements this interface, and later releases add methods.
 */
@Unstable
public interface GroupSummary {
  /** Returns the name of the group. */
  String name();

  /** Returns the id of the node or host. */
  NodeId node();

  /** Returns the role of the node. */
  Role role();

  /** Returns the leader of the group, or null if the node knows none. */
  @Nullable NodeId leader();

  /** Returns whether the group is idle; see {@link RaftNode#isQuiescent}. */
  boolean isQuiescent();

  /** Returns the health of the node; {@link NodeStatus.State#FAILED} if it did not start. */
  NodeStatus.Health health();

  /** Returns whether the node can serve requests; see {@link NodeStatus#ready}. */
  NodeStatus.Check ready();

  /** Returns whether the group stays available without this node. */
  NodeStatus.Check safeToStop();

  /** Returns the index of the configuration; the highest one of a cluster is its latest. */
  long configurationIndex();

  /** Returns the members and the cluster id, or {@link Configuration#NONE}. */
  Configuration configuration();

  /**
   * Describes the problems of the node, or else why it cannot serve requests.
   *
   * @return an empty string if the node works
   */
  default String problem() {
    return health().problem().isEmpty() && !ready().ok() ? ready().reason() : health().problem();
  }
}

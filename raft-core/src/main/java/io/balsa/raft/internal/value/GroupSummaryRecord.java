package io.balsa.raft.internal.value;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.GroupSummary;
import io.balsa.raft.status.NodeStatus;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link GroupSummary}. */
public record GroupSummaryRecord(
    String name,
    NodeId node,
    Role role,
    @Nullable NodeId leader,
    boolean isQuiescent,
    NodeStatus.Health health,
    NodeStatus.Check ready,
    NodeStatus.Check safeToStop,
    long configurationIndex,
    Configuration configuration)
    implements GroupSummary {

  /** Creates the summary of a node that runs. */
  public GroupSummaryRecord(String name, NodeStatus status, boolean isQuiescent) {
    this(
        name,
        status.id(),
        status.role(),
        status.leader(),
        isQuiescent,
        status.health(),
        status.ready(),
        status.safeToStop(),
        status.configurationIndex(),
        status.configuration());
  }

  /** Returns the summary of a node that did not start. */
  public static GroupSummaryRecord failed(String name, NodeId node, String reason) {
    return new GroupSummaryRecord(
        name,
        node,
        Role.STOPPED,
        null,
        false,
        new NodeStatus.Health(NodeStatus.State.FAILED, reason),
        new NodeStatus.Check(false, reason),
        new NodeStatus.Check(true, "the node does not run"),
        0,
        Configuration.NONE);
  }
}

package io.balsa.raft.internal.apply;

import io.balsa.raft.status.NodeStatus;

/**
 * Thrown for an entry that this replica must not apply. The node stays a member, but refuses reads
 * until it is restarted.
 */
final class SuspendedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final NodeStatus.State state;

  /** Whether the state on disk is wrong in a way that a restarted node could not detect. */
  final boolean needsMark;

  private SuspendedException(NodeStatus.State state, String problem, boolean needsMark) {
    super(problem);
    this.state = state;
    this.needsMark = needsMark;
  }

  static SuspendedException outdated(String problem) {
    return new SuspendedException(NodeStatus.State.OUTDATED, problem, false);
  }

  static SuspendedException diverged(String problem, boolean needsMark) {
    return new SuspendedException(NodeStatus.State.DIVERGED, problem, needsMark);
  }

  NodeStatus.Health health() {
    return new NodeStatus.Health(state, getMessage());
  }
}

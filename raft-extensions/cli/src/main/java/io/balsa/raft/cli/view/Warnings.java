package io.balsa.raft.cli.view;

import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Condition;
import java.util.List;

/** Divides the warnings of a node. A missing voter is a problem of the group, not of its leader. */
final class Warnings {
  private Warnings() {}

  static List<NodeStatus.Problem> missingVoters(NodeStatus.Health health) {
    return health.conditionDetails().stream()
        .filter(problem -> problem.condition() == Condition.VOTER_MISSING)
        .toList();
  }

  /** Describes the other warnings, or returns an empty string. */
  static String others(NodeStatus.Health health) {
    List<NodeStatus.Problem> others =
        health.conditionDetails().stream()
            .filter(problem -> problem.condition() != Condition.VOTER_MISSING)
            .toList();
    return new NodeStatus.Health(health.state(), health.reason(), others).warning();
  }
}

package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.examples.lecture.simulation.Course;
import java.util.List;

/** Raft with its scenarios. */
public final class RaftCourse {
  private RaftCourse() {}

  /** Returns the course. */
  public static Course<RaftCluster> create() {
    return new Course<>(
        "raft",
        "Raft",
        "term",
        RaftCluster::new,
        List.of(
            ClientScenarios.story(),
            ElectionScenarios.normalElection(),
            ElectionScenarios.splitVote(),
            ReplicationScenarios.commit(),
            ElectionScenarios.upToDateLog(),
            ReplicationScenarios.repair(),
            ReplicationScenarios.earlierTerm(),
            ReplicationScenarios.newLeader(),
            ElectionScenarios.partition(),
            ClientScenarios.reads(),
            OperationScenarios.jointConsensus(),
            OperationScenarios.installSnapshot()));
  }
}

package io.balsa.raft.examples.lecture.paxos;

import io.balsa.raft.examples.lecture.simulation.Course;
import java.util.List;

/** Paxos and Multi-Paxos with their scenarios. */
public final class PaxosCourses {
  private PaxosCourses() {}

  /** Returns the course about one decision. */
  public static Course<Paxos> paxos() {
    return new Course<>(
        "paxos",
        "Paxos",
        "number",
        Paxos::new,
        List.of(
            PaxosScenarios.decision(),
            PaxosScenarios.decidedValue(),
            PaxosScenarios.minority(),
            PaxosScenarios.twoValues(),
            PaxosScenarios.duel()));
  }

  /** Returns the course about a log. */
  public static Course<MultiPaxos> multiPaxos() {
    return new Course<>(
        "multi-paxos",
        "Multi-Paxos",
        "number",
        MultiPaxos::new,
        List.of(MultiPaxosScenarios.stableLeader(), MultiPaxosScenarios.newLeader()));
  }
}

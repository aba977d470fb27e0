package io.balsa.raft.examples.lecture.paxos;

import io.balsa.raft.examples.lecture.simulation.Scenario;
import io.balsa.raft.examples.lecture.simulation.Step;
import io.balsa.raft.examples.paxos.LogProposer;
import java.util.List;
import java.util.function.Predicate;

/** Scenarios about the decision of a log. */
final class MultiPaxosScenarios {
  private MultiPaxosScenarios() {}

  static Scenario<MultiPaxos> stableLeader() {
    return new Scenario<>(
        "stable-leader",
        "A stable leader skips phase 1",
        "§3",
        world -> new MultiPaxos(world, 5),
        p -> true,
        List.of(
            Step.of(
                """
                Multi-Paxos decides a log: one value for each slot. n1 starts phase 1 for all slots \
                at once.\
                """,
                "prepare n1",
                isLeader("n1")),
            Step.of(
                """
                n1 has the promises of a majority and is the leader. A client sets x=1. The leader \
                needs only phase 2 for slot 1.\
                """,
                "write x=1",
                decided("n1", "x=1")),
            Step.of(
                """
                The command took one round trip. The next commands do not wait for each other.\
                """,
                "write y=2, write z=3",
                p -> p.nodes.stream().allMatch(node -> node.server.log().size() == 3))),
        """
        With a stable leader, Multi-Paxos needs the same round trip for a command as Raft. Phase 1 \
        corresponds to an election, and phase 2 corresponds to AppendEntries.\
        """);
  }

  /** The Raft scenario with the same id has the same events. */
  static Scenario<MultiPaxos> newLeader() {
    return new Scenario<>(
        "new-leader",
        "Commands of a crashed leader",
        "§3",
        world -> {
          MultiPaxos p = new MultiPaxos(world, 3);
          p.act("prepare", "n1", "");
          return p;
        },
        isLeader("n1"),
        List.of(
            Step.of(
                "n1 leads, and a client sets x=1. All servers learn the decision.",
                "write x=1",
                decided("n2", "x=1").and(decided("n3", "x=1"))),
            Step.atOnce(
                "Now the responses to n1 get lost. A client sets y=2.",
                "cut n2 n1, cut n3 n1, write y=2",
                hasAccepted("n2", 2).and(hasAccepted("n3", 2))),
            Step.of(
                """
                y=2 is decided, but no server knows that. All acceptors have accepted it. Now the \
                messages of n1 get lost, too, and a client sets z=3.\
                """,
                "cut n1 n2, cut n1 n3, write z=3",
                hasAccepted("n1", 3)),
            Step.of(
                """
                Only n1 has accepted z=3. The link from n1 to n2 works again, and a client sets w=4.\
                """,
                "mend n1 n2, write w=4",
                hasAccepted("n2", 4)),
            Step.of(
                """
                n2 has accepted w=4 in slot 4, but nothing in slot 3. Now n1 crashes, and the links \
                work again. The first timer that expires starts phase 1 for slot 2 and all later \
                slots.\
                """,
                "stop n1, mendall",
                decided("n2", "x=1", "y=2", LogProposer.NO_OP, "w=4")
                    .and(decided("n3", "x=1", "y=2", LogProposer.NO_OP, "w=4")))),
        """
        The new leader needed phase 2 for each unresolved slot. It proposed the reported y=2 and w=4 \
        again. No acceptor reported a command for slot 3, so the leader filled this hole with a \
        no-op. Otherwise, no server could execute slot 4.\
        """);
  }

  private static Predicate<MultiPaxos> isLeader(String id) {
    return p -> p.leader() != null && p.leader() == p.node(id);
  }

  private static Predicate<MultiPaxos> decided(String id, String... commands) {
    return p -> p.node(id).server.log().equals(List.of(commands));
  }

  private static Predicate<MultiPaxos> hasAccepted(String id, int slot) {
    return p -> p.accepted(p.node(id).server).containsKey(slot);
  }
}

package io.balsa.raft.examples.lecture.paxos;

import io.balsa.raft.examples.lecture.simulation.Scenario;
import io.balsa.raft.examples.lecture.simulation.Step;
import java.util.List;
import java.util.function.Predicate;

/** Scenarios about the decision of one value. */
final class PaxosScenarios {
  private PaxosScenarios() {}

  static Scenario<Paxos> decision() {
    return new Scenario<>(
        "two-phases",
        "Two phases decide a value",
        "§2.2",
        world -> new Paxos(world, 5),
        p -> true,
        List.of(
            Step.of(
                """
                Five servers have to agree on one value of x. Each server is a proposer, an acceptor \
                and a learner. n1 starts phase 1. Its number is 11: round 1, server 1. So two servers \
                never use the same number.\
                """,
                "prepare n1",
                hasPromised(11, 5)),
            Step.of(
                """
                All acceptors have promised to ignore lower numbers. The promises are on their way. \
                After three of five, n1 starts phase 2.\
                """,
                "",
                accepted("x=1", 5)),
            Step.of(
                """
                The acceptors have accepted x=1. As soon as three of them had accepted it, the value \
                was decided. But no server knows that yet.\
                """,
                "",
                PaxosScenarios::isKnownToAll)),
        """
        x=1 is decided. The proposer knew the decision after two round trips, and has announced \
        it. From now on, no other value can be decided. The next scenarios show the reasons.\
        """);
  }

  static Scenario<Paxos> decidedValue() {
    return new Scenario<>(
        "decided-value",
        "A decided value stays",
        "§2.2",
        world -> new Paxos(world, 5),
        p -> true,
        List.of(
            Step.atOnce(
                """
                The links to n4 and n5 fail. n1 proposes x=1.\
                """,
                "separate n1,n2,n3 n4,n5, prepare n1",
                accepted("x=1", 3)),
            Step.of(
                """
                Three of five acceptors have accepted x=1, so it is decided. At this moment, n1 \
                crashes, before it announces the decision. The links are repaired, and n5 prefers x=5.\
                """,
                "stop n1, mendall, prepare n5",
                hasPromised(15, 4)),
            Step.of(
                """
                n5 needs three promises for its number 15. Any majority contains an acceptor of x=1, \
                because two majorities always share an acceptor. Here, n2 and n3 report x=1.\
                """,
                "",
                PaxosScenarios::isKnownToAll)),
        """
        A decided value stays. n5 had to propose x=1 again, with its own number 15, although it \
        preferred x=5. The promises did the rest: if a message of n1 still arrived, the acceptors \
        would ignore its number 11.\
        """);
  }

  static Scenario<Paxos> minority() {
    return new Scenario<>(
        "minority",
        "A value on a minority",
        "§2.2",
        world -> new Paxos(world, 5),
        p -> true,
        List.of(
            Step.atOnce(
                "n1 starts phase 1 with number 11 (round 1, server 1). It prefers x=1.",
                "prepare n1",
                accepted("x=1", 1)),
            Step.of(
                """
                n1 has accepted its own x=1. But it crashes, and its messages to the other acceptors \
                get lost. Now n3 starts phase 1 with the higher number 13. It prefers x=3.\
                """,
                "separate n1 n2,n3,n4,n5, mendall, stop n1, prepare n3",
                accepted("x=3", 1)),
            Step.of(
                """
                No acceptor reported x=1 to n3. Only n1 has accepted x=1, and n1 has crashed. So \
                n3 was free to propose its own x=3. But its messages to n2 and n5 get lost.\
                """,
                "cut n3 n2, cut n3 n5",
                accepted("x=3", 2)),
            Step.of(
                """
                Only n3 and n4 have accepted x=3: again a minority, so nothing is decided. n3 crashes, \
                and n5 starts phase 1 with number 15. It prefers x=5.\
                """,
                "mendall, stop n3, prepare n5",
                hasPromised(15, 3)),
            Step.of(
                """
                The majority of n5 consists of n2, n4 and n5. This time, n4 reports the accepted x=3. \
                So n5 has to propose x=3.\
                """,
                "",
                PaxosScenarios::isKnownToAll)),
        """
        x=3 is decided, and x=1 is not, although both were first on a minority. The next proposer \
        keeps a value if an acceptor of its majority reports the value. A value on a majority always \
        survives, because two majorities share at least one acceptor.\
        """);
  }

  static Scenario<Paxos> twoValues() {
    return new Scenario<>(
        "two-values",
        "Two different values are reported",
        "§2.2",
        world -> new Paxos(world, 5),
        p -> true,
        List.of(
            Step.atOnce("n1 proposes x=1 with number 11.", "prepare n1", accepted("x=1", 1)),
            Step.atOnce(
                """
                n1 crashes when only itself has accepted x=1. n3 proposes x=3 with number 13.\
                """,
                "separate n1 n2,n3,n4,n5, mendall, stop n1, prepare n3",
                accepted("x=3", 1)),
            Step.atOnce(
                """
                The messages of n3 get lost, too. So x=1 is on n1, and x=3 is on n3. Now n1 is back, but \
                n2 and n4 crash. n5 starts phase 1 with number 15, and needs the promises of n1 and n3.\
                """,
                "separate n3 n1,n2,n4,n5, mendall, start n1, stop n2, stop n4, prepare n5",
                hasPromised(15, 3)),
            Step.of(
                """
                n1 reports x=1 with number 11, and n3 reports x=3 with number 13. n5 has to propose the \
                value with the highest number: x=3.\
                """,
                "",
                PaxosScenarios::isKnownToAll)),
        """
        x=3 is decided. The highest number counts for this reason: if x=1 had been decided with \
        number 11, then a majority would have reported x=1 to n3. So n3 would have proposed x=1, not \
        x=3.\
        """);
  }

  static Scenario<Paxos> duel() {
    return new Scenario<>(
        "duel",
        "Duelling proposers",
        "§2.4",
        world -> new Paxos(world, 3),
        p -> true,
        List.of(
            Step.atOnce(
                "n1 starts phase 1 with number 11 (round 1, server 1).",
                "prepare n1",
                isDuelAt(11)),
            Step.of(
                """
                A majority has promised number 11. But before n1 can start phase 2, n3 starts phase 1 \
                with the higher number 13.\
                """,
                "prepare n3",
                isDuelAt(13)),
            Step.of(
                """
                A majority has promised number 13, and has to ignore number 11. So a proposal of n1 \
                would come too late. n1 tries again in round 2, with number 21.\
                """,
                "prepare n1",
                isDuelAt(21)),
            Step.of(
                """
                This time, n1 was faster. A majority has promised number 21 before phase 2 of n3. \
                So n3 tries again with number 23. This can continue forever.\
                """,
                "prepare n3",
                isDuelAt(23).and(hasPromised(23, 3))),
            Step.of(
                """
                All acceptors have promised number 23. They ignore the late proposal of n1 with \
                number 21. Now n1 waits, and n3 has the time to complete phase 2.\
                """,
                "",
                PaxosScenarios::isKnownToAll)),
        """
        The duel delayed the decision, but never violated agreement. So Paxos is safe, but not \
        always live. The FLP theorem says that no deterministic algorithm can guarantee a \
        decision, if messages may take any time and even one process may crash. In practice, \
        random timeouts or a stable leader end the duel soon.\
        """);
  }

  /** At least this number of acceptors has promised to ignore all lower numbers. */
  private static Predicate<Paxos> hasPromised(long number, int acceptors) {
    return p ->
        p.nodes.stream().filter(n -> PaxosProtocol.display(p.promised(n.server)) == number).count()
            >= acceptors;
  }

  /** A majority of three acceptors has promised a number, and none has accepted a value. */
  private static Predicate<Paxos> isDuelAt(long number) {
    return hasPromised(number, 2)
        .and(p -> p.nodes.stream().allMatch(n -> p.accepted(n.server).isEmpty()));
  }

  /** All running servers know the decision. */
  private static boolean isKnownToAll(Paxos p) {
    return p.nodes.stream().noneMatch(n -> n.isRunning && n.server.log().isEmpty());
  }

  private static Predicate<Paxos> accepted(String value, int acceptors) {
    return p ->
        p.nodes.stream().filter(n -> value.equals(n.server.acceptor().accepted().value())).count()
            == acceptors;
  }
}

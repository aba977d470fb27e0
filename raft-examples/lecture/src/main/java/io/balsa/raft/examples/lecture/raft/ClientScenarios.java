package io.balsa.raft.examples.lecture.raft;

import static io.balsa.raft.examples.lecture.raft.Conditions.copies;
import static io.balsa.raft.examples.lecture.raft.Conditions.nodeHas;
import static io.balsa.raft.examples.lecture.raft.Conditions.nodeIs;
import static io.balsa.raft.examples.lecture.raft.Conditions.settledUnder;

import io.balsa.raft.examples.lecture.simulation.Scenario;
import io.balsa.raft.examples.lecture.simulation.Step;
import io.balsa.raft.model.Role;
import java.util.List;

/** Scenarios from the point of view of clients. */
final class ClientScenarios {
  private ClientScenarios() {}

  /** The opening of the page. It uses no term before it has explained it. */
  static Scenario<RaftCluster> story() {
    return new Scenario<>(
        "story",
        "A story of one minute",
        "",
        world -> new RaftCluster(world, 5).withFirstTimer("n1"),
        settledUnder("n1"),
        List.of(
            Step.atOnce(
                """
                Ada books seat 12. Five computers must remember it, even if one of them breaks.\
                """,
                "write Ada, say Ada Seat_12,_please.",
                copies("Ada", 1)),
            Step.of(
                """
                One computer leads. It copies the booking to the others. Dashes mean: written down, \
                but not yet safe.\
                """,
                "",
                nodeHas("n1", "Ada")),
            Step.of(
                """
                Three of five have the booking: a majority. Now it is safe, and Ada gets her answer.\
                """,
                "",
                Conditions::isSettled),
            Step.atOnce(
                """
                The leader breaks. The others hear nothing from it any more. The rings show how \
                long each of them still waits.\
                """,
                "say Ada Seat_12_is_mine!, stop n1",
                Conditions::hasOneCandidate),
            Step.of(
                """
                One computer has waited long enough. It asks the others: may I lead?\
                """,
                "",
                cluster -> cluster.leader() != null),
            Step.of(
                """
                A majority has said yes. In every majority, at least one computer knows the booking.\
                """,
                "",
                Conditions::isSettled),
            Step.atOnce(
                "Ben wants seat 12, too. He asks the new leader.",
                "read, say Ben Is_seat_12_free?",
                cluster -> !cluster.client().isWaiting()),
            Step.atOnce(
                "Ben gets the right answer. The new leader knows that seat 12 belongs to Ada.",
                "say Ben Oh,_it_is_taken!",
                Conditions::isSettled)),
        """
        Ada’s booking has survived. This is consensus: the computers agree, although one of them \
        broke. Now it is your turn.\
        """);
  }

  static Scenario<RaftCluster> reads() {
    return new Scenario<>(
        "reads",
        "Can a client read an old value?",
        "§6.4",
        world -> new RaftCluster(world, 5).withFirstTimer("n1"),
        settledUnder("n1"),
        List.of(
            Step.atOnce(
                "A client sets x=1. All nodes execute the command.",
                "write x=1",
                Conditions::isSettled),
            Step.atOnce(
                """
                A partition leaves the leader n1 with n2 only. A client asks n1 for x. n1 knows x=1, \
                but another leader may have changed x meanwhile. So n1 first asks the other nodes \
                whether it still leads.\
                """,
                "separate n1,n2 n3,n4,n5, read n1",
                nodeIs("n1", Role.FOLLOWER)
                    .and(
                        cluster -> cluster.leader() != null && cluster.leader().raft().term() > 2)),
            Step.of(
                """
                n1 gives no answer, because no majority responds to it. On the other side, three nodes \
                have elected a new leader. A client sets x=2 there.\
                """,
                "write x=2",
                cluster -> cluster.leader().variables().toString().equals("x=2")),
            Step.atOnce(
                """
                Another client asks n2 for its own state. This read needs no other node, so it is fast, \
                and works during the partition.\
                """,
                "readold n2",
                cluster -> !cluster.client().isWaiting())),
        """
        Yes, if it asks a single node: n2 answers x=1, although x=2 is committed. A read that must \
        return the latest value (a linearizable read) needs a majority, like a write.\
        """);
  }
}

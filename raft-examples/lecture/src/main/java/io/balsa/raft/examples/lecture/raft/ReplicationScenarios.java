package io.balsa.raft.examples.lecture.raft;

import static io.balsa.raft.examples.lecture.raft.Conditions.calmAt;
import static io.balsa.raft.examples.lecture.raft.Conditions.copies;
import static io.balsa.raft.examples.lecture.raft.Conditions.leads;
import static io.balsa.raft.examples.lecture.raft.Conditions.nodeHas;
import static io.balsa.raft.examples.lecture.raft.Conditions.nodeIs;
import static io.balsa.raft.examples.lecture.raft.Conditions.settledUnder;

import io.balsa.raft.examples.lecture.simulation.Scenario;
import io.balsa.raft.examples.lecture.simulation.Step;
import io.balsa.raft.model.Role;
import java.util.List;

/** Scenarios about the replicated log. */
final class ReplicationScenarios {
  private ReplicationScenarios() {}

  static Scenario<RaftCluster> commit() {
    return new Scenario<>(
        "commit",
        "Replication and commit",
        "§3.5",
        world -> new RaftCluster(world, 5).withFirstTimer("n1"),
        settledUnder("n1"),
        List.of(
            Step.of(
                """
                n1 is the leader. A client asks it to set x=3. The leader appends the command to its \
                own log, and sends it to all followers in parallel.\
                """,
                "write x=3",
                copies("x=3", 2)),
            Step.of(
                """
                The command is in two logs, but not committed yet. Its cell has a dashed border. \
                If n1 crashed now, the command could be lost. So the client gets no response yet.\
                """,
                "",
                nodeHas("n1", "x=3")),
            Step.of(
                """
                A majority has confirmed the entry to the leader. The leader has committed it, \
                executed it, and responded to the client. The followers learn this from the next \
                message.\
                """,
                "",
                Conditions::isSettled),
            Step.of(
                """
                All nodes have the same state, because they have executed the same commands in the \
                same order. Now n4 and n5 crash, and the client sets y=5.\
                """,
                "stop n4, stop n5, write y=5",
                nodeHas("n3", "x=3 y=5")),
            Step.of(
                """
                Three of five nodes are still a majority, so y=5 is committed. Now n3 crashes, too, \
                and the client sets z=7.\
                """,
                "stop n3, write z=7",
                nodeIs("n1", Role.FOLLOWER)),
            Step.of(
                """
                Two of five nodes are not a majority. The leader has stepped down, and z=7 is not \
                committed. The cluster waits: Raft prefers safety (never a wrong result) to \
                liveness (a result at some time). Now n3 restarts.\
                """,
                "start n3",
                Conditions::isSettled)),
        """
        The cluster works again. Only n1 or n2 could win the election, because the log of n3 is \
        shorter. So the new leader has z=7, and has committed it after all.\
        """);
  }

  static Scenario<RaftCluster> repair() {
    String[] logs = {
      "1114455666", "111445566", "1114", "11144556666", "111445566677", "1114444", "11122233333"
    };
    return new Scenario<>(
        "repair",
        "Followers repair their logs",
        "figure 3.6",
        world ->
            new RaftCluster(world, 7, i -> Disk.of(RaftCluster.membersUpTo(7), 7, logs[i - 1], 0)),
        calmAt(150, 0, "n2", "n3", "n4", "n5", "n6", "n7"),
        List.of(
            Step.of(
                """
                Several leaders have crashed, and left seven different logs. This is figure 7 of \
                the Raft paper. Each color is a term. Some logs lack entries, and some have \
                entries that no other node has. The timer of n1 expires.\
                """,
                "expire n1",
                leads("n1", 8)),
            Step.of(
                """
                n1 leads term 8. It got a majority of the votes, although n4 and n5 have more \
                up-to-date logs and refused. n1 now sends its new entry 11, with the index and term of \
                the entry before it: index 10, term 6. A follower without this earlier entry rejects \
                the message.\
                """,
                "",
                cluster -> cluster.hasRejectionInFlight("n7")),
            Step.of(
                """
                n7 has rejected entry 11. The rejection tells n1 that entry 10 of n7 has term 3. The \
                terms in a log never decrease, and n1 has no entries of the terms 2 and 3. So both logs \
                can agree at most up to index 3, the last entry of term 1. n1 skips the indexes \
                between, and sends entry 4 next.\
                """,
                "",
                cluster -> cluster.server("n7").disk().entries().size() < 5),
            Step.of(
                """
                n7 has the same entry 3 as n1. Then all earlier entries are equal, too (log matching). \
                n7 has deleted its entries from index 4 on, and taken entry 4 of n1. The leader never \
                changes its own entries.\
                """,
                "",
                Conditions::isSettled)),
        """
        All logs are equal. The followers lost only entries that were never committed. Each of them \
        rejected at most one message, because a rejection tells the leader the term of the \
        follower's entry.\
        """);
  }

  static Scenario<RaftCluster> earlierTerm() {
    String[] logs = {"12", "12", "1", "1", "13"};
    return new Scenario<>(
        "earlier-term",
        "An entry of an earlier term",
        "§3.6.2",
        world ->
            new RaftCluster(world, 5, i -> Disk.of(RaftCluster.membersUpTo(5), 3, logs[i - 1], 1)),
        calmAt(150, 0, "n2", "n3", "n4"),
        List.of(
            Step.of(
                """
                This is figure 8 of the Raft paper. In term 2, the leader n1 copied b=2 only to n2. In \
                term 3, the leader n5 wrote c=2 only to its own log. Now n5 crashes, and the timer of \
                n1 expires.\
                """,
                "stop n5, expire n1",
                leads("n1", 4)),
            Step.atOnce(
                """
                n1 leads term 4, and its link to n4 fails. n1 continues to copy b=2, an entry of term \
                2, to n3.\
                """,
                "cut n1 n4",
                Conditions::isBlocked),
            Step.of(
                """
                b=2 is on three of five nodes, but the leader does not commit it. A leader counts \
                copies only for entries of its own term. The next events show the reason: n1 and n2 \
                crash, and n5 restarts.\
                """,
                "cut n1 n3, mendall, stop n1, stop n2, start n5",
                nodeIs("n5", Role.LEADER)),
            Step.of(
                """
                n5 won the election, because its last entry has the later term 3. The new leader \
                copies its own c=2 to n3 and n4.\
                """,
                "",
                settledUnder("n5")),
            Step.of(
                """
                b=2 was on a majority, and yet n3 has replaced it by c=2. This does no harm only \
                because b=2 was never committed. Finally, n1 and n2 restart.\
                """,
                "start n1, start n2",
                settledUnder("n5"))),
        """
        All nodes agree on c=2. If n1 had copied the empty entry of its own term 4 to a majority, \
        this entry and all entries before it would have been committed together. Then n5 could not \
        have won.\
        """);
  }

  /** The Multi-Paxos scenario with the same id has the same events. */
  static Scenario<RaftCluster> newLeader() {
    return new Scenario<>(
        "new-leader",
        "Commands of a crashed leader",
        "§3.6",
        world -> new RaftCluster(world, 3).withFirstTimer("n1"),
        settledUnder("n1"),
        List.of(
            Step.of(
                """
                n1 leads. Index 1 has the empty entry with which each leader of Raft begins. A client \
                sets x=1, and all nodes execute the command.\
                """,
                "write x=1",
                Conditions::isSettled),
            Step.atOnce(
                "Now the responses to n1 get lost. A client sets y=2.",
                "cut n2 n1, cut n3 n1, write y=2",
                copies("y=2", 3)),
            Step.of(
                """
                y=2 is in all logs, but n1 cannot commit it without responses. Now the messages of n1 \
                get lost, too, and a client sets z=3.\
                """,
                "cut n1 n2, cut n1 n3, write z=3",
                copies("z=3", 1)),
            Step.of(
                """
                z=3 is only in the log of n1. The link from n1 to n2 works again, and a client sets \
                w=4.\
                """,
                "mend n1 n2, write w=4",
                cluster -> cluster.hasRejectionInFlight("n2")),
            Step.of(
                """
                n2 has rejected w=4, because its log lacks z=3. A Raft log has no holes. Now n1 \
                crashes, and the links work again. The first timer that expires starts an election.\
                """,
                "stop n1, mendall",
                Conditions::isSettled)),
        """
        The new leader had y=2 in its log. It committed y=2 together with one empty entry of its own \
        term, without a separate message for each entry. z=3 and w=4 are lost, but n1 never confirmed \
        them to the client.\
        """);
  }
}

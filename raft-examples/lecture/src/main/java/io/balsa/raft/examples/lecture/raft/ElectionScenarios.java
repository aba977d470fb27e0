package io.balsa.raft.examples.lecture.raft;

import static io.balsa.raft.examples.lecture.raft.Conditions.calmAt;
import static io.balsa.raft.examples.lecture.raft.Conditions.copies;
import static io.balsa.raft.examples.lecture.raft.Conditions.leads;
import static io.balsa.raft.examples.lecture.raft.Conditions.nodeIs;
import static io.balsa.raft.examples.lecture.raft.Conditions.settledUnder;
import static io.balsa.raft.examples.lecture.raft.Conditions.someNodeIs;

import io.balsa.raft.examples.lecture.simulation.Scenario;
import io.balsa.raft.examples.lecture.simulation.Step;
import io.balsa.raft.model.Role;
import java.util.List;
import java.util.function.Predicate;

/** Scenarios about elections. */
final class ElectionScenarios {
  private ElectionScenarios() {}

  static Scenario<RaftCluster> normalElection() {
    return new Scenario<>(
        "election",
        "A normal election",
        "§3.4",
        world -> new RaftCluster(world, 5).withFirstTimer("n3"),
        calmAt(1, 150, "n1", "n2", "n4", "n5"),
        List.of(
            Step.of(
                """
                No node leads, because the leader of term 1 has crashed. The ring around each \
                node is its election timer. Each node chose a random time between 150 and 300 ms. \
                The first timer that expires starts an election.\
                """,
                "",
                someNodeIs(Role.PRE_CANDIDATE)),
            Step.of(
                """
                The timer of n3 has expired. First, n3 asks the other nodes whether they would vote \
                for it. This pre-vote does not change the term, so a node that cannot win does not \
                disturb the others (§9.6).\
                """,
                "",
                someNodeIs(Role.CANDIDATE)),
            Step.of(
                """
                A majority would vote for n3. So n3 starts term 2, becomes a candidate, votes for \
                itself, and sends RequestVote to all other nodes. A node votes once in each term, and only \
                for a candidate whose log is at least as up-to-date as its own.\
                """,
                "",
                leads("n3", 2)),
            Step.of(
                """
                n3 has the votes of a majority. Two majorities always share a node, and this \
                node votes only once. So a term never has two leaders. Now n3 sends AppendEntries to \
                all followers, and each of these messages resets a timer.\
                """,
                "",
                settledUnder("n3"))),
        """
        All nodes follow n3 in term 2. While its heartbeats arrive every 50 ms, no timer expires. \
        Try it: select n3, stop it, and run the next election.\
        """);
  }

  static Scenario<RaftCluster> splitVote() {
    Predicate<RaftCluster> twoCandidates =
        nodeIs("n1", Role.CANDIDATE).and(nodeIs("n5", Role.CANDIDATE));
    return new Scenario<>(
        "split-vote",
        "A split vote",
        "§3.4",
        world -> new RaftCluster(world, 5),
        calmAt(150, 0, "n2", "n4"),
        List.of(
            Step.of(
                """
                There has been no leader for 150 ms. In this step, n3 crashes, so four nodes remain. \
                Then the timers of n1 and n5 expire at the same moment.\
                """,
                "stop n3, expire n1, expire n5",
                twoCandidates),
            Step.of(
                """
                n1 and n5 are both candidates in term 2. Each of them has voted for itself and \
                requests the votes of n2 and n4. A majority of five nodes is three votes.\
                """,
                "",
                twoCandidates.and(cluster -> !cluster.hasMessagesInFlight())),
            Step.of(
                """
                n2 voted for one candidate, and n4 for the other. With two votes each, neither \
                candidate wins term 2. The split vote costs only time: each node waits for a random \
                time, and the first node whose timer expires starts the next election.\
                """,
                "",
                cluster -> Conditions.isSettled(cluster) && cluster.leader().raft().term() == 3)),
        """
        The cluster has a leader in term 3. Split votes never break safety: a term never has two \
        leaders. But they can delay liveness: that the cluster gets a leader at some time. The FLP \
        theorem says that no deterministic algorithm can guarantee both, if messages may take any \
        time and even one process may crash. Raft is always safe. Its random timeouts make \
        progress very likely while messages arrive in time.\
        """);
  }

  static Scenario<RaftCluster> upToDateLog() {
    String[] logs = {"13", "13", "1222"};
    return new Scenario<>(
        "up-to-date",
        "The log decides the vote",
        "§3.6.1",
        world ->
            new RaftCluster(
                    world,
                    3,
                    i -> Disk.of(RaftCluster.membersUpTo(3), 3, logs[i - 1], i == 3 ? 1 : 2))
                .withFirstTimer("n3"),
        calmAt(1, 150, "n2"),
        List.of(
            Step.of(
                """
                Which of these logs is more up to date? In term 2, the leader n3 wrote three \
                entries to its own log, and crashed before it sent them. In term 3, the leader n1 \
                committed c=2 with n2. Now n3 has restarted, and n1 crashes. The timer of n3 \
                expires first.\
                """,
                "stop n1",
                nodeIs("n3", Role.PRE_CANDIDATE)),
            Step.of(
                """
                n3 is a pre-candidate: it asks n2 whether it would vote for it. n2 compares the last \
                entries of both logs. The later term wins. Only with equal terms, the longer log wins.\
                """,
                "",
                cluster -> !cluster.hasMessagesInFlight()),
            Step.of(
                """
                n2 has refused, although the log of n3 is longer. The last entry of n2 has term 3, and \
                the last entry of n3 has term 2. If n3 became the leader, the committed c=2 would be \
                lost. Next, the timer of n2 expires, and n3 has no reason to refuse.\
                """,
                "",
                settledUnder("n2"))),
        """
        n2 is the leader. n3 has replaced its three entries, which were never committed. Every \
        committed entry is on a majority, and every leader needs the votes of a majority. At least \
        one of the voters has the entry, and it refuses each candidate without it. So every later \
        leader has all committed entries (leader completeness, §3.6.3).\
        """);
  }

  static Scenario<RaftCluster> partition() {
    return new Scenario<>(
        "partition",
        "A partition without split-brain",
        "§6.2",
        world -> new RaftCluster(world, 5).withFirstTimer("n1"),
        settledUnder("n1"),
        List.of(
            Step.atOnce(
                """
                The network fails and separates n1 and n2 from the three other nodes. A client still \
                reaches n1, and asks it to set x=1.\
                """,
                "separate n1,n2 n3,n4,n5, write x=1 n1",
                copies("x=1", 2)),
            Step.of(
                """
                x=1 is on two of five nodes. That is not a majority, so n1 cannot commit it and does \
                not confirm it to the client. On the other side, no heartbeats arrive.\
                """,
                "",
                cluster -> cluster.leader() != null && cluster.leader().raft().term() == 3),
            Step.of(
                """
                n1 has stepped down, because no majority responds to it. The three other nodes are a \
                majority, and have elected a leader in term 3. A client asks the new leader to set \
                x=2.\
                """,
                "write x=2",
                cluster -> cluster.leader().variables().toString().equals("x=2")),
            Step.of(
                """
                Only the side with the majority can commit commands. n1 and n2 found no majority for an \
                election, so they are still in term 2. Now the network works again. Nodes reject messages of earlier terms, and adopt \
                each later term that they see (§3.3).\
                """,
                "mendall",
                Conditions::isSettled)),
        """
        All logs are equal again. n1 and n2 have replaced the uncommitted x=1 by the entries of \
        the new leader. At no time could both sides commit commands: there was no split-brain. The \
        client of x=1 got no confirmation, so it knows that it has to check the result.\
        """);
  }
}

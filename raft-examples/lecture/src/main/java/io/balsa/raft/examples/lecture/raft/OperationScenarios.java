package io.balsa.raft.examples.lecture.raft;

import static io.balsa.raft.examples.lecture.raft.Conditions.nodeHas;
import static io.balsa.raft.examples.lecture.raft.Conditions.settledUnder;

import io.balsa.raft.examples.lecture.simulation.Scenario;
import io.balsa.raft.examples.lecture.simulation.Step;
import java.util.List;

/** Scenarios about the operation of a cluster. In both scenarios, n1 is the first leader. */
final class OperationScenarios {
  private OperationScenarios() {}

  static Scenario<RaftCluster> jointConsensus() {
    return new Scenario<>(
        "joint",
        "Joint consensus",
        "§4.3",
        world -> new RaftCluster(world, 3).withFirstTimer("n1"),
        settledUnder("n1"),
        List.of(
            Step.atOnce(
                """
                The cluster gets two more nodes in one change. If each node switched from three to \
                five members at its own time, n1 and n2 could be a majority of the old members, while \
                n3, n4 and n5 are a majority of the new ones. Two leaders would be possible.\
                """,
                "add 2",
                Conditions::hasJointConfiguration),
            Step.of(
                """
                Now each decision needs two majorities. First, n4 and n5 got the log without a \
                vote (“prep.” in the log). Then the leader appended the joint configuration \
                (“joint”). While it applies, each commit and each election needs two of the three \
                old members, and three of the five new ones.\
                """,
                "",
                Conditions::isSettled),
            Step.of(
                """
                The change is complete. After the joint configuration, the leader has committed \
                the new configuration (“conf.”), which needs only the new majority. The same steps \
                remove a node. Now the cluster removes the leader itself.\
                """,
                "remove n1",
                cluster -> cluster.server("n1") == null && Conditions.isSettled(cluster))),
        """
        At no time could two separate majorities decide. n1 led the cluster until its own removal \
        was committed, without counting itself. Then it handed over to another node (§4.2.2).\
        """);
  }

  static Scenario<RaftCluster> installSnapshot() {
    return new Scenario<>(
        "snapshot",
        "Snapshots",
        "§5",
        world -> new RaftCluster(world, 3).withFirstTimer("n1"),
        settledUnder("n1"),
        List.of(
            Step.of(
                """
                A log cannot grow forever. n3 crashes, and the client sends three commands.\
                """,
                "stop n3, write x=1, write y=2, write x=3",
                nodeHas("n1", "x=3 y=2")),
            Step.atOnce(
                """
                n1 writes a snapshot. It contains the present values of the variables, without the \
                history. It also contains the index and the term of the last entry that it \
                replaces, and the members of the cluster. Then the client sets z=4.\
                """,
                "snapshot n1, write z=4",
                nodeHas("n1", "x=3 y=2 z=4")),
            Step.atOnce(
                """
                The log becomes shorter. n1 writes a second snapshot, and deletes the entries that \
                the first one covers. It keeps the later entries, in case a follower is only \
                slightly behind.\
                """,
                "snapshot n1",
                cluster -> true),
            Step.atOnce(
                """
                n3 restarts. It needs entry 2, but the leader no longer has this entry. So the leader \
                offers its snapshot with the message InstallSnapshot.\
                """,
                "start n3",
                Conditions::isSettled)),
        """
        n3 has replaced its log by the snapshot. It has the same variables as the other nodes, \
        although it never executed the commands. From now on, it gets entries as usual.\
        """);
  }
}

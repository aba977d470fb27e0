package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Raft;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The conditions at which the steps of a scenario end. */
final class Conditions {
  private Conditions() {}

  /**
   * At this time, the election timers of these nodes last at least 50 ms longer than a timeout. So
   * they do not disturb the election that another node starts then.
   */
  static Predicate<RaftCluster> calmAt(int time, int timeout, String... ids) {
    return cluster ->
        cluster.now() == time
            && Stream.of(ids)
                .allMatch(id -> cluster.server(id).raft().ticksToElection() > timeout + 50);
  }

  static Predicate<RaftCluster> someNodeIs(Role role) {
    return cluster -> cluster.servers().keySet().stream().anyMatch(id -> is(cluster, id, role));
  }

  /** One node asks for votes, and the other timers last long enough for its election. */
  static boolean hasOneCandidate(RaftCluster cluster) {
    return cluster.servers().values().stream()
                .filter(
                    server -> server.raft() != null && server.raft().role() == Role.PRE_CANDIDATE)
                .count()
            == 1
        && cluster.servers().values().stream()
            .filter(server -> server.raft() != null && server.raft().role() == Role.FOLLOWER)
            .allMatch(server -> server.raft().ticksToElection() > 50);
  }

  static Predicate<RaftCluster> nodeIs(String id, Role role) {
    return cluster -> is(cluster, new NodeId(id), role);
  }

  private static boolean is(RaftCluster cluster, NodeId id, Role role) {
    Server server = cluster.servers().get(id);
    return server != null && server.raft() != null && server.raft().role() == role;
  }

  static Predicate<RaftCluster> leads(String id, long term) {
    return nodeIs(id, Role.LEADER).and(cluster -> cluster.server(id).raft().term() == term);
  }

  /** The state machine of a node has these variables. */
  static Predicate<RaftCluster> nodeHas(String id, String variables) {
    return cluster -> cluster.server(id).variables().toString().equals(variables);
  }

  /** This number of nodes have a command in their logs. */
  static Predicate<RaftCluster> copies(String command, int number) {
    return cluster ->
        cluster.servers().values().stream().filter(s -> contains(s, command)).count() == number;
  }

  private static boolean contains(Server server, String command) {
    return server.disk().entries().stream().anyMatch(e -> Variables.textOf(e).equals(command));
  }

  /** There is a leader, and all running nodes know that its whole log is committed. */
  static boolean isSettled(RaftCluster cluster) {
    Server leader = cluster.leader();
    return leader != null
        && !cluster.hasRequestInFlight()
        && leader.raft().configuration().isSimple()
        && cluster.servers().values().stream()
            .filter(s -> s.raft() != null)
            .allMatch(s -> s.raft().commitIndex() == leader.raft().last().index());
  }

  static Predicate<RaftCluster> settledUnder(String leader) {
    return nodeIs(leader, Role.LEADER).and(Conditions::isSettled);
  }

  static boolean hasJointConfiguration(RaftCluster cluster) {
    return cluster.leader() != null && cluster.leader().raft().configuration().isJoint();
  }

  /** The leader knows that a majority has an entry, but has not committed it. */
  static boolean isBlocked(RaftCluster cluster) {
    if (cluster.leader() == null) {
      return false;
    }
    Raft leader = cluster.leader().raft();
    return Configurations.quorumIndex(leader.configuration(), Narrator.matches(leader))
        > leader.commitIndex();
  }
}

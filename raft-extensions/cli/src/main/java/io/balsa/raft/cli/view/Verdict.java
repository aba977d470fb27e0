package io.balsa.raft.cli.view;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Replication;
import io.balsa.raft.status.NodeStatus.State;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Describes the availability of a cluster, as the headline of {@code balsa status} and of the page.
 *
 * <p>"The cluster works" needs evidence: a leader that responds, is ready and has the state {@link
 * State#OK}, and a majority of voters that are up to date. Every other state counts against it,
 * also one that a later release adds.
 */
@NullMarked
final class Verdict {
  private final ClusterView cluster;
  private final Configuration configuration;
  private final int voters;
  private final int majority;

  Verdict(ClusterView cluster) {
    this.cluster = cluster;
    configuration = cluster.configuration();
    voters = configuration.voters().size();
    majority = voters / 2 + 1;
  }

  String text() {
    if (cluster.clusters().areSeveral()) {
      return "several clusters have the name of this group";
    } else if (voters == 0) {
      return "the cluster has not started yet";
    } else if (cluster.leaderId() == null) {
      return withoutLeader();
    }
    NodeStatus leader = cluster.leader();
    return leader == null ? withUnseenLeader(cluster.leaderId()) : withLeader(leader);
  }

  private String withoutLeader() {
    if (cluster.nodes().isEmpty()) {
      return "no node responds. Start %d of the %d voters, or check the network"
          .formatted(majority, voters);
    }
    for (NodeStatus node : cluster.nodes().values()) {
      NodeId followed = node.leader();
      if (followed != null && cluster.unreachable().containsKey(followed)) {
        return withUnseenLeader(followed); // it has just stopped, or only this tool misses it
      }
    }
    if (lacksMajority()) {
      return withoutMajority();
    }
    return (cluster.unreachable().isEmpty()
            ? "no leader: the cluster executes no requests. It needs %d of its %d voters"
            : "no leader among the nodes that respond. The cluster needs %d of its %d voters")
        .formatted(majority, voters);
  }

  private static String withUnseenLeader(NodeId leader) {
    return "the cluster is in an unknown state: this tool cannot reach its leader " + leader;
  }

  /** Returns whether voters that do not respond are the reason for a missing majority. */
  private boolean lacksMajority() {
    return !silentVoters().isEmpty()
        && !configuration.hasQuorum(id -> !cluster.unreachable().containsKey(id));
  }

  private List<String> silentVoters() {
    return cluster.unreachable().keySet().stream()
        .filter(configuration::isVoter)
        .map(NodeId::value)
        .sorted()
        .toList();
  }

  private String withoutMajority() {
    List<String> silent = silentVoters();
    int last = silent.size() - 1;
    if (last == 0) {
      return "no majority: %s does not respond. Start it, or check the network"
          .formatted(silent.get(0));
    }
    long needed =
        majority
            - Stream.concat(cluster.nodes().keySet().stream(), cluster.hidden().keySet().stream())
                .filter(configuration::isVoter)
                .count();
    boolean needsAll = needed > last || configuration.isJoint();
    return "no majority: %s and %s do not respond. Start %s, or check the network"
        .formatted(
            String.join(", ", silent.subList(0, last)),
            silent.get(last),
            needsAll ? "them" : (needed == 1 ? "one" : needed) + " of them");
  }

  private String withLeader(NodeStatus leader) {
    State state = leader.health().state();
    if (state != State.OK && state != State.UNKNOWN) {
      return "the cluster executes no requests: its leader " + leader.id() + " has a problem";
    }
    Set<NodeId> working = workingVoters(leader);
    boolean hasQuorum = configuration.hasQuorum(working::contains);
    if (!hasQuorum && lacksMajority()) {
      return withoutMajority();
    } else if (state != State.OK || !leader.ready().ok()) {
      return "the cluster may not work: its leader " + leader.id() + " is not ready";
    } else if (!hasQuorum) {
      return "the cluster may not work: no majority of its voters is healthy and up to date";
    }
    int spare = working.size() - majority;
    return spare <= 0
        ? "the cluster works, but does not survive the loss of another voter"
        : "the cluster works, and survives the loss of %d of its %d voters"
            .formatted(spare, voters);
  }

  private Set<NodeId> workingVoters(NodeStatus leader) {
    Set<NodeId> working = new HashSet<>(Set.of(leader.id()));
    for (NodeStatus.Follower follower : leader.followers()) {
      if (isWorking(leader, follower)) {
        working.add(follower.id());
      }
    }
    working.removeIf(id -> !configuration.isVoter(id));
    return working;
  }

  private boolean isWorking(NodeStatus leader, NodeStatus.Follower follower) {
    boolean isStreaming = follower.replication() == Replication.STREAMING;
    NodeStatus node = cluster.nodes().get(follower.id());
    if (node == null) { // the leader may reach it
      return isStreaming && cluster.connects(leader.id(), follower.id());
    }
    // A follower is probed for a moment after a lost packet.
    boolean isProbed = follower.replication() == Replication.PROBING && follower.behind() == 0;
    return node.health().state() == State.OK && (isStreaming || isProbed);
  }
}

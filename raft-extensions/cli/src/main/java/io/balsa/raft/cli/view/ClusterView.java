package io.balsa.raft.cli.view;

import io.balsa.raft.cli.explain.ClusterHistory;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.UnreachablePeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The status and the events of all nodes of a cluster at one moment.
 *
 * @param configuration the latest configuration that a node reported
 * @param nodes the status of each node that responded, by id
 * @param events the latest events of each node that responded, by id
 * @param addresses the address at which each of these nodes responded, by id
 * @param unreachable the reason for each member that did not respond, by id
 * @param hidden the reason for each member that runs, because other nodes are connected to it, but
 *     that did not respond here, by id
 * @param clusters the clusters of all nodes that responded; the other fields describe one of them
 */
public record ClusterView(
    Configuration configuration,
    Map<NodeId, NodeStatus> nodes,
    Map<NodeId, List<NodeEvent>> events,
    Map<NodeId, String> addresses,
    Map<NodeId, String> unreachable,
    Map<NodeId, String> hidden,
    Clusters clusters) {

  /** Returns the events of all nodes, with the reason for each member without events. */
  public ClusterHistory history() {
    Map<NodeId, String> missing = new TreeMap<>(unreachable);
    missing.putAll(hidden);
    return new ClusterHistory(nodes, events, missing);
  }

  /** Returns a node that follows the leader of the latest term, perhaps the leader, or null. */
  private NodeStatus latest() {
    return nodes.values().stream()
        .filter(node -> node.leader() != null && leads(node.leader()))
        .max(Comparator.comparingLong(NodeStatus::term))
        .orElse(null);
  }

  /** The followers of a leader that has stopped name it until they miss it. */
  private boolean leads(NodeId leader) {
    NodeStatus status = nodes.get(leader);
    return status == null ? hidden.containsKey(leader) : leader.equals(status.leader());
  }

  /** Returns the leader in the latest term, or null. */
  public NodeId leaderId() {
    NodeStatus latest = latest();
    return latest == null ? null : latest.leader();
  }

  /** Returns the term of the leader, or 0 without a leader. */
  public long leaderTerm() {
    NodeStatus latest = latest();
    return latest == null ? 0 : latest.term();
  }

  /** Returns the status of the leader, or null if there is no leader or it did not respond here. */
  public NodeStatus leader() {
    NodeId id = leaderId();
    return id == null ? null : nodes.get(id);
  }

  /** Throws if the id is not that of a member. */
  public void requireMember(NodeId id) {
    if (configuration.member(id) == null) {
      throw new IllegalArgumentException(
          id
              + " is not a member. The members are "
              + configuration.members().stream()
                  .map(member -> member.id().value())
                  .collect(Collectors.joining(", ")));
    }
  }

  /** Returns whether all members that respond know the same leader. */
  public boolean agreesOnLeader() {
    NodeId leader = leaderId();
    return leader != null
        && nodes.values().stream().allMatch(n -> !isMember(n) || leader.equals(n.leader()));
  }

  /** Returns false if a node reports that it cannot connect to another one. */
  public boolean connects(NodeId from, NodeId to) {
    NodeStatus node = nodes.get(from);
    return node == null || node.unreachablePeers().stream().noneMatch(peer -> peer.id().equals(to));
  }

  /** Returns false for a node that was removed, or that waits until it is added. */
  private boolean isMember(NodeStatus node) {
    return configuration.members().isEmpty() || configuration.member(node.id()) != null;
  }

  /** Returns a sentence about the availability of the cluster. */
  public String verdict() {
    return new Verdict(this).text();
  }

  /** Returns a sentence for each problem, the causes before their effects. */
  public List<String> problems() {
    List<String> problems = new ArrayList<>();
    List<NodeStatus> members = nodes.values().stream().filter(this::isMember).toList();
    if (clusters.areSeveral()) {
      problems.add(clusters.problem());
    }
    unreachable.forEach((id, reason) -> problems.add(id + " does not respond: " + reason));
    members.forEach(node -> addHealth(node, problems));
    members.forEach(node -> addConnections(node, problems));
    for (NodeStatus node : members) {
      if (node.health().problem().isEmpty() && !node.ready().ok()) {
        problems.add(node.id() + " is not ready: " + node.ready().reason());
      }
    }
    members.forEach(
        node -> Warnings.missingVoters(node.health()).forEach(p -> problems.add(p.toString())));
    return problems;
  }

  /** Returns the conditions among the problems. */
  public Set<Condition> conditions() {
    Set<Condition> conditions = EnumSet.noneOf(Condition.class);
    nodes.values().stream()
        .filter(this::isMember)
        .flatMap(node -> node.health().conditions().stream())
        .filter(condition -> !condition.isWarning() || condition == Condition.VOTER_MISSING)
        .forEach(conditions::add);
    if (clusters.areSeveral()) {
      conditions.add(Condition.TWO_CLUSTERS);
    }
    if (configuration.members().stream().map(Member::id).anyMatch(this::isMissingVoter)) {
      conditions.add(Condition.VOTER_MISSING);
    }
    return conditions;
  }

  private boolean isMissingVoter(NodeId id) {
    NodeStatus node = nodes.get(id);
    return (configuration.isVoter(id) || configuration.isRejoining(id))
        && (node == null ? unreachable.containsKey(id) : !node.ready().ok() && leaderId() != null);
  }

  /** Returns a sentence for each fact that is no problem now, but may need an operator. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    hidden.forEach((id, reason) ->
        warnings.add(
            "%s runs, but %s. To see its status, add an address of %s to --nodes"
                .formatted(id, notReached(reason), id)));
    for (NodeStatus node : nodes.values()) {
      String warning = isMember(node) ? Warnings.others(node.health()) : node.health().problem();
      if (!warning.isEmpty()) {
        warnings.add(node.id() + ": " + warning);
      }
    }
    for (NodeStatus node : nodes.values()) {
      if (!node.electionTimeout().equals(electionTimeout())) {
        warnings.add(
            "%s has an election timeout of %d ms, but another node one of %d ms. Use the same on all"
                    .formatted(
                        node.id(), node.electionTimeout().toMillis(), electionTimeout().toMillis())
                + " nodes");
      }
    }
    return warnings;
  }

  public static String notReached(String reason) {
    return "this tool cannot reach it: " + reason;
  }

  /** Returns the election timeout, which all nodes should share; the longest one otherwise. */
  public Duration electionTimeout() {
    return Collections.max(
        nodes.values().stream().map(NodeStatus::electionTimeout).collect(Collectors.toSet()));
  }

  /** Returns whether there is a leader and no problem. */
  public boolean isHealthy() {
    return leaderId() != null && problems().isEmpty();
  }

  /**
   * Returns true if a node is not ready although no node reports a problem. This is normal for a
   * short time after a start or an election.
   */
  public boolean isChanging() {
    return unreachable.isEmpty()
        && nodes.values().stream().anyMatch(n -> !n.ready().ok())
        && nodes.values().stream().allMatch(n -> n.health().problem().isEmpty());
  }

  private void addHealth(NodeStatus node, List<String> problems) {
    if (!node.health().problem().isEmpty()) {
      problems.add(node.id() + ": " + node.health().problem());
    }
  }

  /**
   * Adds the connections that fail, except those to nodes that do not respond here either, and to
   * nodes that were removed a moment ago. Before the start of a cluster, the health of each node
   * names its missing connections.
   */
  private void addConnections(NodeStatus node, List<String> problems) {
    Duration startTime = electionTimeout().multipliedBy(2); // new nodes first have to connect
    for (UnreachablePeer peer : node.unreachablePeers()) {
      boolean runs = nodes.containsKey(peer.id()) || hidden.containsKey(peer.id());
      boolean isMember = configuration.member(peer.id()) != null;
      if (runs && isMember && peer.duration().compareTo(startTime) > 0) {
        problems.add(
            "%s has no connection to %s, although both run: %s"
                .formatted(node.id(), peer.id(), peer.reason()));
      }
    }
  }
}

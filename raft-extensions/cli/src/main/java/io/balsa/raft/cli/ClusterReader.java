package io.balsa.raft.cli;

import io.balsa.raft.RaftException;
import io.balsa.raft.cli.view.ClusterView;
import io.balsa.raft.cli.view.Clusters;
import io.balsa.raft.cli.view.Failures;
import io.balsa.raft.cli.view.FrozenNodes;
import io.balsa.raft.cli.view.HostConnections;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.UnreachablePeer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Asks all nodes of a cluster for their status and events. The given addresses come first, because
 * the members may know each other by addresses that only their own network can reach.
 */
final class ClusterReader {
  /** The responses of a node. */
  private record Responses(
      CompletableFuture<NodeStatus> status, CompletableFuture<List<NodeEvent>> events) {}

  private final HostConnections hosts;
  private final FrozenNodes frozen;
  private final String group;
  private final Map<NodeId, NodeStatus> nodes = new TreeMap<>();
  private final Map<NodeId, List<NodeEvent>> events = new TreeMap<>();
  private final Map<NodeId, String> addresses = new TreeMap<>();

  /** The failures by address. */
  private final Map<String, RaftException> failures = new LinkedHashMap<>();

  /** The addresses of the nodes, by the id of their cluster. */
  private final Map<UUID, List<String>> clusters = new LinkedHashMap<>();

  /** The clusters with a leader. The view shows only the first one. */
  private final Set<UUID> led = new LinkedHashSet<>();

  private ClusterReader(HostConnections hosts, FrozenNodes frozen, String group) {
    this.hosts = hosts;
    this.frozen = frozen;
    this.group = group;
  }

  /**
   * Reads the group of the options. Throws if the addresses belong to several clusters. A node that
   * follows no leader may be left over from a former cluster, and is ignored.
   */
  static ClusterView read(Connection connection) {
    try (HostConnections hosts = connection.openHosts()) {
      return read(connection, hosts);
    }
  }

  /** Keeps the connections, because a second one to an address can lead to another node. */
  static ClusterView read(Connection connection, HostConnections hosts) {
    ClusterReader reader = new ClusterReader(hosts, connection.frozenNodes(), connection.group());
    reader.ask(connection.nodes());
    if (reader.led.size() > 1) {
      throw new IllegalArgumentException(
          "the addresses in --nodes belong to different clusters: "
              + new Clusters(reader.group, reader.clusters));
    }
    return reader.complete();
  }

  /** Reads a group. Several clusters with its name are among the problems of the view. */
  static ClusterView inspect(Connection connection, String group) {
    try (HostConnections hosts = connection.openHosts()) {
      ClusterReader reader = new ClusterReader(hosts, connection.frozenNodes(), group);
      reader.ask(connection.nodes());
      return reader.complete();
    }
  }

  /** Asks the members that are not at the given addresses. */
  private ClusterView complete() {
    if (nodes.isEmpty()) {
      throw Failures.noResponse(failures.values());
    }
    List<String> others = new ArrayList<>();
    for (Member member : configuration().members()) {
      if (!nodes.containsKey(member.id()) && !failures.containsKey(member.address())) {
        others.add(member.address());
      }
    }
    ask(others);
    Configuration members = configuration();
    Map<NodeId, String> unreachable = new TreeMap<>();
    for (Member member : members.members()) {
      if (!nodes.containsKey(member.id())) {
        RaftException failure = failures.get(member.address());
        unreachable.put(
            member.id(),
            failure == null ? member.address() + ": another node responds" : failure.getMessage());
      }
    }
    Map<NodeId, String> hidden = new TreeMap<>(unreachable);
    hidden.keySet().removeIf(id -> !others.contains(members.member(id).address()));
    if (!hidden.isEmpty()) {
      ask(List.copyOf(addresses.values())); // the connections may have ended since the first time
      hidden.keySet().removeIf(id -> !isConnected(id));
      unreachable.keySet().removeAll(hidden.keySet());
      unreachable.replaceAll(this::reasonOfPeers);
    }
    return new ClusterView(
        members, nodes, events, addresses, unreachable, hidden, new Clusters(group, clusters));
  }

  private Configuration configuration() {
    return Collections.max(nodes.values(), Comparator.comparingLong(NodeStatus::configurationIndex))
        .configuration();
  }

  /** Returns whether a node that responds here is connected to a member that does not. */
  private boolean isConnected(NodeId id) {
    boolean isSilent =
        nodes.values().stream()
            .flatMap(node -> node.followers().stream())
            .anyMatch(follower ->
                follower.id().equals(id)
                    && follower.replication() == NodeStatus.Replication.UNREACHABLE);
    return !isSilent
        && nodes.values().stream()
            .filter(node -> node.leader() != null && node.configuration().member(id) != null)
            .anyMatch(
                node -> node.unreachablePeers().stream().noneMatch(peer -> peer.id().equals(id)));
  }

  /** An address of another network says nothing about a member, unlike the reason of its peers. */
  private String reasonOfPeers(NodeId id, String reason) {
    for (NodeStatus node : nodes.values()) {
      for (UnreachablePeer peer : node.unreachablePeers()) {
        if (peer.id().equals(id)) {
          return node.id() + " has no connection to it: " + peer.reason();
        }
      }
    }
    return reason;
  }

  private void ask(Collection<String> asked) {
    Map<String, Responses> responses = new LinkedHashMap<>();
    for (String address : asked) {
      RaftAdmin admin = hosts.group(address, group);
      responses.put(
          address,
          new Responses(frozen.ask(address, admin::status), frozen.ask(address, admin::events)));
    }
    responses.forEach(this::addCluster);
    responses.forEach(this::add);
  }

  private void addCluster(String address, Responses responses) {
    NodeStatus status = responses.status.exceptionally(failure -> null).join();
    UUID cluster = status == null ? null : status.configuration().clusterId();
    if (cluster != null) { // null until a new node gets the log
      List<String> known = clusters.computeIfAbsent(cluster, id -> new ArrayList<>());
      if (!known.contains(address)) {
        known.add(address);
      }
      if (status.leader() != null) {
        led.add(cluster);
      }
    }
  }

  private void add(String address, Responses responses) {
    try {
      NodeStatus status = responses.status.join();
      List<NodeEvent> history = responses.events.join();
      UUID cluster = status.configuration().clusterId();
      if (cluster != null && !led.isEmpty() && !cluster.equals(led.iterator().next())) {
        return;
      }
      nodes.put(status.id(), status);
      events.put(status.id(), history);
      addresses.put(status.id(), address);
    } catch (CompletionException e) {
      failures.put(address, Failures.failure(e));
    }
  }
}

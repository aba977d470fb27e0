package io.balsa.raft.cli;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.cli.view.Failures;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.GroupSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Finds the groups for a backup, and a replica of each. Has one connection to each node of the
 * option, and asks no other node, because replicas can differ.
 */
final class BackupSources implements AutoCloseable {
  /** A replica, and the address at which its node has responded. */
  private record Replica(String address, GroupSummary summary) {
    UUID cluster() {
      return summary.configuration().clusterId();
    }
  }

  /** The connection to the replica that supplies a backup. */
  record Source(NodeId node, RaftAdmin admin) {}

  private final Connection connection;
  private final Map<String, RaftAdmin> admins = new HashMap<>();
  private final Map<String, RaftException> failures = new LinkedHashMap<>();

  /** The replicas by group. */
  private SortedMap<String, List<Replica>> named;

  BackupSources(Connection connection) {
    this.connection = connection;
  }

  /**
   * Asks the nodes of the option for their groups.
   *
   * @param only the name of a group, or null for all groups
   * @throws RaftException if no node responds, or there is no such group
   */
  void find(String only) {
    named = ask();
    if (failures.size() == admins.size()) {
      throw Failures.noResponse(failures.values());
    } else if (named.isEmpty()) {
      throw new NotExecutedException("the nodes run no group. Check --nodes");
    } else if (only != null && !named.containsKey(only)) {
      throw new NotExecutedException(
          "the nodes do not run group %s, but %s. Check --group".formatted(only, groups()));
    }
    named.keySet().removeIf(group -> only != null && !group.equals(only));
  }

  private SortedMap<String, List<Replica>> ask() {
    Map<String, CompletableFuture<List<GroupSummary>>> responses = new LinkedHashMap<>();
    for (String address : connection.nodes()) {
      // The name of the group does not matter for this request.
      RaftAdmin admin = admins.computeIfAbsent(address, key -> connection.open(key, "default"));
      responses.put(address, admin.groups());
    }
    SortedMap<String, List<Replica>> found = new TreeMap<>();
    for (String address : responses.keySet()) {
      try {
        for (GroupSummary group : responses.get(address).join()) {
          found
              .computeIfAbsent(group.name(), name -> new ArrayList<>())
              .add(new Replica(address, group));
        }
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof RaftException failure)) {
          throw e;
        }
        failures.put(address, failure);
      }
    }
    return found;
  }

  /** Returns the names of the groups, sorted. */
  List<String> groups() {
    return List.copyOf(named.keySet());
  }

  /** Returns a sentence for each node of the option whose groups are unknown. */
  List<String> unreachable() {
    return failures.values().stream()
        .map(e -> "a node has not listed its groups, so some can be missing: " + e.getMessage())
        .toList();
  }

  /**
   * Returns a replica, whose connection {@link #close} closes. Prefers a follower, so that the
   * leader keeps its time for commands.
   *
   * @throws NotExecutedException if no replica is ready, or two clusters have this name
   */
  Source open(String group) {
    List<Replica> replicas = named.get(group);
    UUID cluster = cluster(group, replicas);
    String problem = replicas.get(0).summary.problem();
    Replica source =
        replicas.stream()
            .filter(replica -> cluster != null && cluster.equals(replica.cluster()))
            .filter(replica -> replica.summary.ready().ok() || leads(replica))
            .min(Comparator.comparing(BackupSources::leads))
            .orElseThrow(() -> new NotExecutedException(problem + ". See balsa status"));
    return new Source(source.summary.node(), admins.get(source.address).group(group));
  }

  private static boolean leads(Replica replica) {
    return replica.summary.role() == Role.LEADER;
  }

  /**
   * Returns null if no replica has a log. A replica without a leader may be a leftover, and a
   * founding one has served nothing.
   */
  private static UUID cluster(String group, List<Replica> replicas) {
    List<Replica> led =
        replicas.stream()
            .filter(r -> r.summary.leader() != null && !r.summary.configuration().isFounding())
            .toList();
    List<UUID> clusters =
        (led.isEmpty() ? replicas : led)
            .stream().map(Replica::cluster).filter(Objects::nonNull).distinct().toList();
    if (clusters.size() > 1) {
      throw new NotExecutedException(
          "different clusters have the name %s: %s. Name the nodes of one of them in --nodes"
              .formatted(
                  group, replicas.stream().map(r -> r.address + " in " + r.cluster()).toList()));
    }
    return clusters.isEmpty() ? null : clusters.get(0);
  }

  @Override
  public void close() {
    admins.values().forEach(RaftAdmin::close);
  }
}

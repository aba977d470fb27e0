package io.balsa.raft.cli;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.cli.view.Failures;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.GroupSummary;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Finds the groups for a backup, and a replica of each. Has one connection to each node. */
final class BackupSources implements AutoCloseable {
  /** A replica, and the address at which its node has responded. */
  private record Replica(String address, GroupSummary summary) {
    UUID cluster() {
      return summary.configuration().clusterId();
    }
  }

  private final Connection connection;
  private final Map<String, RaftAdmin> admins = new HashMap<>();
  private final Map<String, RaftException> failures = new LinkedHashMap<>();

  /** The replicas by group: on the nodes of the option, and on the other members. */
  private SortedMap<String, List<Replica>> named;

  private SortedMap<String, List<Replica>> others;

  BackupSources(Connection connection) {
    this.connection = connection;
  }

  /**
   * Asks the nodes of the option for their groups, and then the other members of these groups.
   *
   * @param only the name of a group, or null for all groups
   * @throws RaftException if no node responds, or there is no such group
   */
  void find(String only) {
    named = ask(connection.nodes(), failures);
    if (failures.size() == admins.size()) {
      throw Failures.noResponse(failures.values());
    } else if (named.isEmpty()) {
      throw new NotExecutedException("the nodes run no group. Check --nodes");
    } else if (only != null && !named.containsKey(only)) {
      throw new NotExecutedException(
          "the nodes do not run group %s, but %s. Check --group".formatted(only, groups()));
    }
    named.keySet().removeIf(group -> only != null && !group.equals(only));
    Set<String> addresses = new LinkedHashSet<>();
    for (List<Replica> replicas : named.values()) {
      for (Member member : replicas.get(0).summary.configuration().members()) {
        if (replicas.stream().noneMatch(replica -> replica.summary.node().equals(member.id()))) {
          addresses.add(member.address());
        }
      }
    }
    addresses.removeAll(admins.keySet());
    others = ask(addresses, new HashMap<>()); // perhaps only their own network reaches them
  }

  private SortedMap<String, List<Replica>> ask(
      Collection<String> addresses, Map<String, RaftException> failed) {
    Map<String, CompletableFuture<List<GroupSummary>>> responses = new LinkedHashMap<>();
    for (String address : addresses) {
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
        failed.put(address, failure);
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
   * Returns the connection to a replica, which {@link #close} closes. Prefers a follower, so that
   * the leader keeps its time for commands.
   *
   * @throws NotExecutedException if no replica is ready, or two clusters have this name
   */
  RaftAdmin open(String group) {
    List<Replica> replicas = new ArrayList<>(named.get(group));
    UUID cluster = cluster(group, replicas);
    String problem = replicas.get(0).summary.problem();
    replicas.addAll(others.getOrDefault(group, List.of()));
    Replica source =
        replicas.stream()
            .filter(replica -> cluster != null && cluster.equals(replica.cluster()))
            .filter(replica -> replica.summary.ready().ok() || leads(replica))
            .min(Comparator.comparing(BackupSources::leads))
            .orElseThrow(() -> new NotExecutedException(problem + ". See balsa status"));
    return admins.get(source.address).group(group);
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

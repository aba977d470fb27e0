package io.balsa.raft.cli.view;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Keeps the latest facts about all nodes of a cluster, also about those that have stopped
 * responding. Thread-safe.
 *
 * <ul>
 *   <li>Asks each node at most once in {@link #PERIOD_MILLIS}, however often {@link #refresh} is
 *       called, and never otherwise.
 *   <li>A node that hangs delays the others by {@link #PATIENCE_MILLIS} at most, except while the
 *       watch {@linkplain #isConnecting is connecting}.
 * </ul>
 */
public final class ClusterWatch implements AutoCloseable {
  /** A node gets three requests in this time. */
  public static final long PERIOD_MILLIS = 2_000;

  private static final long PATIENCE_MILLIS = 500;

  private final Function<String, RaftAdmin> connector;
  private final String group;
  private final List<String> given;
  private final Map<String, NodeWatch> watches = new LinkedHashMap<>();
  private final LongSupplier nanoTime;
  private final long createdAt;
  private long nextRefresh;

  /**
   * Creates the watch.
   *
   * @param group the name of the group
   * @param given the addresses that the user named
   * @param connector opens a connection to an address
   * @param nanoTime returns the value of the monotonic clock
   */
  public ClusterWatch(
      String group,
      List<String> given,
      Function<String, RaftAdmin> connector,
      LongSupplier nanoTime) {
    this.group = group;
    this.given = given;
    this.connector = connector;
    this.nanoTime = nanoTime;
    createdAt = nanoTime.getAsLong();
    nextRefresh = createdAt;
  }

  /** Asks the nodes if their facts are old, and waits for the responses for a short time. */
  public synchronized void refresh() throws InterruptedException {
    long now = nanoTime.getAsLong();
    if (now - nextRefresh >= 0) {
      nextRefresh = now + TimeUnit.MILLISECONDS.toNanos(PERIOD_MILLIS);
      await(ask(given));
      List<String> others = addressesOfOthers();
      forgetFormerMembers(others);
      await(ask(others));
    }
  }

  private CompletableFuture<?> ask(Collection<String> addresses) {
    return CompletableFuture.allOf(
        addresses.stream()
            .map(address -> watches.computeIfAbsent(address, this::watch).ask())
            .toArray(CompletableFuture[]::new));
  }

  private NodeWatch watch(String address) {
    return new NodeWatch(connector.apply(address), nanoTime);
  }

  private static void await(CompletableFuture<?> responses) throws InterruptedException {
    try {
      responses.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      return; // the watch of the node knows why
    }
  }

  /** Returns the addresses of the members that are at none of the given addresses. */
  private List<String> addressesOfOthers() {
    Set<NodeId> reached = new HashSet<>();
    for (String address : given) {
      NodeStatus status = watches.get(address).status();
      reached.add(status == null ? null : status.id());
    }
    return configuration().members().stream()
        .filter(member -> !reached.contains(member.id()) && !given.contains(member.address()))
        .map(Member::address)
        .toList();
  }

  private void forgetFormerMembers(List<String> others) {
    watches.forEach((address, watch) -> {
      if (!given.contains(address) && !others.contains(address)) {
        watch.close();
      }
    });
    watches.keySet().removeIf(address -> !given.contains(address) && !others.contains(address));
  }

  /**
   * Returns whether the first response of a node is still missing in the first 5 s of the watch. A
   * {@link #view} would count this node as failed, although it may only be slow.
   */
  public synchronized boolean isConnecting() {
    long ageMillis = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - createdAt);
    return ageMillis < NodeWatch.SILENCE_MILLIS
        && watches.keySet().containsAll(given) // not after an invalid name of the group
        && (watches.values().stream().anyMatch(NodeWatch::isConnecting)
            || !watches.keySet().containsAll(addressesOfOthers()));
  }

  /** Returns the latest known configuration. */
  synchronized Configuration configuration() {
    return watches.values().stream()
        .map(NodeWatch::status)
        .filter(status -> status != null)
        .max(Comparator.comparingLong(NodeStatus::configurationIndex))
        .map(NodeStatus::configuration)
        .orElse(Configuration.NONE);
  }

  /** Returns the nodes that have responded at least once. */
  public synchronized Map<NodeId, NodeWatch> members() {
    Map<NodeId, NodeWatch> members = new TreeMap<>();
    for (NodeWatch watch : watches.values()) {
      if (watch.status() != null) {
        members.merge(watch.status().id(), watch, (a, b) -> a.ageMillis() <= b.ageMillis() ? a : b);
      }
    }
    return members;
  }

  /** Returns the nodes that respond now, and the reasons for the others. */
  public synchronized ClusterView view() {
    Configuration configuration = configuration();
    ClusterView view =
        new ClusterView(
            configuration,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            clusters());
    members()
        .forEach((id, watch) -> {
          view.events().put(id, watch.events()); // they may explain why the node is silent
          if (watch.problem() == null) {
            view.nodes().put(id, watch.status());
          }
        });
    for (Member member : configuration.members()) {
      if (!view.nodes().containsKey(member.id())) {
        (isConnected(view, member.id()) ? view.hidden() : view.unreachable())
            .put(member.id(), problem(member));
      }
    }
    return view;
  }

  private Clusters clusters() {
    Map<UUID, List<String>> addresses = new LinkedHashMap<>();
    watches.forEach((address, watch) -> {
      UUID id = watch.problem() == null ? watch.status().configuration().clusterId() : null;
      if (id != null) {
        addresses.computeIfAbsent(id, key -> new ArrayList<>()).add(address);
      }
    });
    return new Clusters(group, addresses);
  }

  private static boolean isConnected(ClusterView view, NodeId id) {
    return view.nodes().values().stream()
        .filter(node -> view.connects(node.id(), id))
        .flatMap(node -> node.followers().stream())
        .anyMatch(follower ->
            follower.id().equals(id)
                && follower.replication() != NodeStatus.Replication.UNREACHABLE);
  }

  private String problem(Member member) {
    NodeWatch watch = members().get(member.id());
    if (watch == null) {
      watch = watches.get(member.address());
    }
    return watch == null || watch.problem() == null ? "not asked yet" : watch.problem();
  }

  /** Returns why no node responds. */
  public synchronized String problems() {
    List<String> problems = new ArrayList<>();
    watches.forEach((address, watch) -> {
      String problem = watch.problem();
      if (problem != null) { // the node may have responded a moment ago
        problems.add(problem.contains(address) ? problem : address + ": " + problem);
      }
    });
    return String.join("; ", problems);
  }

  @Override
  public synchronized void close() {
    watches.values().forEach(NodeWatch::close);
  }
}

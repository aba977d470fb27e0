package io.balsa.raft.cli.view;

import io.balsa.raft.cli.view.GroupView.Replica;
import io.balsa.raft.status.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Finds the groups whose leader has changed recently, in the events of one member of each. */
public final class LeaderChangeFinder {
  private static final Duration RECENT = Duration.ofHours(1);

  /** The term of the first leader, which replaces no other one. The bootstrap has term 1. */
  private static final long FIRST_TERM = 2;

  /** The number of requests in flight. */
  private static final int BATCH = 32;

  private LeaderChangeFinder() {}

  /** Returns the names of the groups, the latest change first. */
  public static List<String> find(HostConnections hosts, HostsView view) {
    Instant begin = Instant.now().minus(RECENT);
    Map<String, Instant> changes = new HashMap<>();
    Stream<GroupView> groups = view.groups().stream().filter(g -> g.leader() != null);
    for (List<GroupView> batch : groups.gather(Gatherers.windowFixed(BATCH)).toList()) {
      Map<String, CompletableFuture<List<NodeEvent>>> events = new HashMap<>();
      for (GroupView group : batch) {
        Replica leader = group.replica(group.leader());
        String address = (leader == null ? group.members().get(0) : leader).address();
        events.put(
            group.name(),
            hosts.group(address, group.name()).events().exceptionally(e -> List.of()));
      }
      events.forEach((group, response) -> changes.put(group, latestChange(response.join())));
    }
    List<String> names = new ArrayList<>(changes.keySet());
    names.removeIf(group -> changes.get(group).isBefore(begin));
    names.sort(Comparator.<String, Instant>comparing(changes::get).reversed());
    return names;
  }

  private static Instant latestChange(List<NodeEvent> events) {
    Instant time = Instant.MIN;
    long term = FIRST_TERM;
    for (NodeEvent event : events) {
      if (event.leader() != null && event.term() > term) {
        term = event.term();
        time = event.time();
      }
    }
    return time;
  }
}

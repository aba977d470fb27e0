package io.balsa.raft.cli.view;

import io.balsa.raft.status.NodeStatus.Condition;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The clusters that have the name of a group. More than one is a mistake that splits the clients.
 *
 * @param addresses the addresses of the replicas, by the id of their cluster
 */
public record Clusters(String group, Map<UUID, List<String>> addresses) {
  public boolean areSeveral() {
    return addresses.size() > 1;
  }

  /** Describes several clusters, with the way out. */
  public String problem() {
    return ("%s: %d clusters have the name %s: %s. Find the wrong one and back it up: see"
            + " \"Two clusters\" in docs/operate/runbooks.md. Then stop its standalone nodes, or"
            + " on Multi-Raft hosts run balsa groups delete %s --cluster ID")
        .formatted(Condition.TWO_CLUSTERS, addresses.size(), group, this, group);
  }

  @Override
  public String toString() {
    return addresses.entrySet().stream()
        .map(cluster -> cluster.getKey() + " on " + String.join(",", cluster.getValue()))
        .collect(Collectors.joining(" and "));
  }
}

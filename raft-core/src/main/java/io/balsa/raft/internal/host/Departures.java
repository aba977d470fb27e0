package io.balsa.raft.internal.host;

import io.balsa.raft.internal.store.Departure;
import io.balsa.raft.internal.store.Departure.Kind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What a host remembers of the groups that have left it: a tombstone for each cluster that was
 * deleted or whose creation was abandoned, and a trace for each group that has moved away.
 * Thread-safe, and never blocks.
 */
public final class Departures {
  private final Set<Departure> tombstones = ConcurrentHashMap.newKeySet();

  /** The names whose latest departure is a deletion. */
  private final Set<String> deletedNames = ConcurrentHashMap.newKeySet();

  /** The traces: the id of the cluster that has moved away, by group. */
  private final Map<String, UUID> moved = new ConcurrentHashMap<>();

  /** The latest known cluster of each name that was deleted or has moved away. */
  private final Map<String, UUID> predecessors = new ConcurrentHashMap<>();

  /** Creates the set from the stored departures, the oldest first. */
  public Departures(List<Departure> stored) {
    stored.forEach(this::add);
  }

  /** Adds a departure. A deletion frees the name for a new group. */
  public void add(Departure departure) {
    if (departure.kind() == Kind.DELETED) {
      moved.remove(departure.group());
      deletedNames.add(departure.group());
    } else {
      deletedNames.remove(departure.group());
    }
    boolean namesCluster = !departure.clusterId().equals(new UUID(0, 0));
    if (namesCluster && departure.kind() != Kind.ABANDONED) {
      predecessors.put(departure.group(), departure.clusterId());
    }
    if (departure.kind() == Kind.MOVED) {
      moved.put(departure.group(), departure.clusterId());
    } else if (namesCluster) {
      // Joining nodes have this cluster id, too, so a tombstone for it would apply to them.
      tombstones.add(departure);
    }
  }

  /** Returns whether a cluster was deleted, or its creation abandoned. */
  public boolean isDeleted(String group, UUID clusterId) {
    return tombstones.contains(new Departure(group, clusterId, Kind.DELETED))
        || isAbandoned(group, clusterId);
  }

  public boolean isAbandoned(String group, UUID clusterId) {
    return tombstones.contains(new Departure(group, clusterId, Kind.ABANDONED));
  }

  /** Returns whether the latest departure of a name is a deletion. */
  public boolean endsWithDeletion(String group) {
    return deletedNames.contains(group);
  }

  /** Returns the cluster that a new group with this name replaces, or null. */
  public UUID predecessor(String group) {
    return predecessors.get(group);
  }

  /** Returns the cluster with this name that has left, and may run elsewhere, or null. */
  public UUID movedCluster(String group) {
    return moved.get(group);
  }

  /** Returns whether no group has ever left. */
  public boolean isEmpty() {
    return tombstones.isEmpty() && deletedNames.isEmpty() && moved.isEmpty();
  }
}

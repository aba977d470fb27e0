package io.balsa.raft.testkit.simulation;

import io.balsa.raft.internal.store.Departure;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the deletions of replicas on one disk across crashes, to tell those that a restart must
 * finish from those that may need an operator. A restart must finish a deletion if two records are
 * durable: the <em>trace</em>, which says that the group has moved away, and the <em>mark</em>,
 * which invalidates the replica.
 */
final class UnfinishedDeletions {
  private final Set<String> begun = new TreeSet<>();
  private final Set<String> withDurableTrace = new HashSet<>();
  private final Set<String> withDurableMark = new HashSet<>();

  /** A tombstone ends the trace of a move, and may reach the disk even if its write fails. */
  void addingDeparture(Departure departure) {
    if (departure.kind() == Departure.Kind.DELETED) {
      withDurableTrace.remove(departure.group());
    }
  }

  void addedDeparture(Departure departure) {
    if (departure.kind() == Departure.Kind.MOVED) {
      withDurableTrace.add(departure.group());
    }
  }

  void begin(String group) {
    begun.add(group);
  }

  void invalidated(String group) {
    withDurableMark.add(group);
  }

  void end(String group) {
    begun.remove(group);
    withDurableMark.remove(group);
  }

  /** An interrupted deletion may have removed everything, and a new replica has no mark. */
  void retain(Set<String> storedGroups) {
    withDurableMark.retainAll(storedGroups);
  }

  List<String> groups() {
    return List.copyOf(begun);
  }

  boolean mayNeedOperator(String group) {
    return !withDurableTrace.contains(group) || !withDurableMark.contains(group);
  }
}

package io.balsa.raft.core;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configurations of a log, derived from its entries and the snapshot.
 *
 * <ul>
 *   <li>The last one is in force as soon as its entry is in the log, committed or not (section
 *       4.1).
 *   <li>A truncation also removes the configurations of the removed entries.
 *   <li>The indexes rise. The first is 0, for the initial configuration, or the index in the
 *       snapshot.
 * </ul>
 */
final class ConfigurationHistory {
  /** A configuration, and the index of its entry. */
  record Item(long index, Configuration configuration) {}

  private final List<Item> items = new ArrayList<>();

  /** The configuration of the last item, which each message needs. */
  private Configuration current;

  ConfigurationHistory(
      Configuration initial, @Nullable SnapshotMetadata snapshot, RecoveredLog log) {
    current = initial;
    if (snapshot == null) {
      add(0, initial);
    } else {
      restartFrom(snapshot);
    }
    for (Entry e : log.configurations()) {
      if (e.index() > currentIndex()) {
        add(e.index(), Configuration.fromBytes(e.data()));
      }
    }
  }

  Configuration current() {
    return current;
  }

  /** Returns the index of the entry that holds the current configuration. */
  long currentIndex() {
    return items.getLast().index;
  }

  /**
   * Returns whether the cluster may still need the vote of a node. That is so for a voter of the
   * configuration in force, and of each earlier one whose successor may be uncommitted. In figure
   * 4.6 of section 4.2.2 the only node that has {@code C_new} is not a member of it.
   */
  boolean mayNeedVoteOf(NodeId id, @Nullable UUID incarnation, long commitIndex) {
    return possible(commitIndex).anyMatch(c -> Configurations.isVoter(c, id, incarnation));
  }

  /**
   * Returns the previous configuration, or the current configuration if there is no previous one.
   */
  Configuration previous() {
    return items.get(Math.max(0, items.size() - 2)).configuration;
  }

  /**
   * Returns the members of the configuration in force, and of each earlier one whose successor may
   * be uncommitted.
   */
  Set<NodeId> possibleMembers(long commitIndex) {
    Set<NodeId> all = new TreeSet<>();
    possible(commitIndex).forEach(c -> c.members().forEach(m -> all.add(m.id())));
    return all;
  }

  private Stream<Configuration> possible(long commitIndex) {
    return items.stream().skip(positionAt(commitIndex)).map(Item::configuration);
  }

  void checkInvariants() {
    for (int i = 1; i < items.size(); i++) {
      assert items.get(i).index > items.get(i - 1).index : "unordered configurations: " + items;
    }
  }

  void add(long index, Configuration configuration) {
    items.add(new Item(index, configuration));
    current = configuration;
  }

  /** Replaces all configurations by the configuration of a snapshot. */
  void restartFrom(SnapshotMetadata snapshot) {
    items.clear();
    add(snapshot.configurationIndex(), snapshot.configuration());
  }

  /** Removes the configurations that were already replaced at an index covered by a snapshot. */
  void compact(long index) {
    items.subList(0, positionAt(index)).clear();
  }

  /** Returns the configuration that was in force at an index, or the first one that is known. */
  Item at(long index) {
    return items.get(positionAt(index));
  }

  private int positionAt(long index) {
    int i = items.size() - 1;
    while (i > 0 && items.get(i).index > index) {
      i--;
    }
    return i;
  }

  /**
   * Removes the configurations from an index on. Returns true if the current configuration changed.
   */
  boolean truncate(long index) {
    boolean changed = false;
    while (currentIndex() >= index) {
      items.removeLast();
      current = items.getLast().configuration;
      changed = true;
    }
    return changed;
  }
}

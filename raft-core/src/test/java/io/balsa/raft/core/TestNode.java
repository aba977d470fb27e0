package io.balsa.raft.core;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A node with its driver: the algorithm, the log entries and a disk. */
public final class TestNode {
  public final NodeId id;
  public final Disk disk;

  private final RaftOptions options;
  private final Configuration initial;
  private final RandomSource random;
  private final RaftObserver observer;
  private final List<Entry> log = new ArrayList<>();
  private Raft raft;
  private Effects.Fetch fetch;
  private long compactionIndex;

  TestNode(
      NodeId id,
      RaftOptions options,
      Configuration initial,
      RandomSource random,
      RaftObserver observer,
      List<Entry> committed) {
    disk = new Disk(committed);
    this.id = id;
    this.options = options;
    this.initial = initial;
    this.random = random;
    this.observer = observer;
    start();
  }

  boolean isUp() {
    return raft != null;
  }

  public Raft raft() {
    return raft;
  }

  /** The entries of this node's log, durable or not. */
  public List<Entry> log() {
    return log;
  }

  boolean holds(LogPosition position) {
    return position.index() == 0
        || (position.index() <= log.size()
            && log.get((int) position.index() - 1).position().equals(position));
  }

  /** The snapshot that this node is downloading, or null. */
  Effects.Fetch fetch() {
    return fetch;
  }

  /**
   * Takes a snapshot up to the last committed and durable entry; null if there is no new one, or
   * the node is down.
   */
  SnapshotMetadata takeSnapshot(long number) {
    long index = isUp() ? Math.min(raft.commitIndex(), raft.persistedIndex()) : 0;
    long before = raft == null || raft.snapshot() == null ? 0 : raft.snapshot().index();
    if (index <= before) {
      return null;
    }
    SnapshotMetadata snapshot = raft.planSnapshot(new UUID(0, number), index);
    disk.take(snapshot);
    return snapshot;
  }

  /** Deletes the entries up to the compaction index. */
  void compact() {
    if (compactionIndex > 0) {
      disk.compact(compactionIndex);
      compactionIndex = 0;
    }
  }

  public boolean leads() {
    return isUp() && raft.role() == Role.LEADER;
  }

  void start() {
    fetch = null;
    compactionIndex = 0;
    log.clear();
    log.addAll(disk.entries());
    raft = new Raft(id, null, options, initial, disk.snapshot, disk.restore(), random, observer);
  }

  void crash(int wholeSaves, int entriesOfNext) {
    raft = null;
    disk.crash(wholeSaves, entriesOfNext);
  }

  Effects takeEffects() {
    Effects effects = raft.takeEffects();
    if (effects.fetch() != null) {
      fetch = effects.fetch();
    }
    if (effects.save() != null) {
      if (effects.save().snapshot() != null) {
        log.clear();
        log.addAll(disk.image(effects.save().snapshot()));
        fetch = null;
      }
      Disk.putAll(log, effects.save().entries());
      disk.write(effects.save());
    }
    if (effects.compactionIndex() > 0) {
      compactionIndex = effects.compactionIndex();
    }
    return effects;
  }

  /**
   * Fills an AppendEntries with as many entries as fit, at least one. Returns null if the node has
   * left the term.
   */
  Message.AppendEntries fill(Effects.Replication replication, long maxBytes) {
    Message.AppendEntries m = replication.header();
    if (m.term() != raft.term()) {
      return null;
    }
    if (m.previous().index() < raft.start().index()) {
      return null; // compacted since
    }
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (long i = m.previous().index() + 1; i <= replication.lastIndex(); i++) {
      Entry entry = log.get((int) i - 1);
      bytes += entry.size();
      if (!entries.isEmpty() && bytes > maxBytes) {
        break;
      }
      entries.add(entry);
    }
    return m.withEntries(entries);
  }

  @Override
  public String toString() {
    return isUp()
        ? Notation.status(this) + " " + Notation.configuration(raft.configuration())
        : Notation.status(this);
  }
}

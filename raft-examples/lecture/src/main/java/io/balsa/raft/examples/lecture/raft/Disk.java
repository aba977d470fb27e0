package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.Effects;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The durable data of one node. Every write is durable at once. */
final class Disk {
  private final Configuration initial;
  private HardState hardState = HardState.INITIAL;
  private LogPosition start = LogPosition.ZERO;
  private final List<Entry> entries = new ArrayList<>();
  private Snapshot snapshot;
  private long commitIndex;

  /** Creates an empty disk. */
  Disk(Configuration initial) {
    this.initial = initial;
  }

  /**
   * Creates a disk with a log of commands.
   *
   * @param term the latest term that the node has seen
   * @param terms the term of each entry, one digit each
   * @param commitIndex the last index that the node knows to be committed
   */
  static Disk of(Configuration initial, long term, String terms, long commitIndex) {
    Disk disk = new Disk(initial);
    disk.hardState = new HardState(term, null);
    disk.commitIndex = commitIndex;
    for (int i = 0; i < terms.length(); i++) {
      int entryTerm = terms.charAt(i) - '0';
      String command = (char) ('a' + entryTerm - 1) + "=" + (i + 1);
      disk.entries.add(
          new Entry(entryTerm, i + 1, EntryType.COMMAND, command.getBytes(StandardCharsets.UTF_8)));
    }
    return disk;
  }

  List<Entry> entries() {
    return entries;
  }

  Entry entry(long index) {
    return entries.get((int) (index - start.index() - 1));
  }

  /** Returns whether the log or the snapshot has an entry. */
  boolean contains(Entry entry) {
    return entry.index() <= start.index()
        || (entry.index() <= start.index() + entries.size()
            && entry(entry.index()).term() == entry.term());
  }

  Configuration initial() {
    return initial;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  void write(Effects.Save save, Snapshot received) {
    if (save.hardState() != null) {
      hardState = save.hardState();
    }
    if (save.snapshot() != null) {
      snapshot = received;
      start = save.snapshot().last();
      entries.clear();
    }
    for (Entry entry : save.entries()) {
      int place = (int) (entry.index() - start.index() - 1);
      entries.subList(place, entries.size()).clear();
      entries.add(entry);
    }
    commitIndex = Math.max(commitIndex, save.commitIndex());
  }

  void write(Snapshot taken) {
    snapshot = taken;
  }

  /** Deletes the entries up to an index. */
  void compact(long index) {
    LogPosition last = entry(index).position();
    entries.subList(0, (int) (index - start.index())).clear();
    start = last;
  }

  RecoveredLog restore() {
    List<LogPosition> termStarts = new ArrayList<>();
    List<Entry> configurations = new ArrayList<>();
    long term = 0;
    for (Entry entry : entries) {
      if (entry.term() != term) {
        termStarts.add(entry.position());
        term = entry.term();
      }
      if (entry.type() == EntryType.CONFIGURATION) {
        configurations.add(entry);
      }
    }
    return new RecoveredLog(
        hardState,
        start,
        termStarts,
        start.index() + entries.size(),
        configurations,
        Math.max(commitIndex, snapshot == null ? 0 : snapshot.metadata().index()));
  }
}

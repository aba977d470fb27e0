package io.balsa.raft.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The logs that can be found after a crash: the acknowledged state, with any part of the later
 * changes.
 *
 * @param possible the log at the last fsync, and after each record or snapshot since
 * @param commitIndex the highest commit index passed to the log
 */
record ExpectedLog(List<Kept> possible, long commitIndex) {
  /** The expectation for an empty directory. */
  static final ExpectedLog NOTHING =
      new ExpectedLog(List.of(new Kept(HardState.INITIAL, List.of(), null, 0)), 0);

  /**
   * The log and the latest snapshot.
   *
   * @param hardState term and vote
   * @param log all entries from index 1 on, including compacted ones
   * @param snapshot the latest snapshot, or null
   * @param compacted the highest index up to which entries can be missing
   */
  record Kept(HardState hardState, List<Entry> log, SnapshotMetadata snapshot, long compacted) {
    /** The log restarts after a snapshot that it does not reach; else it stays. */
    Kept with(SnapshotMetadata latest) {
      if (contains(latest.last())) {
        return new Kept(hardState, log, latest, compacted);
      }
      long term = latest.last().term();
      HardState reached = hardState.term() < term ? new HardState(term, null) : hardState;
      return new Kept(reached, unknownUpTo(latest.last()), latest, latest.index());
    }

    Kept with(HardState newHardState) {
      return new Kept(newHardState, log, snapshot, compacted);
    }

    boolean contains(LogPosition position) {
      int at = (int) position.index() - 1;
      return at < log.size() && log.get(at).position().equals(position);
    }

    private static List<Entry> unknownUpTo(LogPosition last) {
      return Stream.iterate(1L, i -> i + 1)
          .limit(last.index())
          .map(i -> new Entry(last.term(), i, EntryType.NO_OP, new byte[0]))
          .toList();
    }

    Kept append(Entry entry) {
      List<Entry> longer = new ArrayList<>(log.subList(0, (int) entry.index() - 1));
      longer.add(entry);
      return new Kept(hardState, List.copyOf(longer), snapshot, compacted);
    }

    Kept compact(long index) {
      return new Kept(hardState, log, snapshot, Math.max(compacted, index));
    }

    boolean matches(RecoveredLog found, List<Entry> entries, SnapshotMetadata latest) {
      int start = (int) found.start().index();
      return sameAs(latest)
          && found.hardState().equals(hardState)
          && found.lastIndex() == log.size()
          && start <= compacted
          && (start == 0 || contains(found.start()))
          && log.subList(start, log.size()).equals(entries);
    }

    /** The size is known only when the snapshot is complete. */
    private boolean sameAs(SnapshotMetadata latest) {
      return (latest == null || snapshot == null)
          ? latest == snapshot
          : latest.id().equals(snapshot.id()) && latest.last().equals(snapshot.last());
    }

    @Override
    public String toString() {
      return hardState + " and " + log + " from at most " + compacted + " on, with " + snapshot;
    }
  }

  /** Checks a recovered log, and returns the expectation from now on, which is exactly this log. */
  ExpectedLog check(LogStore log) throws IOException {
    RecoveredLog found = log.recovered();
    long start = found.start().index();
    List<Entry> entries =
        found.lastIndex() == start
            ? List.of()
            : log.read(start + 1, found.lastIndex(), Long.MAX_VALUE);
    SnapshotMetadata latest = log.snapshots().latest();
    List<Kept> matching =
        possible.stream().filter(kept -> kept.matches(found, entries, latest)).toList();
    assertThat(matching)
        .as("%s with %s after %s with %s is one of %s", found, entries, start, latest, possible)
        .isNotEmpty();
    assertThat(found.commitIndex()).isBetween(latest == null ? 0 : latest.index(), commitIndex);
    if (latest != null) {
      try (InputStream image = log.snapshots().open(latest)) {
        assertThat(image.readAllBytes()).isEqualTo(SentSnapshot.image(latest.id()));
      }
    }
    return new ExpectedLog(List.of(matching.get(matching.size() - 1)), found.commitIndex());
  }

  private Kept last() {
    return possible.get(possible.size() - 1);
  }

  /** Term and vote, synced or not. */
  HardState hardState() {
    return last().hardState();
  }

  /** The entries, synced or not. */
  List<Entry> current() {
    return last().log();
  }

  /** The current entries that cannot be missing. */
  List<Entry> remaining() {
    return current().subList((int) last().compacted(), current().size());
  }

  /** The latest snapshot, or null. */
  SnapshotMetadata snapshot() {
    return last().snapshot();
  }

  boolean contains(LogPosition position) {
    return last().contains(position);
  }

  /** The durable entries. */
  List<Entry> synced() {
    return possible.get(0).log();
  }

  ExpectedLog sync() {
    return new ExpectedLog(List.of(last()), commitIndex);
  }

  /** Term and vote can be durable from now on. */
  ExpectedLog save(HardState hardState) {
    List<Kept> all = new ArrayList<>(possible);
    all.add(last().with(hardState));
    return new ExpectedLog(all, commitIndex);
  }

  /** Any first part of the batch can be durable from now on. */
  ExpectedLog append(List<Entry> batch, long commitHint) {
    List<Kept> all = new ArrayList<>(possible);
    for (Entry entry : batch) {
      all.add(all.get(all.size() - 1).append(entry));
    }
    return new ExpectedLog(all, Math.max(commitIndex, commitHint));
  }

  /** The snapshot can be the latest one from now on. */
  ExpectedLog attempt(SnapshotMetadata snapshot) {
    List<Kept> all = new ArrayList<>(possible);
    possible.forEach(kept -> all.add(kept.with(snapshot)));
    long committed = Math.max(commitIndex, snapshot.index());
    return new ExpectedLog(List.copyOf(all), committed);
  }

  /** The snapshot is the latest one. */
  ExpectedLog acknowledge(SnapshotMetadata snapshot) {
    List<Kept> all = possible.stream().filter(kept -> snapshot.equals(kept.snapshot())).toList();
    return new ExpectedLog(all, commitIndex);
  }

  /** Entries up to an index can be missing from now on. */
  ExpectedLog compact(long index) {
    List<Kept> all = possible.stream().map(kept -> kept.compact(index)).toList();
    return new ExpectedLog(all, commitIndex);
  }
}

package io.balsa.raft.internal.snapshot;

import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.store.LogStore;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Keeps each snapshot that a client has taken, so that the client can download it although the node
 * takes further snapshots.
 *
 * <ul>
 *   <li>A snapshot that the client does not read for {@link #KEPT_NANOS} is released, so that a
 *       client that has disappeared occupies no disk space.
 *   <li>At most {@link #MAX_KEPT} snapshots are kept. A further one replaces the one that was not
 *       read for the longest time, so that repeated snapshots do not interrupt a backup.
 * </ul>
 */
final class BackupSnapshots {
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);
  static final int MAX_KEPT = 2;

  private final LogStore log;
  private final Mailbox<SnapshotWorker.Task> worker;

  /** In the order of the last read. */
  private final SequencedMap<UUID, Long> keptUntil = new LinkedHashMap<>(4, 0.75f, true);

  BackupSnapshots(LogStore log, Mailbox<SnapshotWorker.Task> worker) {
    this.log = log;
    this.worker = worker;
  }

  /** A client has taken the latest snapshot. */
  void taken(UUID id, long nanoTime) {
    if (keptUntil.put(id, nanoTime + KEPT_NANOS) == null) {
      if (keptUntil.size() > MAX_KEPT) {
        keptUntil.pollFirstEntry();
      }
      update();
    }
  }

  /** A client reads a chunk of a snapshot. */
  void read(UUID id, long nanoTime) {
    keptUntil.replace(id, nanoTime + KEPT_NANOS);
  }

  void tick(long nanoTime) {
    if (keptUntil.values().removeIf(until -> nanoTime - until >= 0)) {
      update();
    }
  }

  private void update() {
    worker.put(new SnapshotWorker.Task.Keep(log, Set.copyOf(keptUntil.keySet())));
  }
}

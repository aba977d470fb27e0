package io.balsa.raft.internal.log;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.apply.ReplicatedStateMachine;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.monitor.DiskMonitor;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.settings.NodeSettings;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.status.NodeEvent.Kind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Writes saves to the storage. All saves that arrive during an fsync share the next one.
 *
 * <ul>
 *   <li>Saves are written in order, and reported when they are durable.
 *   <li>After a long fsync, many saves may wait. A poll writes at most {@link Limits#fsyncBytes} of
 *       them, so that each fsync ends soon and the leader sees that the disk works.
 *   <li>After a failure, nothing is written until the storage has been opened again and contains
 *       all acknowledged writes.
 *   <li>This thread also closes the storage, so that no other thread waits for the disk.
 * </ul>
 */
public final class LogWriter {

  /** A task for the log thread. */
  public sealed interface Task {
    /** Writes a save. */
    record Write(Effects.Save save) implements Task {}

    /** Removes entries that a snapshot covers. */
    record Compact(long index) implements Task {}

    /** Records that the state on disk is wrong. */
    record MarkDiverged(String problem) implements Task {}

    /** Records that the replica has halted, or removes that mark. */
    record MarkHalt(boolean isMarked) implements Task {}

    /** Asks the storage for its warning and the used space. */
    record Inspect() implements Task {}

    /** Opens the storage again. */
    record Reopen() implements Task {}
  }

  private final NodeSettings settings;
  private final EventRecorder events;
  private final Measurements measurements;
  private final DiskMonitor disk;
  private final long fsyncBytes;
  private final Mailbox<Task> tasks;
  private final Mailbox<LoopEvent> loop;
  private final Executor afterRound;
  private final Deque<Task> queue = new ArrayDeque<>();
  private LostWriteDetector lostWriteDetector;
  private LogStore store;
  private volatile boolean failed;
  private volatile boolean closing;

  public LogWriter(
      NodeSettings settings,
      EventRecorder events,
      Measurements measurements,
      DiskMonitor disk,
      LogStore store,
      Mailbox<Task> tasks,
      Mailbox<LoopEvent> loop,
      Executor afterRound) {
    this.settings = settings;
    this.events = events;
    this.measurements = measurements;
    this.disk = disk;
    fsyncBytes = settings.limits().fsyncBytes();
    this.store = store;
    lostWriteDetector = new LostWriteDetector(store.recovered());
    this.tasks = tasks;
    this.loop = loop;
    this.afterRound = afterRound;
  }

  public void poll() {
    boolean last = closing;
    try {
      work();
    } catch (Throwable e) {
      failed = true; // a save may be lost, and the log must have no gap
      throw e;
    } finally {
      if (last) {
        close();
      }
    }
  }

  private void work() {
    queue.addAll(tasks.take());
    if (closing) {
      queue.removeIf(task -> !(task instanceof Task.MarkDiverged));
    }
    List<Effects.Save> saves = new ArrayList<>();
    long bytes = 0;
    long compactionIndex = 0;
    String divergence = null;
    Task.MarkHalt halt = null;
    boolean inspects = false;
    while (bytes < fsyncBytes && !queue.isEmpty()) {
      switch (queue.remove()) {
        case Task.Write write -> {
          saves.add(write.save());
          bytes += Entry.size(write.save().entries());
        }
        case Task.Compact compact -> compactionIndex = compact.index();
        case Task.MarkDiverged mark -> divergence = mark.problem();
        case Task.MarkHalt mark -> halt = mark;
        case Task.Inspect _ -> inspects = true;
        case Task.Reopen _ -> {
          saves.clear(); // they were issued before the failure
          compactionIndex = 0;
          halt = null;
          reopen();
        }
      }
    }
    long startedAt = measurements.now();
    disk.beginWrite(); // also without a save, because a hanging disk blocks any access
    if (!failed && !saves.isEmpty()) {
      attempt(() -> write(saves));
    }
    if (divergence != null) {
      markDiverged(divergence);
    }
    if (!failed && halt != null) {
      boolean isMarked = halt.isMarked();
      attempt(() -> markHalt(isMarked));
    }
    if (!failed && compactionIndex > 0) {
      long last = compactionIndex;
      attempt(() -> store.compact(last));
    }
    if (!failed && inspects) {
      attempt(this::inspect);
    }
    if (saves.isEmpty()) {
      sync(saves, startedAt);
    } else { // all groups that share the log write before the fsync
      afterRound.execute(() -> sync(saves, startedAt));
    }
    if (!queue.isEmpty()) {
      tasks.wakeReader();
    }
  }

  /** Also looks for the latest snapshot, without which the node could not start again. */
  private void inspect() throws IOException {
    disk.inspect(store);
    SnapshotMetadata latest = store.snapshots().latest();
    if (latest == null) {
      return;
    }
    try {
      store.snapshots().read(latest.id(), Math.max(0, latest.bytes() - 1), 1);
    } catch (CorruptDataException e) {
      loop.put(new LoopEvent.SnapshotCorrupt(store, latest, e));
    } catch (IOException e) { // for example, no file descriptor is left; the log still works
      disk.setReadFailure(
          "the latest snapshot is unreadable, so the next start of this node can fail: " + e);
    }
  }

  private void markHalt(boolean isMarked) throws IOException {
    store.markHalt(isMarked);
    loop.put(new LoopEvent.HaltMarked(store));
  }

  private void markDiverged(String problem) {
    try {
      store.markDiverged(problem);
    } catch (Exception e) {
      events.error(
          Kind.STORAGE,
          problem.isEmpty()
              ? "could not remove the mark of an earlier divergence: " + e
              : "could not record that the state is wrong, so a restart would serve it: %s. %s"
                  .formatted(e, ReplicatedStateMachine.REBUILD),
          e);
    }
  }

  /** An operation of the store. */
  private interface Operation {
    void run() throws IOException;
  }

  /** After an exception, the storage is opened again. An error fails the node. */
  private void attempt(Operation operation) {
    try {
      operation.run();
    } catch (Exception e) {
      failed = true;
      loop.put(new LoopEvent.StorageFailed(store, e));
    } catch (Error e) {
      failed = true; // in a host, the fsync runs after the poll
      throw e;
    }
  }

  private void sync(List<Effects.Save> saves, long startedAt) {
    if (!failed && !saves.isEmpty()) {
      attempt(() -> {
        store.sync();
        long nanos = measurements.now() - startedAt;
        measurements.synced(nanos);
        disk.synced(nanos);
        lostWriteDetector.afterWrite(saves);
        loop.put(new LoopEvent.Persisted(store, saves.getLast().token()));
      });
    }
    disk.endWrite();
  }

  private void write(List<Effects.Save> saves) throws IOException {
    lostWriteDetector.beforeWrite(saves);
    List<Entry> entries = new ArrayList<>();
    long commitIndex = 0;
    for (Effects.Save save : saves) {
      if (save.hardState() != null) {
        entries = append(entries, commitIndex);
        store.saveHardState(save.hardState());
      }
      if (save.snapshot() != null) {
        entries = append(entries, commitIndex);
        store.snapshots().activate(save.snapshot());
        store.restartAfter(save.snapshot().last());
      }
      entries.addAll(save.entries());
      commitIndex = save.commitIndex();
    }
    append(entries, commitIndex);
  }

  /** Returns an empty list for the next entries, because the store may keep the given one. */
  private List<Entry> append(List<Entry> entries, long commitIndex) throws IOException {
    if (entries.isEmpty()) {
      return entries;
    }
    store.append(entries, commitIndex);
    return new ArrayList<>();
  }

  private void reopen() {
    try {
      store.close();
    } catch (IOException e) {
      events.info(Kind.STORAGE, "could not close the failed storage: " + e);
    }
    try {
      store = settings.storage().open(settings.group(), store.identity(), settings.environment());
      lostWriteDetector.check(store.recovered());
      lostWriteDetector = new LostWriteDetector(store.recovered());
      failed = false;
      loop.put(new LoopEvent.StorageOpened(store));
    } catch (Exception e) {
      failed = true;
      loop.put(new LoopEvent.ReopenFailed(e));
    }
  }

  /**
   * Makes the next poll the last one. It closes the storage, and does not wait for the disk: saves
   * still queued then were never acknowledged.
   */
  public void end() {
    closing = true;
  }

  private void close() {
    NodeStorage storage = settings.storage();
    try (storage) {
      store.close();
    } catch (IOException e) {
      events.warn(Kind.STORAGE, "could not close the storage: " + e);
    }
  }
}

package io.balsa.raft.internal.apply;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.protocol.Succession;
import io.balsa.raft.internal.settings.NodeSettings;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.support.ThreadState;
import io.balsa.raft.internal.support.Throwables;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.status.NodeEvent.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.slf4j.event.Level;

/**
 * Completes {@code balsa recover} when the recovered node starts, so that the new cluster repeats
 * no index or term of the lost nodes.
 *
 * <p>Fencing tokens and the versions of map entries are log indexes, and the lost nodes may have
 * handed out higher ones than the survivor has seen. A log can skip indexes only at a snapshot, and
 * the tool cannot take one, because it has no state machine. So the node applies its whole log, and
 * stores the state as a snapshot at the position at which a restore would begin. All entries count
 * as committed, because the node is the only member.
 *
 * <p>Publishing that snapshot is the only change of the directory: when the store is opened again,
 * it drops a log that does not reach its snapshot. After an earlier crash or failure, the next
 * start repeats everything. This class runs on the thread that starts the node, before the node's
 * own threads, so the node never serves at a low index.
 */
@NullMarked
public final class RecoveryCompletion {
  /** Writes a captured state durably, and closes it. */
  public interface Publisher {
    SnapshotMetadata publish(SnapshotMetadata plan, SnapshotWriter image) throws IOException;
  }

  private final LogStore store;
  private final NodeSettings settings;
  private final EventRecorder events;
  private final Applier applier;
  private final ReplicatedStateMachine state;

  public RecoveryCompletion(
      LogStore store, NodeSettings settings, EventRecorder events, Applier applier) {
    this.store = store;
    this.settings = settings;
    this.events = events;
    this.applier = applier;
    state = applier.state;
  }

  /**
   * Returns whether the latest configuration is that of a recovery of this node, and no snapshot
   * covers it. Only a recovery changes the cluster id within a log. Its report is no evidence,
   * because a crash of the tool can lose it.
   */
  public boolean isDue() {
    SnapshotMetadata snapshot = store.snapshots().latest();
    Configuration previous = null;
    Configuration latest = snapshot == null ? null : snapshot.configuration();
    for (Entry entry : store.recovered().configurations()) {
      if (snapshot == null || entry.index() > snapshot.index()) {
        previous = latest;
        latest = Configuration.fromBytes(entry.data());
      }
    }
    if (previous == null || latest == null) {
      return false;
    }
    Member self = latest.member(settings.id());
    return !Objects.equals(previous.clusterId(), latest.clusterId())
        && latest.members().size() == 1
        && self != null
        && store.identity().incarnation().equals(self.incarnation());
  }

  /**
   * Applies the log, and publishes the snapshot. The caller must then open the store again.
   *
   * @throws IOException if the storage or the state machine fails; the log is unchanged then
   */
  public void run(Publisher publisher) throws IOException {
    String divergence = store.divergence();
    if (!divergence.isEmpty() && state.appliedIndexAtStartup() > 0) {
      throw failure(divergence, new IOException("the on-disk state is marked as diverged"));
    }
    events.logWithoutEvent(Level.INFO, "completing the recovery; the start waits for a snapshot");
    ThreadState caller = ThreadState.ofCurrentThread();
    Thread.currentThread().setContextClassLoader(settings.applicationLoader());
    try {
      ThreadState clean = ThreadState.ofCurrentThread();
      replay(clean);
      publish(publisher, clean);
    } catch (CorruptDataException e) {
      throw e;
    } catch (SuspendedException e) {
      caller.restore(); // an interrupt flag would close the file
      if (e.needsMark) {
        store.markDiverged(e.health().problem());
      }
      throw failure(e.health().problem(), e);
    } catch (Throwable e) {
      Throwables.rethrowIfFatal(e);
      throw failure(e + applier.adviceToSkip(), e);
    } finally {
      caller.restore();
    }
  }

  private StorageException failure(String problem, Throwable cause) {
    return new StorageException(
        "node %s could not apply its log and take a snapshot after `balsa recover`: %s"
            .formatted(settings.id(), problem),
        cause);
  }

  private void replay(ThreadState clean) throws IOException {
    SnapshotMetadata snapshot = store.snapshots().latest();
    if (snapshot != null) {
      try (InputStream image = store.snapshots().open(snapshot)) {
        state.restore(snapshot, image);
      }
    }
    long last = store.recovered().lastIndex();
    long next = snapshot == null ? 1 : snapshot.index() + 1;
    if (!state.isOnDisk()) {
      Skip.findAll(store, next, settings.limits().batchBytes()).forEach(state.skips::add);
    }
    long batchEnd = Math.max(0, state.appliedIndexAtStartup());
    while (next <= last) {
      clean.restore();
      for (Entry entry : store.read(next, last, settings.limits().batchBytes())) {
        apply(entry);
        clean.restore();
        next++;
      }
      if (state.lastCallIndex() > batchEnd) {
        batchEnd = state.lastCallIndex();
        state.batchApplied(batchEnd);
      }
    }
  }

  private void apply(Entry entry) {
    if (entry.type() == EntryType.NO_OP && entry.data().length > 0) {
      // The tool's report, which is about to leave the log.
      String report = new String(entry.data(), StandardCharsets.UTF_8);
      events.info(Kind.START, String.join("; ", report.lines().toList()));
    }
    try {
      state.apply(entry);
    } catch (NotExecutedException e) {
      if (entry.type() != EntryType.COMMAND || state.failedCall() != null) {
        throw e;
      }
    }
  }

  private void publish(Publisher publisher, ThreadState clean) throws IOException {
    List<Entry> configurations = store.recovered().configurations();
    Configuration members = Configuration.fromBytes(configurations.getLast().data());
    LogPosition first =
        Succession.firstPosition(store.recovered().last(), settings.environment().wallClock());
    RandomGenerator random = settings.environment().random();
    UUID id = new UUID(random.nextLong(), random.nextLong());
    SnapshotMetadata plan = new SnapshotMetadata(id, first, first.index(), members, 0);
    // Before the first command, only an image tells existing on-disk data from a lost state.
    boolean withImage = !state.isOnDisk() || !state.hasCommands();
    SnapshotWriter image = state.capture(withImage);
    clean.restore();
    applier.continueAfter(publisher.publish(plan, image), withImage);
  }
}

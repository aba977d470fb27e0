package io.balsa.raft.testkit.invariant;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.internal.store.StorageUsage;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A storage that reports its operations: {@link Observation.Started}, {@link Observation.Written},
 * {@link Observation.HardStateSaved}, {@link Observation.Synced} and {@link Observation.Stopped}.
 *
 * <ul>
 *   <li>The storage reports a write before the write begins, and reports data as durable only after
 *       the fsync. Therefore, the reports are correct even if an operation fails.
 *   <li>The storage reports only operations on the log that was opened last.
 * </ul>
 */
public final class WatchedStorage implements NodeStorage {
  private static final long BATCH_BYTES = 1 << 20;

  private final NodeStorage storage;
  private final Consumer<Observation> observer;
  private volatile @Nullable WatchedLog open;
  private @Nullable UUID incarnation;

  /**
   * Creates a storage that reports its operations.
   *
   * @param storage the storage that keeps the log
   * @param observer receives the reports, on the thread that calls the storage
   */
  public WatchedStorage(NodeStorage storage, Consumer<Observation> observer) {
    this.storage = storage;
    this.observer = observer;
  }

  @Override
  public LogStore open(String group, Identity identity, Environment environment)
      throws IOException {
    LogStore store = storage.open(group, identity, environment);
    RecoveredLog found = store.recovered();
    NodeId node = store.identity().nodeId();
    List<Entry> log = readAll(store, found.start().index() + 1, found.lastIndex());
    WatchedLog watched = new WatchedLog(node, store);
    open = watched;
    incarnation = store.identity().incarnation();
    observer.accept(
        new Observation.Started(
            node,
            found.hardState(),
            store.snapshots().latest(),
            found.start(),
            log,
            found.commitIndex()));
    return watched;
  }

  /** Returns the incarnation of the node, or null before its log is open. */
  public @Nullable UUID incarnation() {
    return incarnation;
  }

  private static List<Entry> readAll(LogStore store, long firstIndex, long lastIndex)
      throws IOException {
    try {
      List<Entry> log = new ArrayList<>();
      while (firstIndex + log.size() <= lastIndex) {
        log.addAll(store.read(firstIndex + log.size(), lastIndex, BATCH_BYTES));
      }
      return log;
    } catch (IOException | RuntimeException e) {
      closeAfter(e, store);
      throw e;
    }
  }

  private static void closeAfter(Exception failure, LogStore store) {
    try {
      store.close();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  @Override
  public void close() throws IOException {
    WatchedLog last = open;
    try {
      storage.close();
    } finally {
      if (last != null) {
        last.tellStopped();
      }
    }
  }

  /** Reports snapshots that are durable, and those about to replace the log. */
  private static final class WatchedSnapshots implements SnapshotStore {
    private final SnapshotStore snapshots;
    private final WatchedLog log;

    WatchedSnapshots(SnapshotStore snapshots, WatchedLog log) {
      this.snapshots = snapshots;
      this.log = log;
    }

    @Override
    public @Nullable SnapshotMetadata latest() {
      return snapshots.latest();
    }

    @Override
    public Writer create(
        UUID id, LogPosition last, long configurationIndex, Configuration configuration)
        throws IOException {
      return new WatchedWriter(snapshots.create(id, last, configurationIndex, configuration), log);
    }

    @Override
    public Receiver receive(SnapshotMetadata snapshot) throws IOException {
      return snapshots.receive(snapshot);
    }

    @Override
    public void activate(SnapshotMetadata snapshot) throws IOException {
      log.tell(new Observation.Restarting(log.node, snapshot));
      snapshots.activate(snapshot);
    }

    @Override
    public @Nullable InputStream open(SnapshotMetadata snapshot) throws IOException {
      return snapshots.open(snapshot);
    }

    @Override
    public byte @Nullable [] read(UUID id, long offset, int maxBytes) throws IOException {
      return snapshots.read(id, offset, maxBytes);
    }

    @Override
    public void keep(Set<UUID> ids) throws IOException {
      snapshots.keep(ids);
    }
  }

  private static final class WatchedWriter extends SnapshotStore.Writer {
    private final SnapshotStore.Writer image;
    private final WatchedLog log;

    WatchedWriter(SnapshotStore.Writer image, WatchedLog log) {
      this.image = image;
      this.log = log;
    }

    @Override
    public void write(int b) throws IOException {
      image.write(b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      image.write(bytes, offset, length);
    }

    @Override
    public SnapshotMetadata publish() throws IOException {
      SnapshotMetadata snapshot = image.publish();
      log.tell(new Observation.SnapshotSaved(log.node, snapshot));
      return snapshot;
    }

    @Override
    public void close() throws IOException {
      image.close();
    }
  }

  private final class WatchedLog implements LogStore {
    private final NodeId node;
    private final LogStore store;
    private final List<HardState> unsynced = new ArrayList<>();

    WatchedLog(NodeId node, LogStore store) {
      this.node = node;
      this.store = store;
    }

    private void tell(Observation observation) {
      if (open == this) {
        observer.accept(observation);
      }
    }

    private void tellStopped() {
      tell(new Observation.Stopped(node));
      if (open == this) {
        open = null;
      }
    }

    @Override
    public Identity identity() {
      return store.identity();
    }

    @Override
    public String location() {
      return store.location();
    }

    @Override
    public RecoveredLog recovered() {
      return store.recovered();
    }

    @Override
    public void append(List<Entry> entries, long commitIndex) throws IOException {
      if (!entries.isEmpty()) {
        tell(new Observation.Written(node, entries));
      }
      store.append(entries, commitIndex);
    }

    @Override
    public void saveHardState(HardState hardState) throws IOException {
      store.saveHardState(hardState);
      unsynced.add(hardState);
    }

    private void tellHardStates() {
      unsynced.forEach(hardState -> tell(new Observation.HardStateSaved(node, hardState)));
      unsynced.clear();
    }

    @Override
    public void sync() throws IOException {
      store.sync();
      tellHardStates();
      tell(new Observation.Synced(node));
    }

    @Override
    public void compact(long index) throws IOException {
      store.compact(index);
    }

    @Override
    public void restartAfter(LogPosition position) throws IOException {
      store.restartAfter(position);
      tellHardStates();
      tell(new Observation.Restarted(node, requireNonNull(store.snapshots().latest())));
    }

    @Override
    public void markDiverged(String problem) throws IOException {
      store.markDiverged(problem);
    }

    @Override
    public void markHalt(boolean isMarked) throws IOException {
      store.markHalt(isMarked);
    }

    @Override
    public boolean hasHaltMark() throws IOException {
      return store.hasHaltMark();
    }

    @Override
    public String divergence() throws IOException {
      return store.divergence();
    }

    @Override
    public SnapshotStore snapshots() {
      return new WatchedSnapshots(store.snapshots(), this);
    }

    @Override
    public List<Entry> read(long firstIndex, long lastIndex, long maxBytes) throws IOException {
      return store.read(firstIndex, lastIndex, maxBytes);
    }

    @Override
    public boolean hasFailed() {
      return store.hasFailed();
    }

    @Override
    public String warning() {
      return store.warning();
    }

    @Override
    public StorageUsage usage() throws IOException {
      return store.usage();
    }

    @Override
    public void close() throws IOException {
      try {
        store.close();
      } finally {
        tellStopped();
      }
    }
  }
}

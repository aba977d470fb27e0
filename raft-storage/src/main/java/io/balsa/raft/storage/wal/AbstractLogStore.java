package io.balsa.raft.storage.wal;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.snapshot.FileSnapshots;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The part of a group's store that does not depend on where its log is: the snapshots, and the file
 * that marks the replica as diverged. A subclass adds the log. Thread-safe.
 *
 * <p>After a failed write to the log, the stores of all groups fail. A corrupt entry or the failure
 * of a snapshot affects its group only.
 */
public abstract class AbstractLogStore implements LogStore {
  public static final String DIVERGED = "diverged";

  public final FileSnapshots snapshots;

  /** Exists if the state of the node differs from that of the majority. */
  private final Path diverged;

  /** Exists while the members may skip a command that has thrown on this node. */
  private final Path halted;

  private final String location;
  private final Identity identity;
  private final Closeable onClose;

  public AbstractLogStore(
      DataDirectory directory,
      int number,
      String name,
      Identity identity,
      Environment environment,
      Closeable onClose)
      throws IOException {
    this.diverged = directory.group(number).resolve(DIVERGED);
    this.halted = directory.group(number).resolve("halted");
    this.location = directory.path().toString();
    this.identity = identity;
    this.onClose = onClose;
    snapshots = new FileSnapshots(directory.snapshots(number), name, environment::wallClock);
    snapshots.sync();
  }

  @Override
  public final Identity identity() {
    return identity;
  }

  @Override
  public final String location() {
    return location;
  }

  @Override
  public final SnapshotStore snapshots() {
    return snapshots;
  }

  public final long snapshotIndex() {
    SnapshotMetadata latest = snapshots.latest();
    return latest == null ? 0 : latest.index();
  }

  public final void checkIsLatestSnapshot(LogPosition position) {
    SnapshotMetadata latest = snapshots.latest();
    if (latest == null || !latest.last().equals(position)) {
      throw new IllegalArgumentException(
          position + " is not the position of the latest snapshot, " + latest);
    }
  }

  @Override
  public final void markDiverged(String problem) throws IOException {
    mark(diverged, problem);
  }

  private static void mark(Path file, String text) throws IOException {
    if (text.isEmpty()) {
      Files.deleteIfExists(file);
      FileIo.syncDirectory(file.getParent());
      return;
    }
    FileIo.createInExisting(file.getParent());
    FileIo.createDurably(file.getParent());
    FileIo.replace(file, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public final void markHalt(boolean isMarked) throws IOException {
    mark(halted, isMarked ? "a command has thrown an exception\n" : "");
  }

  @Override
  public final boolean hasHaltMark() throws IOException {
    return FileIo.exists(halted);
  }

  @Override
  public final String divergence() throws IOException {
    return FileIo.exists(diverged) ? Files.readString(diverged) : "";
  }

  public final boolean isClosed() {
    return !snapshots.isOpen();
  }

  @Override
  public final void close() throws IOException {
    if (!isClosed()) {
      try (onClose) {
        snapshots.close();
      }
    }
  }
}

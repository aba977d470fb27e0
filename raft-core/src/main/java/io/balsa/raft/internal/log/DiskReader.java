package io.balsa.raft.internal.log;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.monitor.DiskMonitor;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.internal.support.Throwables;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.status.NodeEvent.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Reads entries that are no longer in the cache, and snapshots, so that the event loop never reads
 * from disk.
 *
 * <ul>
 *   <li>The receiver of a snapshot verifies it when it is complete. A peer that requests the first
 *       chunk again may have found it corrupt, so the snapshot is verified here. A truncated
 *       snapshot is corrupt, too.
 *   <li>A peer may also repeat its request because of a timeout. Therefore, only the last request
 *       of each peer counts, and the result of a verification is reused for a while. Otherwise,
 *       repeated verifications would delay the reads of entries.
 * </ul>
 */
public final class DiskReader {

  /** A task for the read thread. */
  public sealed interface Task {}

  /**
   * Reads entries.
   *
   * @param log the log
   * @param first the first index
   * @param last the last index
   * @param replication the message that needs the entries, or null if the state machine needs them
   */
  public record Read(LogStore log, long first, long last, Effects.Replication replication)
      implements Task {}

  /**
   * Reads a chunk of a snapshot.
   *
   * @param log the log with the snapshots
   * @param receiver the id of a peer, or the name of a client
   * @param request its request
   * @param result completes with the chunk
   */
  public record Chunk(
      LogStore log,
      Object receiver,
      Packet.SnapshotRequest request,
      CompletableFuture<Packet.SnapshotChunk> result)
      implements Task {
    boolean isForPeer() {
      return receiver instanceof NodeId;
    }
  }

  /** A result is reused for this many times the duration of the verification. */
  private static final long REUSE_FACTOR = 10;

  /** The result of a verification, with the corruption that it found, or null. */
  private record Verification(UUID snapshot, CorruptDataException corruption, long until) {}

  private final EventRecorder events;
  private final DiskMonitor disk;
  private final Mailbox<Task> tasks;
  private final Mailbox<LoopEvent> loop;
  private final Limits limits;
  private final LongSupplier nanoTime;

  /** For each peer, the snapshot whose first chunk it requested last. */
  private final Map<Object, UUID> firstChunks = new HashMap<>();

  /** The latest snapshot that a client has read to its end, or null. */
  private UUID backedUp;

  /** The latest verification, or null. */
  private Verification verification;

  public DiskReader(
      EventRecorder events,
      DiskMonitor disk,
      Mailbox<Task> tasks,
      Mailbox<LoopEvent> loop,
      Limits limits,
      LongSupplier nanoTime) {
    this.events = events;
    this.disk = disk;
    this.tasks = tasks;
    this.loop = loop;
    this.limits = limits;
    this.nanoTime = nanoTime;
  }

  public void poll() {
    List<Task> taken = tasks.take();
    Map<Object, Chunk> lastOf = new HashMap<>();
    for (Task task : taken) {
      if (task instanceof Chunk chunk) {
        lastOf.put(chunk.receiver, chunk);
      }
    }
    for (Task task : taken) {
      switch (task) {
        case Read entries -> {
          disk.beginRead();
          loop.put(read(entries));
        }
        case Chunk chunk when chunk == lastOf.get(chunk.receiver) || !chunk.isForPeer() ->
            readChunk(chunk);
        case Chunk _ -> {} // the peer has asked for another one since
      }
      disk.endRead();
    }
  }

  /** A peer without a response repeats its request, or the leader offers it another snapshot. */
  private void readChunk(Chunk task) {
    try {
      Packet.SnapshotChunk chunk = read(task);
      if (chunk != null) {
        task.result.complete(chunk);
        if (!task.isForPeer()) {
          verifyAfterRepeatedBackup(task.log, chunk);
        }
      } else {
        task.result.completeExceptionally(
            new NotExecutedException(
                "the node no longer has this snapshot: start the backup again. A node keeps a snapshot"
                    + " only for a few clients, while they read it, and not across a restart"));
      }
    } catch (Exception e) {
      events.warn(Kind.SNAPSHOT, "could not read a snapshot for " + task.receiver + ": " + e);
      if (!(e instanceof CorruptDataException)) { // a new snapshot follows
        disk.setReadFailure("other nodes and backups cannot load the snapshot of this node: " + e);
      }
      task.result.completeExceptionally(
          new NotExecutedException("could not read the snapshot: " + Throwables.message(e)));
    }
  }

  /** Returns null if the store no longer has the snapshot. */
  private Packet.SnapshotChunk read(Chunk task) throws IOException {
    SnapshotStore store = task.log.snapshots();
    SnapshotMetadata latest = store.latest();
    UUID id = task.request.id();
    long offset = task.request.offset();
    boolean isLatest = latest != null && id.equals(latest.id());
    disk.beginRead();
    try {
      if (isLatest && offset == 0 && task.isForPeer() && isRepeated(task)) {
        verify(store, latest);
      }
      byte[] bytes = store.read(id, offset, limits.snapshotChunkBytes());
      disk.setReadFailure("");
      return bytes == null
          ? null
          : new Packet.SnapshotChunk(id, offset, Packet.SnapshotChunk.checksumOf(bytes), bytes);
    } catch (CorruptDataException e) {
      if (isLatest) {
        loop.put(new LoopEvent.SnapshotCorrupt(task.log, latest, e));
      }
      throw e;
    }
  }

  /** The first backup may have failed. A verification before the end could exceed its timeout. */
  private void verifyAfterRepeatedBackup(LogStore log, Packet.SnapshotChunk chunk)
      throws IOException {
    SnapshotMetadata latest = log.snapshots().latest();
    if (latest == null
        || !latest.id().equals(chunk.id())
        || chunk.offset() + chunk.bytes().length < latest.bytes()) {
      return;
    }
    try {
      if (chunk.id().equals(backedUp)) {
        verify(log.snapshots(), latest);
      }
      backedUp = chunk.id();
    } catch (CorruptDataException e) {
      loop.put(new LoopEvent.SnapshotCorrupt(log, latest, e));
    }
  }

  private boolean isRepeated(Chunk task) {
    UUID before = firstChunks.put(task.receiver, task.request.id());
    return task.request.id().equals(before);
  }

  private void verify(SnapshotStore store, SnapshotMetadata snapshot) throws IOException {
    long begin = nanoTime.getAsLong();
    boolean isRecent =
        verification != null
            && verification.snapshot.equals(snapshot.id())
            && begin - verification.until < 0;
    if (!isRecent) {
      CorruptDataException corruption = findCorruption(store, snapshot);
      long end = nanoTime.getAsLong();
      verification =
          new Verification(snapshot.id(), corruption, end + REUSE_FACTOR * (end - begin));
    }
    if (verification.corruption != null) {
      throw verification.corruption;
    }
  }

  private CorruptDataException findCorruption(SnapshotStore store, SnapshotMetadata snapshot)
      throws IOException {
    try (InputStream image = store.open(snapshot)) {
      byte[] block = new byte[1 << 16];
      do {
        disk.beginRead(); // for each block, because a verification takes long
      } while (image != null && image.read(block) >= 0);
      return null;
    } catch (CorruptDataException e) {
      return e;
    }
  }

  private LoopEvent read(Read task) {
    try {
      return result(task, task.log.read(task.first, task.last, limits.batchBytes()));
    } catch (IndexOutOfBoundsException e) {
      if (task.replication == null) {
        return new LoopEvent.NotInLog(task.log, task.first, e);
      }
      // This node has lost its leadership meanwhile, and the new leader truncated the log.
      return result(task, List.of());
    } catch (Exception e) {
      return new LoopEvent.StorageFailed(task.log, e);
    }
  }

  private static LoopEvent result(Read task, List<Entry> entries) {
    return task.replication == null
        ? new LoopEvent.ReadForApply(task.log, entries)
        : new LoopEvent.ReadForPeer(task.log, task.replication, entries);
  }
}

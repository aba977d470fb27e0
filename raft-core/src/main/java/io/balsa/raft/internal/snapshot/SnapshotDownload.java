package io.balsa.raft.internal.snapshot;

import io.balsa.raft.core.Effects;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.value.NodeStatusRecord.DownloadProgressRecord;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.status.NodeEvent.Kind;
import io.balsa.raft.status.NodeStatus;

/**
 * Receives a snapshot in chunks, from the leader or from another follower.
 *
 * <ul>
 *   <li>The next chunk is requested when the previous one is on its way to the disk. This limits
 *       the memory, and a slow disk slows the sender down.
 *   <li>The algorithm requests the snapshot repeatedly. Therefore, the download resumes after a
 *       lost packet or a restart.
 *   <li>Another snapshot replaces the current snapshot only after the disk has finished its task.
 * </ul>
 */
public final class SnapshotDownload {
  private static final long UNKNOWN = -1;

  /** The pause after a failure, in election timeouts. */
  private static final long PAUSE = 3;

  /** The number of failures after which the leader no longer waits for a new voter. */
  private static final int ATTEMPTS = 3;

  /**
   * The maximum timeout for a chunk, in election timeouts. The leader keeps the snapshot for
   * longer.
   */
  private static final long MAX_TIMEOUT = 8;

  /** The time without progress that is a problem, in election timeouts. */
  private static final long STALL = 10;

  private final LogStore log;
  private final SnapshotContext context;
  private final EventRecorder events;
  private final int minTimeout;
  private Effects.Fetch current;

  /** The present leader, which passes the requests on to the node that has the snapshot. */
  private NodeId leader;

  /** The node that has sent the last chunk. */
  private NodeId sender;

  private boolean complete;

  /** The offset of the next chunk. It is unknown while the disk is busy. */
  private long nextOffset = UNKNOWN;

  private long received;
  private long progressedAt;
  private long requestedAt;

  /** Whether the link has lost the latest request, or refused it because of other groups. */
  private boolean isUnsent;

  private long timeout;
  private long retryAt;
  private int failures;

  private String problem = "";

  /** The latest tick at which a chunk was stored, or none was needed. */
  private long grewAt;

  private String stall = "";

  /** The index of the latest snapshot whose download has begun. */
  private long neededIndex;

  /**
   * A chunk is requested again after {@code minTimeout} ticks, or after twice the time of the
   * previous chunk. The time doubles with each repetition, because the link may be slow.
   */
  public SnapshotDownload(LogStore log, SnapshotContext context, int minTimeout) {
    this.log = log;
    this.context = context;
    events = context.events();
    this.minTimeout = minTimeout;
    timeout = minTimeout;
  }

  /** Called when the algorithm needs a snapshot. Returns true if the snapshot is complete. */
  public boolean fetch(Effects.Fetch fetch, long now) {
    if (now < retryAt) {
      return false;
    }
    leader = fetch.from();
    boolean same = isCurrent(fetch.snapshot());
    if (!same && isDiskBusy()) {
      return false;
    }
    if (!same && continuesFromFormerLeader(fetch.from(), now)) {
      repeatOverdueRequest(now);
      return false;
    }
    if (current == null) {
      grewAt = now;
    }
    current = fetch;
    if (!same) {
      begin();
    } else {
      repeatOverdueRequest(now);
    }
    return complete;
  }

  /**
   * Returns whether to complete the current download although another leader offers its own
   * snapshot. Both snapshots are committed, and a new download would start from zero.
   */
  private boolean continuesFromFormerLeader(NodeId leader, long now) {
    return current != null
        && !complete
        && received > 0
        && !current.from().equals(leader)
        && now - progressedAt < MAX_TIMEOUT * minTimeout;
  }

  /** The request or its chunk may be lost, so the leader's next offer repeats the request. */
  public void onDisconnected(NodeId peer) {
    if (peer.equals(leader) || peer.equals(sender)) {
      isUnsent = true;
      timeout = minTimeout;
    }
  }

  private void repeatOverdueRequest(long now) {
    if (nextOffset != UNKNOWN && isUnsent) {
      request(now);
    } else if (nextOffset != UNKNOWN && now - requestedAt >= timeout) {
      // The chunk may be delayed, and a repeated one queues behind it.
      setTimeout(2 * timeout);
      request(now);
    }
  }

  /**
   * A complete snapshot may be in verification, which takes minutes for a large one. It must not be
   * in vain.
   */
  private boolean isDiskBusy() {
    return current != null && nextOffset == UNKNOWN && !complete;
  }

  private void begin() {
    SnapshotMetadata snapshot = current.snapshot();
    if (problem.isEmpty()) {
      events.info(
          Kind.SNAPSHOT,
          "downloading snapshot %s with %d bytes".formatted(snapshot.last(), snapshot.bytes()));
    }
    neededIndex = snapshot.index();
    sender = leader;
    complete = false;
    nextOffset = UNKNOWN;
    received = 0;
    timeout = minTimeout;
    context.snapshots().put(new SnapshotWorker.Task.Receive(log, snapshot));
  }

  private void setTimeout(long ticks) {
    timeout = Math.clamp(ticks, minTimeout, MAX_TIMEOUT * minTimeout);
  }

  public void onChunkWanted(LoopEvent.ChunkWanted event, long now) {
    if (isCurrent(event.snapshot())) {
      if (received > 0) {
        setTimeout(2 * (now - progressedAt)); // since the first request for the chunk
      }
      if (event.offset() > received) {
        grewAt = now;
      }
      nextOffset = event.offset();
      received = event.offset();
      progressedAt = now;
      request(now);
    }
  }

  private boolean isCurrent(SnapshotMetadata snapshot) {
    return current != null && current.snapshot().id().equals(snapshot.id());
  }

  private void request(long now) {
    requestedAt = now;
    SnapshotMetadata snapshot = current.snapshot();
    long bytes =
        Math.min(snapshot.bytes() - nextOffset, context.settings().limits().snapshotChunkBytes());
    Packet.SnapshotRequest request = new Packet.SnapshotRequest(snapshot.id(), nextOffset);
    isUnsent = !context.link().requestChunk(leader, request, bytes);
  }

  public void onChunk(NodeId from, Packet.SnapshotChunk chunk) {
    if (current == null
        || !chunk.id().equals(current.snapshot().id())
        || chunk.offset() != nextOffset
        || chunk.bytes().length == 0) {
      return; // late, or a duplicate
    }
    sender = from;
    if (!chunk.isIntact()) {
      events.warn(
          Kind.SNAPSHOT,
          "received a corrupt chunk of snapshot %s from node %s"
              .formatted(current.snapshot().last(), from));
      return;
    }
    context
        .snapshots()
        .put(new SnapshotWorker.Task.Chunk(log, current.snapshot(), nextOffset, chunk.bytes()));
    nextOffset = UNKNOWN;
  }

  /** Returns whether this snapshot is the current one. */
  public boolean onReceived(SnapshotMetadata snapshot) {
    boolean isCurrent = isCurrent(snapshot);
    if (isCurrent) {
      complete = true;
      events.info(
          Kind.SNAPSHOT, "received snapshot %s from node %s".formatted(snapshot.last(), sender));
    }
    return isCurrent;
  }

  /** The download begins again after a pause, because the disk may be full. */
  public void onFailed(Throwable cause, long now) {
    String text = "could not download a snapshot; trying again: " + cause;
    if (problem.isEmpty()) { // the cause can name another file each time
      events.warn(Kind.SNAPSHOT, text);
    }
    problem = text;
    failures++;
    retryAt = now + PAUSE * minTimeout;
    current = null;
    complete = false;
  }

  /** The download ends when the log has reached the index of the snapshot. */
  public void advanceCommitIndex(long index) {
    if (current != null && index >= current.snapshot().index()) {
      current = null;
      complete = false;
    }
    if (index >= neededIndex) {
      problem = "";
      failures = 0;
    }
  }

  /** Returns true once for each series of failures, because the next attempt may succeed. */
  public boolean takeFailures() {
    boolean areMany = failures >= ATTEMPTS;
    if (areMany) {
      failures = 0;
    }
    return areMany;
  }

  /** Looks for a download that does not grow. Called periodically. */
  public void tick(long now, boolean isJoining) {
    if (complete) {
      grewAt = now;
    }
    boolean isStalled = current != null && now - grewAt >= STALL * minTimeout;
    String found = isStalled ? describeStall(isJoining) : "";
    if (stall.isEmpty() && !found.isEmpty()) {
      events.warn(Kind.SNAPSHOT, found);
    }
    stall = found;
  }

  private String describeStall(boolean isJoining) {
    return "the download of a snapshot has not grown for %s election timeouts: %s%s"
        .formatted(
            STALL,
            causeOfStall(),
            isJoining ? ". If the change that adds this node has failed, repeat it" : "");
  }

  private String causeOfStall() {
    if (isDiskBusy()) {
      return "this node still writes or verifies the file, or takes a snapshot of its own."
          + " Check its disk, and whether its SnapshotWriter blocks";
    } else if (isUnsent) {
      return "the leader is not reached, or other groups of a host download first";
    }
    return "node " + sender + " sends no chunk. See its status, and check the network";
  }

  /** Returns why this node lacks a snapshot that it needs, or an empty string. */
  public String problem() {
    return stall.isEmpty() ? problem : stall;
  }

  /** Returns the progress, or null if there is no download. */
  public NodeStatus.DownloadProgress status() {
    if (current == null) {
      return null;
    }
    SnapshotMetadata snapshot = current.snapshot();
    long bytes = complete ? snapshot.bytes() : received;
    return new DownloadProgressRecord(sender, snapshot.index(), bytes, snapshot.bytes());
  }
}

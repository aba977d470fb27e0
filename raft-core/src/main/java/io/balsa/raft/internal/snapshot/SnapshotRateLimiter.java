package io.balsa.raft.internal.snapshot;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.log.DiskReader;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the rate at which this node sends snapshots, so that commands keep a part of the network.
 * Followers and clients share the limit. A chunk that exceeds it waits for a later tick. The
 * receivers take turns, so that a client with many requests delays the others by one chunk only.
 */
public final class SnapshotRateLimiter {
  /** About half of a network with 1 Gbit/s. */
  private static final long DEFAULT_RATE = 64 << 20;

  /** With a lower rate, a chunk would take longer than its receiver waits. */
  private static final long MIN_RATE = 1 << 20;

  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /** Chunks are read ahead of the rate for this time, because a tick is long. */
  private static final long AHEAD = SECOND / 10;

  private final Mailbox<DiskReader.Task> reader;
  private final long chunkBytes;
  private final LongSupplier nanoTime;

  /** By receiver, the chunks that it has requested. The next receiver is the first one. */
  private final Map<Object, Queue<DiskReader.Chunk>> waiting = new LinkedHashMap<>();

  private volatile long bytesPerSecond = DEFAULT_RATE;

  /** The time at which the rate permits the next chunk. */
  private long nextAt;

  public SnapshotRateLimiter(
      Mailbox<DiskReader.Task> reader, long chunkBytes, LongSupplier nanoTime) {
    this.reader = reader;
    this.chunkBytes = chunkBytes;
    this.nanoTime = nanoTime;
    nextAt = nanoTime.getAsLong();
  }

  /** Changes the limit; thread-safe. */
  public void limit(long rate) {
    if (rate < MIN_RATE) {
      throw new IllegalArgumentException(
          "the rate for snapshots must be at least %d bytes per second: %d"
              .formatted(MIN_RATE, rate));
    }
    bytesPerSecond = rate;
  }

  /** Reads a chunk as soon as the rate permits. */
  void read(DiskReader.Chunk chunk) {
    waiting.computeIfAbsent(chunk.receiver(), r -> new ArrayDeque<>()).add(chunk);
    tick();
  }

  /** Like {@link #read}. Replaces the last request of the receiver, which keeps its turn. */
  void readLatest(DiskReader.Chunk chunk) {
    waiting.computeIfPresent(chunk.receiver(), (receiver, former) -> new ArrayDeque<>());
    read(chunk);
  }

  /** Returns whether no chunk waits for a tick. */
  public boolean isIdle() {
    return waiting.isEmpty();
  }

  /** Fails the waiting requests, because the log with the snapshots is closed. */
  void clear(RaftException why) {
    waiting.values().forEach(all -> all.forEach(p -> p.result().completeExceptionally(why)));
    waiting.clear();
  }

  void tick() {
    long now = nanoTime.getAsLong();
    while (!waiting.isEmpty() && nextAt - now <= AHEAD) {
      Object receiver = waiting.keySet().iterator().next();
      Queue<DiskReader.Chunk> chunks = waiting.remove(receiver);
      reader.put(chunks.remove());
      if (!chunks.isEmpty()) {
        waiting.put(receiver, chunks);
      }
      nextAt = (nextAt - now < 0 ? now : nextAt) + chunkBytes * SECOND / bytesPerSecond;
    }
  }
}

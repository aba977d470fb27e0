package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.transport.netty.codec.OutboundFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The queue of the frames that wait for one connection to one peer. Thread-safe.
 *
 * <ul>
 *   <li>The total weight of all frames in a queue does not exceed the limit of the queue.
 *   <li>A second limit applies to the total of all queues of a transport. Each queue has a reserved
 *       part that does not count towards the second limit, so a slow peer cannot block other peers.
 *   <li>The weight of a frame is its maximum size on the wire plus {@link #OVERHEAD}.
 * </ul>
 */
public final class SendQueue {
  /** The estimated memory of the objects around a frame, in bytes. */
  public static final int OVERHEAD = 64;

  private final Queue<OutboundFrame> frames = new ConcurrentLinkedQueue<>();
  private final AtomicLong weight = new AtomicLong();
  private final AtomicLong weightOfAll;
  private final long limit;
  private final long reserved;
  private final long limitOfAll;

  SendQueue(long limit, long reserved, AtomicLong weightOfAll, long limitOfAll) {
    this.limit = limit;
    this.reserved = reserved;
    this.weightOfAll = weightOfAll;
    this.limitOfAll = limitOfAll;
  }

  /** Adds a frame. Returns false if there is no room. */
  boolean offer(OutboundFrame frame) {
    long more = weightOf(frame);
    if (!reserve(more)) {
      add(-more);
      return false;
    }
    return frames.add(frame);
  }

  private boolean reserve(long more) {
    long now = add(more);
    return now <= limit && (now - more < reserved || weightOfAll.get() <= limitOfAll);
  }

  /** Changes the weight and returns it. Each change also updates the weight of all queues. */
  private long add(long change) {
    long now = weight.addAndGet(change);
    weightOfAll.addAndGet(Math.max(reserved, now) - Math.max(reserved, now - change));
    return now;
  }

  /** Returns the total weight of the frames; thread-safe. */
  long weight() {
    return weight.get();
  }

  /** Removes the oldest frame. Returns null if the queue is empty. */
  OutboundFrame poll() {
    OutboundFrame frame = frames.poll();
    if (frame != null) {
      add(-weightOf(frame));
    }
    return frame;
  }

  /** Removes the oldest frames: one, and further ones until they have the given size together. */
  List<OutboundFrame> poll(long bytes) {
    List<OutboundFrame> batch = new ArrayList<>();
    long size = 0;
    OutboundFrame next = poll();
    while (next != null) {
      batch.add(next);
      size += next.maxSize();
      next = size < bytes ? poll() : null;
    }
    return batch;
  }

  void clear() {
    OutboundFrame dropped = poll();
    while (dropped != null) {
      dropped = poll();
    }
  }

  private static long weightOf(OutboundFrame frame) {
    return frame.maxSize() + OVERHEAD;
  }
}

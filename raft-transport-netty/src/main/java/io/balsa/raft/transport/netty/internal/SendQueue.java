package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.transport.netty.codec.OutboundPacket;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The queue of the packets that wait for one connection to one peer. Thread-safe.
 *
 * <ul>
 *   <li>The total weight of all packets in a queue does not exceed the limit of the queue.
 *   <li>A second limit applies to the total of all queues of a transport. Each queue has a reserved
 *       part that does not count towards the second limit, so a slow peer cannot block other peers.
 *   <li>The weight of a packet is its maximum size on the wire plus {@link #OVERHEAD}.
 * </ul>
 */
public final class SendQueue {
  /** The estimated memory of the objects around a packet, in bytes. */
  public static final int OVERHEAD = 64;

  private final Queue<OutboundPacket> packets = new ConcurrentLinkedQueue<>();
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

  /** Adds a packet. Returns false if there is no room. */
  boolean offer(OutboundPacket packet) {
    long more = weightOf(packet);
    if (!reserve(more)) {
      add(-more);
      return false;
    }
    return packets.add(packet);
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

  /** Returns the total weight of the packets; thread-safe. */
  long weight() {
    return weight.get();
  }

  /** Removes the oldest packet. Returns null if the queue is empty. */
  OutboundPacket poll() {
    OutboundPacket packet = packets.poll();
    if (packet != null) {
      add(-weightOf(packet));
    }
    return packet;
  }

  /** Removes the oldest packets: one, and further ones until they have the given size together. */
  List<OutboundPacket> poll(long bytes) {
    List<OutboundPacket> batch = new ArrayList<>();
    long size = 0;
    OutboundPacket next = poll();
    while (next != null) {
      batch.add(next);
      size += next.maxSize();
      next = size < bytes ? poll() : null;
    }
    return batch;
  }

  void clear() {
    OutboundPacket dropped = poll();
    while (dropped != null) {
      dropped = poll();
    }
  }

  private static long weightOf(OutboundPacket packet) {
    return packet.maxSize() + OVERHEAD;
  }
}

package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.OutboundFrame;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.netty.channel.Channel;
import java.util.List;

/**
 * Sends packets to a node on one open connection, whichever side has opened it.
 *
 * <ul>
 *   <li>Any thread offers packets; everything else runs on the loop's thread.
 *   <li>Packets are queued only while the connection is open. They are sent in order, as long as
 *       the network accepts them without delay.
 * </ul>
 */
final class PacketSender {
  /** Frames are gathered into buffers of about this size. */
  private static final int BATCH_BYTES = 128 << 10;

  private final Channel channel;
  private final SendQueue queue;
  private final LoopTask drain;
  private volatile boolean closed;
  private boolean isDraining;

  PacketSender(Channel channel, Lane lane, Reactor reactor) {
    this.channel = channel;
    this.drain = new LoopTask(reactor::execute, this::drain);
    TransportLimits limits = reactor.limits();
    this.queue =
        new SendQueue(
            limits.queueBytes(lane),
            limits.consensusQueueBytes(),
            reactor.queuedBytes(),
            limits.totalQueueBytes());
  }

  long queuedBytes() {
    return queue.weight();
  }

  /**
   * Queues a frame. Returns false if the frame is dropped. One task of the loop drains all frames
   * queued until it runs.
   */
  boolean offer(OutboundFrame frame) {
    return !closed && queue.offer(frame) && drain.request();
  }

  /**
   * Writes a batch of queued frames if the channel is writable. Other tasks run before the next
   * batch, because encryption can take long. A write can make the channel writable again and so
   * call this method, which then has no effect.
   */
  void drain() {
    if (closed) {
      queue.clear();
    } else if (!isDraining && channel.isWritable()) {
      isDraining = true;
      try {
        writeBatch();
      } finally {
        isDraining = false;
      }
      if (queue.weight() > 0) {
        drain.request();
      }
    }
  }

  /** Returns false if the queue is empty. */
  private boolean writeBatch() {
    List<OutboundFrame> batch = queue.poll(BATCH_BYTES);
    if (!batch.isEmpty()) {
      channel.writeAndFlush(OutboundFrame.encode(batch, channel.alloc()), channel.voidPromise());
    }
    return !batch.isEmpty();
  }

  /** Sends the queued frames as far as the network accepts them now, and drops the others. */
  void finish() {
    while (!closed && channel.isWritable() && writeBatch()) {
      // the queue still has frames
    }
    close();
  }

  /** Drops the queued frames. */
  void close() {
    closed = true;
    queue.clear();
  }
}

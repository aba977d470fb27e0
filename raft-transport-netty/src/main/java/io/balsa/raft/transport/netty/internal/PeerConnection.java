package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.MalformedDataException;
import io.balsa.raft.transport.netty.codec.OutboundPacket;
import io.balsa.raft.transport.netty.codec.PacketDecoder;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * An open connection with another process, whichever side has opened it. Any thread offers packets.
 * Everything else runs on the loop's thread.
 */
final class PeerConnection implements MessageStream.Handler {
  /**
   * The largest buffer that a connection keeps for the next packets, in each direction. A busy
   * leader sends little else than full AppendEntries, so the buffer has room for one of those, for
   * a batch of smaller packets before it, and as much again for headers.
   */
  static final int KEPT_BYTES = Limits.MAX_BATCH_BYTES + 2 * MessageStream.BATCH_BYTES;

  final MessageStream stream;
  final ProcessId peer;
  final Hello hello;
  private final LocalProcess local;
  private final Consumer<String> onLost;
  private final SendQueue queue;
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /**
   * Creates the connection.
   *
   * @param onLost gets the reason of the end of an outbound connection; null for an inbound one
   */
  PeerConnection(
      LocalProcess local,
      MessageStream stream,
      ProcessId peer,
      Hello hello,
      Consumer<String> onLost) {
    this.local = local;
    this.stream = stream;
    this.peer = peer;
    this.hello = hello;
    this.onLost = onLost;
    Reactor reactor = local.context.reactor();
    TransportLimits limits = reactor.limits();
    queue =
        new SendQueue(
            limits.queueBytes(hello.lane()),
            limits.consensusQueueBytes(),
            reactor.queuedBytes,
            limits.totalQueueBytes());
  }

  boolean isInbound() {
    return onLost == null;
  }

  long queuedBytes() {
    return queue.weight();
  }

  /** Queues a packet. Returns false if the packet is dropped. */
  boolean offer(OutboundPacket packet) {
    if (stream.isClosed() || !queue.offer(packet)) {
      return false;
    }
    stream.requestSending();
    if (stream.isClosed()) {
      queue.clear(); // the packet may have been sent, or else would hold memory for ever
    }
    return true;
  }

  /** Waits until the stream has sent the previous batch, whose buffer it uses again. */
  @Override
  public void onSending() {
    if (!stream.hasUnsent() && queue.weight() > 0) {
      List<OutboundPacket> batch = queue.poll(MessageStream.BATCH_BYTES);
      int size = OutboundPacket.maxSize(batch);
      if (size > buffer.capacity() && size <= KEPT_BYTES) {
        buffer = ByteBuffer.allocate(Math.min(2 * size, KEPT_BYTES));
      }
      ByteBuffer target = size <= buffer.capacity() ? buffer : ByteBuffer.allocate(size);
      if (size > 0) {
        stream.write(OutboundPacket.encode(batch, target));
      }
    }
  }

  @Override
  public void onMessage(ByteBuf message) throws MalformedDataException {
    PacketDecoder.Decoded decoded = PacketDecoder.decode(message);
    if (decoded.packet() != null) {
      local.peers().onPacket(peer, decoded.channel(), decoded.packet());
    }
  }

  @Override
  public void onClosed(String reason, boolean isFault) {
    queue.clear();
    if (!isInbound()) {
      onLost.accept(reason);
    } else if (isFault) {
      local.context.log().warn("closed the connection from {}: {}", peer.node(), reason);
    }
    local.peers().remove(this);
  }
}

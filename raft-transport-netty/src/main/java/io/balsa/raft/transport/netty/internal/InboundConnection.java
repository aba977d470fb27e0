package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.MalformedFrameException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.net.SocketAddress;
import java.util.UUID;

/**
 * The accepting side of an open connection between nodes.
 *
 * <ul>
 *   <li>Frames are delivered in order, on the loop's thread, and none after a malformed one.
 *   <li>The link is told once when the connection ends.
 * </ul>
 */
final class InboundConnection extends AcceptedConnection {
  private final Hello hello;
  private final PacketSender sender;
  private long receivedAt = System.nanoTime();

  InboundConnection(Channel channel, Hello hello, GroupLink link, Reactor reactor) {
    super(channel, link, reactor);
    this.hello = hello;
    this.sender = new PacketSender(channel, hello.lane(), reactor);
  }

  @Override
  void onOpen() {
    link.accepted(this);
  }

  @Override
  String name() {
    return from().toString();
  }

  NodeId from() {
    return hello.node();
  }

  /** Returns the identity that the connected node has presented. */
  Hello hello() {
    return hello;
  }

  /** Returns the incarnation of the connected node. */
  UUID incarnation() {
    return hello.sender().identity().incarnation();
  }

  SocketAddress remoteAddress() {
    return channel.remoteAddress();
  }

  /** Returns the time of the last received frame, as {@link System#nanoTime}. */
  long receivedAt() {
    return receivedAt;
  }

  /** Returns the sender of packets to the connected node. Thread-safe. */
  PacketSender sender() {
    return sender;
  }

  @Override
  void onFrame(ByteBuf frame) throws MalformedFrameException {
    receivedAt = System.nanoTime();
    if (!closed) {
      link.onFrame(from(), frame);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    sender.drain();
  }

  /** Drops the queued packets. */
  @Override
  void close() {
    sender.close();
    super.close();
  }

  @Override
  void onEnd() {
    link.closed(this);
  }
}

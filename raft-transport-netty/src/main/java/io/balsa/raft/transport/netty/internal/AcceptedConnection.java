package io.balsa.raft.transport.netty.internal;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;

/** This node's side of an open connection that a node or client has opened. */
abstract class AcceptedConnection extends FrameHandler {
  final Channel channel;
  final GroupLink link;
  boolean closed;

  AcceptedConnection(Channel channel, GroupLink link, Reactor reactor) {
    super(reactor);
    this.channel = channel;
    this.link = link;
  }

  /** Called when the other side knows that it is accepted. */
  abstract void onOpen();

  /** Lets the link forget the connection. Idempotent. */
  abstract void onEnd();

  /** Returns the other side, for log lines. */
  abstract String name();

  void close() {
    closed = true;
    channel.close();
  }

  final void endIfClosed() {
    if (closed || !channel.isOpen()) {
      close();
      onEnd();
    }
  }

  @Override
  public final void channelInactive(ChannelHandlerContext ctx) {
    endIfClosed();
  }

  @Override
  final void close(String reason, boolean isFault) {
    if (!closed && isFault) {
      link.rateLimitedLog().warn("closed the connection from {}: {}", name(), reason);
    }
    close();
  }
}

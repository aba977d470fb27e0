package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.transport.netty.codec.MalformedFrameException;
import io.balsa.raft.transport.netty.codec.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;

/**
 * The last handler of a channel. Receives the frames, sends keep-alives, and closes the connection
 * after an error.
 */
abstract class FrameHandler extends ChannelInboundHandlerAdapter {
  final Reactor reactor;

  /** Whether the stream may have a gap. The connection stays open if its closing has no memory. */
  private boolean hasFailed;

  FrameHandler(Reactor reactor) {
    this.reactor = reactor;
  }

  /** Processes a frame, also after {@link #close}. A keep-alive is an empty frame. */
  abstract void onFrame(ByteBuf frame) throws MalformedFrameException;

  /**
   * Closes the connection.
   *
   * @param isFault false if the other side has closed the connection or has disappeared
   */
  abstract void close(String reason, boolean isFault);

  /** Closes the connection because of a fault. */
  final void fail(String reason) {
    close(reason, true);
  }

  /** Closes the connection because of an error. */
  final void fail(Throwable error) {
    reactor.endIfFatal(error);
    close(Wire.describe(error), !Wire.isDisconnect(error));
  }

  /** Closes the connection because of an error in the next step after a decision. */
  final Void failAfterDecision(Throwable failure) {
    fail(failure.getCause());
    return null;
  }

  /** Returns the decoder of the frames after the handshake. */
  ChannelHandler decoder() {
    return Wire.frames(reactor.limits().frameBytes());
  }

  /** Called when nothing was received for too long. */
  void onSilence() {
    fail("no data received");
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf frame = (ByteBuf) message;
    try {
      if (hasFailed) {
        fail("an earlier error may have dropped data");
      } else {
        onFrame(frame);
      }
    } catch (MalformedFrameException e) {
      fail("malformed frame: " + e.getMessage());
    } finally {
      frame.release();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof IdleStateEvent idle && idle.state() == IdleState.READER_IDLE) {
      onSilence();
    } else if (event instanceof IdleStateEvent) {
      Wire.sendKeepAlive(ctx);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
    hasFailed = true;
    fail(failure);
  }
}

package io.balsa.raft.transport.netty.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Shared functions for both ends of a connection: framing, keep-alives and descriptions of errors.
 */
public final class Wire {
  /** The lowest supported protocol version. */
  public static final int MIN_VERSION = 1;

  /** The highest supported protocol version. */
  public static final int MAX_VERSION = 1;

  private static final int MAX_REASON = 400;
  private static final String FRAMES = "frames";

  private Wire() {}

  /** Adds the handlers of a handshake to a new channel. */
  public static void prepare(ChannelPipeline pipeline, ChannelHandler handshake) {
    pipeline.addLast(new PreambleDecoder());
    pipeline.addLast(FRAMES, frames(TransportLimits.HANDSHAKE_BYTES));
    pipeline.addLast(handshake);
  }

  /**
   * Ends the handshake on a channel: the frames can be longer, and the channel needs keep-alives.
   *
   * @param frames the decoder of the next frames
   */
  public static void open(ChannelPipeline pipeline, TransportLimits limits, ChannelHandler frames) {
    pipeline.addFirst(
        new IdleStateHandler(
            limits.silence().toMillis(), limits.keepAlive().toMillis(), 0, TimeUnit.MILLISECONDS));
    pipeline.replace(FRAMES, FRAMES, frames);
  }

  /** Returns a decoder for frames with a maximum length. */
  public static ChannelHandler frames(int maxBytes) {
    return new LengthFieldBasedFrameDecoder(
        maxBytes, 0, OutboundFrame.LENGTH_BYTES, 0, OutboundFrame.LENGTH_BYTES);
  }

  /** Starts a handshake: sends the magic bytes and the first frame. */
  public static ChannelFuture sendHandshake(Channel channel, Record frame) {
    return channel.writeAndFlush(
        Unpooled.wrappedBuffer(PreambleDecoder.magic(), RecordCodec.toFrame(frame)));
  }

  /** Sends a keep-alive: an empty frame. */
  public static void sendKeepAlive(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable()) {
      ByteBuf keepAlive = ctx.alloc().buffer(OutboundFrame.LENGTH_BYTES);
      ctx.writeAndFlush(keepAlive.writeZero(OutboundFrame.LENGTH_BYTES));
    }
  }

  /** Returns whether the other side has closed the connection or has disappeared. */
  public static boolean isDisconnect(Throwable failure) {
    if (failure instanceof SSLException) { // the JDK cannot read the alert that cancels a handshake
      return rootOf(failure).startsWith("Insufficient buffer remaining for AEAD");
    }
    // This text comes from the JDK. Those of the operating system depend on the locale.
    return failure instanceof ClosedChannelException
        || failure instanceof IOException && rootOf(failure).startsWith("Connection reset");
  }

  /** Returns the most specific message: that of a certificate error, or of the innermost cause. */
  private static String rootOf(Throwable failure) {
    Throwable deepest = failure;
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof CertificateException && t.getMessage() != null) {
        return t.getMessage();
      }
      deepest = t.getMessage() == null ? deepest : t;
    }
    return deepest.getMessage() == null ? failure.getClass().getSimpleName() : deepest.getMessage();
  }

  /**
   * Shortens text from the network and replaces its control characters, so that a sender cannot
   * forge log lines.
   */
  public static String printable(String text) {
    String shortened = text.length() > MAX_REASON ? text.substring(0, MAX_REASON) : text;
    return shortened.replaceAll("[^ -~]", "?");
  }

  /** Returns a short description of a failure, never "null". */
  public static String describe(Throwable failure) {
    Throwable cause =
        failure instanceof DecoderException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof NotSslRecordException) {
      return "the other side does not use TLS";
    }
    if (cause instanceof ClosedChannelException) {
      return "connection closed by peer";
    }
    if (cause instanceof SSLException) {
      String reason = printable(rootOf(cause));
      if (reason.equals("Empty client certificate chain")) {
        return "TLS handshake failed: the other side has no certificate of an authority that this process trusts";
      }
      boolean isRefused = reason.matches(".*fatal alert.*certificate.*");
      return "TLS handshake failed: "
          + (isRefused
              ? "the other side refused the certificate of this process. Its log names the reason ("
                  + reason
                  + ")"
              : reason);
    }
    if (cause instanceof UnknownHostException) {
      return "unknown host: " + cause.getMessage();
    }
    String message = rootOf(cause);
    boolean isRefused = cause instanceof ConnectException && message.contains("refused");
    return isRefused ? "connection refused" : message;
  }
}

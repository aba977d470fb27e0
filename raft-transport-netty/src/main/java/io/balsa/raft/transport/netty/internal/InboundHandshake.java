package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.transport.netty.Principal;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.MalformedFrameException;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.codec.Wire;
import io.balsa.raft.transport.netty.internal.GroupRegistry.Decision;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.security.cert.CertificateException;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * An accepted connection whose handshake is not complete.
 *
 * <ul>
 *   <li>Ends within the time limit, with the handler of an open connection in its place or a closed
 *       channel.
 *   <li>{@code onProgress} runs once the other side is authenticated, and again at the end.
 *   <li>Other protocols get no reply and cost one log line. A connection without any data costs
 *       none: load balancers probe the port in this way.
 * </ul>
 */
final class InboundHandshake extends FrameHandler {
  private final Channel channel;
  private final GroupRegistry groups;
  private final Consumer<InboundHandshake> onProgress;
  private Future<?> timeout;
  private boolean hasData;
  private boolean deciding;
  private boolean done;

  InboundHandshake(
      Channel channel,
      GroupRegistry groups,
      Reactor reactor,
      Consumer<InboundHandshake> onProgress) {
    super(reactor);
    this.channel = channel;
    this.groups = groups;
    this.onProgress = onProgress;
  }

  /**
   * Starts with a handler that only waits for data. The others, and TLS, are added at the first
   * byte: connections without data cost little.
   */
  void start() {
    timeout = reactor.schedule(this::timeOut, reactor.limits().handshakeTimeout());
    channel.closeFuture().addListener(closed -> end());
    channel.pipeline().addLast(new FirstData());
  }

  private final class FirstData extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      hasData = true;
      reactor.security().protect(channel, false);
      Wire.prepare(ctx.pipeline(), InboundHandshake.this);
      ctx.fireChannelRead(message);
      ctx.pipeline().remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
      hasData |= !Wire.isDisconnect(failure); // this process could not read the data
      fail(failure);
    }
  }

  /** No warning: a starting process can be this slow, and a peer warns if it stays unconnected. */
  private void timeOut() {
    String reason = "the handshake was not complete in time";
    if (hasData && !done) {
      groups
          .rateLimitedLog()
          .info("closed a connection from {}: {}", channel.remoteAddress(), reason);
    }
    close(reason, false);
  }

  private void end() {
    done = true;
    timeout.cancel(false);
    onProgress.accept(this);
  }

  @Override
  void onFrame(ByteBuf frame) throws MalformedFrameException {
    if (deciding) {
      throw new MalformedFrameException("the other side has not waited for the response");
    } else if (!done) {
      onHello(RecordCodec.read(Hello.class, frame));
    }
  }

  private void onHello(Hello hello) {
    Principal principal;
    try {
      principal = reactor.security().principal(channel);
    } catch (CertificateException e) {
      reply(hello, Decision.refuse(Refusal.CERTIFICATE, e.getMessage()));
      return;
    }
    groups
        .decide(hello, principal, channel)
        .thenAccept(decision -> reply(hello, decision))
        .exceptionally(this::failAfterDecision);
    if (!done) {
      deciding = true;
      channel.config().setAutoRead(false);
      reactor.schedule(() -> refuseAsLate(hello), reactor.limits().handshakeTimeout().dividedBy(2));
    }
  }

  private void refuseAsLate(Hello hello) {
    if (!done) {
      reactor.authorizations().onLate();
      reply(hello, Decision.refuse(Refusal.NOT_PERMITTED, "the Authorizer has not returned yet"));
    }
  }

  private void reply(Hello hello, Decision decision) {
    if (done) {
      return;
    }
    Welcome welcome = decision.welcome();
    if (welcome.isRefusal()) {
      done = true;
      // Clients search for their group, and report the refusal themselves.
      boolean isSearch = hello.isOfClient() && welcome.refusal() == Refusal.UNKNOWN_GROUP;
      if (welcome.refusal().needsWarning() && !isSearch) {
        groups
            .rateLimitedLog()
            .warn(
                "refused {} at {}: {}",
                hello.senderForLog(),
                channel.remoteAddress(),
                welcome.reason());
      }
      Wire.sendHandshake(channel, welcome).addListener(ChannelFutureListener.CLOSE);
      return;
    }
    Wire.sendHandshake(channel, welcome);
    AcceptedConnection connection = decision.connection();
    channel.pipeline().replace(this, null, connection);
    end();
    channel.config().setAutoRead(true);
    Wire.open(channel.pipeline(), reactor.limits(), connection.decoder());
    connection.onOpen();
  }

  private void warn(String reason) {
    groups
        .rateLimitedLog()
        .warn("closed a connection from {}: {}", channel.remoteAddress(), reason);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof SslHandshakeCompletionEvent end) {
      if (end.isSuccess()) {
        onProgress.accept(this);
      } else {
        fail(end.cause());
      }
    }
  }

  boolean hasData() {
    return hasData;
  }

  /** Closes the connection to make room for another connection. */
  void evict() {
    onProgress.accept(this);
    fail("too many unfinished handshakes, and this one is the oldest");
  }

  @Override
  void close(String reason, boolean isFault) {
    if (!done) {
      done = true;
      if (hasData && isFault) {
        warn(reason);
      }
      channel.close();
    }
  }
}

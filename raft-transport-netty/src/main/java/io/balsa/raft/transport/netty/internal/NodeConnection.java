package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.HostPort;
import io.balsa.raft.transport.netty.codec.MalformedFrameException;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.codec.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * A connection that a node or client opens to a node, from the look-up of the host name until the
 * end. Confined to the thread of the reactor.
 *
 * <ul>
 *   <li>The user gets {@code onConnected} at most once, then the frames, and {@code onDisconnected}
 *       at most once. After {@link #close}, the user gets no event.
 *   <li>With TLS, a node is accepted only if its certificate matches the id that it claims. If the
 *       {@code Hello} names a target, it is sent to this node only.
 * </ul>
 */
public final class NodeConnection {
  /** The user of a connection. */
  public interface User {
    /** Returns the reason not to use the connection, or null. */
    String rejection(Welcome welcome);

    /** The node has accepted the connection, so that frames can be sent. */
    void onConnected(Welcome welcome);

    /** The connection is closed, or was never opened. */
    void onDisconnected(String reason);

    /** Processes a frame. A keep-alive is an empty frame. */
    void onFrame(ByteBuf frame) throws MalformedFrameException;

    /** Data has arrived, perhaps only a part of a frame. */
    default void onData() {}

    /** The connection can send data without delay again. */
    default void onWritable() {}
  }

  private static final String CLOSED = "connection closed by peer during the handshake";

  private final User user;
  private final Supplier<Hello> hello;
  private final HostPort address;
  private final Reactor reactor;
  private final LoopTask flush;
  private Future<?> timeout = CompletableFuture.completedFuture(null);
  private Channel channel;
  private boolean closed;

  /**
   * Creates a connection, which is not open yet.
   *
   * @param hello returns the first message, when it is sent
   */
  public NodeConnection(User user, Supplier<Hello> hello, HostPort address, Reactor reactor) {
    this.user = user;
    this.hello = hello;
    this.address = address;
    this.reactor = reactor;
    this.flush = new LoopTask(reactor::execute, () -> channel.flush());
  }

  /** Starts to connect. Either {@code onConnected} or {@code onDisconnected} follows. */
  public void open() {
    TransportLimits limits = reactor.limits();
    setTimeout(
        limits.connectTimeout().plus(limits.handshakeTimeout()),
        "the name server does not respond");
    reactor
        .names()
        .lookUp(address.host())
        .whenComplete((found, failure) -> reactor.execute(() -> onResolved(found, failure)));
  }

  private void setTimeout(Duration limit, String reason) {
    timeout.cancel(false);
    timeout = reactor.schedule(() -> disconnect(reason), limit);
  }

  private void onResolved(InetAddress[] found, Throwable failure) {
    if (closed) {
      return;
    }
    if (failure != null) {
      disconnect(Wire.describe(failure));
      return;
    }
    InetAddress chosen = found[reactor.random().nextInt(found.length)];
    setTimeout(
        reactor.limits().connectTimeout().multipliedBy(2),
        "no response to the request for a connection");
    ChannelFuture attempt =
        reactor.dial(new InetSocketAddress(chosen, address.port()), this::initialize);
    if (attempt.isDone()) {
      onDialed(attempt, chosen); // without a socket, Netty would call a listener on another thread
    } else {
      attempt.addListener(done -> onDialed(attempt, chosen));
    }
  }

  private void onDialed(ChannelFuture attempt, InetAddress chosen) {
    if (!attempt.isSuccess()) {
      reactor.endIfFatal(attempt.cause());
      disconnect(reason(attempt.cause(), chosen.getHostAddress()));
    }
  }

  /** Names the address that was found for a host name, because it may be outdated. */
  private String reason(Throwable failure, String found) {
    String reason = Wire.describe(failure);
    return found.equals(address.host()) || reason.contains(found)
        ? reason
        : reason + " at " + found;
  }

  private void initialize(Channel created) {
    channel = created;
    reactor.security().protect(created, true);
    Wire.prepare(created.pipeline(), new Handler());
  }

  public boolean isWritable() {
    return channel != null && channel.isWritable(); // an error may have prevented the connection
  }

  boolean isClosed() {
    return closed;
  }

  Channel channel() {
    return channel;
  }

  /** Sends a message, together with others that follow at once. */
  public void send(Record message) {
    channel.write(RecordCodec.toFrame(message), channel.voidPromise());
    flush.request();
  }

  /** Closes the connection after flushing it. The user receives no event. */
  public void close() {
    closed = true;
    timeout.cancel(false);
    if (channel != null) {
      channel.flush();
      channel.close();
    }
  }

  /** Closes the connection, and tells the user. */
  void disconnect(String reason) {
    if (!closed) {
      close();
      user.onDisconnected(reason);
    }
  }

  /** Exchanges {@code Hello} and {@code Welcome}, and then passes the frames to the user. */
  private final class Handler extends FrameHandler {
    private boolean isOpen;

    Handler() {
      super(NodeConnection.this.reactor);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      setTimeout(reactor.limits().handshakeTimeout(), "no response to the handshake");
      if (!reactor.security().isTls()) {
        sendHello();
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
        super.userEventTriggered(ctx, event);
      } else if (handshake.isSuccess()) {
        sendHello();
      } else if (handshake.cause() instanceof ClosedChannelException) {
        disconnect(CLOSED + ". If the node runs, check that it uses TLS, and see its log");
      } else {
        fail(handshake.cause());
      }
    }

    private void sendHello() {
      Hello message = hello.get();
      String mismatch = message.target() == null ? null : mismatch(message.target());
      if (mismatch == null) {
        Wire.sendHandshake(channel, message)
            .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
      } else {
        disconnect(mismatch);
      }
    }

    /** Returns the reason why the certificate of the node does not contain an id, or null. */
    private String mismatch(NodeId id) {
      try {
        return reactor.security().nodeMismatch(reactor.security().principal(channel), id);
      } catch (CertificateException e) {
        return e.getMessage();
      }
    }

    @Override
    void onFrame(ByteBuf frame) throws MalformedFrameException {
      if (isOpen && !closed) {
        user.onFrame(frame);
      } else if (!closed) {
        onWelcome(RecordCodec.read(Welcome.class, frame));
      }
    }

    private void onWelcome(Welcome welcome) {
      String rejection = user.rejection(welcome);
      if (rejection == null) {
        rejection = mismatch(welcome.node());
      }
      if (rejection == null) {
        timeout.cancel(false);
        isOpen = true;
        user.onConnected(welcome); // first, because further frames may be waiting
        Wire.open(channel.pipeline(), reactor.limits(), decoder());
      } else {
        disconnect(rejection);
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
      if (isOpen && !closed) {
        user.onData();
      }
    }

    /** Ignores the change to "not writable", which the user itself causes while it sends. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
      if (isOpen && !closed && isWritable()) {
        user.onWritable();
      }
    }

    @Override
    void close(String reason, boolean isFault) {
      disconnect(reason);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      boolean isTls = reactor.security().isTls();
      disconnect(
          isOpen
              ? "connection closed by peer"
              : isTls ? CLOSED : CLOSED + ". Check whether the node requires TLS");
    }
  }
}

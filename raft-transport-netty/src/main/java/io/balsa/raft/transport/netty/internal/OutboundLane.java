package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.NodeStatus.Condition;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.Principal;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.MalformedFrameException;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.codec.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.UUID;

/**
 * Keeps one connection (lane) to one peer open.
 *
 * <ul>
 *   <li>Any thread gets the {@code sender}; everything else runs on the loop's thread.
 *   <li>Until closed, there is either a {@code connection}, which may not be open yet, or a pause
 *       before the next attempt ({@code retry}).
 * </ul>
 */
final class OutboundLane implements NodeConnection.User {
  /** A connection that was open for this long resets the backoff. */
  private static final long RESET_AFTER = Duration.ofSeconds(1).toNanos();

  private final Peer peer;
  private final Lane lane;
  private final Reactor reactor;
  private final Backoff backoff;
  private volatile PacketSender sender;
  private boolean closed;
  private NodeConnection connection;
  private Future<?> retry;
  private long openedAt;
  private UUID incarnation;

  OutboundLane(Peer peer, Lane lane, Reactor reactor) {
    this.peer = peer;
    this.lane = lane;
    this.reactor = reactor;
    this.backoff =
        new Backoff(reactor.limits().firstRetry(), reactor.limits().lastRetry(), reactor.random());
  }

  Lane lane() {
    return lane;
  }

  /** Returns the incarnation to which the open connection leads, or null without one. */
  UUID connectedIncarnation() {
    return sender == null ? null : incarnation;
  }

  /** Returns the sender on the open connection, or null without one. */
  PacketSender sender() {
    return sender;
  }

  /**
   * Starts an attempt to connect, if the authorizer permits the peer. Otherwise, the peer could
   * send packets on this connection.
   */
  void connect() {
    retry = null;
    if (!peer.link().duplicateIdentity().mayConnectTo(peer.id())) {
      retry = reactor.schedule(this::connect, reactor.limits().lastRetry());
      return;
    }
    Principal principal = reactor.security().principal(peer.id());
    reactor
        .authorizations()
        .permits(principal, Authorizer.Action.PEER, peer.link().group())
        .thenAccept(isPermitted -> reactor.execute(() -> connect(isPermitted)));
  }

  private void connect(boolean isPermitted) {
    if (closed || connection != null || retry != null) {
      return; // another attempt has started since the question
    } else if (!isPermitted) {
      reactor.problems.report(
          Condition.AUTHORIZER,
          "the Authorizer of this node does not permit a peer; the log names it");
      onDisconnected("the Authorizer of this node does not permit " + peer.id() + " as a peer");
      return;
    }
    NodeConnection next =
        new NodeConnection(
            this, () -> peer.link().helloTo(peer.id(), lane), peer.address(), reactor);
    next.open();
    connection = next;
  }

  /** Connects if an error has ended the attempts, or hidden the end of a connection. */
  void checkAttempt() {
    if (closed) {
      return;
    }
    if (connection == null) {
      if (retry == null || retry.isDone()) {
        connect();
      }
    } else if (connection.isClosed() || sender != null && !connection.channel().isOpen()) {
      connection.close();
      onDisconnected("connection closed by peer");
    }
  }

  @Override
  public String rejection(Welcome welcome) {
    GroupLink link = peer.link();
    boolean isOtherIncarnation = peer.id().equals(welcome.node()) && !peer.verify(welcome);
    if (welcome.refusal() == Refusal.OTHER_PROCESS) {
      link.refusedAsDuplicate(peer.id(), welcome.reason());
    }
    if (welcome.isRefusal()) {
      boolean areListsDifferent =
          welcome.refusal() == Refusal.OTHER_CLUSTER && !link.identity().hasLog();
      return (welcome.refusal().isTemporary() ? "not ready yet: " : "connection refused: ")
          + welcome.reason()
          + (areListsDifferent ? ", " + link.membersForLog() : "");
    } else if (!welcome.node().equals(peer.id())) {
      return "node " + welcome.node() + " runs at this address";
    } else if (isOtherIncarnation
        || !welcome.sender().matches(link.connectedIncarnation(peer.id()))) {
      return "node " + peer.id() + " runs at this address with another data directory";
    }
    link.duplicateIdentity().acceptedBy(peer.id());
    return link.duplicateIdentity().isRefused()
        ? "other peers are connected to another process of this node"
        : null;
  }

  @Override
  public void onConnected(Welcome welcome) {
    incarnation = welcome.sender().identity().incarnation();
    openedAt = System.nanoTime();
    sender = new PacketSender(connection.channel(), lane, reactor);
    peer.opened(this);
  }

  @Override
  public void onFrame(ByteBuf frame) throws MalformedFrameException {
    peer.link().onFrame(peer.id(), frame);
  }

  @Override
  public void onWritable() {
    sender.drain();
  }

  /** Schedules the next attempt. */
  @Override
  public void onDisconnected(String reason) {
    boolean wasOpen = sender != null;
    if (wasOpen) {
      sender.close();
      sender = null;
      if (System.nanoTime() - openedAt > RESET_AFTER) {
        backoff.reset();
      }
    }
    connection = null;
    retry = reactor.schedule(this::connect, Duration.ofNanos(backoff.next()));
    peer.closed(this, wasOpen, reason);
    checkDescriptors();
  }

  /** The reason of a failure does not show this cause: a look-up then reports an unknown host. */
  private void checkDescriptors() {
    try {
      SocketChannel.open().close();
    } catch (IOException e) {
      reactor.problems.report(
          Condition.CONNECTIONS, "this node cannot open connections to peers: " + Wire.describe(e));
    }
  }

  /** Closes the open connection. A new attempt follows. */
  void reconnect() {
    if (sender != null) {
      connection.disconnect("connecting again");
    }
  }

  /** Closes the open connection if it leads to another incarnation. A new attempt follows. */
  void closeUnless(UUID expected) {
    if (sender != null && !incarnation.equals(expected)) {
      reconnect();
    }
  }

  /** Closes the connection after the queued frames, as far as the network accepts them now. */
  void close() {
    closed = true;
    if (sender != null) {
      sender.finish();
      sender = null;
    }
    if (retry != null) {
      retry.cancel(false);
    }
    if (connection != null) {
      connection.close();
    }
  }
}

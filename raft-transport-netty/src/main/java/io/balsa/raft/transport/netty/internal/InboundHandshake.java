package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.MalformedDataException;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBuf;
import java.security.GeneralSecurityException;
import java.util.function.Supplier;

/**
 * Decides on an accepted connection, within a time limit. Confined to the loop's thread.
 *
 * <p>Other protocols get no reply and cost one log line. A connection without any data costs none:
 * load balancers probe the port in this way.
 */
final class InboundHandshake implements MessageStream.Handler {
  private final TransportContext context;
  private final MessageStream stream;
  private final String host;
  private final Supplier<LocalProcess> process;
  private final Runnable onAuthenticated;

  /** The message of the other side, or null before it arrives. */
  private Hello hello;

  /**
   * Starts the time limit.
   *
   * @param process returns null before the transport is started
   * @param onAuthenticated called once the other side is authenticated or accepted
   */
  InboundHandshake(
      TransportContext context,
      MessageStream stream,
      String host,
      Supplier<LocalProcess> process,
      Runnable onAuthenticated) {
    this.context = context;
    this.stream = stream;
    this.host = host;
    this.process = process;
    this.onAuthenticated = onAuthenticated;
    stream.begin(this, context.reactor().limits().handshakeTimeout(), this::onTimeout);
  }

  /** No warning: a starting process can be this slow, and a peer warns if it stays unconnected. */
  private void onTimeout() {
    String reason = "the handshake was not complete in time";
    if (hello != null) {
      process.get().authorizations.onLate();
      refuse(Refusal.NOT_PERMITTED, Authorizations.LATE);
    } else if (stream.hasData()) {
      context.log().info("closed a connection from {}: {}", host, reason);
    }
    stream.close(reason, false);
  }

  @Override
  public void onOpened() {
    if (context.rules().authenticates()) {
      onAuthenticated.run();
    }
  }

  @Override
  public void onMessage(ByteBuf message) throws MalformedDataException {
    if (hello != null) {
      throw new MalformedDataException("the other side has not waited for the response");
    }
    hello = RecordCodec.read(Hello.class, message);
    if (!hello.isOfClient() && (hello.role() != Hello.PEER || hello.lane() == Lane.UNKNOWN)) {
      refuse(Refusal.ROLE, "this node does not support the role or the lane of this connection");
    } else if (hello.versionMismatch() != null) {
      refuse(Refusal.VERSION, hello.versionMismatch());
    } else {
      try {
        admit(context.rules().check(stream.connection(), hello.isOfClient() ? null : hello.node()));
      } catch (GeneralSecurityException e) {
        refuse(Refusal.CERTIFICATE, String.valueOf(e.getMessage()));
      }
    }
  }

  private void admit(Principal principal) {
    LocalProcess local = process.get();
    if (local == null) {
      refuse(Refusal.STARTING, "this node is still starting");
    } else if (hello.isOfClient()) {
      admitClient(local, principal);
    } else {
      context
          .reactor()
          .after(
              local.authorizations.permits(principal, Authorizer.Action.PEER, local.scope),
              isPermitted -> admitPeer(local, principal, isPermitted));
    }
  }

  private void admitClient(LocalProcess local, Principal principal) {
    String client =
        principal instanceof Principal.Anonymous ? "the client at " + host : principal.toString();
    String full = local.clients.takePlace(stream, hello.role(), client);
    if (full != null) {
      refuse(Refusal.FULL, full + ": close unused ones");
    } else {
      accept(local);
      new ClientConnection(local, stream, principal, client).start();
    }
  }

  private void admitPeer(LocalProcess local, Principal principal, boolean isPermitted) {
    NodeId self = local.id().node();
    if (stream.isClosed()) {
      return;
    } else if (!isPermitted) {
      refuse(Refusal.NOT_PERMITTED, principal + " may not be a peer of this node");
    } else if (!hello.target().equals(self)) {
      refuse(
          Refusal.OTHER_NODE,
          "this address belongs to node " + self + ", not to node " + hello.target());
    } else if (hello.node().equals(self)) {
      refuse(Refusal.OTHER_NODE, "node id " + self + " is used twice; give each node a unique id");
    } else {
      accept(local);
      local.peers().accept(stream, hello);
    }
  }

  private void accept(LocalProcess local) {
    onAuthenticated.run();
    stream.send(RecordCodec.encode(Welcome.accepted(hello.commonVersion(), local.id())));
  }

  private void refuse(Refusal refusal, String reason) {
    if (refusal != Refusal.STARTING) {
      context.log().warn("refused {} at {}: {}", hello.senderForLog(), host, reason);
    }
    stream.send(RecordCodec.encode(Welcome.refused(refusal, reason)));
    stream.finish(reason);
  }

  @Override
  public void onClosed(String reason, boolean isFault) {
    if (isFault) {
      context.log().warn("closed a connection from {}: {}", host, reason);
    }
  }
}

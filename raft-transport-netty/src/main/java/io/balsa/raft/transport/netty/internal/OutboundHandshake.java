package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.MalformedDataException;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBuf;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Opens a connection to a node. Confined to the loop's thread.
 *
 * <p>A node is accepted only if its principal matches the id that it claims. If the {@code Hello}
 * names a target, it is sent to this node only.
 *
 * @param onAccepted must call {@link MessageStream#establish}
 * @param onFailed gets the reason. Exactly one of the two callbacks follows {@link #begin}
 */
public record OutboundHandshake(
    TransportContext context,
    MessageStream stream,
    Hello hello,
    Consumer<Welcome> onAccepted,
    Consumer<String> onFailed)
    implements MessageStream.Handler {
  /** Starts the time limit. */
  public OutboundHandshake begin() {
    TransportLimits limits = context.reactor().limits();
    Duration limit = limits.connectTimeout().multipliedBy(2).plus(limits.handshakeTimeout());
    stream.begin(this, limit, () -> stream.close("no response to the handshake", true));
    return this;
  }

  public void connect(String address) {
    stream.connect(context.network(), address);
  }

  @Override
  public void onOpened() {
    if (hello.target() == null || isNode(hello.target())) {
      stream.send(RecordCodec.encode(hello));
    }
  }

  @Override
  public void onMessage(ByteBuf message) throws MalformedDataException {
    Welcome welcome = RecordCodec.read(Welcome.class, message);
    if (welcome.isRefusal()) {
      stream.close("connection refused by the node: " + welcome.reason(), true);
    } else if (hello.target() != null && !hello.target().equals(welcome.node())) {
      stream.close("node " + welcome.node() + " runs at this address", true);
    } else if (isNode(welcome.node())) {
      onAccepted.accept(welcome);
    }
  }

  /** Closes the connection unless the other side is the given node. */
  private boolean isNode(NodeId id) {
    try {
      context.rules().check(stream.connection(), id);
      return true;
    } catch (GeneralSecurityException e) {
      stream.close(String.valueOf(e.getMessage()), true);
      return false;
    }
  }

  @Override
  public void onClosed(String reason, boolean isFault) {
    onFailed.accept(reason);
  }
}

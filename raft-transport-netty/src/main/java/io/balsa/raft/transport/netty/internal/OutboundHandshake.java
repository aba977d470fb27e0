package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.MalformedDataException;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBuf;
import java.security.GeneralSecurityException;
import java.util.function.Consumer;

/**
 * Opens a connection to a node. Confined to the loop's thread.
 *
 * <p>A node is accepted only if its principal matches the id that it claims. If the {@code Hello}
 * names a target, it is sent to this node only.
 */
public final class OutboundHandshake implements MessageStream.Handler {
  private final TransportContext context;
  private final MessageStream stream;
  private final Hello hello;
  private final Consumer<Welcome> onAccepted;
  private final Consumer<String> onFailed;
  private boolean isOpen;

  /**
   * Starts the time limit of the handshake. Exactly one of the callbacks follows.
   *
   * @param onAccepted must call {@link MessageStream#establish}
   * @param onFailed gets the reason
   */
  public OutboundHandshake(
      TransportContext context,
      MessageStream stream,
      Hello hello,
      Consumer<Welcome> onAccepted,
      Consumer<String> onFailed) {
    this.context = context;
    this.stream = stream;
    this.hello = hello;
    this.onAccepted = onAccepted;
    this.onFailed = onFailed;
    TransportLimits limits = context.reactor().limits();
    stream.begin(
        this,
        limits.connectTimeout().multipliedBy(2).plus(limits.handshakeTimeout()),
        () -> stream.close("no response to the handshake", true));
  }

  public void connect(String address) {
    stream.connect(context.network(), address);
  }

  @Override
  public void onOpened() {
    if (!isOpen && (hello.target() == null || isNode(hello.target()))) {
      isOpen = true;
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

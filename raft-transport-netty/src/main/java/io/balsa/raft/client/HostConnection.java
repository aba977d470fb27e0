package io.balsa.raft.client;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.codec.ClientCodec;
import io.balsa.raft.transport.netty.codec.ClientMessage;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.MalformedDataException;
import io.balsa.raft.transport.netty.codec.ResponseParts;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.internal.MessageStream;
import io.balsa.raft.transport.netty.internal.OutboundHandshake;
import io.balsa.raft.transport.netty.internal.Reactor;
import io.balsa.raft.transport.netty.internal.TransportContext;
import io.netty.buffer.ByteBuf;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a client to one address, which its groups share. Confined to the thread of the
 * client.
 *
 * <ul>
 *   <li>Each user has a channel, whose number is never used again. So a user that leaves and
 *       returns gets no response to its earlier requests. The node may still execute them.
 *   <li>The connection is in {@code all} until it ends, at the latest with its last channel.
 * </ul>
 */
final class HostConnection implements MessageStream.Handler {
  /** Unacknowledged responses count towards the node's memory for all clients. */
  private static final int ACKNOWLEDGEMENT_BYTES = 16 << 10;

  /** A result that fills the heap would end the whole client, instead of one request. */
  private static final long MAX_RESULT_BYTES =
      Math.min(Limits.MAX_COMMAND_BYTES, Runtime.getRuntime().maxMemory() / 4);

  private final String address;
  private final Map<String, HostConnection> all;
  private final MessageStream stream;
  private final ClientCodec codec = new ClientCodec();
  private final ResponseParts parts = new ResponseParts(MAX_RESULT_BYTES);
  private final Map<Long, ResponseReceiver> channels = new LinkedHashMap<>();

  /** The channels that wait until the connection is writable. They take turns. */
  private final Set<Long> blocked = new LinkedHashSet<>();

  private long lastChannel;

  /** The node that has accepted the connection, or null until then. */
  private @Nullable NodeId node;

  private HostConnection(String address, Map<String, HostConnection> all, Reactor reactor) {
    this.address = address;
    this.all = all;
    this.stream = new MessageStream(reactor);
  }

  private void open(TransportContext context, Hello hello) {
    all.put(address, this);
    Consumer<Welcome> onAccepted =
        welcome -> {
          node = welcome.node();
          stream.establish(this, context.reactor().limits().messageBytes(), 0);
          forEachChannel(ResponseReceiver::onConnected);
        };
    var handshake =
        new OutboundHandshake(context, stream, hello, onAccepted, why -> onClosed(why, true));
    handshake.begin().connect(address);
  }

  /** The receivers may add and remove channels meanwhile. */
  private void forEachChannel(Consumer<ResponseReceiver> event) {
    List.copyOf(channels.keySet()).forEach(channel -> tell(channel, event));
  }

  private void tell(long channel, Consumer<ResponseReceiver> event) {
    ResponseReceiver receiver = channels.get(channel);
    if (receiver != null) {
      event.accept(receiver);
    }
  }

  @Override
  public void onMessage(ByteBuf message) throws MalformedDataException {
    ClientMessage.Response received = ClientCodec.decodeResponse(message);
    ClientResponse response = parts.add(received);
    if (response != null) {
      tell(received.channel(), receiver -> receiver.onResponse(received.id(), response));
    }
  }

  @Override
  public void onSending() {
    while (!blocked.isEmpty() && stream.isWritable()) {
      Long next = blocked.iterator().next();
      blocked.remove(next);
      tell(next, ResponseReceiver::onWritable);
    }
  }

  @Override
  public int acknowledgementBytes() {
    return ACKNOWLEDGEMENT_BYTES;
  }

  @Override
  public void onClosed(String reason, boolean isFault) {
    all.remove(address, this);
    forEachChannel(receiver -> receiver.onDisconnected(reason));
    channels.clear();
  }

  /** Connects one group, or one administrator, to one address at a time. */
  static final class Connector implements LeaderConnection.Connector {
    private final TransportContext context;
    private final Map<String, HostConnection> all;
    private final int role;
    private final String group;
    private @Nullable HostConnection connection;
    private long channel;
    private long reportedAt;

    /**
     * Creates a connector without a connection.
     *
     * @param all the connections of the client by their addresses
     * @param role {@link Hello#CLIENT} or {@link Hello#ADMIN}
     */
    Connector(TransportContext context, Map<String, HostConnection> all, int role, String group) {
      this.context = context;
      this.all = all;
      this.role = role;
      this.group = group;
    }

    @Override
    public void connect(String address, ResponseReceiver receiver) {
      HostConnection shared = all.get(address);
      connection = shared == null ? new HostConnection(address, all, context.reactor()) : shared;
      channel = ++connection.lastChannel;
      connection.channels.put(channel, receiver);
      if (shared == null) {
        connection.open(context, Hello.ofClient(role));
      } else if (shared.node != null) {
        receiver.onConnected();
      }
    }

    /** Returns the node at the other end of the open connection. */
    NodeId node() {
      return requireNonNull(connection().node);
    }

    private HostConnection connection() {
      return requireNonNull(connection);
    }

    @Override
    public boolean isWritable() {
      boolean isWritable = connection().stream.isWritable();
      if (!isWritable) {
        connection().blocked.add(channel);
      }
      return isWritable;
    }

    @Override
    public void send(long messageId, ClientRequest request) {
      send(messageId, request, group);
    }

    void send(long messageId, ClientRequest request, String toGroup) {
      var message =
          new ClientMessage.Request(messageId, request, channel, toGroup, MAX_RESULT_BYTES);
      connection().stream.send(connection().codec.encode(message));
    }

    @Override
    public void reportData() {
      // Leaving the node would lose the result, so only the connection's own limit ends such a
      // pause.
      if (connection().stream.receivedAt() != reportedAt
          || connection().parts.receivesResultOfCommand(channel)) {
        reportedAt = connection().stream.receivedAt();
        connection().tell(channel, ResponseReceiver::onData);
      }
    }

    @Override
    public void disconnect() {
      if (connection != null && connection.channels.remove(channel) != null) {
        connection.blocked.remove(channel);
        if (connection.channels.isEmpty()) {
          connection.stream.finish("no group uses the connection");
        }
      }
    }
  }
}

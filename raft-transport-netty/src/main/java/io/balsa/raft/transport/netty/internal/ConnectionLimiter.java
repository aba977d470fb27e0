package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.spi.Network;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Limits the accepted connections, in total and for each remote address.
 *
 * <ul>
 *   <li>The transport closes a connection beyond a limit at once.
 *   <li>The values of {@code connectionsPerAddress} are positive.
 *   <li>{@code unauthenticated} has the connections without a complete TLS handshake, or without a
 *       complete handshake if there is no TLS. Beyond a limit, a new connection replaces the oldest
 *       unauthenticated connection, preferably one that has sent no data. Unauthenticated
 *       connections therefore cannot block nodes and clients.
 * </ul>
 */
public final class ConnectionLimiter {
  private final TransportContext context;
  private final TransportLimits limits;
  private final Supplier<LocalProcess> process;
  private final Set<MessageStream> connections = new LinkedHashSet<>();
  private final Map<MessageStream, String> unauthenticated = new LinkedHashMap<>();
  private final Map<String, Integer> connectionsPerAddress = new HashMap<>();
  private boolean isClosed;

  /** Creates the limiter. {@code process} returns null before the transport is started. */
  public ConnectionLimiter(TransportContext context, Supplier<LocalProcess> process) {
    this.context = context;
    this.limits = context.reactor().limits();
    this.process = process;
  }

  /** Starts the handshake on a new connection, or closes the connection. Thread-safe. */
  public Network.Listener accept(Network.Connection connection) {
    Reactor reactor = context.reactor();
    MessageStream stream = new MessageStream(reactor);
    String address = connection.remoteHost();
    if (!reactor.execute(() -> admit(stream, connection, address))) {
      connection.close();
    }
    return stream;
  }

  private void admit(MessageStream stream, Network.Connection connection, String address) {
    stream.accept(connection);
    if (isClosed || !context.reactor().isRunning()) {
      stream.close("the transport is closed", false);
    } else if (connections.size() >= limits.connections()
        || connectionsPerAddress.getOrDefault(address, 0) >= limits.connectionsPerAddress()) {
      String limit = "the limit is %d connections, and %d from one address";
      String reason = limit.formatted(limits.connections(), limits.connectionsPerAddress());
      context.log().warn("closed a connection from {}: {}", address, reason);
      String problem = "this node has too many connections; the log has their addresses";
      context.reactor().problems.report(Condition.CONNECTIONS, problem);
      stream.close(reason, false);
    } else {
      makeRoomForHandshake(address);
      countUntilClosed(stream, address);
      new InboundHandshake(context, stream, address, process, () -> unauthenticated.remove(stream));
    }
  }

  private void makeRoomForHandshake(String address) {
    List<MessageStream> sameAddress =
        unauthenticated.entrySet().stream()
            .filter(entry -> entry.getValue().equals(address))
            .map(Map.Entry::getKey)
            .toList();
    if (sameAddress.size() >= limits.handshakesPerAddress()) {
      evictOldest(sameAddress);
    } else if (unauthenticated.size() >= limits.handshakes()) {
      evictOldest(List.copyOf(unauthenticated.keySet()));
    }
  }

  /** Prefers connections without data, because nodes and clients send at once. */
  private static void evictOldest(List<MessageStream> candidates) {
    MessageStream oldest =
        candidates.stream()
            .filter(stream -> !stream.hasData())
            .findFirst()
            .orElse(candidates.get(0));
    oldest.close("too many unfinished handshakes, and this one is the oldest", oldest.hasData());
  }

  private void countUntilClosed(MessageStream stream, String address) {
    connections.add(stream);
    unauthenticated.put(stream, address);
    connectionsPerAddress.merge(address, 1, Integer::sum);
    stream.whenClosed(() -> {
      connections.remove(stream);
      unauthenticated.remove(stream);
      connectionsPerAddress.computeIfPresent(address, (a, n) -> n == 1 ? null : n - 1);
    });
  }

  /** Closes all connections after their queued messages, and accepts no further ones. */
  public void close() {
    isClosed = true;
    List.copyOf(connections).forEach(stream -> stream.finish("the transport is closed"));
  }
}

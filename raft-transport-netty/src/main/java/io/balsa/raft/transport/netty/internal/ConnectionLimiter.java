package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.NodeStatus.Condition;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the accepted connections, in total and for each remote address. Also the last handler of
 * the listening channel.
 *
 * <ul>
 *   <li>The transport closes a connection beyond a limit at once.
 *   <li>{@code connections} is the sum of {@code connectionsPerAddress}, whose values are all
 *       positive.
 *   <li>{@code unauthenticated} has the connections without a complete TLS handshake, or without a
 *       complete handshake if there is no TLS. Beyond a limit, a new connection replaces the oldest
 *       unauthenticated connection, preferably one that has sent no data. Unauthenticated
 *       connections therefore cannot block nodes and clients.
 * </ul>
 */
public final class ConnectionLimiter extends ChannelInboundHandlerAdapter {
  private final GroupRegistry groups;
  private final Reactor reactor;
  private final Map<InboundHandshake, InetAddress> unauthenticated = new LinkedHashMap<>();
  private final Map<InetAddress, Integer> connectionsPerAddress = new HashMap<>();
  private int connections;

  public ConnectionLimiter(GroupRegistry groups, Reactor reactor) {
    this.groups = groups;
    this.reactor = reactor;
  }

  /** Starts the handshake on a new connection, or closes the connection. */
  public void accept(Channel channel) {
    InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
    if (!hasRoom(address)) {
      groups
          .rateLimitedLog()
          .warn(
              "closed a connection from {}: the limit is {} connections, and {} from one address",
              address,
              reactor.limits().connections(),
              reactor.limits().connectionsPerAddress());
      reactor.problems.report(
          Condition.CONNECTIONS, "this node has too many connections; the log has their addresses");
      channel.close();
      return;
    }
    makeRoomForHandshake(address);
    countUntilClosed(channel, address);
    InboundHandshake handshake =
        new InboundHandshake(channel, groups, reactor, unauthenticated::remove);
    unauthenticated.put(handshake, address);
    handshake.start();
  }

  /**
   * Called after a failure to accept a connection, usually because the process has no file
   * descriptors left (TR-12). Netty pauses for a second and tries again.
   */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
    reactor.endIfFatal(failure);
    String problem = "cannot accept connections: " + failure;
    reactor.problems.report(Condition.CONNECTIONS, problem);
    groups.rateLimitedLog().warn("{}; trying again in a second", problem);
  }

  private boolean hasRoom(InetAddress address) {
    TransportLimits limits = reactor.limits();
    return connections < limits.connections()
        && connectionsPerAddress.getOrDefault(address, 0) < limits.connectionsPerAddress();
  }

  private void makeRoomForHandshake(InetAddress address) {
    TransportLimits limits = reactor.limits();
    List<InboundHandshake> sameAddress =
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
  private static void evictOldest(List<InboundHandshake> candidates) {
    candidates.stream()
        .filter(handshake -> !handshake.hasData())
        .findFirst()
        .orElse(candidates.get(0))
        .evict();
  }

  private void countUntilClosed(Channel channel, InetAddress address) {
    connections++;
    connectionsPerAddress.merge(address, 1, Integer::sum);
    channel
        .closeFuture()
        .addListener(
            closed -> {
              connections--;
              connectionsPerAddress.computeIfPresent(
                  address, (a, count) -> count == 1 ? null : count - 1);
            });
  }
}

package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.NodeStatus.Condition;
import io.balsa.raft.spi.Shares;
import io.balsa.raft.transport.netty.Principal;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.internal.GroupRegistry.Decision;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;

/**
 * Admits authorized clients to the groups of a transport.
 *
 * <ul>
 *   <li>The number of clients is limited, so that nodes always find a free connection. Clients for
 *       administration have places of their own.
 *   <li>All clients share one {@link ClientMemoryBudget}, so that nodes always find free memory.
 * </ul>
 */
final class ClientAdmission {
  static final int MAX_CLIENTS = 1024;
  static final int MAX_ADMINS = 64;

  private final Reactor reactor;
  private final ClientMemoryBudget memory;
  private final Shares clients = new Shares(MAX_CLIENTS, "connections");
  private final Shares admins = new Shares(MAX_ADMINS, "connections");

  ClientAdmission(Reactor reactor) {
    this.reactor = reactor;
    this.memory =
        new ClientMemoryBudget(
            reactor.limits().clientBytes(),
            () ->
                reactor.problems.report(
                    Condition.CONNECTIONS,
                    "this node disconnects clients that use too much memory; the log names them"));
  }

  Decision admit(Hello hello, Principal principal, Channel channel, GroupLink link) {
    String client = name(principal, channel);
    Shares places = hello.role() == Hello.ADMIN ? admins : clients;
    String full = places.take(client, 1);
    if (full != null) {
      reactor.problems.report(
          Condition.CONNECTIONS,
          "this node refuses clients that have too many connections; the log names them");
      return Decision.refuse(Refusal.FULL, full + ": close unused ones");
    }
    channel.closeFuture().addListener(closed -> places.release(client, 1));
    return new Decision(
        Welcome.accepted(hello.commonVersion(), link.identity()),
        new ClientConnection(channel, link, principal, client, reactor, memory));
  }

  /** Returns the authenticated identity of a client, or its address without the port. */
  private static String name(Principal principal, Channel channel) {
    return principal instanceof Principal.Anonymous
        ? "the client at "
            + ((InetSocketAddress) channel.remoteAddress()).getAddress().getHostAddress()
        : principal.toString();
  }
}

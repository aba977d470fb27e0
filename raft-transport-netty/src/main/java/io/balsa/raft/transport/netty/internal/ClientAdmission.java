package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.support.Shares;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.transport.netty.codec.Hello;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the clients of a transport.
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

  final ClientMemoryBudget memory;
  private final Reactor reactor;
  private final Shares clients = new Shares(MAX_CLIENTS, "connections");
  private final Shares admins = new Shares(MAX_ADMINS, "connections");
  private final AtomicInteger count = new AtomicInteger();

  ClientAdmission(Reactor reactor) {
    this.reactor = reactor;
    memory =
        new ClientMemoryBudget(
            reactor.limits().clientBytes(),
            () -> report("disconnects clients that use too much memory"));
  }

  /** Takes a place until the end of the stream. Returns the reason for a refusal, or null. */
  String takePlace(MessageStream stream, int role, String client) {
    Shares places = role == Hello.ADMIN ? admins : clients;
    String full = places.take(client, 1);
    if (full != null) {
      report("refuses clients that have too many connections");
      return full;
    }
    count.incrementAndGet();
    stream.whenClosed(() -> {
      places.release(client, 1);
      count.decrementAndGet();
    });
    return null;
  }

  /** Returns the number of connected clients. Thread-safe. */
  int count() {
    return count.get();
  }

  private void report(String action) {
    reactor.problems.report(Condition.CONNECTIONS, "this node " + action + "; the log names them");
  }
}

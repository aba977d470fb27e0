package io.balsa.raft.cli.view;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.support.Throwables;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Remembers the addresses at which a handshake has timed out. A command asks the nodes in several
 * rounds with new connections, and would otherwise wait for a frozen process in each round. Other
 * failures are not remembered, because they take less time or concern only one group. Thread-safe.
 */
public final class FrozenNodes {
  private final Map<String, RaftException> timeouts = new ConcurrentHashMap<>();

  /** Sends a query to an address, or fails at once with the earlier timeout of that address. */
  public <T> CompletableFuture<T> ask(String address, Supplier<CompletableFuture<T>> query) {
    RaftException earlier = timeouts.get(address);
    if (earlier != null) {
      return CompletableFuture.failedFuture(earlier);
    }
    return query.get().whenComplete((response, failure) -> remember(address, failure));
  }

  private void remember(String address, Throwable failure) {
    if (Throwables.unwrap(failure) instanceof RaftException e
        && e.getMessage().contains("no response to the handshake")) {
      timeouts.put(address, e);
    }
  }

  /** Lets the next queries try all addresses again, to notice a node that has returned. */
  public void forget() {
    timeouts.clear();
  }
}

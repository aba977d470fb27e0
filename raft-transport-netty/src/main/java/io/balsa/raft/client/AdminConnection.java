package io.balsa.raft.client;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.model.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The connection of an administrator to one node. The first request opens the connection, and so
 * does the first request after a failure. Confined to the thread of the client.
 *
 * <ul>
 *   <li>Requests wait until the node has accepted the connection.
 *   <li>No request is sent twice, because a change could be executed twice.
 * </ul>
 */
final class AdminConnection implements ResponseReceiver {
  /** The group of a request, and the only node that may get it, or null for any node. */
  record Recipient(String group, @Nullable NodeId node) {}

  private record Pending(
      Recipient recipient,
      ClientRequest request,
      boolean isChange,
      CompletableFuture<ClientResponse> response) {}

  private final String address;
  private final ClientThread thread;
  private final HostConnection.Connector connector;

  /** The requests without a response. They have been sent if the connection is open. */
  private final Map<Long, Pending> pending = new LinkedHashMap<>();

  /** The reason why all requests fail, or null. */
  private @Nullable String closedBy;

  private boolean isOpening;
  private boolean isConnected;
  private long lastId;

  AdminConnection(String address, ClientThread thread, HostConnection.Connector connector) {
    this.address = address;
    this.thread = thread;
    this.connector = connector;
  }

  /**
   * Sends a request.
   *
   * @param isChange whether the request may change something
   */
  void send(
      Recipient recipient,
      ClientRequest request,
      boolean isChange,
      Duration timeout,
      CompletableFuture<ClientResponse> response) {
    Pending added = new Pending(recipient, request, isChange, response);
    if (closedBy != null) {
      response.completeExceptionally(new ClosedException(closedBy, null));
      return;
    }
    long id = ++lastId;
    pending.put(id, added);
    thread.schedule(() -> onTimeout(id, timeout), timeout);
    if (isConnected) {
      transmit(id, added);
    } else if (!isOpening) {
      isOpening = true;
      connector.connect(address, this);
    }
  }

  private void transmit(long id, Pending next) {
    NodeId expected = next.recipient.node;
    if (expected == null || expected.equals(connector.node())) {
      connector.send(id, next.request, next.recipient.group);
    } else {
      pending.remove(id);
      next.response.completeExceptionally(
          new NotExecutedException(
              "%s leads to node %s, not to %s. Use a separate address for each node"
                  .formatted(address, connector.node(), expected)));
    }
  }

  private void onTimeout(long id, Duration timeout) {
    Pending late = pending.remove(id);
    if (late != null) {
      fail(late, "no response within " + timeout.toMillis() + " ms");
    }
  }

  /** Fails a request. The outcome is unknown only if a change was sent. */
  private void fail(Pending request, String problem) {
    String reason = address + ": " + problem;
    if (request.isChange && isConnected) {
      request.response.completeExceptionally(new OutcomeUnknownException(reason));
    } else if (closedBy != null) {
      request.response.completeExceptionally(new ClosedException(reason, null));
    } else {
      request.response.completeExceptionally(new NotExecutedException(reason));
    }
  }

  @Override
  public void onConnected() {
    isConnected = true;
    new LinkedHashMap<>(pending).forEach(this::transmit);
  }

  @Override
  public void onResponse(long id, ClientResponse response) {
    Pending request = pending.remove(id);
    if (request == null) {
      return;
    }
    if (response instanceof ClientResponse.Failed failed) {
      request.response.completeExceptionally(
          failed.failure() == Failure.UNAVAILABLE
              ? new NotExecutedException(address + ": " + failed.reason())
              : failed.exception());
    } else {
      request.response.complete(response);
    }
  }

  @Override
  public void onDisconnected(String reason) {
    List<Pending> lost = List.copyOf(pending.values());
    pending.clear();
    lost.forEach(request -> fail(request, reason));
    isOpening = false;
    isConnected = false;
  }

  /** Fails all requests first, because the thread of the connection may have ended. */
  void close(String reason) {
    closedBy = reason;
    onDisconnected(reason);
    connector.disconnect();
  }
}

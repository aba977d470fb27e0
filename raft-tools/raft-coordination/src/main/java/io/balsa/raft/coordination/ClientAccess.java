package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.CallbackGuard.map;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.Session;
import io.balsa.raft.client.RaftClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Uses a client, for a process without a node. */
final class ClientAccess implements ClusterAccess {
  /** The client repeats the query of a closed watch until then. */
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

  private final RaftClient client;

  ClientAccess(RaftClient client) {
    this.client = client;
  }

  @Override
  public CompletableFuture<Session> openSession(Duration timeout) {
    return client.openSession(timeout);
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command) {
    return client.propose(command);
  }

  @Override
  public <R> CompletableFuture<@Nullable R> read(CoordinationQuery<R> query) {
    return map(client.read(query.encode()), query::decodeResult);
  }

  @Override
  public <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query) {
    DependentFuture<R> result = new DependentFuture<>();
    CallbackGuard.of(result)
        .whenComplete(
            result.dependOn(client.withTimeout(LONGEST_WAIT).readWhen(topic, query.encode())),
            (response, failure) -> {
              if (failure == null) {
                result.complete(query.decodeResult(response));
              } else if (failure instanceof NotExecutedException refusal && refusal.isOverload()) {
                readOnce(query, refusal, result);
              } else {
                result.completeExceptionally(failure);
              }
            });
    return result;
  }

  @Override
  public Object clusterId() {
    return client.token().clusterId();
  }

  /** If too many queries wait, runs the query once. Without a result, the caller tries again. */
  private <R> void readOnce(
      CoordinationQuery<R> query, NotExecutedException refusal, DependentFuture<R> result) {
    CallbackGuard.of(result)
        .then(
            result.dependOn(read(query)),
            value -> {
              if (value == null) {
                result.completeExceptionally(refusal);
              } else {
                result.complete(value);
              }
            });
  }
}

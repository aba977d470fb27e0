package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.DependentFuture.map;
import static java.util.Objects.requireNonNull;

import io.balsa.raft.Session;
import io.balsa.raft.client.RaftClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Uses a client, for a process without a node. */
final class ClientAccess implements ClusterAccess {
  /** Short, because the client keeps retrying the query of a closed watch for this long. */
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

  private final RaftClient client;
  private final String process;
  private final DelayedTasks delayedTasks = new DelayedTasks(this);

  ClientAccess(RaftClient client, String process) {
    this.client = client;
    this.process = process;
  }

  @Override
  public Duration requestTimeout() {
    return client.requestTimeout();
  }

  @Override
  public String process() {
    return process;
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
    CompletableFuture<byte[]> response =
        client.withTimeout(LONGEST_WAIT).readWhen(topic, query.encode());
    return map(response, result -> requireNonNull(query.decodeResult(result)));
  }

  @Override
  public Object clusterId() {
    return client.token().clusterId();
  }

  @Override
  public Future<?> schedule(Duration delay, Runnable task) {
    return delayedTasks.schedule(delay, task);
  }

  @Override
  public void fail(Throwable cause) {
    client.close();
  }
}

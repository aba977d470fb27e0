package io.balsa.raft.coordination;

import io.balsa.raft.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Has real timers, but no cluster. */
class UnusedAccess implements ClusterAccess {
  final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final DelayedTasks delayedTasks = new DelayedTasks(this);

  @Override
  public CompletableFuture<Session> openSession(Duration timeout) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <R> CompletableFuture<R> read(CoordinationQuery<R> query) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<?> schedule(Duration delay, Runnable task) {
    return delayedTasks.schedule(delay, task);
  }

  @Override
  public void fail(Throwable cause) {
    failure.complete(cause);
  }
}

package io.balsa.raft.coordination;

import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.BiFunction;

/** Loses a response on request. The cluster learns of the end of a session later. */
final class FaultyAccess implements ClusterAccess {
  ClusterAccess cluster;
  final List<Session> ended = new ArrayList<>();
  final List<Runnable> timers = new ArrayList<>();
  boolean losesNextResponse;
  final List<String> reports = new ArrayList<>();
  final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  long now;
  long wallMillis;
  Object clusterId = "first";
  boolean isBroken;
  Runnable duringSessionCheck = () -> {};
  Runnable duringCommand = () -> {};
  Executor elsewhere = Runnable::run;
  Runnable beforeLoss = () -> {};
  int queries;
  int waitingQueries;

  /** Returns the failure of a query, which waits or not, or null to run it. */
  BiFunction<CoordinationQuery<?>, Boolean, RuntimeException> refusal = (query, waits) -> null;

  /** Delays the response to the next command. */
  CompletableFuture<Void> response = CompletableFuture.completedFuture(null);

  CompletableFuture<Void> majority = CompletableFuture.completedFuture(null);

  FaultyAccess(ClusterAccess cluster) {
    this.cluster = cluster;
  }

  @Override
  public CompletableFuture<Session> openSession(Duration timeout) {
    return majority.thenCompose(m -> cluster.openSession(timeout)).thenApply(FaultySession::new);
  }

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public long wallMillis() {
    return wallMillis;
  }

  @Override
  public Object clusterId() {
    return clusterId;
  }

  @Override
  public void report(String problem) {
    reports.add(problem);
  }

  @Override
  public void offload(Runnable task) {
    elsewhere.execute(task);
  }

  @Override
  public Future<?> schedule(Duration delay, Runnable task) {
    timers.add(task);
    CompletableFuture<?> timer = new CompletableFuture<>();
    timer.whenComplete((value, cancelled) -> timers.remove(task));
    return timer;
  }

  @Override
  public void fail(Throwable cause) {
    cluster.fail(cause);
    failure.complete(cause);
  }

  void passTime() {
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command) {
    CompletableFuture<byte[]> result = cluster.propose(command);
    CompletableFuture<Void> delay = response;
    response = CompletableFuture.completedFuture(null);
    return delay.thenCompose(over -> result);
  }

  @Override
  public <R> CompletableFuture<R> read(CoordinationQuery<R> query) {
    queries++;
    RuntimeException refused = refusal.apply(query, false);
    return refused == null ? cluster.read(query) : CompletableFuture.failedFuture(refused);
  }

  @Override
  public <R> CompletableFuture<R> readWhen(String topic, CoordinationQuery<R> query) {
    queries++;
    RuntimeException refused = refusal.apply(query, true);
    if (refused != null) {
      return CompletableFuture.failedFuture(refused);
    }
    CompletableFuture<R> result = cluster.readWhen(topic, query);
    waitingQueries++;
    result.whenComplete((value, thrown) -> waitingQueries--);
    return result;
  }

  private final class FaultySession implements Session {
    private final Session session;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    FaultySession(Session session) {
      this.session = session;
    }

    @Override
    public long id() {
      return session.id();
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] command) {
      duringCommand.run();
      if (isBroken) {
        throw new IllegalStateException("on purpose");
      }
      CompletableFuture<byte[]> result = session.propose(command);
      if (losesNextResponse) {
        losesNextResponse = false;
        beforeLoss.run();
        return CompletableFuture.failedFuture(new OutcomeUnknownException("on purpose"));
      }
      CompletableFuture<Void> delay = response;
      response = CompletableFuture.completedFuture(null);
      return delay.thenCompose(over -> result);
    }

    @Override
    public CompletableFuture<byte[]> propose(byte[] command, Duration timeout) {
      return propose(command);
    }

    @Override
    public boolean isOpen() {
      duringSessionCheck.run();
      return !end.isDone();
    }

    @Override
    public void onEnd(Runnable action) {
      end.thenRun(action);
    }

    @Override
    public void close() {
      if (end.complete(null)) {
        ended.add(session);
      }
    }
  }
}

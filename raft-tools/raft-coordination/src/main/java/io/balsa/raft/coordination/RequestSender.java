package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.CallbackGuard.map;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import io.balsa.raft.coordination.CoordinationResult.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a {@link Coordination} to the cluster, and replaces its lost session. */
final class RequestSender {
  static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final ClusterAccess access;
  private final Duration sessionTimeout;
  private @Nullable SharedResult<GrantSession> session;

  private final ProcessEntries processEntries;
  private final FailureReporter failures;
  private final AtomicInteger waitingRequests = new AtomicInteger();
  private final AtomicLong lostLocks = new AtomicLong();
  private volatile boolean isClosing;
  private volatile boolean isClosed;

  RequestSender(ClusterAccess access, Duration sessionTimeout) {
    this.access = access;
    this.sessionTimeout = sessionTimeout;
    failures = new FailureReporter(access);
    processEntries = new ProcessEntries(this, sessionTimeout);
  }

  ClusterAccess access() {
    return access;
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Called before the tasks of the process release their locks, and before {@link #close}. */
  void beginClosing() {
    isClosing = true;
  }

  boolean isClosing() {
    return isClosing;
  }

  void requestStarted() {
    waitingRequests.incrementAndGet();
  }

  void requestCompleted() {
    waitingRequests.decrementAndGet();
  }

  void lockLost() {
    lostLocks.incrementAndGet();
  }

  LockStatistics lockStatistics() {
    List<String> held = grants().stream().map(Grant::lock).toList();
    return new LockStatistics(held, waitingRequests.get(), lostLocks.get());
  }

  List<Grant> grants() {
    GrantSession present = presentSession();
    return present == null ? List.of() : present.grants();
  }

  /** Returns whether the session has commands without a result, such as the release of a lock. */
  boolean isBusy() {
    GrantSession present = presentSession();
    return present != null && !present.isIdle();
  }

  private synchronized @Nullable GrantSession presentSession() {
    CompletableFuture<GrantSession> opened = session == null ? null : session.request();
    return opened == null || !opened.isDone() || opened.isCompletedExceptionally()
        ? null
        : opened.join();
  }

  /** Ends the session with all its grants and entries. */
  void close() {
    CompletableFuture<GrantSession> last;
    synchronized (this) {
      isClosed = true;
      last = session == null ? null : session.request();
    }
    if (last != null) {
      CallbackGuard.of(last).then(last, GrantSession::close);
    }
  }

  /** Returns the open session of this process, or opens another one. The caller can cancel it. */
  synchronized CompletableFuture<GrantSession> session() {
    if (isClosed) {
      return CompletableFuture.failedFuture(Coordination.closedException());
    }
    CompletableFuture<GrantSession> opened = session == null ? null : session.request();
    if (opened == null
        || opened.isDone() && (opened.isCompletedExceptionally() || !opened.join().isOpen())) {
      session = new SharedResult<>(openSession());
    }
    return session.share();
  }

  private CompletableFuture<GrantSession> openSession() {
    // An unknown session that was opened ends after its timeout.
    return map(
        retry(
            () -> access.openSession(sessionTimeout),
            failure -> isRefused(failure) || failure instanceof OutcomeUnknownException),
        opened -> new GrantSession(this, opened, sessionTimeout));
  }

  static boolean isRefused(Throwable failure) {
    return failure instanceof NotExecutedException refusal && !refusal.isPermanent();
  }

  /** Returns whether a query can succeed later, for example after a lack of memory. */
  static boolean isTemporary(Throwable failure) {
    return isRefused(failure) || failure instanceof VirtualMachineError;
  }

  /** Sends a request again after a pause while it fails with certain exceptions. */
  <T> CompletableFuture<T> retry(
      Supplier<CompletableFuture<T>> request, Predicate<Throwable> isRetryable) {
    DependentFuture<T> result = new DependentFuture<>();
    send(request, isRetryable, result);
    return result;
  }

  private <T> void send(
      Supplier<CompletableFuture<T>> request,
      Predicate<Throwable> isRetryable,
      DependentFuture<T> result) {
    if (result.isDone()) {
      return; // the caller has given up
    }
    CallbackGuard guard =
        new CallbackGuard(
            failure -> {
              if (!isRetryable.test(failure)) {
                result.completeExceptionally(failure); // a command may have been executed
              } else if (isClosed) {
                result.completeExceptionally(Coordination.closedException());
              } else {
                if (failure instanceof VirtualMachineError) {
                  failures.report(
                      "a watch or a waiting lock has no memory for its answer",
                      "trying again",
                      failure);
                }
                access.schedule(RETRY_DELAY, () -> send(request, isRetryable, result));
              }
            });
    guard.run(() -> guard.then(result.dependOn(request.get()), result::complete));
  }

  /** Executes a command that needs no session of this process. */
  CompletableFuture<CoordinationResult> execute(CoordinationCommand command) {
    return map(command.send(access::propose), CoordinationResult::checkLimit);
  }

  /** Executes the changes of a map. */
  CompletableFuture<CoordinationResult> write(Write write) {
    boolean endsWithProcess = write.changes().stream().anyMatch(c -> c.lifetime().isOfProcess());
    if (!endsWithProcess) {
      return map(execute(write), result -> record(write, result));
    }
    CompletableFuture<CoordinationResult> written = new CompletableFuture<>();
    CallbackGuard.of(written).then(sessionInTime(), open -> write(open, write, written));
    return written;
  }

  /** Like {@link #session}, but fails after the session timeout. */
  private CompletableFuture<GrantSession> sessionInTime() {
    CompletableFuture<GrantSession> opened = session();
    if (!opened.isDone()) {
      String reason = "the cluster has opened no session for this process in time: try again";
      Future<?> timer =
          access.schedule(
              sessionTimeout, () -> opened.completeExceptionally(new NotExecutedException(reason)));
      CallbackGuard.of(opened).whenComplete(opened, (open, failure) -> timer.cancel(false));
    }
    return opened;
  }

  private void write(
      GrantSession open, Write write, CompletableFuture<CoordinationResult> written) {
    DependentFuture<CoordinationResult> executed = new DependentFuture<>();
    CallbackGuard guard = CallbackGuard.of(written);
    guard.whenComplete(
        executed,
        (result, failure) -> {
          if (failure == null) {
            record(write, result);
          } else {
            processEntries.mayBeWritten(write);
          }
          if (!open.isOpen() && !isClosed) { // perhaps before the write was recorded
            processEntries.restore(write);
          }
          if (failure == null) {
            written.complete(result.checkLimit());
          } else if (failure instanceof ClosedException && !isClosed) {
            guard.fail(new NotExecutedException("the session ended before the write: try again"));
          } else {
            guard.fail(failure);
          }
        });
    processEntries.writing(open, written);
    open.execute(write, executed);
  }

  private CoordinationResult record(Write write, CoordinationResult result) {
    if (result.status() == Status.DONE) {
      processEntries.written(write, result.value());
    }
    return result;
  }

  /** The caller cannot tell this from a lock that another process has. */
  void attemptTimedOut() {
    failures.report(
        "an attempt to get a lock had no result within its time limit, so a job may not have run",
        "check the latency of commands, and whether callbacks are slow",
        null);
  }

  void sessionEnded() {
    if (!isClosed) {
      processEntries.restore();
    }
  }

  <R> CompletableFuture<@Nullable R> read(CoordinationQuery<R> query) {
    return access.read(query);
  }

  /** Waits until a query has a result, also after a lack of memory. */
  <R> CompletableFuture<R> await(String topic, CoordinationQuery<R> query) {
    return await(topic, () -> query);
  }

  /** Like {@link #await(String, CoordinationQuery)}, with a new query for each attempt. */
  <R> CompletableFuture<R> await(String topic, Supplier<CoordinationQuery<R>> query) {
    AtomicReference<CompletableFuture<?>> sent = new AtomicReference<>();
    CompletableFuture<R> result =
        retry(
            () -> {
              CompletableFuture<R> request = access.readWhen(topic, query.get());
              sent.set(request);
              return request;
            },
            RequestSender::isTemporary);
    CallbackGuard.of(result)
        .whenComplete(
            result,
            (value, failure) -> {
              CompletableFuture<?> last = sent.get();
              if (last != null) {
                last.cancel(false); // else the query of a caller that has given up would still wait
              }
            });
    return result;
  }
}

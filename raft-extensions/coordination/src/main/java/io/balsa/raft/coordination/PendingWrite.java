package io.balsa.raft.coordination;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.coordination.CoordinationCommand.IfHeld;
import io.balsa.raft.coordination.CoordinationCommand.Write;
import io.balsa.raft.coordination.CoordinationResult.Status;
import io.balsa.raft.internal.support.IsolatedFuture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A write to a map or counter, from its call until its outcome. {@link OrderedWrites} decides when
 * it is sent, and in which session.
 */
final class PendingWrite {
  /** The approximate memory of the objects around a command, in bytes. */
  private static final int OVERHEAD = 400;

  final DependentFuture<CoordinationResult> result = new DependentFuture<>();

  /** Completes with {@link #result}, unless that has timed out while the write was under way. */
  private final CompletableFuture<@Nullable Void> ended = new IsolatedFuture<>();

  /** The time of the monotonic clock at which the caller stops waiting. */
  private final long deadline;

  private final RequestSender sender;
  private final byte[] command;

  /** Null for a counter. */
  private final @Nullable Write changes;

  /** The grants without which the write must not begin. */
  private final List<Grant> grants;

  private final AcquiredGrants acquired;
  private final boolean endsWithProcess;

  /** Whether to write the entries of the process again after the loss of their session. */
  private final BooleanSupplier isRestorable;

  /** The session of the holder that has begun the write, or else the one that has taken it. */
  private @Nullable GrantSession session;

  /** Guarded by the monitor of {@link OrderedWrites}. */
  private boolean isSent;

  /** A thread for which other requests wait, so that it must not run callbacks. */
  private volatile @Nullable Thread busyThread;

  PendingWrite(RequestSender sender, CoordinationCommand command, List<Grant> conditions) {
    this.sender = sender;
    deadline = sender.access().nanoTime() + sender.access().requestTimeout().toNanos();
    this.command = CoordinationCommand.CODEC.encode(command);
    acquired = sender.threadGrants().acquired();
    List<Grant> ofThread = sender.threadGrants().unclosed();
    grants =
        conditions.isEmpty()
            ? ofThread
            : Stream.concat(ofThread.stream(), conditions.stream()).toList();
    CoordinationCommand inner = command instanceof IfHeld ifHeld ? ifHeld.write() : command;
    changes = inner instanceof Write write ? write : null;
    endsWithProcess = changes != null && changes.endsWithProcess();
    isRestorable =
        endsWithProcess && conditions.isEmpty()
            ? restorability(ofThread, acquired.valid())
            : () -> false;
  }

  /** The key of an entry that was written for a lock may belong to the next holder by then. */
  private static BooleanSupplier restorability(List<Grant> ofThread, List<Grant> acquired) {
    return () ->
        Stream.concat(ofThread.stream(), acquired.stream()).noneMatch(g -> g.claim.hasLostLock());
  }

  /**
   * Ties the write to the session in which this process holds locks, if it holds any.
   *
   * @return the failure of the write if one of its grants has ended, otherwise null
   */
  @Nullable GrantLostException bindToHolder(@Nullable GrantSession latest) {
    for (Grant grant : grants) {
      if (!grant.claim.isExclusive()) {
        return grant.lostException(null);
      }
      session = grant.claim.session();
    }
    if (session == null && latest != null && latest.hasGrants()) {
      session = latest;
    }
    // Last, because a grant that has ended before the choice of the session is no longer counted.
    Grant lost = acquired.findRefusing();
    return lost == null
        ? null
        : new GrantLostException(
            "this thread has acquired %s, which is lost. Close the grant before further writes"
                .formatted(lost));
  }

  boolean isOfHolder() {
    return session != null;
  }

  boolean needsSession() {
    return isOfHolder() || endsWithProcess;
  }

  /** Counts the command twice, because its changes are kept as objects, too. */
  long memory() {
    return OVERHEAD + 2L * command.length;
  }

  /** Passes the write to its holder's session, or to the given one, or else to the implicit one. */
  CompletableFuture<byte[]> propose(@Nullable GrantSession open) {
    session = isOfHolder() ? session : open;
    if (session == null) {
      return sender.access().propose(command);
    }
    isSent = true;
    if (!endsWithProcess) {
      return session.write(command, timeLeft());
    }
    // An unknown outcome costs the session with all its locks, so only the caller gives up early.
    sender.processEntries().writing(session, ended);
    return session.write(command, session.timeout());
  }

  boolean endsWithProcess() {
    return endsWithProcess;
  }

  boolean isOverdue() {
    return deadline - sender.access().nanoTime() <= 0;
  }

  private Duration timeLeft() {
    return Duration.ofNanos(Math.max(1, deadline - sender.access().nanoTime()));
  }

  /** Fails the result at the deadline, for a write that no session ends by then. */
  void watchDeadline() {
    Future<?> timer = sender.access().schedule(timeLeft(), this::timeOut);
    result.whenComplete((_, _) -> timer.cancel(false));
  }

  /** An overdue write is never sent afterwards, so the exception stays true. */
  void timeOut() {
    RaftException failure;
    synchronized (sender.writes()) {
      if (!isOverdue()) {
        return;
      }
      failure =
          isSent
              ? new OutcomeUnknownException("the write had no result within its timeout")
              : sender.timedOut("the write got no session within its timeout: try again");
    }
    complete(() -> result.completeExceptionally(failure));
  }

  /** Runs {@code onExecuted} before the result completes, if the cluster has executed the write. */
  void completeWith(CompletableFuture<byte[]> response, Runnable onExecuted) {
    sender
        .guard(result)
        .whenComplete(
            result.dependOn(response),
            (bytes, failure) -> {
              if (failure != null) {
                onFailure(failure);
              } else {
                onExecuted.run();
                onResponse(bytes);
              }
            });
  }

  private void onResponse(byte[] response) {
    CoordinationResult outcome;
    try {
      outcome = requireNonNull(CoordinationCommand.CODEC.decodeResult(response)).checkLimit();
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    if (outcome.status() == Status.NOT_HELD) {
      fail(new GrantLostException("this process had lost its grant when the update arrived"));
      return;
    }
    if (changes != null && outcome.status() == Status.DONE) {
      sender.processEntries().written(changes, outcome.value(), isRestorable);
    }
    restoreIfSessionHasEnded();
    finish(() -> result.complete(outcome));
  }

  private void onFailure(Throwable failure) {
    boolean isUnknown = failure instanceof RaftException e && e.mayBeExecuted();
    if (isUnknown && endsWithProcess && changes != null && session != null) {
      sender.processEntries().mayBeWritten(changes);
      if (!sender.isClosed()) {
        session.close(); // else the cluster might keep an entry that this process does not know
      }
    }
    restoreIfSessionHasEnded();
    if (failure instanceof ClosedException && session != null && !sender.isClosed()) {
      fail(new NotExecutedException("the session of this process ended before the write"));
    } else {
      fail(failure);
    }
  }

  /** The session may have ended before the write was recorded. */
  private void restoreIfSessionHasEnded() {
    if (endsWithProcess && changes != null && session != null && !session.isOpen()) {
      sender.restore(changes);
    }
  }

  /** Fails the write because of the failure of another request that it has waited for. */
  void failUnsent(Throwable cause) {
    boolean isUnknown = cause instanceof RaftException e && e.mayBeExecuted();
    fail(
        isUnknown
            ? sender.timedOut("earlier writes have no result: " + cause.getMessage())
            : cause);
  }

  void fail(Throwable failure) {
    finish(() -> result.completeExceptionally(failure));
  }

  /** Runs a step of this write. If that completes it, its callbacks run on another thread. */
  void withCallbacksElsewhere(Runnable step) {
    busyThread = Thread.currentThread();
    step.run();
    busyThread = null;
  }

  private void finish(Runnable completion) {
    ended.complete(null);
    complete(completion);
  }

  private void complete(Runnable completion) {
    if (Thread.currentThread() == busyThread) {
      sender.access().offload(completion);
    } else {
      completion.run();
    }
  }
}

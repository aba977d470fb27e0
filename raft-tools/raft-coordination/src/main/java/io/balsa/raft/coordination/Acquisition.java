package io.balsa.raft.coordination;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.coordination.CoordinationCommand.Acquire;
import io.balsa.raft.coordination.CoordinationCommand.Withdraw;
import io.balsa.raft.coordination.CoordinationQuery.AwaitToken;
import io.balsa.raft.coordination.CoordinationQuery.HasFreePermit;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Acquires a lock for one caller. If the session ends before the caller gets the lock, the caller
 * waits again at the end of the queue, in the next session.
 */
final class Acquisition {
  /** Stands for the token of a claim that has left the queue until this process is up to date. */
  private static final long WITHDRAWN = -1;

  private static final long LONGEST_MARGIN = Duration.ofSeconds(1).toNanos();

  private final RequestSender sender;
  private final Acquire command;
  private final long startedAt;

  /** The nanoseconds after which the caller gives up, or {@link Long#MAX_VALUE}. */
  private final long limit;

  /** The result, which the caller can cancel. */
  private final DependentFuture<Grant> result = new DependentFuture<>();

  private final CallbackGuard guard;

  /** Whether the time limit is so near that no further claim follows. */
  private volatile boolean isLeaving;

  private Acquisition(RequestSender sender, Acquire command, Duration limit) {
    this.sender = sender;
    this.command = command;
    this.limit = TimeUnit.NANOSECONDS.convert(limit);
    guard = sender.guard(result);
    startedAt = sender.access().nanoTime();
  }

  /**
   * Returns the grant, or null if the lock is taken and the command does not wait.
   *
   * @param limit the time after which the caller will cancel the future
   */
  static CompletableFuture<Grant> start(RequestSender sender, Acquire command, Duration limit) {
    Acquisition acquisition = new Acquisition(sender, command, limit);
    acquisition.start();
    return acquisition.result;
  }

  private void start() {
    guard.whenComplete(
        result,
        (grant, failure) -> {
          sender.requestCompleted();
          // An abandoned claim keeps the lock until its response.
          DependentFuture.prioritize(result);
        });
    sender.requestStarted();
    if (command.waits() || sender.isBusy()) { // perhaps this process is releasing the lock
      openSession();
    } else {
      claimIfFree();
    }
  }

  /** Asks first, because an unsuccessful claim would be an entry of the log. */
  private void claimIfFree() {
    HasFreePermit query = new HasFreePermit(command.lock(), command.permits());
    CompletableFuture<Boolean> answer =
        sender.retry(() -> sender.read(query), RequestSender::isRefused);
    guard.then(
        result.dependOn(answer),
        isFree -> {
          if (isFree) {
            openSession();
          } else {
            result.complete(null);
          }
        });
    cancelAtEnd(answer);
  }

  /** Cancels a request when the caller gives up. */
  private void cancelAtEnd(CompletableFuture<?> request) {
    if (!request.isDone()) {
      guard.whenComplete(result, (grant, failure) -> request.cancel(false));
    }
  }

  private void openSession() {
    if (!result.isDone() && !isLeaving) {
      CompletableFuture<GrantSession> opened = result.dependOn(sender.session());
      guard.then(opened, this::claim);
      cancelAtEnd(opened);
    }
  }

  private void claim(GrantSession session) {
    long claimedAt = sender.access().nanoTime();
    DependentFuture<CoordinationResult> executed = new DependentFuture<>();
    guard.whenComplete(
        result.dependOn(executed),
        (response, failure) -> {
          if (failure != null) {
            retry(failure);
            return;
          }
          long claim = response.value();
          switch (response.status()) {
            case DONE -> grant(session, claim, claim);
            case WAITING -> awaitTurn(session, claim, sender.access().nanoTime() - claimedAt);
            case CONFLICT -> result.complete(null);
            case FULL -> result.completeExceptionally(response.limitException());
          }
        });
    session.claim(command, executed, result);
  }

  /** After the end of a session, all its claims end. */
  private void retry(Throwable failure) {
    boolean isRefused = failure instanceof NotExecutedException;
    if (failure instanceof RaftException
        && !isRefused
        && !(failure instanceof ResponseLostException)) {
      openSession();
    } else {
      result.completeExceptionally(failure);
    }
  }

  /** Waits for the lock. The latency is that of the claim, in nanoseconds. */
  private void awaitTurn(GrantSession session, long claim, long latency) {
    if (result.isDone()) {
      session.release(command.lock(), claim, Duration.ZERO);
      return;
    }
    AtomicBoolean hasEnded = new AtomicBoolean();
    guard.whenComplete(
        result,
        (grant, failure) -> {
          if (grant == null && !hasEnded.get()) { // the caller has given up
            session.release(command.lock(), claim, Duration.ZERO);
          }
        });
    CompletableFuture<Long> turn =
        sender.await(LockTable.topic(claim), new AwaitToken(command.lock(), claim));
    session
        .waitingClaims()
        .add(
            claim,
            () -> {
              if (turn.complete(WITHDRAWN)) { // else the claim got the lock
                session.release(command.lock(), claim, Duration.ZERO);
              }
            });
    guard.whenComplete(
        result.dependOn(turn),
        (token, failure) -> {
          session.waitingClaims().remove(claim);
          if (failure != null) {
            result.completeExceptionally(failure);
          } else if (token == WITHDRAWN) {
            awaitNode();
          } else if (token == LockTable.ENDED) {
            hasEnded.set(true);
            openSession();
          } else {
            grant(session, claim, token);
          }
        });
    leaveBeforeLimit(session, claim, latency, turn);
  }

  /**
   * Withdraws the claim while its caller can still take the lock. Otherwise, in a long queue, each
   * claim would get the lock between its time limit and its release, and no caller would get it.
   */
  private void leaveBeforeLimit(
      GrantSession session, long claim, long latency, CompletableFuture<?> turn) {
    long margin = Math.min(4 * latency, Math.min(limit / 4, LONGEST_MARGIN));
    if (limit == Long.MAX_VALUE || margin <= 0) {
      return;
    }
    Runnable withdraw =
        () -> {
          isLeaving = true;
          DependentFuture.prioritize(session.execute(new Withdraw(command.lock(), claim)));
        };
    long left = limit - (sender.access().nanoTime() - startedAt);
    Future<?> timer = sender.access().schedule(Duration.ofNanos(left - margin), withdraw);
    guard.whenComplete(turn, (token, failure) -> timer.cancel(false));
  }

  private void awaitNode() {
    if (result.isDone() || sender.access().isUpToDate()) {
      openSession();
    } else {
      sender.access().schedule(RequestSender.RETRY_DELAY, () -> guard.run(this::awaitNode));
    }
  }

  private void grant(GrantSession session, long claim, long token) {
    Grant grant = new Grant(session, command.lock(), claim, token);
    if (!session.isOpen() || !session.add(grant)) {
      openSession();
    } else if (!result.complete(grant)) {
      grant.close();
    }
  }
}

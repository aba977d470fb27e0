package io.balsa.raft.coordination;

import io.balsa.raft.RaftException;
import io.balsa.raft.Session;
import io.balsa.raft.coordination.CommandQueue.Place;
import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.ServiceFuture;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A session with the cluster, and the grants that end with it. The session also ends if a command
 * has no result within the session timeout, because the cluster would otherwise keep a claim that
 * this process does not know.
 */
final class GrantSession {
  private static final BackgroundLogger LOG = new BackgroundLogger(GrantSession.class);

  /** The number of checks of the node in a session timeout, so one or less an election timeout. */
  private static final int CHECKS = 10;

  private final RequestSender sender;
  private final Session session;
  private final Duration timeout;

  /** One queue for locks and writes, so that a release follows the writes of its holder. */
  private final CommandQueue commands = new CommandQueue();

  private final WaitingClaims waitingClaims;
  private final Set<Grant> grants = new LinkedHashSet<>();

  /** Closes the session after an error, because the cluster could keep a lock for ever. */
  private final CallbackGuard closing = new CallbackGuard(error -> close());

  private boolean hasEnded;

  GrantSession(RequestSender sender, Session session, Duration timeout) {
    this.sender = sender;
    this.session = session;
    this.timeout = timeout;
    waitingClaims = new WaitingClaims(sender.access(), timeout.dividedBy(CHECKS));
    Consumer<GrantSession> end = GrantSession::loseGrants;
    session.onEnd(() -> CallbackGuard.untilDone(end, this));
  }

  /** Returns whether the cluster certainly has the session. Once false, the result stays false. */
  boolean isOpen() {
    return session.isOpen();
  }

  long id() {
    return session.id();
  }

  /** Releases all grants. */
  void close() {
    session.close();
  }

  /** Ends all grants. The action must not fail, because their tasks would never stop. */
  private void loseGrants() {
    List<Grant> lost;
    synchronized (this) {
      hasEnded = true;
      lost = List.copyOf(grants);
    }
    for (Grant grant : lost) {
      session.onEnd(grant::lose); // a blocked action delays no other
    }
    session.close(); // the cluster may still have it
    synchronized (this) {
      grants.clear();
    }
    if (!lost.isEmpty() && !sender.isClosed()) {
      LOG.warn(
          "the session with the cluster has ended; locks lost: {}, for example {}",
          lost.size(),
          lost.get(0));
    }
    sender.sessionEnded();
  }

  /** Returns false if the session has ended. */
  synchronized boolean add(Grant grant) {
    return !hasEnded && grants.add(grant);
  }

  /** Returns the grants, the oldest first. */
  synchronized List<Grant> grants() {
    return hasEnded ? List.of() : List.copyOf(grants);
  }

  void lockLost() {
    sender.lockLost();
  }

  WaitingClaims waitingClaims() {
    return waitingClaims;
  }

  synchronized void remove(Grant grant) {
    grants.remove(grant);
  }

  /** Ends a claim now, or after some time if it has the lock. */
  void release(String lock, long claim, Duration delay) {
    try {
      CoordinationCommand release =
          new CoordinationCommand.Release(lock, claim, delay.toMillis(), sender.isClosing());
      DependentFuture.prioritize(execute(release)); // else it keeps its memory behind callbacks
    } catch (Error e) {
      closing.fail(e);
    }
  }

  boolean isIdle() {
    return commands.isIdle();
  }

  ClusterAccess access() {
    return sender.access();
  }

  /** Executes a command exactly once. The future fails only if the session has ended. */
  CompletableFuture<CoordinationResult> execute(CoordinationCommand command) {
    DependentFuture<CoordinationResult> result = new DependentFuture<>();
    execute(command, result);
    return result;
  }

  /** Executes a claim, unless the future of its caller completes before the claim has its turn. */
  void claim(
      CoordinationCommand claim,
      DependentFuture<CoordinationResult> result,
      CompletableFuture<?> caller) {
    Place place = execute(claim, result);
    closing.whenComplete(caller, (grant, failure) -> commands.remove(place));
  }

  /**
   * Completes a future that has its callbacks already. So they never run on the thread of the
   * caller, for which other requests may wait.
   *
   * @return the place of the command in the queue
   */
  Place execute(CoordinationCommand command, DependentFuture<CoordinationResult> result) {
    CallbackGuard guard =
        new CallbackGuard(
            error -> {
              close();
              result.completeExceptionally(error);
            });
    Place place = new Place(() -> guard.run(() -> send(command, result, guard)));
    guard.run(() -> commands.add(place)); // an error can lose the command of any caller
    return place;
  }

  private void send(
      CoordinationCommand command,
      DependentFuture<CoordinationResult> result,
      CallbackGuard guard) {
    AtomicBoolean hasPlace = new AtomicBoolean(true);
    Runnable freePlace =
        () -> {
          if (hasPlace.getAndSet(false)) {
            commands.completed();
          }
        };
    guard.whenComplete(
        result.dependOn(
            sender.retry(
                () -> command.send(bytes -> propose(bytes, freePlace)), RequestSender::isRefused)),
        (response, failure) -> {
          if (failure instanceof RaftException || failure instanceof Error) {
            close();
          }
          freePlace.run();
          Runnable finish =
              failure == null
                  ? () -> result.complete(response)
                  : () -> result.completeExceptionally(failure);
          if (commands.isSendingThread()) { // a callback of the service would block all commands
            access().runElsewhere(() -> guard.run(finish));
          } else {
            finish.run();
          }
        });
  }

  /** A result that waits behind slow callbacks must not delay the next command. */
  private CompletableFuture<byte[]> propose(byte[] command, Runnable freePlace) {
    CompletableFuture<byte[]> response = session.propose(command, timeout);
    if (response instanceof ServiceFuture<?> future) {
      future.onWaitingResult(() -> closing.run(freePlace));
    }
    return response;
  }
}

package io.balsa.raft.coordination;

import io.balsa.raft.RaftException;
import io.balsa.raft.Session;
import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.ServiceFuture;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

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
  private boolean hasEnded;

  GrantSession(RequestSender sender, Session session, Duration timeout) {
    this.sender = sender;
    this.session = session;
    this.timeout = timeout;
    waitingClaims = new WaitingClaims(sender, timeout.dividedBy(CHECKS));
    Runnable end = this::loseGrants;
    session.onEnd(() -> guard().run(end));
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
    } catch (Error e) { // the holder cannot repeat a release
      guard().stop(e);
    }
  }

  boolean isIdle() {
    return commands.isIdle();
  }

  ClusterAccess access() {
    return sender.access();
  }

  CallbackGuard guard() {
    return sender.guard();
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
    Runnable task = execute(claim, result);
    guard().whenComplete(caller, (grant, failure) -> commands.remove(task));
  }

  /**
   * Completes a future that has its callbacks already. So they never run on the thread of the
   * caller, for which other requests may wait.
   *
   * @return the task that waits in the queue
   */
  Runnable execute(CoordinationCommand command, DependentFuture<CoordinationResult> result) {
    CallbackGuard guard = sender.guard(result);
    Runnable task = () -> guard.run(() -> send(command, result, guard));
    commands.add(task);
    return task;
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
          if (failure instanceof RaftException) {
            close();
          }
          freePlace.run();
          if (commands.isSendingThread()) { // a callback of the service would block all commands
            access().runElsewhere(() -> result.finish(response, failure));
          } else {
            result.finish(response, failure);
          }
        });
  }

  /** A result that waits behind slow callbacks must not delay the next command. */
  private CompletableFuture<byte[]> propose(byte[] command, Runnable freePlace) {
    CompletableFuture<byte[]> response = session.propose(command, timeout);
    if (response instanceof ServiceFuture<?> future) {
      future.onWaitingResult(() -> guard().run(freePlace));
    }
    return response;
  }
}

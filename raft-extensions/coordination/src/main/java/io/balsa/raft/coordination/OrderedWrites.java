package io.balsa.raft.coordination;

import io.balsa.raft.NotExecutedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends the writes of a process to maps and counters, in the order of their calls. Thread-safe.
 *
 * <p>While the process holds a lock, its writes travel in the {@link GrantSession} of that lock.
 * The cluster executes the commands of a session in order, and none after its end. So such a write
 * takes effect before the release that follows it, and before an expired session passes the lock
 * on, or never. Entries with {@link Lifetime#ofProcess} need that session, too. Other writes use
 * the implicit session of the node or client, which outlasts longer outages and closes when idle.
 *
 * <p>Two sessions have no common order. A write is <i>settled</i> once it or a later write of its
 * session has a result; until then, it may still be executed, even if its future has failed. So:
 *
 * <ul>
 *   <li>Writes stay in the grant session while it has unsettled ones. If it has ended, they wait
 *       for its successor, whose opening ends it in the cluster.
 *   <li>While the implicit session has unsettled writes, writes for the grant session wait until a
 *       command without an effect has passed through the implicit session.
 *   <li>Releases wait behind the writes that wait.
 * </ul>
 *
 * <p>The monitor is held while a session takes a write, which does not block. So no release can
 * come between the decision for a session and the write's place in it.
 */
final class OrderedWrites {
  /** The limit for the writes that wait here; each session has a limit of its own. */
  private static final long MAX_WAITING_BYTES =
      Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

  private final RequestSender sender;
  private final AtomicLong lastSettled = new AtomicLong();
  private long lastSent;
  private boolean lastUsedGrantSession;
  private List<PendingWrite> waiting = new ArrayList<>();
  private long waitingBytes;
  private List<Runnable> releases = new ArrayList<>();

  OrderedWrites(RequestSender sender) {
    this.sender = sender;
  }

  /**
   * Sends a write now or later.
   *
   * @throws IllegalArgumentException if the command is too large for the node or client
   */
  void send(PendingWrite write) {
    Runnable rest;
    try {
      rest = sender.access().withoutCallbacks(() -> place(write));
    } catch (RuntimeException e) {
      write.fail(e); // for those that wait for its outcome
      throw e;
    }
    rest.run();
  }

  /** Returns the rest of the work, which may run callbacks and so needs to leave the monitor. */
  private synchronized Runnable place(PendingWrite write) {
    GrantSession current = sender.latestSession();
    RuntimeException loss = write.bindToHolder(current);
    if (loss != null) {
      return () -> write.fail(loss);
    } else if (!waiting.isEmpty()) {
      return enqueue(write, () -> {});
    }
    boolean isUnsettled = lastSettled.get() < lastSent;
    if (!write.needsSession() && !(isUnsettled && lastUsedGrantSession)) {
      return propose(write, null);
    } else if (isUnsettled && !lastUsedGrantSession) {
      return enqueue(write, this::settleImplicitSession);
    } else if (write.isOfHolder() || (current != null && current.isOpen())) {
      if (write.endsWithProcess()) {
        write.watchDeadline();
      }
      return propose(write, current);
    }
    return enqueue(write, this::awaitSession);
  }

  private Runnable propose(PendingWrite write, @Nullable GrantSession session) {
    if (write.isOverdue()) {
      return write::timeOut;
    }
    CompletableFuture<byte[]> response = write.propose(session);
    long number = ++lastSent;
    lastUsedGrantSession = session != null;
    return () ->
        write.completeWith(response, () -> lastSettled.accumulateAndGet(number, Math::max));
  }

  private Runnable enqueue(PendingWrite write, Runnable next) {
    if (!waiting.isEmpty() && waitingBytes + write.memory() > MAX_WAITING_BYTES) {
      String reason = "overloaded: too many writes wait for the session of this process";
      return () -> write.fail(NotExecutedException.overload(reason));
    }
    write.watchDeadline();
    waiting.add(write);
    waitingBytes += write.memory();
    return next;
  }

  private void settleImplicitSession() {
    CompletableFuture<CoordinationResult> barrier =
        RequestSender.attempt(
            () -> new CoordinationCommand.Expire().send(sender.access()::propose));
    DependentFuture.prioritize(barrier); // a release may wait for it
    sender
        .guard()
        .whenComplete(
            barrier,
            (result, failure) -> {
              if (failure == null) {
                awaitSession();
              } else {
                endWait(null, failure);
              }
            });
  }

  private void awaitSession() {
    sender.guard().whenComplete(sender.sessionWithTimeout(), this::endWait);
  }

  private void endWait(@Nullable GrantSession session, @Nullable Throwable failure) {
    sender.access().withoutCallbacks(() -> takeWaiting(session, failure)).forEach(Runnable::run);
  }

  private synchronized List<Runnable> takeWaiting(
      @Nullable GrantSession session, @Nullable Throwable failure) {
    List<PendingWrite> writes = waiting;
    List<Runnable> rest = releases;
    waiting = new ArrayList<>();
    waitingBytes = 0;
    releases = new ArrayList<>();
    for (PendingWrite write : writes) {
      Runnable next =
          failure == null ? tryToPropose(write, session) : () -> write.failUnsent(failure);
      rest.add(() -> write.withCallbacksElsewhere(next));
    }
    return rest;
  }

  private Runnable tryToPropose(PendingWrite write, @Nullable GrantSession session) {
    try {
      return propose(write, session);
    } catch (RuntimeException e) {
      return () -> write.fail(e);
    }
  }

  /** Runs an action that sends a release, once all earlier writes are in their sessions. */
  void afterWrites(Runnable release) {
    synchronized (this) {
      if (!waiting.isEmpty()) {
        releases.add(release);
        return;
      }
    }
    release.run();
  }
}

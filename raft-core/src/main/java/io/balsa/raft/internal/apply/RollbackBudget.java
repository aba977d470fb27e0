package io.balsa.raft.internal.apply;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Gives callers that send only bad commands a third of the time for their rollbacks. Confined to
 * the apply thread.
 *
 * <p>Nobody can tell a new bad command in advance, so the limit applies to its session. But all
 * callers of a node or client share a session. It therefore waits only if its last two commands
 * were undone, and it has had no other outcome for a while. Sessions without any outcome count as
 * one, or a client would only have to open another session for each command.
 */
@NullMarked
final class RollbackBudget {
  private static final int WAIT_PER_ROLLBACK = 2;
  private static final long TRUSTED_MILLIS = 10_000;

  private static final class Sender {
    /** The log time up to which the session counts as one with good commands. */
    long trustedUntil;

    boolean hasThrown;
    boolean waits;

    void trustUntil(long logTime) {
      trustedUntil = logTime;
      hasThrown = false;
      waits = false;
    }
  }

  /** Commands without a session share the id 0. */
  private final Map<Long, Sender> senders = new HashMap<>();

  private final Sender newcomers = new Sender();

  /** Whether the present rollback is that of a session that waits. */
  private boolean isCharged;

  private long waitEndsAt;

  /** The state machine has executed or rejected a command. */
  void onOutcome(long session, long logTime) {
    Sender sender = senders.get(session);
    if (sender == null) {
      sender = new Sender();
      senders.put(session, sender);
      newcomers.trustUntil(0);
    }
    sender.trustUntil(logTime + TRUSTED_MILLIS);
  }

  void onThrown(long session, long logTime) {
    Sender sender = senders.getOrDefault(session, newcomers);
    sender.waits = sender.hasThrown && logTime >= sender.trustedUntil;
    sender.hasThrown = true;
    isCharged = sender.waits;
    senders.computeIfAbsent(session, id -> new Sender()).hasThrown = true;
  }

  /** A rollback has just ended. The times are those of the monotonic clock. */
  void onRollback(long nanos, long now) {
    if (isCharged) {
      waitEndsAt = now + WAIT_PER_ROLLBACK * nanos;
    }
  }

  boolean refuses(long session, long now) {
    return senders.getOrDefault(session, newcomers).waits && waitEndsAt - now > 0;
  }

  void forget(long session) {
    senders.remove(session);
  }

  void forgetIf(LongPredicate hasEnded) {
    senders.keySet().removeIf(session -> session != 0 && hasEnded.test(session));
  }
}

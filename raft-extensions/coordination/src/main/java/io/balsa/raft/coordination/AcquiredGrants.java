package io.balsa.raft.coordination;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The grants that one thread has acquired, and that nobody has closed. Their loss refuses the
 * writes of that thread, which probably still works for them. Other threads call only {@link
 * #remove}.
 *
 * <p>The thread may instead have handed a grant on, or left it open, and serve other requests by
 * now. Nothing tells that from a holder that retries its late write. So a lost grant refuses writes
 * only for {@link #REFUSAL}, which begins with the first refusal because a pause can have any
 * length. It also stops when the thread acquires the same lock again.
 */
@NullMarked
final class AcquiredGrants {
  private static final Duration REFUSAL = Duration.ofSeconds(10);
  private static final Duration SERIES_GAP = Duration.ofMinutes(1);

  /**
   * Bounds the work of each write. The oldest and the newest grants stand for those in between,
   * because all grants of a session are lost together.
   */
  private static final int MAX = 64;

  private static final class Acquired {
    final Grant grant;
    final long acquiredAt;

    /** The time of the first refusal on the monotonic clock. */
    @Nullable Long refusesSince;

    Acquired(Grant grant) {
      this.grant = grant;
      acquiredAt = grant.claim.access().nanoTime();
    }
  }

  private final List<Acquired> all = new CopyOnWriteArrayList<>();

  /**
   * The latest grant that has outlasted its time limit and its refusal. While it is open, the
   * thread evidently leaves grants to their limits, and a series of them must not refuse all its
   * writes. So the time limit of a grant that it acquires up to {@link #SERIES_GAP} later refuses
   * nothing.
   */
  private @Nullable Grant leftToItsLimit;

  private long leftAt;

  void add(Grant grant) {
    grant.acquirer = this;
    List<Acquired> before = List.copyOf(all);
    for (Acquired old : before) {
      if (old.grant.claim.lock().equals(grant.claim.lock()) && old.grant.isLost()) {
        all.remove(old);
      }
    }
    if (all.size() == MAX) {
      all.remove(before.get(MAX / 2));
    }
    all.add(new Acquired(grant));
  }

  /** Forgets a grant. Call it before the claim ends, which would look like a loss otherwise. */
  synchronized void remove(Grant grant) {
    all.removeIf(acquired -> acquired.grant == grant);
    if (leftToItsLimit == grant) {
      leftToItsLimit = null;
    }
  }

  List<Grant> valid() {
    return all.stream().map(acquired -> acquired.grant).filter(Grant::isValid).toList();
  }

  /** Returns a lost grant that refuses a write now, or null. */
  @Nullable Grant findRefusing() {
    Grant refusing = null;
    for (Acquired acquired : all) { // to the end, so that the refusals run at the same time
      if (!acquired.grant.claim.isExclusive() && refuses(acquired)) {
        refusing = acquired.grant;
      }
    }
    return refusing;
  }

  private synchronized boolean refuses(Acquired lost) {
    if (!all.contains(lost)) {
      return false; // another thread has just closed it
    } else if (lost.grant.isBoundToThread) {
      return true;
    }
    Claim claim = lost.grant.claim;
    long now = claim.access().nanoTime();
    if (lost.refusesSince == null) {
      lost.refusesSince = now;
    }
    boolean isExpected =
        leftToItsLimit != null
            && lost.acquiredAt - leftAt < SERIES_GAP.toNanos()
            && claim.isOverLimit();
    if (!isExpected && now - lost.refusesSince < REFUSAL.toNanos()) {
      return true;
    } else if (claim.isOverLimit()) {
      leftToItsLimit = lost.grant;
      leftAt = now;
    }
    all.remove(lost);
    return false;
  }
}

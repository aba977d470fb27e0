package io.balsa.raft.coordination;

import static java.util.Objects.requireNonNull;

/**
 * The replicated state of one lock, semaphore or election: the requests, called claims, that hold
 * it or wait for it.
 *
 * @param permits the number of claims that can have the lock at the same time
 * @param holders the claims that have the lock, by their numbers. After a change of {@code
 *     permits}, there can be more holders than permits.
 * @param waiting the claims that wait, by their numbers. The number of a claim is the log index at
 *     which it arrived, so the claims are in the order of their arrival.
 * @param digest the sum of the hashes of all claims
 */
record ClaimQueue(
    int permits,
    ImmutableTree<Long, Holder> holders,
    ImmutableTree<Long, Waiter> waiting,
    long digest) {
  static final ClaimQueue EMPTY =
      new ClaimQueue(1, ImmutableTree.empty(), ImmutableTree.empty(), 0);

  /**
   * A claim that has the lock.
   *
   * @param session the session with which the claim ends, or 0 if it ends at {@code expiry}
   * @param token the fencing token
   * @param expiry the log time in milliseconds at which the claim ends, or 0
   * @param wallExpiry the wall-clock time from which a new claim evicts this one, by the new
   *     claim's clock, or 0
   * @param process the name of the process, for operators
   * @param since the time of the grant on the wall clock of the process, for operators
   */
  record Holder(
      long session, long token, long expiry, long wallExpiry, String process, long since) {
    private long hash(long claim) {
      return StateHash.of(claim, session, token, expiry, wallExpiry);
    }

    boolean isOver(long wallTime) {
      return wallExpiry != 0 && wallExpiry <= wallTime;
    }
  }

  /**
   * A claim that waits.
   *
   * @param clockOffset the wall clock of the process minus the log time, in milliseconds
   */
  record Waiter(long session, String process, long clockOffset) {
    private long hash(long claim) {
      return StateHash.of(claim, session);
    }
  }

  /** Returns the number of claims. */
  int size() {
    return holders.size() + waiting.size();
  }

  boolean hasFreePermit() {
    return holders.size() < permits && waiting.size() > 0;
  }

  ClaimQueue withPermits(int newPermits) {
    return new ClaimQueue(newPermits, holders, waiting, digest);
  }

  ClaimQueue withWaiting(long claim, Waiter waiter) {
    return new ClaimQueue(
        permits, holders, waiting.with(claim, waiter), digest + waiter.hash(claim));
  }

  ClaimQueue withHolder(long claim, Holder holder) {
    return new ClaimQueue(
        permits, holders.with(claim, holder), waiting, digest + holder.hash(claim));
  }

  /** Gives the lock to a waiting claim. */
  ClaimQueue granted(long claim, long token, long logTime) {
    Waiter waiter = requireNonNull(waiting.get(claim));
    long since = logTime + waiter.clockOffset;
    return without(claim)
        .withHolder(claim, new Holder(waiter.session, token, 0, 0, waiter.process, since));
  }

  /** Removes a claim, if it exists. */
  ClaimQueue without(long claim) {
    Waiter waiter = waiting.get(claim);
    if (waiter != null) {
      return new ClaimQueue(permits, holders, waiting.without(claim), digest - waiter.hash(claim));
    }
    Holder holder = holders.get(claim);
    return holder == null
        ? this
        : new ClaimQueue(permits, holders.without(claim), waiting, digest - holder.hash(claim));
  }
}

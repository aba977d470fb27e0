package io.balsa.raft.coordination;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The claims of a session that wait for a lock. If the node of this process is behind, for example
 * because its state machine blocks, the process would not learn that it has got a lock. Then the
 * claims leave their queues, so that other processes can get the locks.
 */
final class WaitingClaims {
  private final ClusterAccess access;
  private final Duration period;
  private final FailureReporter reporter;
  private final Map<Long, Runnable> withdrawals = new HashMap<>();
  private boolean isCheckScheduled;
  private boolean wasBehind;

  /**
   * Creates an empty set.
   *
   * @param period the time between two checks; a node that is behind at two successive checks
   *     counts
   */
  WaitingClaims(ClusterAccess access, Duration period) {
    this.access = access;
    this.period = period;
    reporter = new FailureReporter(access);
  }

  synchronized void add(long claim, Runnable withdrawal) {
    withdrawals.put(claim, withdrawal);
    scheduleCheck();
  }

  synchronized void remove(long claim) {
    withdrawals.remove(claim);
  }

  private void scheduleCheck() {
    if (!isCheckScheduled && !withdrawals.isEmpty()) {
      access.schedule(period, this::check);
      isCheckScheduled = true;
    }
  }

  private void check() {
    List<Runnable> due = claimsToWithdraw();
    due.forEach(Runnable::run);
    if (!due.isEmpty()) {
      reporter.report(
          "requests for locks have lost their places in the queues, because this node is behind",
          "check whether commands or queries take too long",
          null);
    }
  }

  /** Each withdrawal removes its claim, so that the next check repeats those that have failed. */
  private synchronized List<Runnable> claimsToWithdraw() {
    isCheckScheduled = false;
    scheduleCheck(); // first, because an error may follow
    boolean isBehind = !access.isUpToDate();
    List<Runnable> due = isBehind && wasBehind ? List.copyOf(withdrawals.values()) : List.of();
    wasBehind = isBehind;
    return due;
  }
}

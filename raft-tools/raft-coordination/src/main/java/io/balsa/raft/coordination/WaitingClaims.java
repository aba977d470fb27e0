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
  private final RequestSender sender;
  private final Duration period;
  private final Map<Long, Runnable> withdrawals = new HashMap<>();
  private boolean isCheckScheduled;
  private boolean wasBehind;

  /**
   * Creates an empty set.
   *
   * @param period the time between two checks; a node that is behind at two successive checks
   *     counts
   */
  WaitingClaims(RequestSender sender, Duration period) {
    this.sender = sender;
    this.period = period;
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
      sender.access().schedule(period, this::check);
      isCheckScheduled = true;
    }
  }

  private void check() {
    List<Runnable> due = claimsToWithdraw();
    due.forEach(Runnable::run);
    if (!due.isEmpty()) {
      sender.report(
          "requests for locks have lost their places in the queues, because this node is behind",
          "check whether commands or queries take too long",
          null);
    }
  }

  private synchronized List<Runnable> claimsToWithdraw() {
    isCheckScheduled = false;
    scheduleCheck();
    boolean isBehind = !sender.access().isUpToDate();
    List<Runnable> due = isBehind && wasBehind ? List.copyOf(withdrawals.values()) : List.of();
    wasBehind = isBehind;
    return due;
  }
}

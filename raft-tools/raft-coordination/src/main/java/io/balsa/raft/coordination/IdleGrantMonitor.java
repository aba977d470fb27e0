package io.balsa.raft.coordination;

import io.balsa.raft.spi.BackgroundLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Warns of a holder that may hang, because it keeps its lock from the whole cluster while each node
 * works. For example, its task has a deadlock, or Java has lost its virtual thread. Thread-safe.
 */
final class IdleGrantMonitor {
  private static final BackgroundLogger LOG = new BackgroundLogger(IdleGrantMonitor.class);
  private static final Duration PERIOD = Duration.ofSeconds(2);

  /** Counts periods and not time, so that a pause of the process causes no warning. */
  private static final int IDLE_PERIODS = 15;

  private static final int QUIET_PERIODS = 30;
  private static final String WARNING =
      "this process has kept %s for 30 s without a time limit or a check, so other callers may"
          + " wait. If a thread dump shows that the holder hangs, restart the process. For a long"
          + " task, call Grant.limit or Grant.check";

  private final RequestSender sender;
  private @Nullable Future<?> timer;
  private @Nullable Grant logged;
  private int quietPeriods;

  IdleGrantMonitor(RequestSender sender) {
    this.sender = sender;
  }

  /** Checks the grants now, and then periodically until {@link #close}. */
  synchronized void start() {
    if (!sender.isClosed()) {
      check();
      timer = sender.access().schedule(PERIOD, this::start);
    }
  }

  private void check() {
    List<Grant> idle = new ArrayList<>();
    for (Grant grant : sender.grants()) {
      if (!grant.lock().startsWith(Coordination.ELECTION)
          && grant.countIdlePeriod() >= IDLE_PERIODS) {
        idle.add(grant);
      }
    }
    quietPeriods = Math.max(0, quietPeriods - 1);
    if (idle.isEmpty()) {
      sender.access().setWarning("");
      return;
    }
    Grant oldest = idle.get(0);
    String warning =
        WARNING.formatted(oldest + (idle.size() > 1 ? " and " + (idle.size() - 1) + " more" : ""));
    sender.access().setWarning(warning);
    if (oldest != logged && quietPeriods == 0) {
      LOG.warn("{}", warning);
      logged = oldest;
      quietPeriods = QUIET_PERIODS;
    }
  }

  /** Called after the sender is closed. */
  synchronized void close() {
    if (timer != null) {
      timer.cancel(false);
    }
    sender.access().setWarning("");
  }
}

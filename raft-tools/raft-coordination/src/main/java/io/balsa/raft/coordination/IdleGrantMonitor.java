package io.balsa.raft.coordination;

import io.balsa.raft.spi.BackgroundLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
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

  /** The shortest pause between two log lines, and the pause before a grant is logged again. */
  private static final int QUIET_PERIODS = 10;

  private static final int REPEAT_PERIODS = 1_800;
  private static final int MAX_NAMED = 3;
  private static final String WARNING =
      "this process has kept %s for more than 30 s without a time limit or a check, so other callers"
          + " may wait. If a thread dump shows that the holder hangs, restart the process. A long"
          + " task can call Grant.limit or Grant.check, or acquire its Lock again";

  /** One timer serves all monitors, because timers that are due together need a thread each. */
  private static final Set<IdleGrantMonitor> STARTED = new HashSet<>();

  private static @Nullable Future<?> timer;

  private final RequestSender sender;
  private final Set<Grant> logged = new HashSet<>();
  private long periodsSinceLine = QUIET_PERIODS;

  IdleGrantMonitor(RequestSender sender) {
    this.sender = sender;
  }

  void start() {
    synchronized (STARTED) {
      if (timer == null) {
        timer = Timers.SHARED.schedule(PERIOD, IdleGrantMonitor::checkAll);
      }
      STARTED.add(this);
    }
  }

  private static void checkAll() {
    synchronized (STARTED) {
      if (timer != null) {
        for (IdleGrantMonitor monitor : STARTED) {
          try {
            monitor.check();
          } catch (OutOfMemoryError e) {
            // the next period checks again; a repetition now would count this period twice
          } catch (RuntimeException | Error e) {
            LOG.error("could not look for holders of locks that hang", e);
          }
        }
        timer.cancel(false); // if it is another one, because of a close and a start
        timer = Timers.SHARED.schedule(PERIOD, IdleGrantMonitor::checkAll);
      }
    }
  }

  /** Called once in each period. */
  void check() {
    List<Grant> idle = new ArrayList<>();
    for (Grant grant : sender.grants()) {
      if (!grant.lock().startsWith(Coordination.ELECTION)
          && grant.countIdlePeriod() > IDLE_PERIODS) {
        idle.add(grant);
      }
    }
    sender.access().setWarning(idle.isEmpty() ? "" : describe(idle));
    logged.retainAll(++periodsSinceLine < REPEAT_PERIODS ? new HashSet<>(idle) : Set.of());
    idle.removeAll(logged);
    if (!idle.isEmpty() && periodsSinceLine >= QUIET_PERIODS) {
      LOG.warn("{}", describe(idle));
      logged.addAll(idle);
      periodsSinceLine = 0;
    }
  }

  /** Names the latest grants, because older ones may be known and harmless. */
  private static String describe(List<Grant> grants) {
    int others = Math.max(0, grants.size() - MAX_NAMED);
    String named =
        grants.stream().skip(others).map(Grant::toString).collect(Collectors.joining(", "));
    return WARNING.formatted(others == 0 ? named : named + " and " + others + " more");
  }

  void close() {
    synchronized (STARTED) {
      if (STARTED.remove(this) && STARTED.isEmpty() && timer != null) {
        timer.cancel(false);
        timer = null;
      }
    }
    sender.access().setWarning("");
  }
}

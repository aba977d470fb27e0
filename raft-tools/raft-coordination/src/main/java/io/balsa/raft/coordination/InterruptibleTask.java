package io.balsa.raft.coordination;

import io.balsa.raft.spi.BackgroundLogger;
import java.time.Duration;

/** Interrupts a task when its grant is lost, but not the work of the thread after the task. */
final class InterruptibleTask {
  private static final BackgroundLogger LOG = new BackgroundLogger(InterruptibleTask.class);

  /** The time that a task gets to return after its interrupt. */
  private static final Duration STOP_TIME = Duration.ofSeconds(5);

  private final Grant grant;
  private final Thread thread = Thread.currentThread();
  private boolean isRunning = true;
  private boolean isInterrupted;

  InterruptibleTask(Grant grant) {
    this.grant = grant;
  }

  void run(Grant.Task task) throws Exception {
    grant.onLost(this::interrupt);
    try {
      task.run(grant);
    } catch (Exception | Error e) {
      if (end()) {
        GrantLostException lost = grant.lostException();
        lost.addSuppressed(e);
        throw lost;
      }
      throw e;
    }
    if (end()) {
      throw grant.lostException();
    }
  }

  private synchronized void interrupt() {
    if (isRunning) {
      isInterrupted = true;
      thread.interrupt();
      grant.access().schedule(STOP_TIME, this::reportIfRunning);
    }
  }

  private synchronized void reportIfRunning() {
    if (isRunning) {
      LOG.warn(
          "a task still runs {} s after the loss of {}. It may run beside that of the next holder,"
              + " and an election lacks this candidate until it returns. See the stack of thread"
              + " {}, and let the task return after an interrupt",
          STOP_TIME.toSeconds(),
          grant,
          thread.getName());
      grant.access().setLate(this, true);
    }
  }

  /** Returns whether the task was interrupted, and clears the interrupt. */
  private synchronized boolean end() {
    isRunning = false;
    if (isInterrupted) {
      Thread.interrupted();
      grant.access().setLate(this, false);
    }
    return isInterrupted;
  }
}

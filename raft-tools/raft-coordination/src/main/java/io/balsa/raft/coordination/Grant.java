package io.balsa.raft.coordination;

import io.balsa.raft.spi.BackgroundLogger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A lock, a permit of a semaphore, or an election that this process has.
 *
 * <p>A grant is valid until it is closed or lost. This process loses all its grants if it cannot
 * reach the cluster for two thirds of the session timeout. So it stops before another process can
 * get the lock, if the monotonic clocks deviate by at most 20 %.
 *
 * <p>A process can pause at any time, for example between {@link #isValid} and a write to a
 * database. Only the resource itself can refuse such a late write: send the {@linkplain #token
 * token} with each request to the resource, and let the resource refuse lower tokens than the
 * highest one that it has received.
 *
 * <p>A holder that hangs keeps its lock, unless the grant has a {@linkplain #limit time limit}.
 *
 * <p>Thread-safe. Any thread can close the grant. No method waits for the cluster.
 */
public final class Grant implements AutoCloseable {

  /** A task that needs a grant. */
  @FunctionalInterface
  public interface Task {

    /**
     * Runs the task. The method must return soon after an interrupt of its thread.
     *
     * @param grant the grant, which is released when the task ends
     * @throws Exception if the task fails
     */
    void run(Grant grant) throws Exception;
  }

  private static final BackgroundLogger LOG = new BackgroundLogger(Grant.class);

  private enum State {
    HELD,
    LOST,
    CLOSED
  }

  private final GrantSession session;
  private final String lock;
  private final long claim;
  private final long token;

  /** The service may hold the monitor of the grant itself while it works. */
  private final Object monitor = new Object();

  private final List<Runnable> lossActions = new ArrayList<>();
  private State state = State.HELD;

  /** The time of the monotonic clock at which the grant ends, if there is a timer for it. */
  private long end;

  private @Nullable Future<?> endTimer;

  Grant(GrantSession session, String lock, long claim, long token) {
    this.session = session;
    this.lock = lock;
    this.claim = claim;
    this.token = token;
  }

  ClusterAccess access() {
    return session.access();
  }

  String lock() {
    return lock;
  }

  /**
   * Returns the fencing token, which is higher than that of every earlier holder of the lock. The
   * permits of a semaphore can have equal tokens.
   *
   * @return a positive number
   */
  public long token() {
    return token;
  }

  /**
   * Returns whether no other process can have the lock at this moment. The call only reads the
   * monotonic clock, so the result is correct immediately after a pause of the process.
   *
   * @return false forever after the grant was closed or lost
   */
  public boolean isValid() {
    boolean isOpen = session.isOpen();
    synchronized (monitor) {
      return isOpen && state == State.HELD && nanosLeft() > 0;
    }
  }

  /** Returns whether the holder has closed this grant before any loss. */
  boolean isClosed() {
    synchronized (monitor) {
      return state == State.CLOSED;
    }
  }

  private long nanosLeft() {
    return endTimer == null ? Long.MAX_VALUE : end - session.access().nanoTime();
  }

  /**
   * Throws an exception if the grant is not {@linkplain #isValid valid}.
   *
   * @throws GrantLostException if the grant was lost or closed
   */
  public void check() {
    if (!isValid()) {
      throw lostException();
    }
  }

  GrantLostException lostException() {
    return new GrantLostException("this process does not have " + this + " any more");
  }

  /** Returns the name of the lock and the token, for log lines. */
  @Override
  public String toString() {
    return printable(lock) + " with token " + token;
  }

  /** A name can come from a user, and must not forge log lines. */
  static String printable(String lock) {
    return lock.replace('\n', '?').replace('\r', '?');
  }

  /**
   * Runs an action once when this process loses the grant. The action runs at once if the grant is
   * already lost, and never if the grant is closed before.
   *
   * @param action the action; it must not block. It runs on the thread that detects the loss. Its
   *     exceptions are logged.
   */
  public void onLost(Runnable action) {
    synchronized (monitor) {
      if (state == State.HELD) {
        lossActions.add(action);
      }
      if (state != State.LOST) {
        return;
      }
    }
    run(action);
  }

  void lose() {
    if (end(State.LOST)) {
      runLossActions();
    }
  }

  private void runLossActions() {
    session.lockLost();
    for (Runnable action : lossActions) {
      session.guard().run(() -> run(action));
    }
  }

  private static void run(Runnable action) {
    try {
      action.run();
    } catch (Exception e) {
      LOG.error("an action of Grant.onLost failed", e);
    }
  }

  /** Returns false if the grant has ended before. */
  private boolean end(State last) {
    synchronized (monitor) {
      if (state != State.HELD) {
        return false;
      }
      state = last;
      if (endTimer != null) {
        endTimer.cancel(false);
      }
      return true;
    }
  }

  /**
   * Limits the time for which this process keeps the lock. If the grant is not closed within this
   * time, the process loses the grant and releases the lock. To extend the time, call this method
   * again.
   *
   * @param time the time from now on, 1 millisecond to 365 days
   * @return false if the grant is no longer {@linkplain #isValid valid}
   * @throws IllegalArgumentException if the time is out of range
   */
  public boolean limit(Duration time) {
    Lifetime.check("time limit of a grant", time);
    if (!isValid()) {
      return false;
    }
    synchronized (monitor) {
      if (state != State.HELD) {
        return false;
      }
      end = access().nanoTime() + time.toNanos();
      checkLimitAfter(time);
      return true;
    }
  }

  private void checkLimitAfter(Duration delay) {
    if (endTimer != null) {
      endTimer.cancel(false);
    }
    endTimer = access().schedule(delay, this::checkLimit);
  }

  private void checkLimit() {
    access().setLate(this, true); // the status names an action that does not return
    loseAtLimit();
    access().setLate(this, false);
  }

  /** The grant is not valid any more when the cluster gets the release. */
  private void loseAtLimit() {
    Future<?> late;
    synchronized (monitor) {
      if (state != State.HELD) {
        return;
      }
      long left = nanosLeft();
      if (left > 0) { // extended at the same time
        checkLimitAfter(Duration.ofNanos(left));
        return;
      }
      // The actions come before the release, but must not prevent it if they block.
      late = access().schedule(RequestSender.RETRY_DELAY, this::releaseAtLimit);
      end(State.LOST);
    }
    runLossActions();
    if (late.cancel(false)) {
      releaseAtLimit();
    }
  }

  private void releaseAtLimit() {
    release(Duration.ZERO);
    LOG.warn("this process has lost {}, because the time limit of the grant is over", this);
  }

  private void release(Duration delay) {
    session.remove(this);
    session.release(lock, claim, delay);
  }

  /** Releases the lock, and does not wait for the response of the cluster. Idempotent. */
  @Override
  public void close() {
    if (end(State.CLOSED)) {
      release(Duration.ZERO);
    }
  }

  /**
   * Closes the grant, but lets no other caller get the lock for some time, even if this process
   * ends. For example, a scheduled job then runs only once, although the clocks of the processes
   * differ. If the grant is already lost, this method has no effect. If the process is disconnected
   * and its session ends before the cluster gets this request, the lock is free at once.
   *
   * @param delay 1 millisecond to 365 days, measured as {@linkplain
   *     io.balsa.raft.CommandContext#time log time}
   * @throws IllegalArgumentException if the delay is out of range
   */
  public void closeAfter(Duration delay) {
    Lifetime.check("delay of a release", delay);
    if (end(State.CLOSED)) {
      release(delay);
    }
  }
}

package io.balsa.raft;

import java.time.Duration;

/**
 * Schedules commands for a later log time. The timers are part of the replicated state and of
 * snapshots, so each timer fires once, at the same index on all nodes. The timers survive restarts
 * and leader changes.
 *
 * <p>A new leader continues from the log time of the last entry, so a leader change delays the
 * timers of an idle group. After a shutdown or a requested leadership transfer, the delay is less
 * than a second. After a failure, it is at most a quarter of the timer's remaining time or 10
 * seconds, whichever is more, and never above 10 minutes. A new leader records the log time more
 * often at first, which also limits the delay to half of its time in office, or one second. So
 * timers fire even if leaders keep failing, as long as they last for more than a second.
 *
 * <p>Timers fire in the order of their times, soon after the log time has reached them. When a
 * timer fires, the node passes the command of the timer to {@link StateMachine#apply}, and ignores
 * the result. Up to 500 timers fire at the same log index. If more are due, other commands can run
 * before them.
 *
 * <p>Only {@link StateMachine#apply} and {@link StateMachine#sessionsEnded} may schedule and cancel
 * timers. Use at most about ten thousand timers, because the node copies all timers for each
 * snapshot.
 */
public interface Timers {

  /**
   * Schedules a command. The new timer replaces an existing timer with the same name. The call has
   * no effect if that timer has the same command and the same time, or if it has the same command
   * and both times have already passed. So a restored state machine may schedule its pending timers
   * again.
   *
   * @param name the name, unique among the timers of the state machine
   * @param logTime the log time at which the timer fires, <b>not a delay</b>: for example {@code
   *     context.logTime().plusMinutes(1)}. A time in the past is treated as the current log time.
   * @param command the command, which the timer copies
   * @throws IllegalArgumentException for a name of more than 1,000 characters, but only while the
   *     cluster cannot activate Balsa's log format 2, because a member has an earlier release or
   *     has not reported yet, or the version is held
   * @throws UnsupportedOperationException if the state machine keeps its state on disk. Uncaught,
   *     this exception stops every node. Store deadlines in the state instead, and compare them
   *     with {@link CommandContext#logTime()}.
   */
  void schedule(String name, Duration logTime, byte[] command);

  /**
   * Removes a timer. Does nothing if there is none with this name.
   *
   * @param name the name
   */
  void cancel(String name);
}

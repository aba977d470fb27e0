package io.balsa.raft;

import io.balsa.raft.status.NodeStatus;
import java.time.Duration;

/**
 * The context in which the state machine executes a command. The context has the same values on all
 * nodes. A state machine uses the log time in this context in place of a clock.
 *
 * <p>Later releases add methods. A unit test gets a context from {@link #of}, or uses the {@code
 * StateMachineDriver} of the test kit for log time, sessions and timers.
 */
public interface CommandContext {
  /**
   * Returns the index of the command in the log; higher than that of the previous command, not
   * always by one. Only the commands of {@linkplain Timers timers} can share an index.
   */
  long index();

  /**
   * Returns the log time. The log time starts at zero when the cluster starts, runs at the speed of
   * the leader's monotonic clock, and never goes back. The log time stops while there is no leader,
   * so it is not the wall clock. Use the log time for durations, for example the expiry of a lock.
   * The resolution of the log time is a millisecond.
   */
  Duration logTime();

  /**
   * Returns the id of the session in which the command was proposed, 0 without a session. The
   * implicit session of {@link RaftGroup#propose} is replaced whenever it is idle.
   */
  long session();

  /** Returns the active version of the state machine. */
  int version();

  /** Returns the timers, which schedule commands for a later log time. */
  Timers timers();

  /**
   * Reports that the command changes the results of queries that wait for a topic. These queries
   * run again soon after the command. Other waiting queries do not run, so the call costs little
   * even if thousands of queries wait.
   *
   * @param topic the topic, as in {@link RaftNode#readWhen}
   */
  void changed(String topic);

  /**
   * Reports a problem that needs an operator, for example that the state is full and the command
   * was refused. Each ready node reports the latest problem in its {@linkplain NodeStatus.Health
   * health} for ten election timeouts, and logs it once. The node stays ready. The call does not
   * block, and changes neither the state nor the result.
   *
   * @param problem the problem and the next step, in a sentence; cut after 1,000 characters
   */
  void reportProblem(String problem);

  /**
   * Creates a context for unit tests of a state machine, with log time zero, no session, version 1,
   * timers that never fire, and no waiting queries.
   *
   * @param index the index of the command
   * @return the context
   */
  static CommandContext of(long index) {
    record Fixed(long index, Duration logTime, long session, int version)
        implements CommandContext, Timers {
      @Override
      public Timers timers() {
        return this;
      }

      @Override
      public void changed(String topic) {}

      @Override
      public void reportProblem(String problem) {}

      @Override
      public void schedule(String name, Duration logTime, byte[] command) {}

      @Override
      public void cancel(String name) {}
    }
    return new Fixed(index, Duration.ZERO, 0, 1);
  }
}

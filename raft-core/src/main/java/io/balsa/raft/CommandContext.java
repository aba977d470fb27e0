package io.balsa.raft;

import java.time.Instant;
import java.util.function.Consumer;

/**
 * The context in which the state machine executes a command. The context has the same values on all
 * nodes. A state machine uses the log time in this context in place of a clock.
 *
 * @param index the index of the command in the log; higher than that of the previous command, not
 *     always by one. Only the commands of {@linkplain Timers timers} can share an index
 * @param time the log time. The log time starts at {@link Instant#EPOCH} when the cluster starts,
 *     runs at the speed of the leader's monotonic clock, and never goes back. The log time stops
 *     while there is no leader, so it is not the time of day. Use the log time for durations, for
 *     example the expiry of a lock. The resolution of the log time is a millisecond.
 * @param session the id of the session in which the command was proposed, 0 without a session. The
 *     implicit session of {@link RaftGroup#propose} is replaced whenever it is idle.
 * @param version the active version of the state machine
 * @param timers schedules commands for a later log time
 * @param topics gets the topics that the command has changed; see {@link #changed}
 * @param problems gets the problems that the command has found; see {@link #reportProblem}
 */
public record CommandContext(
    long index,
    Instant time,
    long session,
    int version,
    Timers timers,
    Consumer<String> topics,
    Consumer<String> problems) {
  private static final Timers NO_TIMERS =
      new Timers() {
        @Override
        public void schedule(String name, Instant time, byte[] command) {}

        @Override
        public void cancel(String name) {}
      };

  /**
   * Reports that the command changes the results of queries that wait for a topic. These queries
   * run again soon after the command. Other waiting queries do not run, so the call costs little
   * even if thousands of queries wait.
   *
   * @param topic the topic, as in {@link RaftNode#readWhen}
   */
  public void changed(String topic) {
    topics.accept(topic);
  }

  /**
   * Reports a problem that needs an operator, for example that the state is full and the command
   * was refused. Each ready node names the latest problem in its {@linkplain NodeStatus.Health
   * health} for ten election timeouts, and logs its begin. The node stays ready. The call does not
   * block, and changes neither the state nor the result.
   *
   * @param problem the problem and the next step, in a sentence
   */
  public void reportProblem(String problem) {
    problems.accept(problem);
  }

  /**
   * Creates a context for unit tests of a state machine, with time {@link Instant#EPOCH}, no
   * session, version 1, timers that never fire, and no waiting queries.
   *
   * @param index the index of the command
   * @return the context
   */
  public static CommandContext of(long index) {
    return new CommandContext(index, Instant.EPOCH, 0, 1, NO_TIMERS, topic -> {}, problem -> {});
  }
}

package io.balsa.raft.internal.monitor;

import io.balsa.raft.NodeEvent.Kind;
import io.balsa.raft.NodeStatus;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Finds the problems of a node whose log is open: a suspended or blocked state machine, a blocked
 * callback, a client with too many sessions, a slow disk, a failed snapshot, and missing results.
 * Confined to the event loop.
 */
public final class HealthMonitor {
  /** The time for which the status names the problem of a command, in election timeouts. */
  private static final int MEMORY = 10;

  private final EventRecorder events;
  private final UserCodeMonitor userCode;
  private final DiskMonitor disk;
  private final Supplier<String> warning;
  private final ProgressMonitor progress;

  /** The duration of a call, in ticks, from which on the call counts as blocked. */
  private final long blockedTicks;

  /** The health since the state machine stopped applying commands, or null. */
  private NodeStatus.Health suspension;

  /** The call of the state machine that does not return, in a sentence, or an empty string. */
  private String blockedCall = "";

  /** The number of ticks for which the status still names the problem of a command. */
  private long reportTicks;

  /** The owner that gets no more sessions, in a sentence, or an empty string. */
  private String sessionProblem = "";

  /** The reason why this node does not reach the leader, or an empty string. */
  private String connectionProblem = "";

  /** The reason why callbacks wait, or an empty string. */
  private String callbackProblem = "";

  /** The reason why the task of a listener does not run or end, or an empty string. */
  private String listenerProblem = "";

  /** The reason why this node cannot take or download a snapshot, or an empty string. */
  private String snapshotProblem = "";

  private String disagreement = "";

  /** The problems of {@link #progress} at the latest tick. */
  private String stall = "";

  private String lag = "";

  private String reported = "";

  /**
   * Creates the monitor.
   *
   * @param electionTicks the election timeout
   */
  public HealthMonitor(
      EventRecorder events,
      UserCodeMonitor userCode,
      DiskMonitor disk,
      Supplier<String> warning,
      long electionTicks) {
    this.events = events;
    this.userCode = userCode;
    this.disk = disk;
    this.warning = warning;
    blockedTicks = 2 * electionTicks;
    progress = new ProgressMonitor(electionTicks);
  }

  /**
   * Looks for problems.
   *
   * @param ticks the number of ticks since the last call
   * @param callbacks the reason why callbacks wait, or an empty string
   * @param listeners the problem of a listener, or an empty string
   * @param sessions the problem of the sessions, or an empty string
   * @param connection the reason why this node does not reach the leader, or an empty string
   * @param snapshots the problem of the snapshots, which is logged already, or an empty string
   */
  public void tick(
      long ticks,
      String callbacks,
      String listeners,
      String sessions,
      String connection,
      String snapshots) {
    userCode.tick(ticks);
    callbackProblem = logBegin(Kind.STATE_MACHINE, callbackProblem, callbacks);
    listenerProblem = logBegin(Kind.STATE_MACHINE, listenerProblem, listeners);
    checkStateMachine(ticks);
    if (sessions.isEmpty() && !sessionProblem.isEmpty()) {
      events.info(Kind.STATE_MACHINE, "there is room for sessions again");
    }
    sessionProblem = logBegin(Kind.STATE_MACHINE, sessionProblem, sessions);
    connectionProblem = logBegin(Kind.CONNECTION, connectionProblem, connection);
    snapshotProblem = snapshots;
  }

  /** Looks for missing results. Called after {@link #tick}, with the latest status. */
  public void checkProgress(long ticks, NodeStatus status, Duration timerDelay) {
    progress.tick(ticks, status, timerDelay);
    stall = logBegin(Kind.NO_RESULT, stall, progress.stall());
    Kind kind = status.leader() == null ? Kind.CONNECTION : Kind.STATE_MACHINE;
    lag = logBegin(kind, lag, connectionProblem.isEmpty() ? progress.lag() : "");
    reportTicks -= ticks;
    reported = reportTicks > 0 ? reported : "";
  }

  /** Logs a problem that is new or joins another, but no change of details. Returns the text. */
  private String logBegin(Kind kind, String before, String problem) {
    if (problem.length() > before.length() && problem.contains(before)) {
      events.warn(kind, problem);
    }
    return problem;
  }

  /** Returns whether a tick must follow, because code of the service may block or return. */
  public boolean needsTicks() {
    return userCode.isBusy()
        || !reported.isEmpty()
        || !callbackProblem.isEmpty()
        || !listenerProblem.isEmpty()
        || !lag.isEmpty()
        || !snapshotProblem.isEmpty()
        || !stall.isEmpty();
  }

  /** A command has reported a problem. */
  public void report(String problem) {
    reported = logBegin(Kind.NO_RESULT, reported, problem);
    reportTicks = MEMORY * blockedTicks / 2;
  }

  /** Reports a state machine that has done nothing for two election timeouts, although it must. */
  private void checkStateMachine(long ticks) {
    boolean isBlocked = suspension == null && userCode.ticksBlocked() >= blockedTicks;
    if (isBlocked && blockedCall.isEmpty()) {
      String call = userCode.running();
      blockedCall =
          call == null
              ? "no thread has called the state machine for two election timeouts, so commands and"
                  + " reads of this node wait. Other groups of the host block all threads, or the"
                  + " disk does not respond"
              : ("the state machine has not returned from %s for two election timeouts, so commands"
                      + " and reads of this node wait. See the stack of thread %s, and restart the"
                      + " node if the call never returns")
                  .formatted(call, userCode.threadName());
      events.warn(Kind.STATE_MACHINE, blockedCall);
    } else if (!isBlocked && !blockedCall.isEmpty()) {
      events.info(
          Kind.STATE_MACHINE,
          "the state machine is not blocked any more, and this node applies commands again");
    }
    blockedCall = isBlocked ? blockedCall : "";
  }

  /** Sets that the results of voters differ, which is logged already, or an empty string. */
  public void setDisagreement(String problem) {
    disagreement = problem;
  }

  /** The state machine has stopped applying commands. */
  public void onSuspended(NodeStatus.Health health) {
    suspension = health;
    events.error(Kind.STATE_MACHINE, "this node stopped applying commands: " + health.problem());
  }

  /** Returns whether the state machine responds. Otherwise, another node should lead. */
  public boolean canApply() {
    return suspension == null && blockedCall.isEmpty();
  }

  /** Returns whether the state of this node is wrong, so that the node is out of service. */
  public boolean isDiverged() {
    return suspension != null && suspension.state() == NodeStatus.State.DIVERGED;
  }

  /** Returns the worst state. A slow disk, for example, is a problem of a node that is OK. */
  public NodeStatus.Health current() {
    if (suspension != null) {
      return suspension;
    }
    if (!blockedCall.isEmpty()) {
      return new NodeStatus.Health(NodeStatus.State.BLOCKED, blockedCall, warning.get());
    }
    if (!stall.isEmpty()) {
      return new NodeStatus.Health(
          NodeStatus.State.BLOCKED, both(disk.problem(), stall), warning.get());
    }
    String problem = both(both(callbackProblem, listenerProblem), disk.problem());
    problem = both(both(problem, snapshotProblem), both(connectionProblem, sessionProblem));
    problem = both(both(disagreement, problem), both(lag, reported));
    return new NodeStatus.Health(NodeStatus.State.OK, problem, warning.get());
  }

  /** Joins two texts, each of which can be empty. */
  public static String both(String first, String second) {
    return first.isEmpty() ? second : second.isEmpty() ? first : first + "; " + second;
  }
}

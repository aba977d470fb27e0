package io.balsa.raft.internal.monitor;

import io.balsa.raft.NodeStatus;
import io.balsa.raft.model.NodeId;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Finds requests that keep failing or are all slow, and names the cause. Thread-safe. */
public final class RequestMonitor {
  /** Replaces the election timeout in series that depend on the timeouts of callers. */
  private static final Duration CALLER_SCALE = Duration.ofSeconds(2);

  private static final String LATE_COMMANDS =
      "commands take so long that clients can lose their sessions and locks. The log names the slow"
          + " part";

  private static final String SLOW_COMMANDS =
      "all commands of this node are slow, so callers may give up. The log names the slow part";

  private static final String SLOW_READS =
      "all reads of this node are slow, so callers may give up. Check whether queries take too long,"
          + " or are too many";

  private static final String TIMEOUTS =
      "they reach their timeout. Check whether commands or queries take too long, or are too many,"
          + " and see the status of the leader";

  /** A wait of callers that is a problem with any election timeout. */
  public static final long LONG_WAIT_NANOS = Duration.ofSeconds(15).toNanos();

  /** The same for the wait in a session, which a command with the default timeout must outlast. */
  private static final long SESSION_WAIT_NANOS = Duration.ofSeconds(8).toNanos();

  private static final String LONG_WAIT =
      "a request of this node has waited for more than 8 s. Check whether commands or queries take"
          + " too long, or are too many, and see the status of the leader";

  private final FailureSeries failures;

  /** Separate, so that successful commands do not hide failing reads, nor the reverse. */
  private final FailureSeries readFailures;

  /** Separate, because a request with a failure of its codec still has a response. */
  private final FailureSeries codecFailures;

  private final FailureSeries readCodecFailures;

  /** Ends with each result of a query, because a runtime exception can be a normal result. */
  private final FailureSeries queryFailures;

  /** Separate, so that watches do not hide that all other queries fail. */
  private final FailureSeries waitingQueryFailures;

  /** Separate, so that the reports of clients do not hide a cause that this node knows. */
  private final FailureSeries clientFailures;

  /** Each fast request ends its series. The node cannot see all ways in which callers give up. */
  private final FailureSeries slowReads;

  private final FailureSeries slowCommands;

  private final Consumer<Supplier<String>> log;
  private final Thresholds thresholds;
  private final LongSupplier nanoTime;

  /** The latest problem that the state machine has reported, and its time. */
  private volatile String reported = "";

  private volatile long reportedAt;

  /** The latest tick that has found a long wait, or 0. */
  private volatile long longWaitAt;

  RequestMonitor(Consumer<Supplier<String>> log, Duration electionTimeout, LongSupplier nanoTime) {
    this.log = log;
    this.nanoTime = nanoTime;
    thresholds = Thresholds.of(electionTimeout);
    failures = new FailureSeries(nanoTime, electionTimeout);
    readFailures = new FailureSeries(nanoTime, electionTimeout);
    codecFailures = new FailureSeries(nanoTime, electionTimeout);
    readCodecFailures = new FailureSeries(nanoTime, electionTimeout);
    queryFailures = new FailureSeries(nanoTime, electionTimeout);
    waitingQueryFailures = new FailureSeries(nanoTime, electionTimeout);
    clientFailures = new FailureSeries(nanoTime, CALLER_SCALE);
    slowReads = new FailureSeries(nanoTime, CALLER_SCALE);
    slowCommands = new FailureSeries(nanoTime, CALLER_SCALE);
  }

  void executedHere(long nanos, boolean isRoutine) {
    if (nanos > thresholds.late() / 3) { // a keep-alive has a third of the session timeout to spare
      failures.add(LATE_COMMANDS);
    } else if (!isRoutine) {
      failures.addSuccess();
    }
    checkSpeed(slowCommands, nanos);
  }

  void executedByLeader(long nanos, boolean isRoutine) {
    if (!isRoutine) {
      failures.addSuccess();
    }
    checkSpeed(slowCommands, nanos);
  }

  void completedRead() {
    readFailures.addSuccess();
  }

  public void readFailed(String reason) {
    add(readFailures, reason);
  }

  /** A valid request has failed for another reason than its timeout. */
  public void failed(String reason) {
    add(failures, reason);
  }

  /** A client has had no result, although this node may have sent one. */
  public void failedInClient(String report) {
    add(
        clientFailures,
        report + ". Check the log of this node, the network and the timeout of the client");
    clientFailures.addSuccess(); // clients do not report their successes
  }

  /** The state machine has reported a problem. */
  public void reported(String problem) {
    if (!problem().isEmpty() && !withoutNumbers(problem).equals(withoutNumbers(reported))) {
      log.accept(() -> problem); // the health logs only the first of its problems
    }
    reportedAt = now();
    reported = problem;
  }

  private static String withoutNumbers(String text) {
    return text.replaceAll("\\d", "");
  }

  public void queryThrew(boolean canWait, String runtimeException) {
    (canWait ? waitingQueryFailures : queryFailures)
        .add("each query throws an exception, such as " + runtimeException);
  }

  public void queryBlocked(boolean canWait) {
    (canWait ? waitingQueryFailures : queryFailures)
        .add("each query blocks the node for two election timeouts. Make the queries shorter");
  }

  public void queryReturned(boolean canWait) {
    (canWait ? waitingQueryFailures : queryFailures).end();
  }

  public void codecFailed(boolean isRead, String reason) {
    add(isRead ? readCodecFailures : codecFailures, reason);
  }

  public void codecSucceeded(boolean isRead) {
    (isRead ? readCodecFailures : codecFailures).addSuccess();
  }

  private void add(FailureSeries series, String reason) {
    if (series.add(reason)) {
      log.accept(() -> "a request failed: " + reason);
    }
  }

  /** A query has had its first turn. The turn was too late if the caller has given up. */
  public void queryEnded(long startedAt, boolean hasGivenUp) {
    checkSpeed(slowReads, hasGivenUp ? Long.MAX_VALUE : now() - startedAt);
  }

  private void checkSpeed(FailureSeries series, long nanos) {
    if (nanos > thresholds.noticeable()) {
      series.add("");
      series.addSuccess(); // rare slow requests are no series
    } else {
      series.end();
    }
  }

  /** The connection to the leader broke before it responded to forwarded requests. */
  public void lostResponses(int count, NodeId leader) {
    if (count > 0) {
      failures.add("the connection to the leader broke. See the log of " + leader);
      log.accept(
          () ->
              "%s got no response, because the connection to the leader, node %s, broke"
                  .formatted(count == 1 ? "a request" : count + " requests", leader));
    }
  }

  void foundLate(LateRequests late, NodeStatus status) {
    if (late.commands() > 0) {
      failures.add(TIMEOUTS);
    }
    if (late.reads() > 0) {
      readFailures.add(TIMEOUTS);
    }
    if (late.timedOut() > 0) {
      log.accept(() -> describeTimeout(late.timedOut(), status));
    }
    if (late.longestWait() > LONG_WAIT_NANOS) {
      longWaitAt = now();
    }
  }

  /** A command has waited for room in its session for this time. */
  public void foundWaiting(long nanos) {
    if (nanos > SESSION_WAIT_NANOS) {
      longWaitAt = now();
    }
  }

  private static String describeTimeout(int count, NodeStatus status) {
    return ("%s had no result within the timeout: %s. The last log entry is %d, the last committed"
            + " one %d, the last applied one %d")
        .formatted(
            count == 1 ? "a request" : count + " requests",
            status.leader() == null
                ? "this node knows no leader"
                : "the leader is node " + status.leader(),
            status.lastIndex(),
            status.commitIndex(),
            status.appliedIndex());
  }

  /** Returns why requests keep failing or are late, or an empty string. */
  String problem() {
    String problem = failures.problem();
    problem = problem.isEmpty() ? readFailures.problem() : problem;
    problem = problem.isEmpty() ? codecFailures.problem() : problem;
    problem = problem.isEmpty() ? readCodecFailures.problem() : problem;
    problem = problem.isEmpty() ? queryFailures.problem() : problem;
    problem = problem.isEmpty() ? waitingQueryFailures.problem() : problem;
    if (!problem.isEmpty()) {
      return problem;
    } else if (!reported.isEmpty() && now() - reportedAt < thresholds.late()) {
      return reported;
    } else if (longWaitAt != 0 && Math.abs(now() - longWaitAt) < thresholds.noticeable()) {
      return LONG_WAIT;
    }
    return !slowCommands.problem().isEmpty()
        ? SLOW_COMMANDS
        : !slowReads.problem().isEmpty() ? SLOW_READS : clientFailures.problem();
  }

  /** Keeps the failures of queries, because no outage of the node causes them. */
  void forgetFailures() {
    failures.end();
    longWaitAt = 0;
    readFailures.end();
    codecFailures.end();
    readCodecFailures.end();
    clientFailures.end();
    slowReads.end();
    slowCommands.end();
  }

  private long now() {
    return nanoTime.getAsLong();
  }
}

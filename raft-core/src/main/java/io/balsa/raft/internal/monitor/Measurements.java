package io.balsa.raft.internal.monitor;

import static io.balsa.raft.internal.monitor.LatencyRecorder.histogram;

import io.balsa.raft.NodeEvent.Kind;
import io.balsa.raft.NodeMetrics;
import io.balsa.raft.NodeMetrics.LeaderChanges;
import io.balsa.raft.NodeStatus;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.event.Level;

/**
 * Measures a node, and reports its slow requests and its pauses.
 *
 * <ul>
 *   <li>Each method that records a duration belongs to one thread of the node. Any thread reads.
 *   <li>An operation is slow if it takes longer than half an election timeout.
 *   <li>Measuring a command allocates nothing, unless the command is slow.
 * </ul>
 */
public final class Measurements {
  /** The pause between two reports, in election timeouts. */
  private static final int PAUSE = 10;

  /** The default timeout of callers, in election timeouts or seconds, whichever is longer. */
  private static final int LATE = 10;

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

  /** The number of long pauses in a row that is a problem. */
  private static final int MANY_PAUSES = 3;

  /** The time without a long pause that ends the row, in default timeouts of callers. */
  private static final int PAUSE_MEMORY = 3;

  private static final String PAUSES =
      "this node is paused again and again for seconds, so requests are late and sessions may"
          + " expire. Check the garbage collection, the load and the clock of the machine";

  private final AtomicLong elections = new AtomicLong();
  private final AtomicLongArray leaderChanges = new AtomicLongArray(LeaderLoss.values().length);
  private final AtomicLong storageFailures = new AtomicLong();
  private final AtomicLong requestsWithoutLeader = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();
  private final AtomicLong slowRequests = new AtomicLong();
  private final LatencyRecorder queue = new LatencyRecorder();
  private final LatencyRecorder leaderDisk = new LatencyRecorder();
  private final LatencyRecorder diskSync = new LatencyRecorder();
  private final LatencyRecorder replication = new LatencyRecorder();
  private final LatencyRecorder apply = new LatencyRecorder();
  private final LatencyRecorder commit = new LatencyRecorder();
  private final LatencyRecorder forwarded = new LatencyRecorder();
  public final LatencyRecorder read = new LatencyRecorder();
  public final LatencyRecorder leaseRead = new LatencyRecorder();
  public final LatencyRecorder staleRead = new LatencyRecorder();
  public final LatencyRecorder readAfter = new LatencyRecorder();
  private final LatencyRecorder snapshot = new LatencyRecorder();

  private final FailureSeries failures;

  /** Separate, because a request with a failure of its codec still has a response. */
  private final FailureSeries codecFailures;

  /** Ends with each result of a query, because a runtime exception can be a normal result. */
  private final FailureSeries queryFailures;

  /** Separate, so that the reports of clients do not hide a cause that this node knows. */
  private final FailureSeries clientFailures;

  /** Each fast request ends its series. The node cannot see all ways in which callers give up. */
  private final FailureSeries slowReads;

  private final FailureSeries slowCommands;

  private final LongSupplier nanoTime;
  private final long slowNanos;
  private final long lateNanos;

  /** Half an election timeout, and at least half a second. */
  private final long noticeableNanos;

  private final EventRecorder events;
  private final long pauseNanos;

  /** Separate pauses, so that slow requests do not hide failed ones. */
  private final AtomicLong nextSlowAt;

  private final AtomicLong nextFailureAt;

  /** The number of long pauses in a row, and the end of the latest one. */
  private volatile int longPauses;

  private volatile long resumedAt;

  /** The end of the latest noticeable pause. Confined to the event loop. */
  private long runsSince;

  /** The latest problem that the state machine has reported, and its time. */
  private volatile String reported = "";

  private volatile long reportedAt;

  /** Why this node has no leader. */
  private LeaderLoss whyNoLeader = LeaderLoss.START;

  /**
   * Creates the measurements of a node.
   *
   * @param events logs and keeps the events of the node
   * @param electionTimeout the shortest election timeout
   * @param nanoTime returns the value of the monotonic clock
   */
  public Measurements(EventRecorder events, Duration electionTimeout, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    failures = new FailureSeries(nanoTime, electionTimeout);
    codecFailures = new FailureSeries(nanoTime, electionTimeout);
    queryFailures = new FailureSeries(nanoTime, electionTimeout);
    clientFailures = new FailureSeries(nanoTime, CALLER_SCALE);
    slowReads = new FailureSeries(nanoTime, CALLER_SCALE);
    slowCommands = new FailureSeries(nanoTime, CALLER_SCALE);
    long timeout = electionTimeout.toNanos();
    lateNanos = LATE * Math.max(timeout, Duration.ofSeconds(1).toNanos());
    slowNanos = timeout / 2;
    noticeableNanos = lateNanos / (2 * LATE);
    this.events = events;
    pauseNanos = PAUSE * timeout;
    nextSlowAt = new AtomicLong(now());
    nextFailureAt = new AtomicLong(now());
  }

  /** Returns the value of the monotonic clock. */
  public long now() {
    return nanoTime.getAsLong();
  }

  /**
   * An election with a pre-vote has two changes of the role before its end. After a leadership
   * transfer, there is no pre-vote.
   */
  public void roleChanged(Role from, Role to) {
    if (to == Role.PRE_CANDIDATE || to == Role.CANDIDATE && from != Role.PRE_CANDIDATE) {
      elections.getAndIncrement();
    }
    if (from == Role.FOLLOWER && to == Role.CANDIDATE) {
      lostLeader(LeaderLoss.TRANSFER);
    }
  }

  /** Only the first reason counts until there is a leader again. */
  public void lostLeader(LeaderLoss reason) {
    whyNoLeader = whyNoLeader == null ? reason : whyNoLeader;
  }

  public void foundLeader(boolean isThisNode) {
    lostLeader(LeaderLoss.SILENCE); // the only voter replaces a former leader in a single step
    if (isThisNode) {
      leaderChanges.getAndIncrement(whyNoLeader.ordinal());
    }
    whyNoLeader = null;
  }

  public void foundNoLeader(int requests) {
    requestsWithoutLeader.getAndAdd(requests);
  }

  /** This node has refused a request because of overload. Thread-safe. */
  public void refused(String reason) {
    refusals.getAndIncrement();
    failed(reason);
  }

  /** A valid request has failed for another reason than its timeout. Thread-safe. */
  public void failed(String reason) {
    add(failures, reason);
  }

  /** A client has had no result, although this node may have sent one. Thread-safe. */
  public void failedInClient(String report) {
    add(
        clientFailures,
        report + ". Check the log of this node, the network and the timeout of the client");
    clientFailures.addSuccess(); // clients do not report their successes
  }

  /** The state machine has reported a problem. */
  public void reported(String problem) {
    if (!problem().isEmpty() && !withoutNumbers(problem).equals(withoutNumbers(reported))) {
      report(Kind.NO_RESULT, 0, () -> problem); // the health logs only the first of its problems
    }
    reportedAt = now();
    reported = problem;
  }

  private static String withoutNumbers(String text) {
    return text.replaceAll("\\d", "");
  }

  public void queryThrew(String runtimeException) {
    queryFailures.add("each query throws an exception, such as " + runtimeException);
  }

  public void queryReturned() {
    queryFailures.end();
  }

  public void codecFailed(String reason) {
    add(codecFailures, reason);
  }

  public void codecSucceeded() {
    codecFailures.addSuccess();
  }

  private void add(FailureSeries series, String reason) {
    if (series.add(reason)) {
      report(Kind.NO_RESULT, 0, () -> "a request failed: " + reason);
    }
  }

  /** Returns why requests keep failing or are late, or an empty string. Thread-safe. */
  public String problem() {
    if (longPauses >= MANY_PAUSES && now() - resumedAt < PAUSE_MEMORY * lateNanos) {
      return PAUSES;
    }
    String problem = failures.problem();
    problem = problem.isEmpty() ? codecFailures.problem() : problem;
    problem = problem.isEmpty() ? queryFailures.problem() : problem;
    if (!problem.isEmpty()) {
      return problem;
    } else if (!reported.isEmpty() && now() - reportedAt < lateNanos) {
      return reported;
    }
    return !slowCommands.problem().isEmpty()
        ? SLOW_COMMANDS
        : !slowReads.problem().isEmpty() ? SLOW_READS : clientFailures.problem();
  }

  void forgetFailures() {
    failures.end();
    codecFailures.end();
    queryFailures.end();
    clientFailures.end();
    slowReads.end();
    slowCommands.end();
  }

  public void storageFailed() {
    storageFailures.getAndIncrement();
  }

  /** This leader has executed a command of its own service, or of another node. */
  public void executed(boolean isOwn, long startedAt, CommitTimes times, long index) {
    long now = now();
    queue.record(times.appendedAt - startedAt);
    leaderDisk.record(times.syncedAt - times.appendedAt);
    replication.record(times.committedAt - times.appendedAt);
    apply.record(now - times.committedAt);
    long total = now - startedAt;
    if (total > lateNanos / 3) { // a keep-alive has a third of the session timeout to spare
      failures.add(LATE_COMMANDS);
    } else {
      failures.addSuccess();
    }
    checkSpeed(slowCommands, total);
    if (isOwn) {
      commit.record(total);
    }
    if (total > slowNanos) {
      reportSlow(
          index,
          () ->
              ("the command at index %d took %d ms: queue %d ms, disk %d ms, other nodes %d ms,"
                      + " state machine %d ms")
                  .formatted(
                      index,
                      millis(total),
                      millis(times.appendedAt - startedAt),
                      millis(times.syncedAt - times.appendedAt),
                      millis(times.committedAt - times.syncedAt),
                      millis(now - times.committedAt)));
    }
  }

  /** The leader has executed a command that this node forwarded. */
  public void executedBy(NodeId leader, long startedAt, long index) {
    long total = now() - startedAt;
    failures.addSuccess();
    checkSpeed(slowCommands, total);
    forwarded.record(total);
    if (total > slowNanos) {
      reportSlow(
          index,
          () ->
              "the command at index %d took %d ms, forwarded to leader %s"
                  .formatted(index, millis(total), leader));
    }
  }

  public void completedRead(LatencyRecorder latency, long startedAt, long index) {
    long total = now() - startedAt;
    failures.addSuccess();
    latency.record(total);
    if (total > slowNanos) {
      reportSlow(0, () -> "a read at index %d took %d ms".formatted(index, millis(total)));
    }
  }

  /** A query has had its first turn. The turn was too late if the caller has given up. */
  public void queryEnded(long startedAt, boolean hasGivenUp) {
    checkSpeed(slowReads, hasGivenUp ? Long.MAX_VALUE : now() - startedAt);
  }

  private void checkSpeed(FailureSeries series, long nanos) {
    if (nanos > noticeableNanos) {
      series.add("");
      series.addSuccess(); // rare slow requests are no series
    } else {
      series.end();
    }
  }

  /** Requests have reached their deadline without a result. */
  public void timedOut(int count, NodeStatus status) {
    slowRequests.getAndAdd(count);
    failures.add(TIMEOUTS);
    report(Kind.NO_RESULT, 0, () -> describeTimeout(count, status));
  }

  /** The connection to the leader broke before it responded to forwarded requests. */
  public void lostResponses(int count, NodeId leader) {
    if (count > 0) {
      failures.add("the connection to the leader broke. See the log of " + leader);
      report(
          Kind.NO_RESULT,
          0,
          () ->
              "%s got no response, because the connection to the leader, node %s, broke"
                  .formatted(count == 1 ? "a request" : count + " requests", leader));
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

  public void synced(long startedAt) {
    diskSync.record(now() - startedAt);
  }

  /** The event loop ran again after this time. Without a pause, it runs at each tick. */
  public void resumed(long nanos) {
    if (nanos > slowNanos) {
      events.info(
          Kind.PAUSE,
          ("this node was paused for %d ms. Check the garbage collection of the process, and the"
                  + " load of the machine")
              .formatted(millis(nanos)));
    }
    if (nanos <= noticeableNanos) {
      return;
    }
    boolean hasHardlyRun = Math.abs(now() - nanos - runsSince) < nanos / 10;
    runsSince = now();
    if (nanos > lateNanos / 5 || hasHardlyRun) {
      longPauses = now() - nanos - resumedAt < PAUSE_MEMORY * lateNanos ? longPauses + 1 : 1;
      resumedAt = now();
    }
  }

  public void wroteSnapshot(long startedAt) {
    snapshot.record(now() - startedAt);
  }

  private void reportSlow(long index, Supplier<String> text) {
    slowRequests.getAndIncrement();
    report(Kind.SLOW_REQUEST, index, text);
  }

  /** Reports slow requests, with a pause after each report. The counter contains all of them. */
  private void report(Kind kind, long index, Supplier<String> text) {
    long now = now();
    AtomicLong nextReportAt = kind == Kind.SLOW_REQUEST ? nextSlowAt : nextFailureAt;
    long due = nextReportAt.get();
    if (now - due >= 0 && nextReportAt.compareAndSet(due, now + pauseNanos)) {
      events.record(Level.WARN, kind, index, index, text.get());
    }
  }

  private static long millis(long nanos) {
    return nanos / 1_000_000;
  }

  /** Returns all counters and latencies. */
  public NodeMetrics read() {
    return new NodeMetrics(
        elections.get(),
        new LeaderChanges(
            leaderChanges.get(LeaderLoss.START.ordinal()),
            leaderChanges.get(LeaderLoss.TRANSFER.ordinal()),
            leaderChanges.get(LeaderLoss.CONNECTION.ordinal()),
            leaderChanges.get(LeaderLoss.SILENCE.ordinal())),
        storageFailures.get(),
        refusals.get(),
        requestsWithoutLeader.get(),
        slowRequests.get(),
        histogram(queue),
        histogram(leaderDisk),
        histogram(diskSync),
        histogram(replication),
        histogram(apply),
        histogram(commit, forwarded),
        histogram(read),
        histogram(leaseRead),
        histogram(staleRead),
        histogram(readAfter),
        histogram(snapshot));
  }
}

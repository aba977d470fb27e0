package io.balsa.raft.internal.clientsession;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.Session;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.session.SessionResponse;
import io.balsa.raft.internal.session.SessionTable;
import io.balsa.raft.internal.support.Deadlines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Real sessions and their table in virtual time. Between them are a link, a disk and the queue of a
 * state machine. All times are seconds.
 */
final class ClusterModel implements ClientSessions.Access {
  static final double DEFAULT_TIMEOUT = 10;
  private static final byte[] COMMAND = new byte[100];
  private static final int MAX_BYTES = 1 << 10;

  enum Outcome {
    OK,
    OVERLOAD,
    NOT_EXECUTED,
    UNKNOWN
  }

  enum Outage {
    NONE,
    NO_LEADER,
    LOST_REQUESTS
  }

  record Call(double calledAt, double endedAt, Outcome outcome) {}

  private record Event(double time, long number, Runnable action) {}

  double roundTrip = 0.001;

  /** A request waits for the running fsync, and then for its own. */
  double fsyncTime;

  Outage outage = Outage.NONE;

  /** The longest time that a request has waited for the state machine. A read waits as long. */
  double longestWait;

  /** A process closes its implicit session when the cluster may have ended it. */
  int endedSessions;

  private final double commandTime;
  private final SplittableRandom random = new SplittableRandom(1);
  private final SessionTable table = new SessionTable(new KeptResults(64 << 20));
  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingDouble(Event::time).thenComparingLong(Event::number));
  private double now;
  private final Deadlines clock =
      new Deadlines(() -> (long) (now * 1e9), duration(DEFAULT_TIMEOUT));
  private long eventCount;
  private long index;
  private double durableAt;
  private double busyUntil;
  private double lastResponse;

  ClusterModel(double commandTime) {
    this.commandTime = commandTime;
  }

  private static Duration duration(double seconds) {
    return Duration.ofNanos((long) (seconds * 1e9));
  }

  double now() {
    return now;
  }

  void run(double seconds) {
    double end = now + seconds;
    while (!events.isEmpty() && events.element().time <= end) {
      now = events.element().time;
      events.remove().action.run();
    }
    now = end;
  }

  void at(double time, Runnable action) {
    events.add(new Event(Math.max(time, now), eventCount++, action));
  }

  // ---- the cluster

  /** Blocks the state machine. */
  void pause(double seconds) {
    busyUntil = Math.max(busyUntil, now) + seconds;
  }

  @Override
  public void schedule(Runnable task) {
    task.run();
  }

  @Override
  public boolean hasLeader() {
    return outage != Outage.NO_LEADER;
  }

  @Override
  public long responseTimeoutNanos() {
    return hasLeader() ? duration(2).toNanos() : 0;
  }

  @Override
  public CompletableFuture<ClientResponse> execute(
      ClientRequest.SessionRequest request, long deadline) {
    CompletableFuture<ClientResponse> response = new CompletableFuture<>();
    send(request, response);
    at(
        (deadline + 1000) / 1e9,
        () -> {
          if (!response.isDone()) {
            response.completeExceptionally(new OutcomeUnknownException("timeout"));
          }
        });
    return response;
  }

  private void send(
      ClientRequest.SessionRequest request, CompletableFuture<ClientResponse> response) {
    if (outage == Outage.NONE) {
      double arrival = now + roundTrip / 2;
      if (arrival > durableAt - fsyncTime) {
        durableAt = Math.max(durableAt, arrival) + fsyncTime;
      }
      at(durableAt, () -> apply(request, response));
    } else if (outage == Outage.NO_LEADER && !response.isDone()) {
      at(Math.floor(now) + 1.001, () -> send(request, response));
    }
  }

  private void apply(
      ClientRequest.SessionRequest request, CompletableFuture<ClientResponse> response) {
    busyUntil = Math.max(busyUntil, now);
    longestWait = Math.max(longestWait, busyUntil - now);
    endedSessions += request instanceof ClientRequest.CloseSession ? 1 : 0;
    byte[] result = table.apply(++index, SessionEntry.of(request, MAX_BYTES), this::work);
    lastResponse = Math.max(lastResponse, busyUntil + roundTrip / 2);
    try {
      ClientResponse decoded = SessionResponse.decode(index, result);
      at(lastResponse, () -> response.complete(decoded));
    } catch (RaftException e) {
      at(lastResponse, () -> response.completeExceptionally(e));
    }
  }

  private byte[] work(long entry, long session, byte[] command) {
    busyUntil += commandTime;
    return null;
  }

  // ---- its callers, each in a process of its own

  private ClientSessions startProcess() {
    RequestLimits limits = new RequestLimits(64 << 20, MAX_BYTES, MAX_BYTES);
    var process = new ClientSessions(this, clock, Runnable::run, random, duration(60), limits);
    tick(process);
    return process;
  }

  private void tick(ClientSessions process) {
    process.tick();
    at(now + 0.04, () -> tick(process));
  }

  /** Opens an idle session with the default timeout of locks. */
  Session holdLock() {
    CompletableFuture<Session> session = startProcess().open(duration(10), clock.deadline());
    run(2 * roundTrip);
    return session.getNow(null);
  }

  /** Proposes at random times, with a total rate per second. The list gets each finished call. */
  List<Call> startServices(int count, double rate, double timeout) {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      proposeAtRate(startProcess(), rate / count, timeout, calls);
    }
    return calls;
  }

  private void proposeAtRate(
      ClientSessions process, double rate, double timeout, List<Call> calls) {
    propose(process, timeout, calls);
    at(
        now + random.nextDouble(0.5, 1.5) / rate,
        () -> proposeAtRate(process, rate, timeout, calls));
  }

  /** Keeps 1,000 commands pending. */
  void startImport(double timeout) {
    List<Call> calls = new ArrayList<>();
    ClientSessions process = startProcess();
    for (int i = 0; i < 1000; i++) {
      proposeInTurn(process, timeout, calls);
    }
  }

  private void proposeInTurn(ClientSessions process, double timeout, List<Call> calls) {
    propose(process, timeout, calls)
        .thenRun(() -> at(now, () -> proposeInTurn(process, timeout, calls)));
  }

  private CompletableFuture<?> propose(ClientSessions process, double timeout, List<Call> calls) {
    double calledAt = now;
    return process
        .propose(COMMAND, duration(timeout))
        .handle((result, failure) -> calls.add(new Call(calledAt, now, outcome(failure))));
  }

  private static Outcome outcome(Throwable failure) {
    if (failure instanceof NotExecutedException refusal) {
      return refusal.isOverload() ? Outcome.OVERLOAD : Outcome.NOT_EXECUTED;
    }
    return failure == null ? Outcome.OK : Outcome.UNKNOWN;
  }
}

package io.balsa.raft.testkit.simulation;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadToken;
import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.support.Throwables;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.testkit.schedule.FaultTimeline;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.testkit.schedule.SimulatedClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Clients that use stale reads, reads with a token, and reads that wait, in the service of a node
 * and in other processes. Their results are compared with the true history.
 *
 * <ul>
 *   <li>The returned state existed: it contains the last command up to its index.
 *   <li>It contains all commands applied anywhere before the moment that its age names, by the
 *       clock of the node.
 *   <li>A read with a token sees at least the state of the token.
 *   <li>A read that waits for a change misses none that the node applies before its deadline. A
 *       wait on the local state also keeps its limit for the age.
 * </ul>
 */
final class StaleReaders<M extends StateMachine> {
  /** The topic that each command changes. */
  static final String TOPIC = "index";

  private static final long PAUSE = RunParameters.SECOND / 5;

  /** The default timeout of a request, in election timeouts. */
  private static final int TIMEOUT = 10;

  private static final UUID NO_CLUSTER = new UUID(0, 0);

  /** Tolerance in nanoseconds for conversions between clocks. */
  private static final long ROUNDING = 10;

  private final SimulatedCluster<M> cluster;
  private final SplittableRandom random;

  /** Time of the first application of each command, by index. The times ascend too. */
  private final TreeMap<Long, Long> firstApplied = new TreeMap<>();

  private final List<PendingRead> pending = new ArrayList<>();
  private @Nullable ReadToken latestToken;
  private boolean stopped;

  StaleReaders(SimulatedCluster<M> cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
  }

  void start() {
    for (int i = 0; i < cluster.parameters().staleReaders(); i++) {
      scheduleNext();
    }
  }

  void stop() {
    stopped = true;
  }

  void applied(long index) {
    firstApplied.putIfAbsent(index, cluster.timeline().now());
  }

  private void scheduleNext() {
    cluster.timeline().after(random.nextLong(2 * PAUSE), this::readNext);
  }

  private void readNext() {
    if (stopped) {
      return;
    }
    SimulatedHost<M> host = cluster.hosts().get(random.nextInt(cluster.hosts().size()));
    if (!host.isUp()) {
      scheduleNext();
    } else if (random.nextInt(3) == 0) {
      readAsClient(host.process());
    } else if (latestToken != null && random.nextInt(3) == 0) {
      readAfter(host.process(), latestToken);
    } else if (random.nextInt(4) == 0) {
      awaitChange(host.process());
    } else {
      readStale(host.process());
    }
  }

  /** Reads like a program that runs no node. */
  private void readAsClient(SimulatedProcess<M> process) {
    long before = -1;
    ClientRequest.Consistency consistency =
        switch (random.nextInt(4)) {
          case 0 -> new ClientRequest.MaxEntries(random.nextInt(10));
          case 1 -> new ClientRequest.MaxAge(Duration.ofMillis(random.nextInt(1000)));
          case 2 ->
              latestToken == null
                  ? new ClientRequest.Latest()
                  : new ClientRequest.After(latestToken.clusterId(), latestToken.index());
          default -> {
            before = process.machine().index();
            yield new ClientRequest.Awaited(
                TOPIC.getBytes(StandardCharsets.UTF_8), random.nextInt(2000));
          }
        };
    byte[] query = ByteBuffer.allocate(Long.BYTES).putLong(before).array();
    BooleanSupplier needsValue =
        consistency instanceof ClientRequest.Awaited awaited
            ? changesWithin(process, Duration.ofMillis(awaited.waitMillis()))
            : () -> true;
    CompletableFuture<ClientResponse> response = new CompletableFuture<>();
    track(
        new PendingRead(process, "read of a client, " + consistency),
        response,
        result -> check(process, consistency, needsValue.getAsBoolean(), result));
    cluster
        .network()
        .request(
            process.host().id(), new ClientRequest.Read(query, consistency), response::complete);
  }

  private void check(
      SimulatedProcess<M> process,
      ClientRequest.Consistency consistency,
      boolean needsValue,
      ClientResponse response) {
    if (response instanceof ClientResponse.Done && needsValue) {
      fail(process, "a read of a client missed a change before its deadline");
    } else if (response instanceof ClientResponse.Failed failed
        && (failed.failure() == Failure.REFUSED || failed.failure() == Failure.UNKNOWN)) {
      fail(process, "a read of a client failed: " + failed);
    } else if (response instanceof ClientResponse.Value value) {
      ByteBuffer result = ByteBuffer.wrap(value.value());
      long index = result.getLong();
      if (consistency instanceof ClientRequest.After after && index < commandAt(after.index())) {
        fail(process, "a read of a client, " + after + ", returned the older index " + index);
      } else if (consistency instanceof ClientRequest.MaxAge
          || consistency instanceof ClientRequest.MaxEntries) {
        Duration age =
            value.ageMicros() < 0 ? null : Duration.of(value.ageMicros(), ChronoUnit.MICROS);
        checkStale(
            process, new StaleRead<>(index, value.index(), age, value.entries()), result.getLong());
      }
    }
  }

  private void awaitChange(SimulatedProcess<M> process) {
    long before = process.machine().index();
    BooleanSupplier hasChanged = changesWithin(process, timeout());
    AtomicLong seen = new AtomicLong(Long.MAX_VALUE);
    // A run that a quorum has confirmed is recent for the time at which it became due.
    AtomicLong dueAfter = new AtomicLong(cluster.timeline().now());
    Function<M, @Nullable Long> query =
        machine -> {
          seen.set(process.machine().read());
          if (seen.get() <= before) {
            dueAfter.set(cluster.timeline().now());
          }
          return seen.get() > before ? seen.get() : null;
        };
    Staleness bound = random.nextBoolean() ? null : randomBound();
    Duration maxAge = bound == null ? null : bound.maxAge();
    CompletableFuture<Long> change =
        bound == null
            ? process.node().readWhen(TOPIC, query)
            : process.node().readWhen(bound, TOPIC, query);
    track(
        new PendingRead(process, "read when the index exceeds " + before + ", within " + bound),
        change,
        index -> checkAge(process, "a waiting read", index, maxAge, dueAfter.get()));
    if (maxAge != null) {
      return; // each run may need the leader, so the read can miss a change
    }
    change.whenComplete((index, failure) -> {
      boolean isMissed = seen.get() <= before && hasChanged.getAsBoolean();
      if (isMissed && !(failure instanceof ClosedException)) {
        String problem = "a read missed the change after index " + before + ": " + failure;
        // An outdated node refuses its reads, shortly before its status says so.
        cluster.timeline().after(RunParameters.SECOND, () -> failUnlessOutdated(process, problem));
      }
    });
  }

  /** Tells later whether the state has changed before the deadline of a read that starts now. */
  private BooleanSupplier changesWithin(SimulatedProcess<M> process, Duration wait) {
    long deadline = process.clock().nanoTime() + Math.min(wait.toNanos(), timeout().toNanos());
    CompletableFuture<Long> changedAt = process.machine().nextChange();
    BooleanSupplier isInterrupted = process.machine().interruption();
    return () ->
        changedAt.isDone() && changedAt.join() - deadline < 0 && !isInterrupted.getAsBoolean();
  }

  private Duration timeout() {
    return cluster.parameters().electionTimeout().multipliedBy(TIMEOUT);
  }

  /** An outdated node can also have been removed, which its status then shows instead. */
  private void failUnlessOutdated(SimulatedProcess<M> process, String problem) {
    NodeStatus.State state = process.node().status().health().state();
    boolean canBeOutdated = state == NodeStatus.State.OUTDATED || state == NodeStatus.State.REMOVED;
    if (!canBeOutdated && !process.hasEnded()) {
      fail(process, problem);
    }
  }

  private Staleness randomBound() {
    return switch (random.nextInt(4)) {
      case 0 -> Staleness.any();
      case 1 -> Staleness.ofEntries(random.nextInt(10));
      default -> Staleness.ofAge(Duration.ofMillis(random.nextInt(1000)));
    };
  }

  private void readStale(SimulatedProcess<M> process) {
    Staleness bound = randomBound();
    RaftNode<M> node = process.node();
    AtomicLong queriedAt = new AtomicLong();
    track(
        new PendingRead(process, "stale read within " + bound),
        node.staleRead(
            bound,
            machine -> {
              queriedAt.set(cluster.timeline().now());
              return process.machine().read();
            }),
        read -> checkStale(process, read, queriedAt.get()));
  }

  private void checkStale(SimulatedProcess<M> process, StaleRead<Long> read, long queriedAt) {
    if (read.value() != commandAt(read.index())) {
      fail(
          process,
          read
              + " returned a state that never existed; expected the last command at index "
              + commandAt(read.index()));
    }
    checkAge(process, read, read.index(), read.age(), queriedAt);
    long tokenIndex = process.node().token().index();
    if (tokenIndex < read.index()) {
      fail(process, "its token " + tokenIndex + " does not cover " + read);
    }
    ReadToken latest = process.node().token();
    if (!latest.clusterId().equals(NO_CLUSTER)) {
      latestToken = latest;
    }
  }

  private void checkAge(
      SimulatedProcess<M> process,
      Object read,
      long index,
      @Nullable Duration maxAge,
      long queriedAt) {
    Map.Entry<Long, Long> missing = firstApplied.higherEntry(index);
    if (maxAge != null && missing != null) {
      SimulatedClock clock = process.clock();
      long age = clock.toTime(maxAge.toNanos() + clock.largestLag()) + ROUNDING;
      if (missing.getValue() < queriedAt - age) {
        fail(
            process,
            "%s lacks the command at index %d, applied %d ns ago"
                .formatted(read, missing.getKey(), queriedAt - missing.getValue()));
      }
    }
  }

  private void readAfter(SimulatedProcess<M> process, ReadToken token) {
    track(
        new PendingRead(process, "read after " + token),
        process.node().readAfter(token, machine -> process.machine().read()),
        seenIndex -> {
          if (seenIndex < commandAt(token.index())) {
            fail(process, "a read after " + token + " returned the older index " + seenIndex);
          }
        });
  }

  /** Returns the index of the last command up to an index. */
  private long commandAt(long index) {
    Long command = firstApplied.floorKey(index);
    return command == null ? 0 : command;
  }

  private <T> void track(PendingRead pendingRead, CompletableFuture<T> future, Consumer<T> check) {
    pending.add(pendingRead);
    future.whenComplete((result, failure) -> {
      pending.remove(pendingRead);
      Throwable cause = failure == null ? null : Throwables.unwrap(failure);
      if (cause == null && !pendingRead.process.hasEnded()) {
        check.accept(result);
      } else if (cause != null
          && !(cause instanceof NotExecutedException || cause instanceof ClosedException)) {
        fail(pendingRead.process, pendingRead + " failed: " + cause);
      }
      if (!pendingRead.process.hasEnded()) {
        scheduleNext();
      }
    });
  }

  private void fail(SimulatedProcess<M> process, String description) {
    cluster.fail(new AssertionError(process + ": " + description));
  }

  /** Called when a process has ended with its pending reads. */
  void processEnded(SimulatedProcess<M> process) {
    if (pending.removeIf(pendingRead -> pendingRead.process == process)) {
      scheduleNext();
    }
  }

  List<String> pendingReads() {
    return pending.stream().map(PendingRead::toString).toList();
  }

  private final class PendingRead {
    final SimulatedProcess<M> process;
    final String description;
    final long since = cluster.timeline().now();

    PendingRead(SimulatedProcess<M> process, String description) {
      this.process = process;
      this.description = description;
    }

    @Override
    public String toString() {
      return description + " at " + process + ", since " + FaultTimeline.seconds(since) + " s";
    }
  }
}

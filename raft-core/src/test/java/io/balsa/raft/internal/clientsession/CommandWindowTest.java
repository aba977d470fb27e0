package io.balsa.raft.internal.clientsession;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.session.SessionResponse;
import io.balsa.raft.internal.session.SessionTable;
import io.balsa.raft.internal.support.Deadlines;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The implicit session in front of a real table. The test decides the fate of each request. */
class CommandWindowTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int PART = 16;

  private record Sent(
      ClientRequest.SessionRequest request, CompletableFuture<ClientResponse> response) {}

  private long now;
  private long index;
  private boolean hasLeader = true;
  private final Deadlines clock = new Deadlines(() -> now, TIMEOUT);
  private final SessionTable table = new SessionTable(new KeptResults(1 << 20));
  private final LinkedList<Sent> network = new LinkedList<>();
  private final List<Integer> executed = new ArrayList<>();
  private final List<CompletableFuture<byte[]>> calls = new ArrayList<>();

  /** The bytes that the table has confirmed, by session and sequence number. */
  private final Map<List<Object>, Integer> confirmed = new HashMap<>();

  private int earlyLastParts;
  private ClientSessions sessions = sessionsWithWindow(64 << 20);

  private ClientSessions sessionsWithWindow(long bytes) {
    return new ClientSessions(
        new Follower(),
        clock,
        Runnable::run,
        new SplittableRandom(1),
        Duration.ofMinutes(1),
        new RequestLimits(64 << 20, 1 << 10, PART).share(bytes));
  }

  private final class Follower implements ClientSessions.Access {
    @Override
    public CompletableFuture<ClientResponse> execute(
        ClientRequest.SessionRequest request, long deadline) {
      if (request instanceof ClientRequest.Propose part
          && part.offset() + PART >= part.size()
          && confirmed.getOrDefault(idOf(part), 0) < part.offset()) {
        earlyLastParts++;
      }
      network.add(new Sent(request, new CompletableFuture<>()));
      return network.getLast().response;
    }

    @Override
    public void schedule(Runnable task) {
      task.run();
    }

    @Override
    public boolean hasLeader() {
      return hasLeader;
    }

    @Override
    public long responseTimeoutNanos() {
      return Duration.ofSeconds(2).toNanos();
    }
  }

  private void propose(int bytes, Duration timeout) {
    byte[] command = ByteBuffer.allocate(bytes).putInt(calls.size()).array();
    calls.add(sessions.propose(command, timeout));
  }

  private void propose(int count) {
    IntStream.range(0, count).forEach(i -> propose(4, TIMEOUT));
  }

  private void deliver(Sent sent) {
    byte[] response = table.apply(++index, SessionEntry.of(sent.request, 1 << 10), this::apply);
    try {
      ClientResponse decoded = SessionResponse.decode(index, response);
      if (decoded instanceof ClientResponse.Received received && !sent.response.isDone()) {
        confirmed.merge(idOf((ClientRequest.Propose) sent.request), received.bytes(), Math::max);
      }
      sent.response.complete(decoded);
    } catch (RaftException e) {
      sent.response.completeExceptionally(e);
    }
  }

  private static List<Object> idOf(ClientRequest.Propose part) {
    return List.of(part.session(), part.sequence());
  }

  private byte[] apply(long at, long session, byte[] command) {
    executed.add(ByteBuffer.wrap(command).getInt());
    return null;
  }

  private void deliverAll() {
    while (!network.isEmpty()) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      deliver(network.remove());
    }
  }

  /** Opens the session, with command 0. */
  private void open() {
    propose(1);
    deliverAll();
  }

  private void pass(int millis) {
    for (int i = 0; i < millis; i += 20) {
      now += 20_000_000;
      sessions.tick();
    }
  }

  /** Lets the cluster execute so many requests in one tick. */
  private void serve(int requests) {
    pass(20);
    for (int i = 0; i < requests && !network.isEmpty(); i++) {
      deliver(network.remove());
    }
  }

  private RaftException failure(int call) {
    assertThat(calls.get(call)).isDone();
    return (RaftException) calls.get(call).handle((result, failure) -> failure).join();
  }

  @Test
  void commandThatFailsInTheMiddleStopsNoLaterOne() {
    open();
    propose(4);
    network.remove(1).response.completeExceptionally(NotExecutedException.permanent("too large"));
    deliverAll();
    assertThat(executed).containsExactly(0, 1, 3, 4);
  }

  @Test
  void commandWhoseAttemptsWereTooEarlyIsNotExecuted() {
    open();
    propose(1);
    propose(4, Duration.ofSeconds(1));
    propose(1);
    Sent delayed = network.remove();
    deliverAll();
    pass(1000);
    assertThat(failure(2)).isInstanceOf(NotExecutedException.class);
    deliver(delayed);
    deliverAll();
    assertThat(executed).containsExactly(0, 1, 3);
  }

  @Test
  void largeCommandDelaysLaterOnesWithoutWastedEntries() {
    propose(3 * PART, TIMEOUT);
    propose(2);
    deliverAll();
    assertThat(executed).containsExactly(0, 1, 2);
    assertThat(index).isEqualTo(1 + 3 + 2);
  }

  /** Returns the number of requests in each round trip, until the session has no more. */
  private List<Integer> roundTrips(int millis) {
    List<Integer> counts = new ArrayList<>();
    while (!network.isEmpty()) {
      assertThat(counts).as("round trips without an end").hasSizeLessThan(100);
      List<Sent> inFlight = List.copyOf(network);
      network.clear();
      counts.add(inFlight.size());
      pass(millis);
      inFlight.forEach(this::deliver);
    }
    return counts;
  }

  @Test
  void partsTravelTogetherExceptTheFirstAndTheLast() {
    open();
    propose(30 * PART + 1, TIMEOUT);
    assertThat(roundTrips(20)).containsExactly(1, 2, 4, 8, 8, 7, 1);
    assertThat(executed).containsExactly(0, 1);
    propose(5 * PART, TIMEOUT);
    assertThat(roundTrips(20)).containsExactly(1, 3, 1);
  }

  @Test
  void partsStayWithinTheBytesOfTheWindow() {
    sessions = sessionsWithWindow(4 * PART - 1);
    open();
    propose(13 * PART, TIMEOUT);
    assertThat(roundTrips(20)).containsExactly(1, 2, 3, 3, 3, 1);
  }

  @Test
  void partsThatTakeMuchLongerThanACommandTravelAlone() {
    open();
    propose(6 * PART, TIMEOUT);
    assertThat(roundTrips(400)).containsExactly(1, 1, 1, 1, 1, 1);
  }

  @Test
  void failedPartIsRepeatedAlone() {
    open();
    propose(10 * PART, TIMEOUT);
    IntStream.range(0, 3).forEach(part -> deliver(network.remove()));
    network.remove().response.completeExceptionally(NotExecutedException.overload("full"));
    assertThat(roundTrips(20)).containsExactly(3, 1, 2, 3, 1);
    assertThat(executed).containsExactly(0, 1);
  }

  @Test
  void partThatIsRefusedPermanentlyEndsItsCommand() {
    open();
    propose(10 * PART, TIMEOUT);
    IntStream.range(0, 3).forEach(part -> deliver(network.remove()));
    network.remove().response.completeExceptionally(NotExecutedException.permanent("refused"));
    IntStream.range(0, 3).forEach(part -> deliver(network.remove()));
    network.remove().response.completeExceptionally(NotExecutedException.permanent("refused"));
    assertThat(failure(1)).isInstanceOf(NotExecutedException.class).hasMessage("refused");
    assertThat(network).isEmpty();
  }

  @Test
  void newImplicitSessionWaitsForTheCommandsOfTheOldOne() {
    open();
    propose(4, Duration.ofMinutes(5));
    Sent delayed = network.remove();
    pass(41_000);
    network.clear();
    propose(1);
    deliverAll();
    deliver(delayed);
    pass(20);
    deliverAll();
    assertThat(executed).containsExactly(0, 1, 2);
  }

  @Test
  void newImplicitSessionEndsTheOldOne() {
    open();
    propose(1);
    Sent delayed = network.remove();
    pass(21_000);
    propose(1); // its session never opens
    pass(21_000);
    network.clear(); // with the request to close
    open();
    deliver(delayed);
    assertThat(failure(1)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(executed).containsExactly(0, 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void retriesBackOff(boolean isOpen) {
    if (isOpen) {
      open();
    }
    propose(500);
    int attempts = 0;
    for (int tick = 0; tick < 500; tick++, pass(20)) {
      for (; !network.isEmpty(); attempts++) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        network.remove().response.completeExceptionally(new OutcomeUnknownException("lost"));
      }
    }
    assertThat(attempts).isBetween(10, 50);
  }

  @Test
  void repeatsOnlyTheOldestUnansweredCommandWithBackoff() {
    open();
    propose(10);
    pass(9000);
    assertThat(network).hasSize(10 + 2);
    deliverAll();
    assertThat(index).isEqualTo(2 + 10 + 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void refusesTheExcessOfTwiceTheCapacity(int capacity) {
    int ticks = 1500;
    for (int tick = 0; tick < ticks; tick++) {
      propose(2 * capacity);
      serve(capacity);
    }
    while (!network.isEmpty()) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      serve(capacity);
    }
    List<RaftException> failures =
        IntStream.range(0, calls.size()).mapToObj(this::failure).filter(e -> e != null).toList();
    assertThat(failures)
        .isNotEmpty()
        .allMatch(e -> e instanceof NotExecutedException n && n.isOverload());
    assertThat(executed.size())
        .isGreaterThan(ticks * capacity)
        .isEqualTo(calls.size() - failures.size());
  }

  /** The window has grown while the state machine was fast, so the first commands time out. */
  @Test
  void recoversWhenTheStateMachineSlowsDown() {
    propose(5000);
    deliverAll();
    for (int tick = 0; tick < 3500; tick++) {
      propose(tick < 3000 ? 2 : 0);
      serve(1);
    }
    var last = IntStream.range(calls.size() - 2000, calls.size()).mapToObj(this::failure).toList();
    assertThat(last).noneMatch(OutcomeUnknownException.class::isInstance);
    assertThat(last).filteredOn(failure -> failure == null).hasSizeGreaterThan(800);
  }

  @Test
  void commandsWaitForALeaderAlthoughEarlierOnesTimeOut() {
    open();
    hasLeader = false;
    propose(20);
    pass(3000);
    propose(100);
    pass(9000);
    hasLeader = true;
    deliverAll();
    assertThat(calls.subList(21, 121)).allSatisfy(call -> assertThat(call).isCompleted());
  }

  @Test
  void largeCommandThatTimesOutBeforeItsLastPartIsNotExecuted() {
    open();
    propose(3 * PART, TIMEOUT);
    pass(10_100);
    assertThat(failure(1)).isInstanceOf(NotExecutedException.class);
  }

  /** A quiescent group has no ticks. */
  @Test
  void expiredCommandDelaysNoLaterOne() {
    open();
    assertThat(sessions.propose(new byte[4], Duration.ZERO)).isCompletedExceptionally();
    open();
    assertThat(executed).containsExactly(0, 1);
  }

  @Test
  void repeatedOpeningLeavesOneSession() {
    propose(1);
    pass(2000);
    assertThat(network).hasSize(2);
    deliverAll();
    assertThat(table.size()).isOne();
  }

  @Test
  void burstThatFitsWellIntoItsTimeoutSucceeds() {
    propose(4500);
    IntStream.range(0, 250).forEach(tick -> serve(20));
    assertThat(executed).hasSize(4500);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void outageIsNoOverload(boolean isOpen) {
    if (isOpen) {
      open();
    }
    propose(2000);
    pass(8000);
    deliverAll();
    assertThat(executed).hasSameSizeAs(calls);
  }

  /** A request whose outcome is unknown stays in the network, and can arrive at any time. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void keepsOrderAndTellsTheTruthUnderRandomFaults(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int step = 0; step < 20_000; step++) {
      int choice = random.nextInt(100);
      if (choice < 10) {
        int bytes = choice == 0 ? random.nextInt(2, 7) * PART : 4;
        propose(bytes, Duration.ofMillis(random.nextInt(1, 10_000)));
      } else if (choice < 30 || network.isEmpty()) {
        pass(random.nextInt(2000) == 0 ? 45_000 : 20);
      } else if (choice == 30) {
        network.remove();
      } else if (choice < 34) {
        network
            .remove()
            .response
            .completeExceptionally(
                choice == 31
                    ? new NotExecutedException("no leader")
                    : NotExecutedException.overload("full"));
      } else if (choice < 37) {
        network.getLast().response.completeExceptionally(new OutcomeUnknownException("lost"));
      } else {
        deliver(network.remove(choice < 50 ? random.nextInt(network.size()) : 0));
      }
    }
    pass(10_100);
    deliverAll();
    assertThat(executed).isSorted().doesNotHaveDuplicates().hasSizeGreaterThan(calls.size() / 2);
    for (int i = 0; i < calls.size(); i++) {
      if (failure(i) == null || !failure(i).mayBeExecuted()) {
        assertThat(executed.contains(i)).as("command %d", i).isEqualTo(failure(i) == null);
      }
    }
    assertThat(sessions.pendingBytes()).isZero();
    assertThat(earlyLastParts).isZero();
  }
}

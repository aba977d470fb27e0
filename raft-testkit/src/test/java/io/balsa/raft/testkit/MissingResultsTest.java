package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.LeaderTask;
import io.balsa.raft.NodeEvent;
import io.balsa.raft.NodeStatus;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Staleness;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.spi.Environment;
import io.balsa.raft.spi.Limits;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Runner;
import io.balsa.raft.storage.TestStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster has a leader, and all heartbeats arrive, but requests have no results. */
class MissingResultsTest {
  private static final List<String> MEMBERS = List.of("n1=memory:1", "n2=memory:2", "n3=memory:3");

  private final TurnEnvironment turns = new TurnEnvironment();
  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftNode<?>> nodes = new ArrayList<>();
  private final Map<String, Runner> runners = new HashMap<>();
  private Predicate<String> hangs = name -> false;
  private final List<String> lines = new ArrayList<>();
  private boolean dropsOutcomes;
  private Runnable beforeTransportCloses = () -> {};
  private int timersToSchedule;
  private long proposedBytes = 1 << 14;
  private Consumer<CompletableFuture<?>> whileClosing = drained -> {};
  private final Map<String, LongConsumer> beforeCommand = new HashMap<>();
  private RaftNode<?> leader;

  private final Environment environment =
      new ForwardingEnvironment(turns) {
        @Override
        public void await(CompletableFuture<?> future, Duration limit) {
          whileClosing.accept(future);
          whileClosing = drained -> {};
          super.await(future, limit);
        }

        @Override
        public boolean permitsLogLine(String text) {
          return lines.add(text);
        }

        @Override
        public Limits limits() {
          Limits l = super.limits();
          return new Limits(
              proposedBytes,
              l.cacheBytes(),
              l.applyBytes(),
              l.batchBytes(),
              l.messagesInFlight(),
              l.commandBytes(),
              l.snapshotBytes(),
              l.syncBytes(),
              l.segmentBytes());
        }

        @Override
        public Runner runner(String name, long periodNanos) {
          Runner real = super.runner(name, periodNanos);
          runners.put(name, real);
          return new ForwardingRunner(real) {
            @Override
            public void start(Runnable poll) {
              super.start(
                  () -> {
                    if (!hangs.test(name)) {
                      poll.run();
                    }
                  });
            }
          };
        }
      };

  @BeforeEach
  void start() throws IOException {
    for (String id : List.of("n1", "n2", "n3")) {
      start(builder(id).members(MEMBERS));
    }
    turns.runUntil(() -> nodes.stream().allMatch(node -> node.status().ready().ok()));
    runFor(5000);
    leader = nodes.stream().filter(n -> n.status().role() == Role.LEADER).findAny().orElseThrow();
  }

  private RaftNode.Builder<?> builder(String id) throws IOException {
    TestCluster.Counter counter =
        new TestCluster.Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            beforeCommand.getOrDefault(id, count -> {}).accept(value());
            for (int i = 0; value() == 0 && i < timersToSchedule; i++) {
              context.timers().schedule("t" + i, context.time(), command);
            }
            if (TestCluster.number(command) < 0) {
              context.reportProblem("the counter is full");
            }
            return super.apply(context, command);
          }
        };
    return RaftNode.builder(id, counter)
        .storage(TestStorage.inMemory())
        .transport(new LossyTransport())
        .environment(environment);
  }

  private final class LossyTransport extends ForwardingTransport {
    LossyTransport() {
      super(network.transport());
    }

    @Override
    public void close() throws IOException {
      beforeTransportCloses.run();
      super.close();
    }

    @Override
    Link link(Link link) {
      return new ForwardingLink(link) {
        @Override
        public boolean send(NodeId to, Packet packet) {
          return dropsOutcomes && packet instanceof Packet.Outcomes || super.send(to, packet);
        }
      };
    }
  }

  private RaftNode<?> start(RaftNode.Builder<?> builder) throws IOException {
    RaftNode<?> node = builder.start();
    nodes.add(node);
    return node;
  }

  @AfterEach
  void close() {
    resume();
    nodes.forEach(RaftNode::close);
  }

  private void resume() {
    hangs = name -> false;
    runners.values().forEach(Runner::wake);
    turns.runUntilIdle();
  }

  private void runFor(long millis) {
    long end = turns.nanoTime() + Duration.ofMillis(millis).toNanos();
    turns.runUntil(() -> turns.nanoTime() >= end);
  }

  private void compactLogs() {
    for (int i = 0; i < 2; i++) { // the second snapshot removes the start of the log
      leader.propose(TestCluster.bytes(1));
      runFor(500);
      nodes.forEach(RaftNode::snapshot);
      runFor(500);
    }
  }

  @Test
  void newVoterWithoutRoomForTheSnapshotDoesNotBlockOtherChanges() throws IOException {
    compactLogs();
    SmallDisk disk = new SmallDisk(TestStorage.inMemory());
    start(builder("n4").storage(disk).joinExistingCluster("memory:4"));
    CompletableFuture<?> change = leader.changeConfiguration(c -> c.withVoter("n4=memory:4"));
    runFor(5000);
    assertThat(change).as("after two failures").isNotDone();
    runFor(5000);
    assertThat(change).isCompletedExceptionally();
    assertThatThrownBy(change::join).hasMessageContaining("n4 cannot store the snapshot");

    disk.isFull = false;
    CompletableFuture<?> next = leader.changeConfiguration(c -> c.withVoter("n4=memory:4"));
    turns.runUntil(next::isDone);
    next.join();
  }

  @Test
  void newNodeSaysWhyItsSnapshotDoesNotArrive() throws IOException {
    compactLogs();
    hangs = name -> name.endsWith("n4-snapshot");
    RaftNode<?> fresh = start(builder("n4").joinExistingCluster("memory:4"));
    leader.changeConfiguration(c -> c.withLearner("n4=memory:4"));
    runFor(8000);
    assertThat(fresh.status().health().problem()).startsWith("waiting for the data of leader");
    runFor(5000);
    assertThat(fresh.status().health().problem()).contains("has not grown", "Check its disk");
    assertThat(fresh.events()).filteredOn(e -> e.text().contains("has not grown")).hasSize(1);

    hangs = name -> name.endsWith("-read");
    runners.values().forEach(Runner::wake);
    runFor(1000);
    assertThat(fresh.status().health().problem())
        .contains("has not grown", "sends no piece", "change that adds this node");

    resume();
    turns.runUntil(() -> fresh.status().ready().ok());
    assertThat(fresh.status().health().problem()).isEmpty();
  }

  /** For example, the leader has no memory to receive the commands. */
  @Test
  void followerSaysThatEachCommandLosesItsConnection() {
    RaftNode<?> follower = nodes.get((nodes.indexOf(leader) + 1) % 3);
    String leaderId = leader.status().id().value();
    for (int i = 0; i < 8; i++) {
      hangs = name -> name.contains(leaderId);
      follower.propose(TestCluster.bytes(1));
      turns.runUntilIdle();
      network.cut(follower.status().id().value(), leaderId);
      network.heal();
      resume();
      runFor(1000);
    }
    assertThat(follower.status().health().problem()).contains("connection to the leader broke");
  }

  @Test
  void logNamesTheNewCauseOfFailingRequests() {
    for (String cause : List.of("first cause", "second cause")) {
      for (int i = 0; i < 20; i++) {
        leader.read(
            machine -> {
              throw new AssertionError(cause);
            });
        runFor(1000);
      }
    }
    assertThat(lines).filteredOn(line -> line.contains("second cause")).hasSizeBetween(1, 2);
  }

  @Test
  void downloadDoesNotHideALag() {
    RaftNode<?> follower = nodes.get((nodes.indexOf(leader) + 1) % 3);
    String id = follower.status().id().value();
    nodes.stream().map(n -> n.status().id().value()).forEach(other -> network.cut(id, other));
    for (int i = 0; i < 2; i++) {
      leader.propose(TestCluster.bytes(1));
      runFor(15_000);
      leader.snapshot();
      runFor(500);
    }
    hangs = name -> name.endsWith(id + "-snapshot");
    network.heal();
    runFor(8000);
    assertThat(follower.status().snapshotDownload()).isNotNull();
    assertThat(follower.status().health().problem()).contains("has lagged");
  }

  @Test
  void allNodesAreBlockedWhileTheDisksOfTheFollowersHang() {
    String own = leader.status().id().value();
    hangs = name -> name.endsWith("-log") && !name.contains(own);
    leader.propose(TestCluster.bytes(1));
    runFor(2500);
    assertThat(leader.status().ready().ok()).isTrue();

    runFor(1000);
    assertThat(nodes).allMatch(node -> node.status().health().state() == NodeStatus.State.BLOCKED);
    assertThat(leader.status().ready().ok()).isFalse();
    String others =
        String.join(
            ", ", List.of("n1", "n2", "n3").stream().filter(id -> !id.equals(own)).toList());
    assertThat(leader.status().health().problem()).endsWith("store no entries: " + others);
    runFor(5000);
    assertThat(leader.events())
        .extracting(NodeEvent::text)
        .containsOnlyOnce(leader.status().health().problem());

    resume();
    runFor(500);
    assertThat(nodes).allMatch(node -> node.status().ready().ok());
    assertThat(leader.status().health().problem()).isEmpty();
  }

  /** Under load, some entries are uncommitted at each moment. */
  @Test
  void slowCommitsAreNoProblem() {
    for (int i = 0; i < 10; i++) {
      hangs = name -> name.endsWith("-log");
      leader.propose(TestCluster.bytes(1));
      runFor(450);
      assertThat(leader.status().lastIndex()).isGreaterThan(leader.status().commitIndex());
      assertThat(leader.status().ready().ok()).isTrue();
      resume();
    }
  }

  @Test
  void leaderTaskThatIgnoresTheInterruptIsAProblem() {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    LeaderTask task =
        new LeaderTask(
            term -> {
              begun.complete(null);
              released.join();
            });
    leader.addListener(task);
    runFor(100);
    begun.join();
    try {
      runFor(5000);
      assertThat(leader.status().health().problem()).isEmpty();
      leader.transferLeadership(nodes.get((nodes.indexOf(leader) + 1) % 3).status().id().value());
      runFor(3000);
      assertThat(leader.status().health().problem()).startsWith("a task still runs");
    } finally {
      released.complete(null);
    }
    Await.until("the task has ended", () -> !task.isStopping());
    runFor(100);
    assertThat(leader.status().health().problem()).isEmpty();
  }

  /** Each query ends in time, but the commands wait behind all of them. */
  @Test
  void stateThatLagsBehindManyQueriesIsAProblem() {
    List<String> problems = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      leader.read(
          state -> {
            hangs = name -> name.endsWith("-apply"); // this thread is busy
            leader.propose(TestCluster.bytes(1));
            runFor(1000);
            return problems.add(leader.status().health().problem());
          });
    }
    turns.runUntil(() -> problems.size() == 8);
    assertThat(problems.get(4)).isEmpty();
    assertThat(problems.get(7)).contains("has lagged");
    assertThat(leader.status().role()).as("queries would follow a transfer").isEqualTo(Role.LEADER);
    assertThat(leader.events()).filteredOn(e -> e.text().contains("has lagged")).hasSize(1);
    resume();
    leader.read(state -> 1); // ends the series of slow reads
    runFor(1000);
    assertThat(leader.status().health().problem()).isEmpty();
  }

  /**
   * Lets a node apply 800 commands of 10 ms each, so that it lags and does not block. Runs an
   * action after 3 s, and a check before the last command.
   */
  private void whileStateLags(RaftNode<?> node, Runnable action, Runnable check) {
    String id = node.status().id().value();
    hangs = name -> name.endsWith(id + "-apply");
    for (int i = 0; i < 800; i++) {
      leader.propose(TestCluster.bytes(1));
      turns.runUntilIdle();
    }
    runFor(200);
    Map<Long, Runnable> steps = Map.of(300L, action, 799L, check);
    beforeCommand.put(
        id,
        count -> {
          hangs = name -> name.endsWith(id + "-apply"); // this thread is busy
          steps.getOrDefault(count, () -> {}).run();
          runFor(10);
          hangs = name -> false;
        });
    resume();
    assertThat(node.status().health().problem()).doesNotContain("threw");
  }

  @Test
  void lagIsAProblemAlthoughTheNodeLosesItsLeaderMeanwhile() {
    RaftNode<?> slow = followerAfter(1);
    whileStateLags(
        slow,
        () -> {
          network.cut(slow.status().id().value(), leader.status().id().value());
          turns.runUntil(() -> slow.status().leader() == null);
          runFor(200);
          network.heal();
        },
        () -> assertThat(slow.status().health().problem()).contains("has lagged"));
  }

  /** Each entry executes 500 timers of 1 ms, so the state neither blocks nor lags. */
  @Test
  void overdueTimersAreAProblem() {
    timersToSchedule = 9000;
    String id = leader.status().id().value();
    List<String> problems = new ArrayList<>();
    beforeCommand.put(
        id,
        count -> {
          hangs = name -> name.endsWith(id + "-apply"); // this thread is busy
          runFor(count % 10 == 0 ? 10 : 0);
          hangs = name -> false;
          runners.values().forEach(Runner::wake);
          problems.add(leader.status().health().problem());
        });
    leader.propose(TestCluster.bytes(1));
    turns.runUntil(() -> problems.size() > timersToSchedule);
    assertThat(problems.get(4000)).isEmpty();
    assertThat(problems.get(8000)).startsWith("timers of the state machine are overdue");
    runFor(1000);
    assertThat(nodes).allMatch(node -> node.status().health().problem().isEmpty());
  }

  @Test
  void allNodesNameTheProblemOfACommandForSomeTime() {
    for (int i = 0; i < 20; i++) {
      leader.propose(TestCluster.bytes(-1));
      runFor(100);
    }
    runFor(9000);
    for (RaftNode<?> node : nodes) {
      assertThat(node.status().health().problem()).isEqualTo("the counter is full");
      assertThat(node.status().ready().ok()).isTrue();
      assertThat(node.events()).filteredOn(e -> e.text().contains("is full")).hasSize(1);
    }
    runFor(2000);
    assertThat(nodes).allMatch(node -> node.status().health().problem().isEmpty());
  }

  @Test
  void changesThatKeepFailingCountAsOneLongChange() {
    for (int i = 0; i < 3; i++) {
      CompletableFuture<?> change = leader.changeConfiguration(c -> c.withVoter("n4=memory:4"));
      turns.runUntil(change::isDone);
      runFor(1000);
    }
    assertThat(leader.status().health().problem()).contains("waits for its new voters");
  }

  @Test
  void leaderSaysThatAChangeWaitsForItsNewVoter() throws IOException {
    compactLogs();
    hangs = name -> name.endsWith("n4-snapshot");
    RaftNode<?> fresh = start(builder("n4").joinExistingCluster("memory:4"));
    leader.changeConfiguration(c -> c.withVoter("n4=memory:4"));
    runFor(19_000);
    assertThat(leader.status().health().problem()).isEmpty();
    runFor(2000);
    assertThat(leader.status().health().problem()).contains("waits for its new voters");

    nodes.forEach(node -> network.cut("n4", node.status().id().value()));
    runFor(15_000);
    assertThat(leader.status().configuration().member(fresh.status().id())).isNull();
    assertThat(leader.status().health().problem()).isEmpty();
  }

  private RaftNode<?> followerAfter(int distance) {
    return nodes.get((nodes.indexOf(leader) + distance) % 3);
  }

  @Test
  void nodeWhoseStateLagsRefusesTheLeadership() {
    RaftNode<?> slow = followerAfter(1);
    long term = leader.status().term();
    List<CompletableFuture<Void>> transfer = new ArrayList<>();
    whileStateLags(
        slow, () -> transfer.add(leader.transferLeadership(slow.status().id().value())), () -> {});
    assertThat(transfer.get(0))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("its state lags");
    assertThat(slow.status().term()).isEqualTo(term);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void transferWithoutTargetAvoidsNodeWhoseStateLags(int distance) {
    whileStateLags(followerAfter(distance), leader::transferLeadership, () -> {});
    assertThat(followerAfter(3 - distance).status().role()).isEqualTo(Role.LEADER);
  }

  /** An election compares only the logs, so one of the two runs elects the node that lags. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void newLeaderWhoseStateLagsLeavesTheLeadership(int distance) {
    String id = leader.status().id().value();
    whileStateLags(
        followerAfter(distance),
        () -> nodes.forEach(other -> network.cut(id, other.status().id().value())),
        () -> assertThat(followerAfter(3 - distance).status().role()).isEqualTo(Role.LEADER));
  }

  /** For example, the service gives up the leadership while its database is down. */
  @Test
  void repeatedChangesOfTheLeaderAreAProblemUntilTheyEnd() {
    transferRepeatedly(10, 6000);
    transferRepeatedly(10, 500);
    assertThat(leader.events()).noneMatch(event -> event.text().contains("keeps changing"));

    transferRepeatedly(40, 500);
    for (RaftNode<?> node : nodes) {
      assertThat(node.status().health().problem()).contains("keeps changing");
      assertThat(node.events()).filteredOn(e -> e.text().contains("keeps changing")).hasSize(1);
    }

    runFor(6000);
    assertThat(nodes).allMatch(node -> node.status().health().problem().isEmpty());
  }

  @Test
  void logsASilentEventLoopAlthoughAllThreadsOfTheNodeHang() {
    hangs = name -> true;
    turns.pause(Duration.ofSeconds(5));
    assertThat(leader.status().health().state()).isEqualTo(NodeStatus.State.BLOCKED);
    assertThat(leader.events()).filteredOn(e -> e.text().contains("does not run")).hasSize(1);
  }

  /** Asks again and again for a leader whose process has ended. Returns the remaining follower. */
  private RaftNode<?> askForAClosedLeader(long millis) {
    List<RaftNode<?>> followers = nodes.stream().filter(node -> node != leader).toList();
    followers.get(0).close();
    for (long passed = 0; passed < millis; passed += 5) {
      leader.transferLeadership(followers.get(0).status().id().value());
      runFor(5);
    }
    return followers.get(1);
  }

  @Test
  void refusedTransfersWriteNoEntries() {
    long before = leader.status().lastIndex();
    hangs = name -> name.endsWith("-apply"); // the applied log time stays old
    askForAClosedLeader(1800);
    assertThat(leader.status().lastIndex() - before).isLessThan(5);
  }

  @Test
  void blockedLeaderLeavesAlthoughOtherTransfersKeepFailing() {
    String id = leader.status().id().value();
    List<Role> roles = new ArrayList<>();
    beforeCommand.put(
        id,
        count -> {
          hangs = name -> name.endsWith(id + "-apply"); // this thread is busy
          roles.add(askForAClosedLeader(8000).status().role());
          hangs = name -> false;
        });
    leader.propose(TestCluster.bytes(1));
    runFor(100);
    assertThat(roles).containsExactly(Role.LEADER);
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 1500})
  void closedLeaderHandsOverDuringAndAfterAFailingTransfer(int millis) {
    RaftNode<?> follower = askForAClosedLeader(millis);
    leader.close();
    runFor(100);
    assertThat(follower.events()).anyMatch(event -> event.kind() == NodeEvent.Kind.TRANSFER);
  }

  private void transferRepeatedly(int count, long pauseMillis) {
    for (int i = 0; i < count; i++) {
      leader.transferLeadership();
      runFor(pauseMillis);
    }
  }

  /** The state machine is slow, but not for long enough to count as blocked. */
  private void letReadTimeOut() {
    hangs = name -> name.endsWith("-apply");
    CompletableFuture<Integer> read = leader.withTimeout(Duration.ofMillis(100)).read(state -> 1);
    runFor(1000);
    assertThat(read).isCompletedExceptionally();
    resume();
  }

  @Test
  void repeatedTimeoutsAreAProblemUntilTheyEnd() {
    for (int i = 0; i < 7; i++) {
      letReadTimeOut();
    }
    assertThat(leader.status().health().problem())
        .contains("keep failing: they reach their timeout");
    assertThat(leader.status().ready().ok()).as("other requests may succeed").isTrue();

    runFor(15_000);
    assertThat(leader.status().health().problem()).isEmpty();
  }

  /** This is what {@link CompletableFuture#orTimeout} does. */
  @Test
  void timeoutsOfTheCallerCountToo() {
    for (int i = 0; i < 7; i++) {
      hangs = name -> name.endsWith("-apply");
      leader.read(state -> 1).completeExceptionally(new TimeoutException());
      runFor(1000);
      resume();
    }
    assertThat(leader.status().health().problem())
        .contains("keep failing: they reach their timeout");
  }

  @Test
  void refusalsBecauseOfOverloadCountToo() {
    RaftNode<?> follower = nodes.get((nodes.indexOf(leader) + 1) % 3);
    for (int i = 0; i < 15; i++) {
      hangs = name -> name.endsWith("-log");
      CompletableFuture<byte[]> own;
      do {
        own = leader.propose(TestCluster.bytes(1));
      } while (!own.isDone());
      CompletableFuture<byte[]> forwarded = follower.propose(TestCluster.bytes(1));
      runFor(400);
      assertThat(forwarded).isCompletedExceptionally();
      resume();
    }
    assertThat(leader.status().health().problem()).contains("keep failing", "is overloaded");
    assertThat(follower.status().health().problem())
        .contains("keep failing: leader", "is overloaded");
  }

  @Test
  void transfersOfTheLeadershipHideNoFailingQueries() {
    for (int i = 0; i < 7; i++) {
      leader.read(
          state -> {
            throw new UncheckedIOException(new IOException("Input/output error"));
          });
      runFor(1000);
      hangs = name -> name.endsWith("-log"); // the election lasts for some ticks
      leader.transferLeadership();
      runFor(100);
      resume();
    }
    runFor(100);
    assertThat(leader.status().health().problem()).contains("Input/output error");
  }

  /** For example, a service spreads its requests over hundreds of groups. */
  @Test
  void rareTimeoutsWithoutASuccessAreAProblem() {
    for (int i = 0; i < 3; i++) {
      letReadTimeOut();
      runFor(20_000);
    }
    assertThat(leader.status().health().problem()).contains("keep failing");
    leader.read(state -> 1);
    runFor(1000);
    assertThat(leader.status().health().problem()).isEmpty();
  }

  @Test
  void rareTimeoutsAreNoProblem() {
    for (int i = 0; i < 3; i++) {
      letReadTimeOut();
      leader.read(state -> 1);
      for (int second = 0; second < 15; second++) {
        assertThat(leader.status().health().problem()).isEmpty();
        runFor(1000);
      }
    }
  }

  @Test
  void namesWaitingQueriesThatBeginLate() {
    for (int i = 0; i < 16; i++) {
      hangs = name -> name.endsWith("-apply");
      leader.withTimeout(Duration.ofMinutes(1)).readWhen("topic", state -> null);
      runFor(800);
      resume();
    }
    assertThat(leader.status().health().problem()).contains("all reads of this node are slow");
  }

  /** Many frameworks cancel a future at its deadline. A caller may also race several nodes. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void namesAbandonedReadsOnlyWhileNoReadIsInTime(boolean cancels) {
    for (int i = 0; i < 7; i++) {
      CompletableFuture<Integer> read = leader.read(state -> 1);
      assertThat(cancels ? read.cancel(false) : read.complete(0)).isTrue();
      runFor(1000);
    }
    assertThat(leader.status().health().problem()).contains("all reads of this node are slow");

    leader.read(state -> 1);
    runFor(100);
    assertThat(leader.status().health().problem()).isEmpty();
    runFor(12_000);
    assertThat(leader.status().health().problem()).as("after the deadlines").isEmpty();
  }

  @Test
  void countsATimeoutOfTheCallerAlthoughItsCallbackIsSlow() {
    for (int i = 0; i < 7; i++) {
      CompletableFuture<Integer> read = leader.read(state -> 1);
      read.whenComplete((value, failure) -> runFor(1000));
      read.completeExceptionally(new TimeoutException());
    }
    assertThat(leader.status().health().problem()).contains("they reach their timeout");
  }

  /** The first line can be lost, for example because the disk of the log file was full. */
  @Test
  void failedNodeRepeatsItsReasonRarely() {
    beforeCommand.put(
        leader.status().id().value(),
        count -> {
          throw new IllegalStateException("disk full");
        });
    leader.propose(TestCluster.bytes(1));
    runFor(25_000);
    assertThat(lines)
        .filteredOn(line -> line.startsWith("a problem lasts"))
        .singleElement()
        .asString()
        .contains("disk full");
  }

  /** The heap can be so full that the report of an error fails, too. */
  private static Error errorWithoutReport() {
    return new Error() {
      @Override
      public StackTraceElement[] getStackTrace() {
        throw new OutOfMemoryError("test");
      }

      @Override
      public String toString() {
        throw new OutOfMemoryError("test");
      }
    };
  }

  @Test
  void secondCloseFinishesACloseThatThrew() {
    beforeTransportCloses =
        () -> {
          throw errorWithoutReport();
        };
    assertThatThrownBy(leader::close).isInstanceOf(OutOfMemoryError.class);
    AtomicInteger closes = new AtomicInteger();
    beforeTransportCloses = closes::incrementAndGet;

    leader.close();
    leader.close();

    assertThat(closes).hasValue(1);
  }

  @Test
  void noQuerySeesTheStateAfterAnErrorThatCannotBeReported() {
    List<String> seen = new ArrayList<>();

    beforeCommand.put(
        leader.status().id().value(),
        count -> {
          hangs = name -> name.endsWith("-apply"); // this thread is busy
          leader.staleRead(
              Staleness.ofAge(Duration.ofHours(1)), state -> seen.add("a part of a command"));
          runFor(100);
          throw errorWithoutReport();
        });
    leader.propose(TestCluster.bytes(1));
    turns.runUntil(() -> leader.status().health().state() == NodeStatus.State.FAILED);
    hangs = name -> false;
    runners.values().forEach(Runner::wake);
    runFor(100);
    assertThat(seen).isEmpty();
  }

  /** The follower has not seen the election yet, so it forwards a command to the former leader. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingLeaderWaitsForAFollowerThatStillForwards(boolean hasTransferred) {
    RaftNode<?> late = followerAfter(1);
    String from = late.status().id().value();
    String next = followerAfter(2).status().id().value();
    String own = leader.status().id().value();
    network.cutOneWay(from, own); // so that the other follower is the better successor
    leader.propose(TestCluster.bytes(1));
    turns.runUntilIdle();
    network.cutOneWay(next, from);
    if (hasTransferred) {
      turns.runUntil(leader.transferLeadership(next)::isDone);
    }
    List<CompletableFuture<byte[]>> command = new ArrayList<>();
    whileClosing =
        drained -> {
          runFor(100);
          assertThat(leader.status().leader().value()).isEqualTo(next);
          network.heal();
          network.cutOneWay(next, from);
          runFor(100);
          network.heal();
          hangs = name -> name.endsWith(own + "-loop"); // the command is on its way
          command.add(late.propose(TestCluster.bytes(1)));
          turns.runUntilIdle();
          if (drained.isDone()) {
            network.cut(own, from);
          }
          resume();
        };
    long start = turns.nanoTime();
    leader.close();
    assertThat(Duration.ofNanos(turns.nanoTime() - start)).isLessThan(Duration.ofMillis(450));
    turns.runUntil(command.get(0)::isDone);
    assertThat(TestCluster.number(command.get(0).join())).isEqualTo(2);
  }

  @Test
  void closingLeaderWaitsHalfAnElectionTimeoutForASilentFollower() {
    network.cutOneWay(followerAfter(1).status().id().value(), leader.status().id().value());
    runFor(2000);
    long start = turns.nanoTime();
    leader.close();
    assertThat(Duration.ofNanos(turns.nanoTime() - start).toMillis()).isBetween(400L, 600L);
  }

  /** The follower applies its commands, but their results come from the leader. */
  @ParameterizedTest
  @CsvSource({"10, they reach their timeout", "90, has waited for more than 8 s"})
  void followerNamesCommandsWithoutResultAlthoughReadsSucceed(int timeout, String problem) {
    RaftNode<?> follower = followerAfter(1);
    dropsOutcomes = true;
    for (int second = 0; second < 25; second++) {
      if (second % 13 == 0) {
        assertThat(follower.status().health().problem()).isEmpty();
        follower.withTimeout(Duration.ofSeconds(timeout)).propose(TestCluster.bytes(1));
      }
      CompletableFuture<?> read = follower.read(state -> 1);
      runFor(1000);
      assertThat(read).isCompleted();
    }
    assertThat(follower.status().health().problem()).contains(problem);
    for (int i = 0; i < 4; i++) {
      runFor(30_000);
    }
    assertThat(follower.status().health().problem()).isEmpty();
  }

  @Test
  void successfulCommandsDoNotHideRareReadsThatAllFail() {
    for (int i = 0; i < 2; i++) {
      assertThat(leader.status().health().problem()).isEmpty();
      leader.read(
          state -> {
            throw new OutOfMemoryError("too large");
          });
      runFor(1000);
      leader.propose(TestCluster.bytes(1));
      runFor(14_000);
    }
    assertThat(leader.status().health().problem()).contains("too large");
  }

  @ParameterizedTest
  @CsvSource({
    "10, true, reach their timeout",
    "10, false, reach their timeout",
    "90, true, has waited",
    "90, false, has waited"
  })
  void followerNamesCommandsWithoutResultWhoseCallersHaveGivenUp(
      int timeout, boolean cancels, String problem) {
    RaftNode<?> follower = followerAfter(1).withTimeout(Duration.ofSeconds(timeout));
    abandonCommands(follower, cancels);
    assertThat(follower.status().health().problem()).as("the results arrive").isEmpty();

    dropsOutcomes = true;
    abandonCommands(follower, cancels);
    assertThat(follower.status().health().problem()).contains(problem);
  }

  private void abandonCommands(RaftNode<?> node, boolean cancels) {
    for (int second = 0; second < 20; second++) {
      CompletableFuture<byte[]> command = node.propose(TestCluster.bytes(1));
      assertThat(cancels ? command.cancel(false) : command.complete(null)).isTrue();
      runFor(1000);
    }
  }

  @Test
  void blockedNodeRemembersFailingQueries() {
    for (int i = 0; i < 2; i++) {
      leader.read(
          state -> {
            throw new IllegalStateException("index is closed");
          });
      runFor(2000);
      hangs = name -> name.endsWith("-log") && !name.contains(leader.status().id().value());
      leader.propose(TestCluster.bytes(1));
      runFor(4000);
      assertThat(leader.status().health().state()).isEqualTo(NodeStatus.State.BLOCKED);
      resume();
      runFor(500);
    }
    assertThat(leader.status().health().problem()).contains("index is closed");
  }

  /** Each command in flight is fast, and none fails. A new one would wait behind all others. */
  @Test
  void namesCommandsThatWaitLongInTheirSession() throws IOException {
    proposedBytes = 1 << 20;
    RaftNode<?> single = start(builder("n4").members("n4=memory:4"));
    turns.runUntil(() -> single.status().ready().ok());
    beforeCommand.put("n4", count -> hangs = name -> name.endsWith("n4-log"));
    for (int i = 0; i < 13_000; i++) {
      single.withTimeout(Duration.ofMinutes(10)).proposeOnce(TestCluster.bytes(1));
    }
    for (int step = 1; step <= 23; step++) {
      runFor(400);
      resume();
      assertThat(step < 19 ? single.status().health().problem() : "").isEmpty();
    }
    assertThat(single.status().health().problem()).contains("has waited for more than 8 s");
  }

  @Test
  void probeHidesNoBugOfOtherQueries() {
    for (int i = 0; i < 7; i++) {
      leader.read(state -> 1);
      leader.read(state -> beforeCommand.get("missing").hashCode());
      runFor(1000);
    }
    assertThat(leader.status().health().problem()).contains("NullPointerException");
    assertThat(lines).anyMatch(line -> line.contains("NullPointerException"));
  }

  /** Only the exact class means that a query is malformed. */
  @Test
  void namesASubclassOfIllegalArgumentException() {
    for (int i = 0; i < 7; i++) {
      leader.read(state -> Long.parseLong("truncated"));
      runFor(1000);
    }
    assertThat(leader.status().health().problem()).contains("NumberFormatException");
  }

  @Test
  void longElectionTimeoutHidesNoBlockedExecutor() throws IOException {
    List<Runnable> queued = new ArrayList<>();
    RaftNode<?> single =
        start(
            builder("n4")
                .members("n4=memory:4")
                .electionTimeout(Duration.ofSeconds(20))
                .callbackExecutor(queued::add));
    turns.runUntil(() -> single.status().ready().ok());
    single.proposeOnce(TestCluster.bytes(1));
    runFor(20_000);
    assertThat(single.status().health().problem()).contains("has not begun a task");
  }

  /** No voter knows the command, so an outdated one keeps leading. */
  @Test
  void learnerSaysThatItsLeaderAppliesNoCommands() throws IOException {
    RaftNode<?> learner = start(builder("n4").joinExistingCluster("memory:4"));
    leader.changeConfiguration(c -> c.withLearner("n4=memory:4"));
    turns.runUntil(() -> learner.status().ready().ok());
    for (String id : List.of("n1", "n2", "n3")) {
      beforeCommand.put(
          id,
          count -> {
            throw new UnknownCommandException("toggle" + "e".repeat(10_000));
          });
    }
    for (int second = 0; second < 15; second++) {
      learner.propose(TestCluster.bytes(1));
      runFor(1000);
    }
    assertThat(learner.status().health().problem())
        .contains("keep failing: leader n", "does not apply commands")
        .hasSizeLessThan(1000);
  }
}

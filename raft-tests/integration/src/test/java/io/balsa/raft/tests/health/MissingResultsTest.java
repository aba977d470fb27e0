package io.balsa.raft.tests.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.LeaderTask;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Staleness;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.ForwardingRunner;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.SmallDisk;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster has a leader, and all heartbeats arrive, but requests have no results. */
class MissingResultsTest {
  private static final List<String> MEMBERS = List.of("n1=memory:1", "n2=memory:2", "n3=memory:3");
  private static final String DOWNLOAD = "downloading a snapshot from n.: 0% of \\d+ bytes";

  private final SingleThreadEnvironment scheduler = new SingleThreadEnvironment();
  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftNode<?>> nodes = new ArrayList<>();
  private final Map<String, Runner> runners = new HashMap<>();
  private Predicate<String> hangs = name -> false;
  private int timersToSchedule;
  private long proposedBytes = 1 << 14;
  private Consumer<CompletableFuture<?>> whileClosing = drained -> {};
  private final Map<String, LongConsumer> beforeCommand = new HashMap<>();
  private RaftNode<?> leader;

  private final Environment environment =
      new ForwardingEnvironment(scheduler) {
        @Override
        public void await(CompletableFuture<?> future, Duration limit) {
          whileClosing.accept(future);
          whileClosing = drained -> {};
          super.await(future, limit);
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
              l.snapshotThresholdBytes(),
              l.fsyncBytes(),
              l.segmentBytes());
        }

        @Override
        public Runner runner(String name, long periodNanos) {
          Runner real = super.runner(name, periodNanos);
          runners.put(name, real);
          return new ForwardingRunner(real) {
            @Override
            public void start(Runnable poll) {
              super.start(() -> {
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
      start(builder(id).members(MEMBERS).retainedLog(0));
    }
    scheduler.runUntil(() -> nodes.stream().allMatch(node -> node.status().ready().ok()));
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
              context.timers().schedule("t" + i, context.logTime(), command);
            }
            if (TestCluster.number(command) < 0) {
              boolean isLong = TestCluster.number(command) == -2;
              context.reportProblem(isLong ? "a\n".repeat(10_000) : "the counter is full");
            }
            return super.apply(context, command);
          }
        };
    return RaftNode.builder(id, counter)
        .storage(TestStorage.inMemory())
        .transport(network.transport())
        .environment(environment);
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
    scheduler.runUntilIdle();
  }

  private void runFor(long millis) {
    long end = scheduler.nanoTime() + Duration.ofMillis(millis).toNanos();
    scheduler.runUntil(() -> scheduler.nanoTime() >= end);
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
    scheduler.runUntil(next::isDone);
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
    assertThat(fresh.status().health().problem()).containsPattern(DOWNLOAD);
    runFor(5000);
    assertThat(fresh.status().health().problem()).contains("has not grown", "Check its disk");
    assertThat(fresh.events()).filteredOn(e -> e.text().contains("has not grown")).hasSize(1);

    hangs = name -> name.endsWith("-read");
    runners.values().forEach(Runner::wake);
    runFor(1000);
    assertThat(fresh.status().health().problem())
        .contains("has not grown", "sends no chunk", "change that adds this node");

    resume();
    scheduler.runUntil(() -> fresh.status().ready().ok());
    assertThat(fresh.status().health().problem()).isEmpty();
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
    assertThat(follower.status().ready().reason()).containsPattern(DOWNLOAD);
    assertThat(follower.status().health().problem()).containsPattern(DOWNLOAD);
    assertThat(follower.status().health().conditions()).contains(Condition.LAGGING);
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
    CompletableFuture<Thread> begun = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    LeaderTask task =
        new LeaderTask(term -> {
          begun.complete(Thread.currentThread());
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
      assertThat(leader.status().health().conditions()).containsExactly(Condition.TASK_FAILED);
      assertThat(leader.status().health().conditionDetails().toString()).contains("join()");
    } finally {
      released.complete(null);
    }
    Await.until("the task has ended", () -> !begun.join().isAlive());
    runFor(100);
    assertThat(leader.status().health().problem()).isEmpty();
  }

  /** Each query ends in time, but the commands wait behind all of them. */
  @Test
  void stateThatLagsBehindManyQueriesIsAProblem() {
    List<String> problems = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      leader.read(state -> {
        hangs = name -> name.endsWith("-apply"); // this thread is busy
        leader.propose(TestCluster.bytes(1));
        runFor(1000);
        return problems.add(leader.status().health().problem());
      });
    }
    scheduler.runUntil(() -> problems.size() == 8);
    assertThat(problems.get(4)).isEmpty();
    assertThat(problems.get(7)).contains("has lagged");
    assertThat(leader.status().role()).as("queries would follow a transfer").isEqualTo(Role.LEADER);
    assertThat(leader.events()).filteredOn(e -> e.text().contains("has lagged")).hasSize(1);
    resume();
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
      scheduler.runUntilIdle();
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
          scheduler.runUntil(() -> slow.status().leader() == null);
          runFor(200);
          network.heal();
        },
        () -> assertThat(slow.status().health().conditions()).contains(Condition.LAGGING));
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
    scheduler.runUntil(() -> problems.size() > timersToSchedule);
    assertThat(problems.get(4000)).isEmpty();
    assertThat(problems.get(8000)).startsWith(Condition.LAGGING.name());
    runFor(1000);
    assertThat(nodes).allMatch(node -> node.status().health().problem().isEmpty());
  }

  @Test
  void problemOfACommandIsCutToOneLine() {
    leader.propose(TestCluster.bytes(-2));
    runFor(1000);
    assertThat(leader.status().health().problem())
        .isEqualTo("REPORTED: " + "a ".repeat(500) + "...");
  }

  @Test
  void allNodesNameTheProblemOfACommandForSomeTime() {
    for (int i = 0; i < 20; i++) {
      leader.propose(TestCluster.bytes(-1));
      runFor(100);
    }
    runFor(9000);
    for (RaftNode<?> node : nodes) {
      assertThat(node.status().health().problem()).isEqualTo("REPORTED: the counter is full");
      assertThat(node.status().ready().ok()).isTrue();
      assertThat(node.events()).filteredOn(e -> e.text().contains("is full")).hasSize(1);
    }
    runFor(2000);
    assertThat(nodes).allMatch(node -> node.status().health().problem().isEmpty());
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

  /** After a pause of the process, any thread can run before the event loop. */
  @Test
  void pauseIsReportedOnceAndIsNoProblem() {
    hangs = name -> name.endsWith("-loop");
    scheduler.pause(Duration.ofSeconds(62));
    runFor(100);
    assertThat(leader.status().ready().ok()).isFalse();
    resume();
    runFor(3000);
    assertThat(leader.status().ready().ok()).isTrue();
    assertThat(leader.events()).noneMatch(NodeEvent::isProblem);
    assertThat(leader.events()).filteredOn(e -> e.kind() == NodeEvent.Kind.PAUSE).hasSize(1);
  }

  @Test
  void blockedEventLoopIsLoggedOnce() {
    hangs = name -> name.endsWith("-loop");
    runFor(10_000);
    assertThat(leader.events())
        .filteredOn(NodeEvent::isProblem)
        .extracting(NodeEvent::kind)
        .containsExactly(NodeEvent.Kind.PAUSE);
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
    scheduler.runUntil(() -> leader.status().health().state() == NodeStatus.State.FAILED);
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
    scheduler.runUntilIdle();
    network.cutOneWay(next, from);
    if (hasTransferred) {
      scheduler.runUntil(leader.transferLeadership(next)::isDone);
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
          scheduler.runUntilIdle();
          if (drained.isDone()) {
            network.cut(own, from);
          }
          resume();
        };
    long start = scheduler.nanoTime();
    leader.close();
    assertThat(Duration.ofNanos(scheduler.nanoTime() - start)).isLessThan(Duration.ofMillis(450));
    scheduler.runUntil(command.get(0)::isDone);
    assertThat(TestCluster.number(command.get(0).join())).isEqualTo(2);
  }

  @Test
  void closingLeaderWaitsHalfAnElectionTimeoutForASilentFollower() {
    network.cutOneWay(followerAfter(1).status().id().value(), leader.status().id().value());
    runFor(2000);
    long start = scheduler.nanoTime();
    leader.close();
    assertThat(Duration.ofNanos(scheduler.nanoTime() - start).toMillis()).isBetween(400L, 600L);
  }

  @Test
  void nodeIsNotLiveIfItsEventLoopStaysSilent() {
    hangs = name -> true;
    scheduler.pause(Duration.ofSeconds(29));
    assertThat(leader.status().health().has(NodeStatus.Condition.LOOP_SILENT)).isTrue();
    assertThat(leader.status().live().ok()).isTrue();

    scheduler.pause(Duration.ofSeconds(2));
    assertThat(leader.status().live().ok()).isFalse();
  }

  @Test
  void formerCandidateRecordsALaterTransfer() {
    RaftNode<?> former = followerAfter(1);
    String id = former.status().id().value();
    String next = followerAfter(2).status().id().value();
    network.cut(id, leader.status().id().value());
    scheduler.runUntil(() -> former.status().role() == Role.PRE_CANDIDATE);
    scheduler.runUntil(leader.transferLeadership(next)::isDone);
    network.heal();
    runFor(3000);
    scheduler.runUntil(followerAfter(2).transferLeadership(id)::isDone);
    assertThat(former.events()).anyMatch(event -> event.kind() == NodeEvent.Kind.TRANSFER);
  }
}

package io.balsa.raft.tests.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log time of an idle cluster follows the real time, also if its leaders change or pause. */
class LogTimeTest {
  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final byte[] SET = {1};
  private static final byte[] FIRE = {2};
  private static final byte[] NOTHING = {3};
  private static final long TIMER_SECONDS = 60;

  private final SingleThreadEnvironment scheduler = new SingleThreadEnvironment();
  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftNode<?>> nodes = new ArrayList<>();
  private final Path dir = TestStorage.newDisk();
  private long setAt;
  private boolean hasFired;
  private Duration logTime = Duration.ZERO;

  private final class Alarm extends TestCluster.Counter {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      logTime = context.logTime();
      hasFired |= command[0] == FIRE[0];
      if (command[0] == SET[0]) {
        context.timers().schedule("alarm", context.logTime().plusSeconds(TIMER_SECONDS), FIRE);
      }
      return null;
    }

    @Override
    public void sessionsEnded(CommandContext context, List<Long> sessions) {
      hasFired = true;
    }
  }

  @BeforeEach
  void start() throws IOException {
    for (String id : IDS) {
      start(id);
    }
    scheduler.runUntil(() -> nodes.stream().allMatch(node -> node.status().ready().ok()));
    setAt = scheduler.nanoTime();
  }

  private void start(String id) throws IOException {
    nodes.add(
        RaftNode.builder(id, new Alarm())
            .members("n1=memory:1", "n2=memory:2", "n3=memory:3")
            .storage(TestStorage.open(dir.resolve(id), 1 << 20))
            .transport(network.transport())
            .environment(scheduler)
            .start());
  }

  @AfterEach
  void close() {
    nodes.forEach(RaftNode::close);
  }

  private RaftNode<?> leader() {
    return nodes.stream().filter(n -> n.status().role() == Role.LEADER).findAny().orElseThrow();
  }

  private void await(CompletableFuture<?> request) {
    scheduler.runUntil(request::isDone);
    request.join();
  }

  private void runFor(long millis) {
    long end = scheduler.nanoTime() + Duration.ofMillis(millis).toNanos();
    scheduler.runUntil(() -> hasFired || scheduler.nanoTime() >= end);
  }

  private long seconds() {
    return Duration.ofNanos(scheduler.nanoTime() - setAt).toSeconds();
  }

  private long secondsUntilTimerWith(Runnable disturbance) {
    await(leader().proposeAtMostOnce(SET));
    while (!hasFired && seconds() < 5 * TIMER_SECONDS) {
      disturbance.run();
    }
    return seconds();
  }

  private void loseLeader() {
    String lost = leader().status().id().value();
    IDS.stream().filter(id -> !id.equals(lost)).forEach(id -> network.cut(lost, id));
    runFor(3000);
    network.heal();
    runFor(1000);
  }

  @Test
  void transfersOfTheLeadershipDelayNoTimer() {
    Runnable transfer =
        () -> {
          runFor(8000);
          await(leader().transferLeadership());
        };
    assertThat(secondsUntilTimerWith(transfer)).isBetween(TIMER_SECONDS - 1, TIMER_SECONDS + 2);
  }

  @ParameterizedTest
  @CsvSource({"20000, 2", "6000, 3"})
  void timerFiresAlthoughLeadersKeepFailing(long millisOfLeader, int factor) {
    Runnable failure =
        () -> {
          runFor(millisOfLeader);
          loseLeader();
        };
    assertThat(secondsUntilTimerWith(failure)).isBetween(TIMER_SECONDS, factor * TIMER_SECONDS);
  }

  @Test
  void sessionExpiresAlthoughLeadersKeepFailing() throws IOException {
    RaftNode<?> owner = leader();
    await(owner.openSession(Duration.ofSeconds(9)));
    IDS.forEach(id -> network.cut(owner.status().id().value(), id));
    runFor(3000);
    owner.close();
    network.heal();
    start(owner.status().id().value());
    while (!hasFired && seconds() < TIMER_SECONDS) {
      runFor(4000);
      loseLeader();
    }
    assertThat(hasFired).isTrue();
  }

  @Test
  void leaderStoresTheTimeAtGrowingIntervals() {
    long before = leader().status().lastIndex();
    secondsUntilTimerWith(() -> runFor(1000));
    assertThat(leader().status().lastIndex() - before).isLessThan(15);
  }

  @Test
  void shortPausesDelayNoTimer() {
    Runnable pause =
        () -> {
          scheduler.pause(Duration.ofMillis(450));
          runFor(50);
        };
    assertThat(secondsUntilTimerWith(pause)).isBetween(TIMER_SECONDS - 1, TIMER_SECONDS + 2);
  }

  /** Otherwise, a session would expire earlier after a keep-alive than its client assumes. */
  @Test
  void commandAfterAPauseHasTheTimeAfterThePause() {
    scheduler.pause(Duration.ofMillis(900));
    long sentAt = scheduler.nanoTime();
    await(leader().proposeAtMostOnce(NOTHING));
    Duration first = logTime;
    runFor(200);
    await(leader().proposeAtMostOnce(NOTHING));
    assertThat(logTime.minus(first))
        .isLessThanOrEqualTo(Duration.ofNanos(scheduler.nanoTime() - sentAt));
  }

  /** The clocks of two processors differ. Otherwise, locks and promises would end too early. */
  @Test
  void clockThatJumpsBackAndForthCountsNoTimeTwice() {
    RaftNode<?> leader = leader();
    await(leader.proposeAtMostOnce(NOTHING));
    Duration first = logTime;
    String id = leader.status().id().value();
    IDS.stream().filter(other -> !other.equals(id)).forEach(other -> network.cut(id, other));
    for (int i = 0; i < 20; i++) {
      scheduler.pause(Duration.ofMillis(-100));
      runFor(10);
      scheduler.pause(Duration.ofMillis(100));
      runFor(10);
    }
    assertThat(leader.status().role()).as("no election timeout has passed").isEqualTo(Role.LEADER);
    network.heal();
    runFor(200);
    await(leader.proposeAtMostOnce(NOTHING));
    assertThat(logTime.minus(first)).isLessThan(Duration.ofSeconds(1));
  }

  /** A state machine on disk has no timers, and compares its deadlines with the log time. */
  @Tag("slow")
  @Test
  void leaderWithoutTimersStoresTheTimeRarely() {
    long before = leader().status().lastIndex();
    for (int minute = 0; minute < 11; minute++) {
      runFor(60_000);
    }
    assertThat(leader().status().lastIndex()).isEqualTo(before + 1);
    loseLeader();
    await(leader().proposeAtMostOnce(NOTHING));
    assertThat(logTime.toSeconds()).isBetween(600L, 660L);
  }
}

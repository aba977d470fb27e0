package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.link.HostLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunnerPoolTest {
  /** A thread of the pool that polls when the test does. */
  private final class Worker implements Runner {
    @Override
    public void start(Runnable poll) {
      polls.add(poll);
    }

    @Override
    public void wake() {
      wakes++;
    }

    @Override
    public void yieldProcessor() {
      yields++;
    }

    @Override
    public void stop() {
      stops++;
    }
  }

  /** An environment in which each wait is in vain. */
  private static final class CountingEnvironment implements Environment {
    private int waits;
    private long now;

    @Override
    public void await(CompletableFuture<?> future, Duration limit) {
      waits++;
    }

    @Override
    public long nanoTime() {
      return now;
    }

    @Override
    public Runner runner(String name, long periodNanos) {
      throw new UnsupportedOperationException("the pool creates its threads");
    }

    @Override
    public RandomGenerator random() {
      return Environment.system().random();
    }

    @Override
    public Limits limits() {
      return Environment.system().limits();
    }
  }

  private final List<Runnable> polls = new ArrayList<>();
  private int wakes;
  private int stops;
  private int yields;
  private final RunnerPool pool =
      new RunnerPool(Environment.system(), number -> new Worker(), 1, () -> {});

  @Test
  void pollsDueRunnersInOrder() {
    pool.start(1);
    List<Integer> polled = new ArrayList<>();
    List<PooledRunner> runners = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      int number = i;
      PooledRunner runner = new PooledRunner(pool, 0);
      runner.start(() -> polled.add(number));
      runners.add(runner);
    }
    polls.get(0).run();
    runners.get(2).wake();
    runners.get(0).wake();
    runners.get(2).wake();
    polls.get(0).run();
    assertThat(polled).containsExactly(1, 2, 3, 3, 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {-1L << 60, 0, Long.MAX_VALUE})
  void pollsPeriodicallyAtAnyValueOfTheClock(long start) {
    CountingEnvironment environment = new CountingEnvironment();
    environment.now = start;
    RunnerPool shifted = new RunnerPool(environment, number -> new Worker(), 1, () -> {});
    shifted.start(1);
    AtomicInteger polled = new AtomicInteger();
    PooledRunner runner = new PooledRunner(shifted, 10);
    runner.start(polled::incrementAndGet);
    polls.get(0).run();

    runner.tick(start + 10);
    polls.get(0).run();

    assertThat(polled).hasValue(2);
  }

  /** Beside a busy program, a yield could delay the request of a single group by milliseconds. */
  @Test
  void yieldsOnlyBeforeARoundWithManyRunners() {
    pool.start(1);
    for (int count = 1; count <= 4; count++) {
      assertThat(yields).isZero();
      for (int i = 0; i < count; i++) {
        new PooledRunner(pool, 0).start(() -> {});
      }
      polls.get(0).run();
    }
    assertThat(yields).isOne();
  }

  /** Polls runners that are always due. Those with a capital letter take 8 ms, but Z a minute. */
  private String orderOfPolls(String names, long nanosOfFast) {
    CountingEnvironment environment = new CountingEnvironment();
    RunnerPool shared = new RunnerPool(environment, number -> new Worker(), 4, () -> {});
    shared.start(1);
    StringBuilder polled = new StringBuilder();
    for (char name : names.toCharArray()) {
      PooledRunner runner = new PooledRunner(shared, 0);
      runner.start(() -> {
        environment.now += Character.isUpperCase(name) ? 8_000_000 : nanosOfFast;
        environment.now += name == 'Z' ? 60_000_000_000L : 0;
        polled.append(name);
        runner.wake();
      });
    }
    polls.get(0).run();
    return polled.substring(100);
  }

  /** For example, many groups wait for a database, and one group does not. */
  @Test
  void fastRunnerDoesNotWaitForAllSlowOnes() {
    assertThat(orderOfPolls("ABCDx", 1_000_000)).contains("A").doesNotContainPattern("[A-D]{2}");
  }

  @Test
  void slowRunnersGetHalfOfTheTimeBesideManyFastOnes() {
    assertThat(orderOfPolls("ABCDpqrstuvwxyz", 3_000_000)).doesNotContainPattern("[p-z]{4}");
  }

  @Test
  void blockedPollDoesNotKeepTheOtherSlowRunnersWaitingForAsLong() {
    assertThat(orderOfPolls("AZxy", 3_000_000)).contains("A");
  }

  /** The new threads would keep the process alive. */
  @Test
  void startsNoThreadAfterClose() {
    RunnerPool closed = new RunnerPool(Environment.system(), number -> new Worker(), 4, () -> {});
    closed.start(1);
    new PooledRunner(closed, 0).start(() -> {});
    closed.close();
    for (int i = 0; i < 10; i++) {
      closed.tick(i);
    }
    assertThat(polls).hasSize(1);
  }

  @Test
  void additionalThreadsEndAMinuteAfterTheBlocking() {
    RunnerPool grown = new RunnerPool(Environment.system(), number -> new Worker(), 4, () -> {});
    grown.start(1);
    List<String> polled = new ArrayList<>();
    PooledRunner runner = new PooledRunner(grown, 0);
    runner.start(() -> polled.add("poll"));
    while (polls.size() < 4) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      grown.tick(0);
    }
    for (int tick = 1; tick < 70 * HostLink.TICKS; tick++) {
      grown.tick(0);
      polls.forEach(Runnable::run);
      assertThat(stops == 0).isEqualTo(tick <= 60 * HostLink.TICKS);
    }
    runner.wake();
    polls.forEach(Runnable::run);
    assertThat(polled).hasSize(2);
    stops = 0;
    grown.close();
    assertThat(stops).as("the threads that were left").isEqualTo(1);
  }

  /** So all groups of a host write before an fsync of the log. */
  @Test
  void pollsAllDueRunnersBeforeTheLastPartsOfTheirPolls() {
    pool.start(1);
    List<String> calls = new ArrayList<>();
    for (int i = 1; i <= 2; i++) {
      String name = "group" + i;
      PooledRunner runner = new PooledRunner(pool, 0);
      runner.start(() -> {
        calls.add(name + " writes");
        runner.wake(); // for the next round
        runner.afterRound(() -> calls.add(name + " syncs"));
      });
    }
    polls.get(0).run();
    assertThat(calls)
        .containsExactly("group1 writes", "group2 writes", "group2 syncs", "group1 syncs");
    polls.get(0).run();
    assertThat(calls).hasSize(8);
  }

  /** An interrupt would close the log that all groups write. */
  @Test
  void stopHidesAnInterruptFromTheLastPoll() {
    List<Boolean> interrupts = new ArrayList<>();
    PooledRunner runner = new PooledRunner(pool, 0);
    runner.start(() -> interrupts.add(Thread.currentThread().isInterrupted()));
    Thread.currentThread().interrupt();
    runner.stop();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(interrupts).containsExactly(false);
  }

  /** A host closes soon, even if the state machines of many groups are blocked. */
  @Test
  void waitsOnceForAllBlockedRunners() {
    CountingEnvironment environment = new CountingEnvironment();
    RunnerPool blocked = new RunnerPool(environment, number -> new Worker(), 1, () -> {});
    blocked.start(1);
    List<PooledRunner> runners = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      PooledRunner runner = new PooledRunner(blocked, 0);
      runner.start(() -> runner.afterRound(() -> {}));
      runners.add(runner);
    }
    for (PooledRunner runner : runners) {
      new PooledRunner(blocked, 0).start(runner::stop);
    }
    polls.get(0).run();
    assertThat(environment.waits).isEqualTo(1);
  }

  /** Otherwise, the thread would often find the work of one group only. */
  @Test
  void wakesTheNextThreadAtTheEndOfARound() {
    RunnerPool fed = new RunnerPool(Environment.system(), number -> new Worker(), 1, () -> {});
    pool.producesFor(fed);
    pool.start(1);
    fed.start(1);
    List<PooledRunner> next = List.of(new PooledRunner(fed, 0), new PooledRunner(fed, 0));
    next.forEach(runner -> runner.start(() -> {}));
    polls.get(1).run();
    for (PooledRunner runner : next) {
      new PooledRunner(pool, 0)
          .start(() -> {
            runner.wake();
            assertThat(wakes).isZero();
          });
    }
    wakes = 0;
    polls.get(0).run();
    assertThat(wakes).isEqualTo(1);
  }

  /** The threads also look after the quiescent groups. */
  @Test
  void replacesBlockedThreadAlthoughNoRunnerWaits() {
    RunnerPool pair = new RunnerPool(Environment.system(), number -> new Worker(), 2, () -> {});
    pair.start(1);
    new PooledRunner(pair, 0)
        .start(() -> {
          pair.tick(0);
          pair.tick(0);
        });
    polls.get(0).run();
    assertThat(polls).hasSize(2);
  }

  @Test
  void runsThePeriodicTaskWithinALongRound() {
    List<String> calls = new ArrayList<>();
    RunnerPool pair =
        new RunnerPool(Environment.system(), number -> new Worker(), 2, () -> calls.add("clock"));
    pair.start(1);
    new PooledRunner(pair, 0).start(() -> pair.tick(1));
    new PooledRunner(pair, 0).start(() -> calls.add("poll"));
    polls.get(0).run();
    assertThat(calls).containsExactly("clock", "clock", "poll");
  }

  /** On the thread of the caller, code of the service could block without a time limit. */
  @Test
  void stopRunsDueApplicationCodeOnlyIfNoThreadTakesIt() {
    CountingEnvironment environment = new CountingEnvironment();
    RunnerPool service = new RunnerPool(environment, number -> new Worker(), 2, () -> {});
    List<Integer> waitsBeforePoll = new ArrayList<>();
    PooledRunner runner = new PooledRunner(service, 0);
    runner.start(() -> waitsBeforePoll.add(environment.waits));
    runner.stop();
    assertThat(waitsBeforePoll).containsExactly(1);
  }

  @Test
  void runnerDoesNotWaitForAClosedPool() {
    CountingEnvironment environment = new CountingEnvironment();
    RunnerPool closed = new RunnerPool(environment, number -> new Worker(), 2, () -> {});
    closed.start(1);
    closed.close();
    List<String> polled = new ArrayList<>();
    PooledRunner runner = new PooledRunner(closed, 0);
    runner.start(() -> polled.add("last"));
    runner.stop();
    assertThat(polled).containsExactly("last");
    assertThat(environment.waits).isZero();
  }
}

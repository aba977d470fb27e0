package io.balsa.raft.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.internal.support.BackgroundLogger;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for grants, without a cluster. */
class GrantTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration MILLISECOND = Duration.ofMillis(1);

  private final LocalCoordination cluster = new LocalCoordination();
  private final Coordination ann = cluster.connect();
  private final Coordination bob = cluster.connect();
  private final List<String> losses = new ArrayList<>();

  private Grant acquire(Coordination process) throws InterruptedException {
    Grant grant = process.lock("a").tryAcquire();
    if (grant != null) {
      grant.onLost(() -> losses.add("lost " + grant.token()));
    }
    return grant;
  }

  @Test
  void processLearnsOfItsLossBeforeAnotherOneGetsTheLock() throws Exception {
    Grant lost = acquire(ann);
    CompletableFuture<Grant> next = bob.lock("a").acquireAsync();
    next.thenRun(() -> losses.add("next"));
    cluster.loseSession(ann);
    assertThat(losses).containsExactly("lost " + lost.token(), "next");
    assertThat(lost.isValid()).isFalse();
    assertThat(next.join().token()).isGreaterThan(lost.token());
    next.join().close();
    assertThat(acquire(ann).isValid()).isTrue();
    assertThatThrownBy(() -> new LocalCoordination().loseSession(ann))
        .hasMessageContaining("does not belong");
  }

  /** A timer can fire while the holder extends the limit. */
  @Test
  void limitEndsTheGrantAlthoughItsTimerIsEarly() throws Exception {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    acquire(new Coordination(access, MINUTE)).setTimeLimit(MINUTE);
    access.now += MINUTE.minus(MILLISECOND).toNanos();
    access.passTime();
    assertThat(losses).isEmpty();
    access.now += MILLISECOND.toNanos();
    access.passTime();
    assertThat(losses).hasSize(1);
    assertThat(acquire(bob)).isNotNull();
  }

  /** A service may use them to let only one of its threads work with the lock. */
  @Test
  void monitorsOfTheServiceDelayNoLoss() throws Exception {
    Grant grant = acquire(ann);
    synchronized (grant) {
      assertThat(CompletableFuture.runAsync(() -> cluster.loseSession(ann))).succeedsWithin(MINUTE);
    }
    assertThat(losses).hasSize(1);
  }

  /** Each replica of a service can try to get a lock when a job is due. */
  @Test
  void unsuccessfulAttemptsChangeNothing() throws Exception {
    Grant grant = acquire(ann);
    for (int i = 0; i < 3; i++) {
      assertThat(acquire(bob)).isNull();
    }
    grant.close();
    assertThat(acquire(ann).token()).isEqualTo(grant.token() + 2);
  }

  /** Otherwise, the lock would stay taken until the session ends. */
  @Test
  void callerReleasesALockThatItGetsDuringAnInterrupt() throws Exception {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    CompletableFuture<Void> response = new CompletableFuture<>();
    access.response = response;
    Thread.currentThread().interrupt();
    assertThatThrownBy(new Coordination(access, MINUTE).lock("a")::acquire)
        .isInstanceOf(InterruptedException.class);
    assertThat(acquire(bob)).isNull();
    response.complete(null);
    assertThat(acquire(bob)).isNotNull();
  }

  @Test
  void taskThatIgnoresItsInterruptIsLogged() {
    Grant.Task obeys = grant -> cluster.loseSession(ann);
    Grant.Task ignores =
        grant -> {
          cluster.loseSession(ann);
          cluster.advance(MINUTE);
        };

    String log =
        logOf(() -> {
          assertThatThrownBy(() -> ann.lock("obeys").run(obeys))
              .isInstanceOf(GrantLostException.class);
          assertThatThrownBy(() -> ann.lock("ignores").run(ignores))
              .isInstanceOf(GrantLostException.class);
        });

    assertThat(log).containsOnlyOnce("still runs").contains("ignores with token");
  }

  @Test
  void nameOfAnElectionStaysTextInTheLog() {
    Grant.Task fails =
        grant -> {
          throw new IllegalStateException();
        };
    String log =
        logOf(() -> {
          CompletableFuture<Void> hasFailed = new CompletableFuture<>();
          Coordination reporting = connect("report", arguments -> hasFailed.complete(null));
          reporting.election("tenant {}\nINFO").whenElected(fails);
          hasFailed.join();
          reporting.close();
        });
    assertThat(log).contains("election tenant {} INFO threw an exception; another");
  }

  private static String logOf(Runnable scenario) {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream before = System.err;
    System.setErr(new PrintStream(log, true, UTF_8));
    try {
      scenario.run();
      BackgroundLogger.flush(MINUTE.toMillis());
    } finally {
      System.setErr(before);
    }
    return log.toString(UTF_8);
  }

  /** After a pause of the process, the task can end before any timer has run. */
  @Test
  void taskThatEndsBeforeItsInterruptHasLostTheLock() {
    AtomicLong pause = new AtomicLong();
    Coordination paused = connect("nanoTime", arguments -> pause.get());
    Grant.Task task =
        grant -> {
          grant.setTimeLimit(MINUTE);
          pause.set(MINUTE.toNanos());
        };

    assertThatThrownBy(() -> paused.lock("a").run(task)).isInstanceOf(GrantLostException.class);
    assertThatNoException().isThrownBy(() -> paused.lock("a").run(Grant::close));
  }

  /** Replaces a method of the access, where the replacement has a result. */
  private Coordination connect(String name, Function<Object[], Object> replacement) {
    ClusterAccess access = cluster.connect().sender().access();
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Object result = method.getName().equals(name) ? replacement.apply(arguments) : null;
          return result == null ? method.invoke(access, arguments) : result;
        };
    Class<?>[] type = {ClusterAccess.class};
    return new Coordination(
        (ClusterAccess) Proxy.newProxyInstance(type[0].getClassLoader(), type, handler), MINUTE);
  }

  @Test
  void actionAtTheLimitIsLateUntilItReturns() throws Exception {
    List<Object> calls = new ArrayList<>();
    Grant grant = acquire(connect("setOverdue", arguments -> calls.add(arguments[1])));
    grant.onLost(() -> calls.add("action"));
    grant.setTimeLimit(MINUTE);

    cluster.advance(MINUTE);

    assertThat(calls).containsExactly(true, "action", false);
  }

  @Test
  void failedActionDoesNotPreventTheOthers() throws Exception {
    ann.lock("first")
        .acquire()
        .onLost(() -> {
          throw new IllegalStateException("on purpose");
        });
    acquire(ann);
    cluster.loseSession(ann);
    assertThat(losses).hasSize(1);
  }

  @Test
  void claimOfLostSessionWaitsAgainAtTheEndOfTheQueue() throws Exception {
    Grant first = acquire(cluster.connect());
    CompletableFuture<Grant> early = ann.lock("a").acquireAsync();
    CompletableFuture<Grant> late = bob.lock("a").acquireAsync();
    cluster.loseSession(ann);
    first.close();
    assertThat(early).isNotDone();
    late.join().close();
    assertThat(early.join().isValid()).isTrue();
  }

  /** Otherwise, two processes whose tasks fail would pass the election to each other for ever. */
  @Test
  void electionGoesToTheOldestCandidateAfterItsTask() {
    Grant first = join(cluster.connect(), "e1");
    join(ann, "e2");
    CompletableFuture<Grant> oldest = ann.election("e1").lock().acquireAsync();
    bob.election("e1").lock().acquireAsync();
    first.close();
    assertThat(oldest).isCompleted();
  }

  enum Shutdown {
    CRASH,
    CLOSE,
    LEAVE_ELECTIONS_AND_CLOSE
  }

  @ParameterizedTest
  @EnumSource
  void electionOfAnEndingProcessGoesToTheCandidateWithTheFewestElections(Shutdown shutdown)
      throws Exception {
    Coordination ending = cluster.connect();
    CountDownLatch isElected = new CountDownLatch(1);
    ending
        .election("e1")
        .whenElected(grant -> {
          isElected.countDown();
          new CountDownLatch(1).await();
        });
    isElected.await();
    join(ann, "e2");
    CompletableFuture<Grant> oldest = ann.election("e1").lock().acquireAsync();
    CompletableFuture<Grant> next = bob.election("e1").lock().acquireAsync();
    if (shutdown == Shutdown.CRASH) {
      cluster.loseSession(ending);
    } else if (shutdown == Shutdown.LEAVE_ELECTIONS_AND_CLOSE) {
      ending.leaveElections();
    }
    ending.close();
    CompletableFuture.anyOf(oldest, next).join();
    assertThat(next).isCompleted();
    assertThat(oldest).isNotDone();
  }

  private static Grant join(Coordination process, String election) {
    return process.election(election).lock().acquireAsync().join();
  }

  @Test
  void grantEndsAtItsLimit() throws Exception {
    Grant grant = acquire(ann);
    assertThat(grant.setTimeLimit(MINUTE)).isTrue();
    cluster.advance(MINUTE.minus(MILLISECOND));
    assertThat(grant.isValid()).isTrue();
    assertThat(grant.setTimeLimit(MINUTE)).as("extended").isTrue();
    cluster.advance(MINUTE.minus(MILLISECOND));
    assertThat(grant.isValid()).isTrue();
    assertThat(acquire(bob)).isNull();
    cluster.advance(MILLISECOND);
    assertThat(grant.isValid()).isFalse();
    assertThat(losses).containsExactly("lost " + grant.token());
    assertThat(grant.setTimeLimit(MINUTE)).as("too late").isFalse();
    assertThat(acquire(bob).token()).isGreaterThan(grant.token());
    assertThatThrownBy(() -> grant.setTimeLimit(Duration.ZERO))
        .hasMessageContaining("365 days: PT0S");
  }

  @Test
  void actionThatBlocksAtTheLimitDoesNotKeepTheLock() throws Exception {
    Grant grant = acquire(ann);
    CompletableFuture<Grant> next = bob.lock("a").acquireAsync();
    List<Boolean> wasFree = new ArrayList<>();
    grant.onLost(() -> {
      wasFree.add(next.isDone());
      cluster.advance(MINUTE);
      wasFree.add(next.isDone());
    });
    grant.setTimeLimit(MINUTE);
    cluster.advance(MINUTE);
    assertThat(wasFree).containsExactly(false, true);
  }

  @Test
  void attemptWithItsOwnLimitWaitsForNoOtherCaller() throws InterruptedException {
    Duration limit = Duration.ofDays(1);
    assertThat(ann.lock("free").tryAcquireIfFree(limit)).isNotNull();
    assertThat(bob.lock("free").tryAcquireIfFree(limit)).isNull();
    assertThatThrownBy(() -> bob.lock("free").tryAcquireIfFree(Duration.ZERO))
        .hasMessage("timeout must be positive: PT0S");
  }

  /** That task could wait for the same lock, which the caller below it would never release. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void callerInAForkJoinPoolRunsNoOtherTaskWhileItWaits(boolean isInterruptible) throws Exception {
    ForkJoinPool pool =
        new ForkJoinPool(
            1,
            ForkJoinPool.defaultForkJoinWorkerThreadFactory,
            null,
            false,
            1,
            1,
            1,
            full -> true,
            1,
            TimeUnit.MINUTES);
    CompletableFuture<Grant> request = new CompletableFuture<>();
    CompletableFuture<Thread> caller = new CompletableFuture<>();
    Future<Boolean> hasRunOther =
        pool.submit(() -> {
          CompletableFuture<Void> other = CompletableFuture.runAsync(() -> {}, pool);
          caller.complete(Thread.currentThread());
          if (isInterruptible) {
            Waits.interruptibly(request, ClusterLock.UNLIMITED);
          } else {
            Waits.uninterruptibly(request, ClusterLock.UNLIMITED);
          }
          return other.isDone();
        });
    while (caller.join().getState() != Thread.State.WAITING) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      Thread.yield();
    }
    request.complete(null);
    assertThat(hasRunOther.get()).isFalse();
    pool.shutdown();
  }

  @Test
  void countsLocks() throws Exception {
    Grant first = acquire(ann);
    CompletableFuture<Grant> next = bob.lock("a").acquireAsync();
    assertThat(ann.lockStatistics()).isEqualTo(new LockStatistics(List.of("lock/a"), 0, 0));
    assertThat(bob.lockStatistics()).isEqualTo(new LockStatistics(List.of(), 1, 0));
    first.close();
    assertThat(ann.lockStatistics()).isEqualTo(new LockStatistics(List.of(), 0, 0));
    assertThat(bob.lockStatistics()).isEqualTo(new LockStatistics(List.of("lock/a"), 0, 0));
    cluster.loseSession(bob);
    next.join().close(); // too late
    ann.lock("a").acquire().setTimeLimit(MINUTE);
    cluster.advance(MINUTE);
    assertThat(ann.lockStatistics()).isEqualTo(new LockStatistics(List.of(), 0, 1));
    assertThat(bob.lockStatistics()).isEqualTo(new LockStatistics(List.of(), 0, 1));
  }

  @Test
  void limitOfClosedGrantHasNoEffect() throws Exception {
    Grant first = acquire(ann);
    first.setTimeLimit(MINUTE);
    first.close();
    Grant second = acquire(ann);
    cluster.advance(MINUTE);
    assertThat(second.isValid()).isTrue();
    assertThat(losses).isEmpty();
  }

  /** The lock stays taken even if the process that had it ends. */
  @Test
  void lockStaysTakenForSomeTimeAfterItsRelease() throws Exception {
    Grant grant = acquire(ann);
    grant.closeAfter(MINUTE);
    assertThat(grant.isValid()).isFalse();
    assertThat(acquire(ann)).isNull();
    ann.close();
    CompletableFuture<Grant> next = bob.lock("a").acquireAsync();
    cluster.advance(MINUTE.minus(MILLISECOND));
    assertThat(next).isNotDone();
    cluster.advance(MILLISECOND);
    assertThat(next.join().token()).isGreaterThan(grant.token());
  }

  /** The log time stops while the cluster is down. */
  @Test
  void lockThatStaysTakenUntilAnInstantFollowsTheWallClock() throws Exception {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, MINUTE);
    process.lock("b").acquire().closeAfter(MINUTE);
    acquire(process).closeAt(Instant.EPOCH.plus(MINUTE));
    access.wallMillis = MINUTE.toMillis() - 1;
    assertThat(acquire(process)).isNull();
    access.wallMillis++;
    assertThat(process.lock("b").tryAcquire()).as("by the log time").isNull();
    Grant next = acquire(process);
    cluster.advance(MINUTE);
    assertThat(acquire(bob)).isNull();

    next.closeAt(Instant.EPOCH.plus(MINUTE).plus(MINUTE));
    cluster.advance(MINUTE);
    assertThat(acquire(process)).as("although the wall clock stands still").isNotNull();
  }

  @Test
  void closeWaitsForTheRelease() throws Exception {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Grant grant = acquire(new Coordination(access, MINUTE));
    CompletableFuture<Void> response = new CompletableFuture<>();
    access.response = response;
    Thread closer = new Thread(grant::close);
    closer.start();
    awaitWaiting(closer);
    response.complete(null);
    closer.join();
  }

  private static void awaitWaiting(Thread thread) {
    while (thread.getState() != Thread.State.TIMED_WAITING) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      assertThat(thread.isAlive()).isTrue();
      Thread.yield();
    }
  }

  @Test
  void closeOfTheProcessPassesALockOnWhenItsHolderHasEnded() throws Exception {
    Grant grant = acquire(ann);
    CompletableFuture<Grant> next = bob.lock("a").acquireAsync();
    Thread closer = new Thread(ann::close);
    closer.start();
    awaitWaiting(closer);
    assertThat(losses).hasSize(1);
    assertThat(grant.isValid()).isFalse();
    assertThat(next).isNotDone();
    grant.close();
    assertThat(next).isCompleted();
    closer.join();
  }

  @Tag("slow")
  @Test
  void closeOfTheProcessKeepsALockInUseAsLongAsAKillWould() throws Exception {
    ann.lock("a").acquire(); // the closing thread may have given the grant to a worker
    CompletableFuture<Grant> next = bob.lock("a").acquireAsync();
    ann.close();
    cluster.advance(Coordination.SHORTEST_SESSION.minus(MILLISECOND));
    assertThat(next).isNotDone();
    cluster.advance(MILLISECOND);
    assertThat(next).isCompleted();
  }

  /** The end of the session would overtake the releases that wait in the process. */
  @Tag("slow")
  @Test
  void closeOfTheProcessLeavesTheSessionOpenWithoutAResponse() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, MINUTE);
    process.lock("a").acquireAsync();
    CompletableFuture<Void> response = new CompletableFuture<>();
    access.response = response;
    process.close();
    response.completeExceptionally(new ClosedException("the node is closed", null));
    assertThat(access.ended).isEmpty();
  }

  @Test
  void waitWithALimitEndsSoonWithoutAMajority() {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    access.majority = new CompletableFuture<>();
    ClusterLock lock = new Coordination(access, MINUTE).lock("a");
    assertTimeout(
        ClusterLock.RESPONSE_TIMEOUT.minusSeconds(1),
        () -> assertThat(lock.tryAcquire(MILLISECOND)).isNull());
  }

  @Test
  void revokedGrantPassesOnAndItsHolderLearnsOfTheLoss() throws Exception {
    Grant other = ann.lock("b").acquire();
    Grant revoked = acquire(ann);
    CompletableFuture<Grant> next = bob.lock("a").acquireAsync();
    assertThatThrownBy(bob.revoke("lock/a", other.token())::join)
        .hasCauseInstanceOf(CommandRejectedException.class);
    assertThat(next).isNotDone();

    bob.revoke("lock/a", revoked.token()).join();
    assertThat(next).isCompleted();
    cluster.advance(Duration.ofSeconds(1));
    assertThat(losses).containsExactly("lost " + revoked.token());
    revoked.close();
    assertThat(List.of(other, next.join())).allMatch(Grant::isValid);
    assertThat(acquire(ann)).isNull();
  }

  @Test
  void listsTheGrantsOfAllProcesses() throws Exception {
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    Coordination process = new Coordination(access, MINUTE);
    Grant first = acquire(process);
    CompletableFuture<Grant> second = process.lock("a").acquireAsync();
    bob.lock("a").acquireAsync();
    Grant kept = process.lock("kept").acquire();
    kept.closeAfter(MINUTE.plus(MINUTE));
    join(bob, "e");
    cluster.advance(MINUTE);
    access.wallMillis += MINUTE.toMillis();
    assertThat(process.locks("lock/").join())
        .containsExactly(
            new LockInfo("lock/a", "local", first.token(), MINUTE, 2, false),
            new LockInfo("lock/kept", "local", kept.token(), MINUTE, 0, true));

    first.close();
    assertThat(process.locks("lock/a").join())
        .containsExactly(
            new LockInfo("lock/a", "local", second.join().token(), Duration.ZERO, 1, false));
    assertThat(process.locks("").join()).hasSize(3);
  }

  @Test
  void attemptsWithoutAResponseLogOneLineAndLeaveTheStatusAlone() throws Exception {
    bob.lock("taken").acquire();
    FaultyAccess access = new FaultyAccess(ann.sender().access());
    access.majority = new CompletableFuture<>();
    Coordination process = new Coordination(access, MINUTE);
    String log =
        logOf(() -> {
          for (String name : List.of("nightly", "nightly", "taken")) {
            assertThatNoException()
                .isThrownBy(() -> process.lock(name).tryAcquireIfFree(MILLISECOND));
          }
        });
    assertThat(log).containsOnlyOnce("lock/nightly").doesNotContain("lock/taken");
    assertThat(access.reports).isEmpty();
  }

  @Test
  void uninterruptibleWaitEndsAtItsLimitAndPreservesTheInterrupt() {
    CompletableFuture<Grant> request = new CompletableFuture<>();
    Thread.currentThread().interrupt();
    assertThat(Waits.uninterruptibly(request, MILLISECOND)).isFalse();
    assertThat(Thread.interrupted()).isTrue();
  }
}

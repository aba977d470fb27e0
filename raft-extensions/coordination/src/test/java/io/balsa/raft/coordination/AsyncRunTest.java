package io.balsa.raft.coordination;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ClosedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever the caller or the task does, the lock is held during the work, and free afterwards. */
class AsyncRunTest {
  private final LocalCoordination cluster = new LocalCoordination();
  private final FaultyAccess access = new FaultyAccess(cluster.connect().sender().access());
  private final Coordination process = new Coordination(access, Duration.ofSeconds(30));
  private final ClusterLock lock = process.lock("printer");
  private final Coordination other = cluster.connect();
  private final CompletableFuture<String> work = new CompletableFuture<>();
  private final List<Grant> grants = new ArrayList<>();

  private CompletableFuture<String> begin(Grant grant) {
    grants.add(grant);
    return work;
  }

  private boolean isFree() {
    return other.locks("").join().isEmpty();
  }

  private Grant holdElsewhere() {
    return other.lock("printer").acquireAsync().join();
  }

  private static Throwable failure(CompletableFuture<?> result) {
    assertThat(result).isCompletedExceptionally();
    return result.handle((value, failure) -> failure).join();
  }

  @Test
  void holdsTheLockFromItsTurnUntilTheStageCompletes() {
    Grant held = holdElsewhere();
    CompletableFuture<String> result = lock.runAsync(this::begin);
    assertThat(grants).isEmpty();
    held.close();
    assertThat(grants).singleElement().matches(Grant::isValid);
    work.complete("printed");
    assertThat(result).isCompletedWithValue("printed");
    assertThat(isFree()).isTrue();
  }

  @Test
  void resultFollowsTheRelease() {
    CompletableFuture<String> result = lock.runAsync(this::begin);
    CompletableFuture<Void> release = new CompletableFuture<>();
    access.response = release;
    work.complete("printed");
    assertThat(result).isNotDone();
    release.complete(null);
    assertThat(result).isCompleted();
  }

  @Test
  void timeoutLeavesTheQueue() {
    Grant held = holdElsewhere();
    lock.runAsync(this::begin).completeExceptionally(new TimeoutException());
    assertThat(process.lockStatistics().waiting()).isZero();
    held.close();
    assertThat(grants).isEmpty();
    assertThat(isFree()).isTrue();
  }

  @Test
  void turnDuringTheCancellationStartsNoTask() {
    Grant held = holdElsewhere();
    CompletableFuture<String> result = lock.runAsync(this::begin);
    result.whenComplete((value, failure) -> held.close());
    result.cancel(true);
    assertThat(grants).isEmpty();
    assertThat(isFree()).isTrue();
  }

  @Test
  void timeoutOfADependentStageLeaksNoLock() {
    Grant held = holdElsewhere();
    lock.runAsync(this::begin)
        .thenApply(String::length)
        .completeExceptionally(new TimeoutException());
    held.close();
    work.complete("printed");
    assertThat(isFree()).isTrue();
  }

  @Test
  void begunWorkKeepsItsLockAfterACancellation() {
    lock.runAsync(this::begin).cancel(true);
    assertThat(work).isNotDone();
    assertThat(isFree()).isFalse();
    work.complete("printed");
    assertThat(isFree()).isTrue();
  }

  static Stream<Function<Grant, CompletableFuture<String>>> brokenTasks() {
    return Stream.of(
        grant -> null,
        grant -> failedFuture(new IllegalStateException()),
        grant -> failedFuture(new NoClassDefFoundError()),
        grant -> {
          throw new IllegalStateException();
        },
        grant -> {
          throw new StackOverflowError();
        });
  }

  @ParameterizedTest
  @MethodSource("brokenTasks")
  void brokenTaskFailsOnlyItsCall(Function<Grant, CompletableFuture<String>> task) {
    assertThat(lock.runAsync(task)).isCompletedExceptionally();
    assertThat(lock.tryRunAsync(task)).isCompletedExceptionally();
    assertThat(isFree()).isTrue();
    assertThat(access.failure).isNotDone();
  }

  @Test
  void fatalErrorFailsTheNode() {
    Error error = new OutOfMemoryError("on purpose");
    assertThat(failure(lock.runAsync(grant -> failedFuture(error)))).hasCause(error);
    assertThat(access.failure).isCompletedWithValue(error);
    assertThat(isFree()).isTrue();
  }

  @Test
  void lossOutweighsAResult() {
    CompletableFuture<String> result = lock.runAsync(this::begin);
    process.sender().session().join().close();
    assertThat(result).isNotDone();
    work.complete("printed");
    assertThat(failure(result)).isInstanceOf(GrantLostException.class);
  }

  @Test
  void lossSuppressesAFailure() {
    CompletableFuture<Boolean> result = lock.tryRunAsync(this::begin);
    process.sender().session().join().close();
    Exception jam = new IllegalStateException("paper jam");
    work.completeExceptionally(jam);
    assertThat(failure(result)).isInstanceOf(GrantLostException.class).hasSuppressedException(jam);
  }

  @Test
  void taskMayCloseItsGrant() {
    CompletableFuture<String> result = lock.runAsync(this::begin);
    grants.get(0).closeInBackground();
    work.complete("printed");
    assertThat(result).isCompletedWithValue("printed");
  }

  @Test
  void closeEndsWaitingCalls() {
    holdElsewhere();
    CompletableFuture<String> result = lock.runAsync(this::begin);
    process.close();
    assertThat(failure(result)).isInstanceOf(ClosedException.class);
  }

  @Test
  void longQueueOfImmediateTasksDrains() {
    Grant held = holdElsewhere();
    List<CompletableFuture<Long>> results =
        Stream.generate(() -> lock.runAsync(grant -> completedFuture(grant.token())))
            .limit(2000)
            .toList();
    held.close();
    assertThat(results.stream().map(result -> result.getNow(null))).doesNotContainNull().isSorted();
  }

  @Test
  void attemptWaitsForNoHolder() {
    Grant held = holdElsewhere();
    assertThat(lock.tryRunAsync(this::begin)).isCompletedWithValue(false);
    held.close();
    assertThat(grants).isEmpty();
    assertThat(lock.tryRunAsync(grant -> completedFuture(null))).isCompletedWithValue(true);
  }

  @Test
  void attemptGivesUpWithoutAResponse() {
    CompletableFuture<Void> response = new CompletableFuture<>();
    access.response = response;
    CompletableFuture<Boolean> result = lock.tryRunAsync(this::begin);
    access.passTime();
    assertThat(result).isCompletedWithValue(false);
    response.complete(null);
    assertThat(grants).isEmpty();
    assertThat(isFree()).isTrue();
  }
}

package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.Session;
import io.balsa.raft.coordination.CoordinationQuery.AwaitTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Waiting costs no queries, however many requests and watches a process has. */
class WaitingReadsTest {
  private final LocalCoordination cluster = new LocalCoordination();
  private final Coordination bob = cluster.connect();
  private final FaultyAccess access = new FaultyAccess(cluster.connect().sender().access());
  private final Coordination ann = new Coordination(access, Duration.ofMinutes(1));

  private List<Map<String, String>> copies(int count) {
    return IntStream.range(0, count).mapToObj(i -> ann.map("m" + i).localCopy().join()).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {2_000, 20_000})
  void queueCostsAFewQueriesForEachHandover(int waiters) throws InterruptedException {
    Grant first = bob.lock("a").acquire();
    List<Integer> served = new ArrayList<>();
    for (int i = 0; i < waiters; i++) {
      int number = i;
      ann.lock("a").runAsync(grant -> CompletableFuture.completedFuture(served.add(number)));
    }
    int before = access.queries;
    access.passTime();
    assertThat(access.queries).as("while nothing happens").isEqualTo(before);
    assertThat(access.waitingQueries).isLessThanOrEqualTo(access.waitingPlaces() + 1);
    first.close();
    assertThat(served).hasSize(waiters).isSorted();
    assertThat(access.queries - before).isLessThanOrEqualTo(3 * waiters);
  }

  @Test
  void changeWakesOnlyItsWatch() {
    List<Map<String, String>> copies = copies(3_000);
    assertThat(access.waitingQueries).isLessThanOrEqualTo(access.waitingPlaces() + 1);
    int before = access.queries;
    access.passTime();
    assertThat(access.queries).isEqualTo(before);
    for (int i : new int[] {0, 2_999, 1_500, 0}) {
      bob.map("m" + i).put("k", "v" + before).join();
      assertThat(copies.get(i)).containsEntry("k", "v" + before);
      assertThat(access.queries - before).isLessThanOrEqualTo(5);
      before = access.queries;
    }
  }

  @Test
  void checksAllQueriesAfterMoreChangesThanANodeRemembers() throws InterruptedException {
    List<Map<String, String>> copies = copies(300);
    bob.map("m299").put("k", "v", Lifetime.ofProcess()).join();
    for (int i = 0; i < RecentTopics.CAPACITY; i++) {
      bob.map("other" + i).put("k", "v", Lifetime.ofProcess()).join();
    }
    assertThat(copies.get(299)).hasSize(1);
    bob.close(); // removes the entries in one step, in the order of their maps
    assertThat(copies.get(299)).isEmpty();
  }

  @Test
  void lastingRefusalReachesTheQueriesWithoutAPlace() throws InterruptedException {
    List<Map<String, String>> copies = copies(300);
    Grant held = bob.lock("a").acquire();
    CompletableFuture<Grant> request = ann.lock("a").acquireAsync();
    NotExecutedException refusal = NotExecutedException.permanent("not authorized");
    access.refusal = (query, _) -> query instanceof AwaitTopics ? refusal : null;
    bob.map("other").put("k", "v").join(); // ends the query that is under way
    assertThatThrownBy(() -> request.getNow(held)).hasCause(refusal);
    assertThat(access.reports).anyMatch(problem -> problem.contains("m299 gets no changes"));

    access.refusal = (_, _) -> null;
    bob.map("m299").put("k", "v").join();
    access.passTime();
    assertThat(copies.get(299)).containsEntry("k", "v");
  }

  @Test
  void pollsANodeWithoutFreePlaces() {
    access.refusal = (query, waits) -> waits ? NotExecutedException.overload("full") : null;
    copiesWithoutWaiting(300);
    CompletableFuture<Map<String, String>> copy = ann.map("m").localCopy();
    access.passTime();
    bob.map("m").put("k", "v").join();
    access.passTime();
    assertThat(copy.getNow(Map.of())).containsEntry("k", "v");
  }

  private void copiesWithoutWaiting(int count) {
    IntStream.range(0, count).forEach(i -> ann.map("m" + i).localCopy());
  }

  @Test
  void processHasALimitForItsRequests() throws InterruptedException {
    Grant held = ann.lock("held").acquire();
    bob.lock("a").acquire();
    for (int i = 1; i < Claims.MAX; i++) {
      ann.lock("a").acquireAsync();
    }
    assertThatThrownBy(ann.lock("b")::acquire)
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContaining("50000 locks");
    assertThat(bob.lock("b").tryRunAsync(grant -> CompletableFuture.completedFuture(0)).join())
        .isTrue();
    held.close();
    assertThat(ann.lock("b").acquire().isValid()).isTrue();
  }

  @Test
  void leavesNoQueryBehindWhenItsWatchesAreClosed() {
    for (String value : List.of("first", "second")) {
      List<String> changed = new ArrayList<>();
      List<MapWatch> watches =
          IntStream.range(0, 300)
              .mapToObj(i -> ann.map("m" + i).watch(changes -> changed.add("m" + i)))
              .toList();
      changed.clear();
      bob.map("m299").put("k", value).join();
      assertThat(changed).containsExactly("m299");
      watches.forEach(MapWatch::close);
      assertThat(access.waitingQueries).isZero();
    }
  }

  @Test
  void repeatedCallsShareOneCopy() {
    Map<String, String> copy = ann.map("m").localCopy().join();
    int before = access.queries;
    for (int i = 0; i < 500; i++) {
      assertThat(ann.map("m").localCopy().join()).isSameAs(copy);
    }
    assertThat(access.queries).isEqualTo(before);
    assertThat(access.waitingQueries).isOne();
  }

  @Test
  void callersOfACopyAreIndependent() {
    access.refusal = (_, _) -> NotExecutedException.permanent("not authorized");
    assertThat(ann.map("m").localCopy()).isCompletedExceptionally();
    access.refusal = (_, _) -> new NotExecutedException("no leader");
    ann.map("m").localCopy().cancel(false);
    CyclicBarrier both = new CyclicBarrier(2);
    List<CompletableFuture<?>> callbacks = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      callbacks.add(ann.map("m").localCopy().thenRun(() -> assertDoesNotThrow(() -> both.await())));
    }
    access.elsewhere = Thread.ofVirtual()::start;
    access.refusal = (_, _) -> null;
    access.passTime();
    callbacks.forEach(CompletableFuture::join);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 300})
  void closeLeavesNoQuery(int maps) {
    copies(maps);
    int before = access.queries;
    ann.close();
    assertThat(access.waitingQueries).isZero();
    assertThat(access.queries).isEqualTo(before);
    assertThat(ann.map("m0").localCopy()).isCompletedExceptionally();
  }

  @Test
  void closeNeedsNoRequestForEachWaiter() throws InterruptedException {
    Grant held = bob.lock("a").acquire();
    List<CompletableFuture<Grant>> requests =
        Stream.generate(ann.lock("a")::acquireAsync).limit(Claims.MAX).toList();
    int before = access.queries;
    AtomicInteger commands = new AtomicInteger();
    access.duringCommand = commands::incrementAndGet;
    ann.close();
    assertThat(requests).allMatch(request -> request.exceptionNow() instanceof ClosedException);
    assertThat(commands).hasValue(0);
    assertThat(access.queries).isEqualTo(before);
    assertThat(access.waitingQueries).isZero();
    access.ended.forEach(Session::close);
    held.close();
    assertThat(bob.lock("a").tryAcquire()).isNotNull();
  }

  /** Without the response to a release, the session stays open. */
  @Test
  void waitersLeaveAlthoughCloseKeepsTheSession() throws InterruptedException {
    Grant held = bob.lock("a").acquire();
    Grant other = ann.lock("b").acquire();
    IntStream.range(0, 1_000).forEach(_ -> ann.lock("a").acquireAsync());
    access.response = new CompletableFuture<>();
    other.closeInBackground();
    ann.close();
    assertThat(access.ended).isEmpty();
    held.close();
    assertThat(bob.lock("a").tryAcquire()).isNotNull();
  }
}

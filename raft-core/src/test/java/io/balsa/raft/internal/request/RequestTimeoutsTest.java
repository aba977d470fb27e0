package io.balsa.raft.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException.Reason;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestTimeoutsTest {

  private static long checksIn100Ticks(int requests) {
    RequestTimeouts open = new RequestTimeouts();
    for (int i = 0; i < requests; i++) {
      open.add(new RequestFuture<>(Runnable::run, Long.MAX_VALUE, false));
    }
    return IntStream.range(0, 100).filter(tick -> open.mustCheck()).count();
  }

  @Test
  void thousandsOfWaitingQueriesAreNotCheckedAtEachTick() {
    assertThat(checksIn100Ticks(1_000)).isEqualTo(100);
    assertThat(checksIn100Ticks(10_000)).isEqualTo(10);
  }

  @Test
  void overloadDelaysNoTimeoutForLong() {
    assertThat(checksIn100Ticks(100_000)).isEqualTo(10);
  }

  @Test
  void timeoutOfAReadNamesTheExecutorInWhichItsResultWaits() {
    Deque<Runnable> stalled = new ArrayDeque<>();
    RequestFuture<Void> read = new RequestFuture<>(stalled::add, 10, false);
    read.succeed(null);
    read.timeOut();
    stalled.getLast().run();
    assertThatThrownBy(read::join).hasMessageContaining("callbackExecutor");
  }

  @Test
  void completeRequestsDoNotExpire() {
    RequestTimeouts open = new RequestTimeouts();
    RequestFuture<Void> timedOut = new RequestFuture<>(Runnable::run, 10, false);
    RequestFuture<Void> successful = new RequestFuture<>(Runnable::run, 10, false);
    open.add(timedOut);
    open.add(successful);
    timedOut.completeExceptionally(new TimeoutException());
    successful.succeed(null);
    open.add(new RequestFuture<>(Runnable::run, 10, false));
    assertThat(open.expire(0)).isZero();
    assertThat(open.expire(10)).isEqualTo(1);
  }

  /** The thread for callbacks can complete the future within the same tick. */
  @Test
  void countsARequestThatHasJustExpiredWithoutALeader() {
    RequestTimeouts open = new RequestTimeouts();
    RequestFuture<Void> future = new RequestFuture<>(Runnable::run, 10, false);
    open.add(future);
    future.expire(10, new Obstacle(Reason.NO_LEADER, "no leader"), future::failed);
    assertThat(open.expire(10)).isOne();
    assertThat(open.expire(11)).isZero();
  }
}

package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TimerThreadTest {

  @Test
  void timeLimitHoldsWhileACallbackBlocksTheTimerThreadOfJava() {
    CompletableFuture<Boolean> timeout = new CompletableFuture<>();
    CompletableFuture<Void> end = new CompletableFuture<>();
    timeout.thenRun(end::join);
    timeout.completeOnTimeout(true, 0, TimeUnit.SECONDS);
    try {
      CompletableFuture<Grant> request = new CompletableFuture<>();
      Thread.currentThread().interrupt();
      assertThat(ClusterLock.awaitUninterruptibly(request, Duration.ofMillis(1))).isNull();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(request).isDone();
    } finally {
      end.complete(null);
    }
  }
}

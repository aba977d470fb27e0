package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransportThreadTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whateverATaskThrowsEndsTheEventLoop(boolean isError) {
    TransportThread thread = new TransportThread("test");
    CompletableFuture<String> failure = new CompletableFuture<>();
    thread.whenEnded(() -> failure.complete(thread.failure()));

    thread.execute(() -> {
      if (isError) {
        throw new OutOfMemoryError("injected");
      }
      throw new IllegalStateException("injected");
    });

    assertThat(failure.join()).endsWith("injected");
    assertThat(thread.isRunning()).isFalse();
    thread.close(Duration.ofMinutes(2));
  }
}

package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LocalCoordinationTest {
  private static final int THREADS = 4;
  private static final int REQUESTS = 500;

  /** The effects of a command after the end of its session would remain for ever. */
  @Test
  void lockIsFreeAfterConcurrentLossesOfSessions() throws Exception {
    LocalCoordination cluster = new LocalCoordination();
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      Coordination process = cluster.connect();
      threads.add(
          CompletableFuture.runAsync(() -> {
            for (int request = 0; request < REQUESTS; request++) {
              process.lock("a").acquireAsync().join().close();
            }
          }));
      threads.add(
          CompletableFuture.runAsync(() -> {
            for (int loss = 0; loss < REQUESTS; loss++) {
              cluster.loseSession(process);
            }
          }));
    }
    CompletableFuture.allOf(threads.toArray(CompletableFuture[]::new)).join();
    assertThat(cluster.connect().lock("a").tryAcquire()).isNotNull();
  }
}

package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ClosedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ElectionTest {
  /** Such a failure looks like that of a closed {@link Coordination}. */
  @Test
  void processStaysACandidateAfterItsTaskHasUsedAClosedNode() throws Exception {
    CountDownLatch runs = new CountDownLatch(2);
    try (Coordination coordination = new LocalCoordination().connect()) {
      coordination
          .election("leader")
          .whenElected(grant -> {
            runs.countDown();
            throw new ClosedException("node n1 of another group is closed", null);
          });
      assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void candidateThatCannotTakePartIsAProblem() {
    CompletableFuture<String> problem = new CompletableFuture<>();
    ClusterAccess broken =
        new UnusedAccess() {
          @Override
          public void report(String text) {
            problem.complete(text);
          }
        };
    try (Coordination coordination = new Coordination(broken, Duration.ofMinutes(1))) {
      coordination.election("leader").whenElected(grant -> {});
      assertThat(problem)
          .succeedsWithin(Duration.ofSeconds(30))
          .asString()
          .contains("election leader");
    }
  }
}

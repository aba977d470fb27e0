package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.LeaderTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A former leader waits for no future of a {@link Coordination}. */
class LeaderTaskJoinTest {
  @Test
  void joinEndsWithTheLeadership() throws Exception {
    FaultyAccess access = new FaultyAccess(new LocalCoordination().connect().sender().access());
    access.majority = new CompletableFuture<>();
    Coordination process = new Coordination(access, Duration.ofMinutes(1));
    CompletableFuture<Long> write = process.map("m").put("k", "v", Lifetime.ofProcess());
    CompletableFuture<?> run = process.lock("a").runAsync(CompletableFuture::completedFuture);
    for (CompletableFuture<?> request : List.of(write, write.thenRun(() -> {}), run)) {
      CompletableFuture<Boolean> began = new CompletableFuture<>();
      CompletableFuture<Throwable> thrown = new CompletableFuture<>();
      LeaderTask task =
          new LeaderTask(_ -> {
            began.complete(true);
            thrown.complete(catchThrowable(request::join));
          });
      task.leadershipGained(1);
      began.get();
      task.leadershipLost(1);
      assertThat(thrown.get()).hasCauseInstanceOf(InterruptedException.class);
    }
  }
}

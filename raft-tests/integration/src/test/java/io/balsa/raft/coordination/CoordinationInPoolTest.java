package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tasks of the common pool increment a map entry under a lock, and join Balsa's futures inside it.
 * They run in a JVM of their own, in which that pool has a known size.
 */
class CoordinationInPoolTest {
  private static final int TASKS = 40;

  @Test
  void joinLetsNoOtherTaskIntoTheLock() throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=3",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-cp",
                System.getProperty("java.class.path"),
                Increments.class.getName())
            .redirectErrorStream(true)
            .start();
    assertThat(process.inputReader().lines()).containsExactly("stages: 40", "stream: 80");
    assertThat(process.waitFor()).isZero();
  }

  static final class Increments {
    public static void main(String[] args) throws IOException {
      try (RaftNode<CoordinationState> node =
              RaftNode.builder("n1", new CoordinationState())
                  .members("n1=memory:1")
                  .storage(TestStorage.inMemory())
                  .transport(new MemoryNetwork().transport())
                  .start();
          Coordination coordination = Coordination.of(node)) {
        ClusterMap map = coordination.map("m");
        map.put("count", "0").join();
        Lock lock = coordination.lock("a").asLock();
        Runnable increment =
            () -> {
              lock.lock();
              try {
                int count = map.get("count").thenApply(e -> Integer.parseInt(e.value())).join();
                // Needs a thread of the pool, while all others wait for the lock.
                node.read(CoordinationState::lockCount).thenApplyAsync(locks -> locks).join();
                map.put("count", String.valueOf(count + 1)).join();
              } finally {
                lock.unlock();
              }
            };
        CompletableFuture<Void> start = new CompletableFuture<>();
        CompletableFuture<?>[] stages =
            IntStream.range(0, TASKS)
                .mapToObj(i -> start.thenRunAsync(increment))
                .toArray(CompletableFuture<?>[]::new);
        start.completeAsync(() -> null);
        CompletableFuture.allOf(stages).join();
        System.out.println("stages: " + map.get("count").join().value());
        IntStream.range(0, TASKS).parallel().forEach(i -> increment.run());
        System.out.println("stream: " + map.get("count").join().value());
      }
    }
  }
}

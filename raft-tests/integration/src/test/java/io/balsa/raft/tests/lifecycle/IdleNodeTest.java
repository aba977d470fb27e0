package io.balsa.raft.tests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class IdleNodeTest {
  private final SingleThreadEnvironment environment = new SingleThreadEnvironment();

  /** The executor may belong to the service, which expects one task for each request. */
  @Test
  void givesTheCallbackExecutorNoTasks() throws IOException {
    AtomicInteger tasks = new AtomicInteger();
    try (RaftNode<?> node =
        RaftNode.builder("n1", new TestCluster.Counter())
            .members("n1=memory:1")
            .storage(TestStorage.inMemory())
            .transport(new MemoryNetwork().transport())
            .callbackExecutor(task -> {
              tasks.incrementAndGet();
              task.run();
            })
            .environment(environment)
            .start()) {
      environment.runUntil(() -> node.ready().isDone());
      runFor(10);
      tasks.set(0);
      runFor(10);
      assertThat(tasks).hasValue(0);
    }
  }

  private void runFor(long seconds) {
    long end = environment.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    environment.runUntil(() -> environment.nanoTime() >= end);
  }
}

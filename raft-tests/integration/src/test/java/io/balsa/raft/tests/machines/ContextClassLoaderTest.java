package io.balsa.raft.tests.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.LeaderTask;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/**
 * With Spring's devtools, the application has a class loader below that of the library. Serializers
 * find its classes only through the context class loader.
 */
class ContextClassLoaderTest {
  private final Path directory = TestStorage.newDisk().resolve("n1");
  private final ClassLoader application = new ClassLoader(getClass().getClassLoader()) {};

  /** The context class loader of the latest call, by the name of the method. */
  private final Map<String, ClassLoader> loaders = new ConcurrentHashMap<>();

  private <T> T ofApplication(Class<T> type, T target) {
    return type.cast(
        Proxy.newProxyInstance(
            application,
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              loaders.put(method.getName(), Thread.currentThread().getContextClassLoader());
              Object result = method.invoke(target, arguments);
              return result instanceof SnapshotWriter writer
                  ? ofApplication(SnapshotWriter.class, writer)
                  : result;
            }));
  }

  private RaftNode<?> startWithLocks() throws IOException {
    return RaftNode.builder("n1", ofApplication(StateMachine.class, new TestCluster.Counter()))
        .decorate(new CoordinationState()::combinedWith)
        .members("n1=memory:1")
        .storage(FileStorage.open(directory))
        .transport(new MemoryNetwork().transport())
        .environment(FastEnvironment.INSTANCE)
        .start();
  }

  @Test
  void decoratedStateMachineHasItsOwnLoader() throws Exception {
    try (RaftNode<?> node = startWithLocks()) {
      Await.result(node.propose(TestCluster.bytes(1)));
      Await.result(node.snapshot());
    }
    try (RaftNode<?> node = startWithLocks()) {
      Await.result(node.ready());
    }
    assertThat(loaders)
        .extractingByKeys("checkKnown", "apply", "snapshot", "writeTo", "restore")
        .containsOnly(application);
  }

  @Test
  void leaderTaskHasItsOwnLoader() throws Exception {
    CompletableFuture<Long> ran = new CompletableFuture<>();
    try (RaftNode<?> node = startWithLocks()) {
      node.addListener(new LeaderTask(ofApplication(LeaderTask.Task.class, ran::complete)));
      Await.result(ran);
    }
    assertThat(loaders).containsEntry("run", application);
  }
}

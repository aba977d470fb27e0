package io.balsa.raft.testkit;

import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.TestStorage;
import java.util.concurrent.TimeUnit;

/** A process whose runtime may lack the module {@code jdk.jfr}. Executes a command. */
final class NodeWithoutFlightRecorder {
  private NodeWithoutFlightRecorder() {}

  public static void main(String[] args) throws Exception {
    if (ModuleLayer.boot().findModule("jdk.jfr").isPresent()) {
      throw new IllegalStateException("the runtime has the module jdk.jfr");
    }
    try (RaftNode<?> node =
        RaftNode.builder("n1", new TestCluster.Counter())
            .members("n1=memory:1")
            .storage(TestStorage.inMemory())
            .transport(new MemoryNetwork().transport())
            .start()) {
      node.proposeAtMostOnce(TestCluster.bytes(1)).get(2, TimeUnit.MINUTES);
    }
  }
}

package io.balsa.raft.tests.health;

import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;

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
      Await.result(node.propose(TestCluster.bytes(1)));
    }
  }
}

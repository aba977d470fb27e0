package io.balsa.raft.examples.demo;

import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.examples.counter.CounterNode;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileStorage;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process finds an entry in its log that only a later release of the library knows. */
class LaterReleaseIT {

  @TempDir private Path directory;

  @Test
  void up04_statusAsksForUpgrade() throws Exception {
    NodeProcess.Config member = TestClusters.configure(directory).nodes().get(0).config();
    NodeProcess.Config alone =
        new NodeProcess.Config(
            member.id(), List.of(member.member()), false, directory, member.httpPort());
    try (NodeProcess node = new NodeProcess(CounterNode.class, alone, List.of())) {
      node.start();
      node.awaitReady();
    }
    append(alone, new byte[] {100});
    try (NodeProcess node = new NodeProcess(CounterNode.class, alone, List.of())) {
      node.start();
      Await.until(
          "the node to name the entry",
          () -> {
            NodeStatus.Health health = Cluster.administer(node, RaftAdmin::status).health();
            return health.state() == NodeStatus.State.OUTDATED
                && health.problem().contains("later release of the library");
          });
    }
  }

  /** Appends a session request. */
  private static void append(NodeProcess.Config config, byte[] request) throws Exception {
    Identity identity = new Identity(null, new NodeId(config.id()), new UUID(1, 1));
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(config.dataDirectory()));
        LogStore log = storage.open("default", identity, Environment.system())) {
      LogPosition last = log.recovered().last();
      log.append(
          List.of(new Entry(last.term(), last.index() + 1, EntryType.SESSION, request)),
          last.index());
      log.sync();
    }
  }
}

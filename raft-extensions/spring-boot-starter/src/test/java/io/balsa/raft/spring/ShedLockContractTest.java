package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.coordination.LockInfo;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The tests that ShedLock has for each provider, with three nodes. */
@Tag("slow")
class ShedLockContractTest {
  private static final List<RaftNode<CoordinationState>> NODES = new ArrayList<>();
  private static final List<Coordination> REPLICAS = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    String[] members = ReplicasTest.freeAddresses("n1", "n2", "n3").split(",");
    for (String member : members) {
      String[] idAndAddress = member.split("=");
      RaftNode<CoordinationState> node =
          RaftNode.builder(idAndAddress[0], new CoordinationState())
              .members(members)
              .storage(FileStorage.open(directory.resolve(idAndAddress[0])))
              .transport(NettyTransport.insecure(idAndAddress[1]))
              .start();
      NODES.add(node);
      REPLICAS.add(Coordination.of(node));
    }
    NODES.forEach(node -> node.ready().join());
  }

  @AfterAll
  static void stop() {
    REPLICAS.forEach(Coordination::close);
    NODES.forEach(RaftNode::close);
    REPLICAS.clear(); // nested classes that are selected by name each run start() again
    NODES.clear();
  }

  @Nested
  class OneReplica extends Contract {
    OneReplica() {
      super(1);
    }
  }

  @Nested
  class ThreeReplicasInTurn extends Contract {
    ThreeReplicasInTurn() {
      super(3);
    }
  }

  abstract static class Contract extends AbstractExtensibleLockProviderIntegrationTest {
    private final List<ClusterLockProvider> providers;
    private final AtomicInteger calls = new AtomicInteger();

    Contract(int replicas) {
      providers = REPLICAS.stream().limit(replicas).map(ClusterLockProvider::new).toList();
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
      return task -> providers.get(calls.getAndIncrement() % providers.size()).lock(task);
    }

    @Override
    protected void assertLocked(String name) {
      assertThat(grants(name)).isNotEmpty();
    }

    /** A lock that has reached its time limit is free when the cluster has its release. */
    @Override
    protected void assertUnlocked(String name) {
      List<LockInfo> grants = grants(name);
      while (!grants.isEmpty()) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        assertThat(isValid(name)).as("%s", grants).isFalse();
        grants = grants(name);
      }
    }

    private static boolean isValid(String name) {
      return REPLICAS.stream()
          .anyMatch(replica -> replica.lockStatistics().held().contains("lock/" + name));
    }

    private static List<LockInfo> grants(String name) {
      return REPLICAS.get(2).locks("lock/" + name).join();
    }
  }
}

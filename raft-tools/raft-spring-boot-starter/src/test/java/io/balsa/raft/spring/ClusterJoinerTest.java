package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NodeStatus;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.UnreachablePeer;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.Tls;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ClusterJoinerTest {
  @TempDir private Path directory;

  /** A transport without connections. The event loop of the node needs the permit in each tick. */
  private record Pausable(Semaphore permit) implements Transport, Transport.Link {
    @Override
    public Link join(
        String group, Identity identity, String address, boolean hasLog, Receiver receiver) {
      return this;
    }

    @Override
    public List<UnreachablePeer> unreachablePeers() {
      permit.acquireUninterruptibly();
      permit.release();
      return List.of();
    }

    @Override
    public void introduce(Identity identity, boolean hasLog) {}

    @Override
    public void setPeers(Collection<Member> peers) {}

    @Override
    public boolean send(NodeId to, Packet packet) {
      return false;
    }

    @Override
    public void close() {}
  }

  /** Otherwise, the node would wait for ever after a short lack of threads, memory or time. */
  @Test
  @Timeout(150)
  void triesAgainAfterAnErrorAPauseOrAnInterrupt() throws Exception {
    Semaphore permit = new Semaphore(1);
    BlockingQueue<Thread> attempts = new LinkedBlockingQueue<>();
    Member self = Member.parse("n2=127.0.0.1:1");
    try (RaftNode<?> node =
        RaftNode.builder("n2", new StarterTest.Counter())
            .joinExistingCluster(self.address())
            .electionTimeout(Duration.ofMillis(50))
            .storage(FileStorage.open(directory))
            .transport(new Pausable(permit))
            .start()) {
      Path unreadable =
          (Path)
              Proxy.newProxyInstance(
                  Path.class.getClassLoader(),
                  new Class<?>[] {Path.class},
                  (proxy, method, arguments) -> {
                    permit.acquireUninterruptibly();
                    while (node.status().health().state() != NodeStatus.State.BLOCKED) {
                      Thread.onSpinWait();
                    }
                    attempts.add(Thread.currentThread());
                    throw new OutOfMemoryError("unable to create native thread");
                  });
      Tls tls =
          Tls.builder()
              .clusterName("test")
              .certificateChain(unreadable)
              .privateKey(unreadable)
              .trustedAuthorities(unreadable)
              .build();
      ClusterJoiner joiner =
          new ClusterJoiner(node, self, List.of(self, Member.parse("n1=127.0.0.1:2")), tls);
      for (int i = 0; i < 2; i++) {
        Thread thread = attempts.take();
        while (thread.getState() != Thread.State.TIMED_WAITING) { // until its next attempt
          assertThat(thread.isAlive()).isTrue();
        }
        thread.interrupt(); // like a service that interrupts its thread group
        permit.release();
      }
      joiner.close();
      permit.release(); // of an attempt that has just begun
    }
  }
}

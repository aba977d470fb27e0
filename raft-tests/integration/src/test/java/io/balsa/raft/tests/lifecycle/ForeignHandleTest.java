package io.balsa.raft.tests.lifecycle;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.HostStorage;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Storage;
import io.balsa.raft.Transport;
import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.spi.Network;
import io.balsa.raft.tests.support.TestCluster.Counter;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Whoever implements a handle learns which interface to implement instead. */
class ForeignHandleTest {
  private static final class Foreign implements Storage, HostStorage, Transport {
    @Override
    public void close() {}
  }

  private final Foreign foreign = new Foreign();

  private static void assertRefuses(ThrowingCallable call, Class<?> instead) {
    assertThatIllegalArgumentException()
        .isThrownBy(call)
        .withMessageContainingAll(Foreign.class.getName(), instead.getName());
  }

  @Test
  void nodeRefusesForeignHandles() {
    RaftNode.Builder<?> builder = RaftNode.builder("n1", new Counter());
    assertRefuses(() -> builder.storage(foreign), LogStorage.class);
    assertRefuses(() -> builder.transport(foreign), Network.class);
  }

  @Test
  void hostRefusesForeignHandles() {
    RaftHost.Builder<?> builder = RaftHost.builder("h1", group -> new Counter());
    assertRefuses(() -> builder.storage(foreign), LogStorage.class);
    assertRefuses(() -> builder.transport(foreign), Network.class);
  }
}

package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Session;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.common.HttpNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that runs no node sends typed commands and queries. */
class LocksFromOutsideTest {
  @TempDir private Path directory;

  @Test
  void sendsTypedRequests() throws Exception {
    Locks locks = new Locks();
    try (HttpNode node = HttpNode.start(directory, locks, 1, locks::size, n -> null);
        RaftClient client = RaftClient.builder(node.raftAddress()).insecure().open()) {
      // docs/guides/client.md begins
      LockCommand acquire = new LockCommand.Acquire("printer", "ann", Duration.ofMinutes(1));
      Session session = client.openSession(Duration.ofMinutes(1)).join(); // the lock ends with it
      long token = LockCommand.CODEC.send(acquire, session::propose).join();
      long latest = Locks.TOKEN.send("printer", client::read).join();
      // docs/guides/client.md ends
      assertThat(latest).isEqualTo(token).isPositive();
      assertThat(Locks.TOKEN.send("scanner", client::read).join()).isEqualTo(Locks.NOT_HELD);
    }
  }
}

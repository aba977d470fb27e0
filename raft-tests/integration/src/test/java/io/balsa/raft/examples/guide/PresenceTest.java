package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.examples.guide.Presence.Event;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PresenceTest {
  @TempDir private Path directory;

  @Test
  void countsUsers() throws Exception {
    String address = "127.0.0.1:" + FreePorts.find(1).get(0);
    try (RaftNode<Presence> node =
        RaftNode.builder("n1", new Presence())
            .members("n1=" + address)
            .storage(FileStorage.open(directory))
            .transport(NettyTransport.insecure(address))
            .start()) {
      // docs/guides/state-machines.md begins
      int number = Presence.CODEC.send(new Event('a', "ann"), node::propose).join();
      Set<String> users = node.read(presence -> Set.copyOf(presence.users)).join();
      // docs/guides/state-machines.md ends
      assertThat(number).isEqualTo(1);
      assertThat(users).containsExactly("ann");
    }
  }
}

package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.guide.Presence.Active;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PresenceTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static class QueriedPresence extends Presence {
    // docs/guides/client.md begins
    static final RequestCodec<String, String> FIND = JsonCodec.of(String.class, String.class);

    @Override
    public byte[] query(byte[] query) {
      return FIND.execute(query, user -> users.containsKey(user) ? user : null);
    }
    // docs/guides/client.md ends
  }

  private String address;
  private RaftNode<Presence> node;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    address = transport.address();
    node =
        RaftNode.<Presence>builder("n1", new QueriedPresence())
            .members("n1=" + address)
            .storage(FileStorage.open(directory))
            .transport(transport)
            .electionTimeout(Duration.ofMillis(100))
            .requestTimeout(TIMEOUT)
            .start();
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void countsUsers() {
    // docs/guides/state-machines.md begins
    int number = Presence.CODEC.send(new Active("ann"), node::propose).join();
    Set<String> users = node.read(presence -> presence.users.view().keySet()).join();
    // docs/guides/state-machines.md ends
    assertThat(number).isEqualTo(1);
    assertThat(users).containsExactly("ann");
  }

  @Test
  void waitsForAUser() {
    // docs/guides/client.md begins
    CompletableFuture<String> arrival =
        node.withTimeout(Duration.ofMinutes(5))
            .readWhen("bob", presence -> presence.users.containsKey("bob") ? "bob is here" : null);
    // docs/guides/client.md ends
    node.readBarrier().join();
    assertThat(arrival).isNotDone();
    Presence.CODEC.send(new Active("bob"), node::propose).join();
    assertThat(arrival.join()).isNotNull();
  }

  @Test
  void clientSendsTypedRequests() throws IOException {
    try (RaftClient client =
        RaftClient.builder(address).insecure().requestTimeout(TIMEOUT).open()) {
      Presence.CODEC.send(new Active("ann"), client::propose).join();
      assertThat(QueriedPresence.FIND.send("ann", client::read).join()).isEqualTo("ann");
      assertThat(QueriedPresence.FIND.send("bob", client::read).join()).isNull();
    }
  }

  @Test
  void typedQueryWaitsWhileItsResultIsNull() throws IOException {
    try (RaftClient client =
        RaftClient.builder(address).insecure().requestTimeout(TIMEOUT).open()) {
      Map.<String, RaftGroup>of("ann", node, "bob", client)
          .forEach((user, group) -> {
            var arrival = QueriedPresence.FIND.send(user, query -> group.readWhen(user, query));
            assertThat(QueriedPresence.FIND.send(user, group::read).join()).isNull();
            Presence.CODEC.send(new Active(user), group::propose).join();
            assertThat(arrival.join()).isEqualTo(user);
          });
    }
  }
}

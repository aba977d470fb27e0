package io.balsa.raft.examples.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.guide.Presence.Event;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
    static final RequestCodec<String, Boolean> IS_ACTIVE =
        new RequestCodec<>(
            user -> user.getBytes(UTF_8),
            bytes -> new String(bytes, UTF_8),
            active -> new byte[] {(byte) (active ? 1 : 0)},
            bytes -> bytes[0] == 1);

    @Override
    public byte[] query(byte[] query) {
      return IS_ACTIVE.execute(query, users::contains);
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
    int number = Presence.CODEC.send(new Event('a', "ann"), node::propose).join();
    Set<String> users = node.read(presence -> Set.copyOf(presence.users)).join();
    // docs/guides/state-machines.md ends
    assertThat(number).isEqualTo(1);
    assertThat(users).containsExactly("ann");
  }

  @Test
  void waitsForAUser() {
    // docs/guides/client.md begins
    CompletableFuture<String> arrival =
        node.withTimeout(Duration.ofMinutes(5))
            .readWhen("bob", presence -> presence.users.contains("bob") ? "bob is here" : null);
    // docs/guides/client.md ends
    node.readBarrier().join();
    assertThat(arrival).isNotDone();
    Presence.CODEC.send(new Event('a', "bob"), node::propose).join();
    assertThat(arrival.join()).isNotNull();
  }

  @Test
  void clientSendsTypedRequests() throws IOException {
    try (RaftClient client =
        RaftClient.builder(address).insecure().requestTimeout(TIMEOUT).open()) {
      Presence.CODEC.send(new Event('a', "ann"), client::propose).join();
      assertThat(QueriedPresence.IS_ACTIVE.send("ann", client::read).join()).isTrue();
      assertThat(QueriedPresence.IS_ACTIVE.send("bob", client::read).join()).isFalse();
    }
  }
}

package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.transport.netty.Authorizer;
import io.balsa.raft.transport.netty.EchoService;
import io.balsa.raft.transport.netty.KeyDirectory;
import io.balsa.raft.transport.netty.LogLines;
import io.balsa.raft.transport.netty.SecureNodes;
import io.balsa.raft.transport.netty.TestNode;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Authentication and authorization of clients, and their isolation from other traffic. */
class RaftClientAccessTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final Duration SHORT = Duration.ofMillis(500);
  private static final byte[] COMMAND = {1, 2, 3};

  private static TestNode secured(Authorizer authorizer) throws IOException {
    KeyDirectory keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1"));
    Tls tls = keys.settings().authorizer(authorizer).build();
    return serving(
        TestNode.with("n1", SecureNodes.LIMITS, Security.tls(tls, new LogLines().logger())));
  }

  private static TestNode serving(TestNode node) {
    new EchoService(node);
    return node;
  }

  private static RaftClient.Builder builder(TestNode node) {
    return RaftClient.builder(node.address()).group(TestNode.GROUP);
  }

  private static Tls keys(String uri) {
    return KeyDirectory.of(SecureNodes.AUTHORITY, uri).tls();
  }

  private static Throwable failure(CompletableFuture<?> future) {
    try {
      future.join();
      return null;
    } catch (CompletionException e) {
      return e.getCause();
    }
  }

  @Test
  void se02_acceptsClientCertificate() throws Exception {
    try (TestNode node = secured(Authorizer.DEFAULT);
        RaftClient client = builder(node).tls(keys(KeyDirectory.client("shop"))).open()) {
      assertThat(client.withTimeout(LONG).propose(COMMAND).join()).isEqualTo(COMMAND);
      assertThat(client.withTimeout(LONG).read(COMMAND).join()).isEqualTo(COMMAND);
    }
  }

  @Test
  void se02_acceptsNodeCertificate() throws Exception {
    try (TestNode node = secured(Authorizer.DEFAULT);
        RaftClient client = builder(node).tls(keys(KeyDirectory.node("n2"))).open()) {
      assertThat(client.withTimeout(LONG).read(COMMAND).join()).isEqualTo(COMMAND);
    }
  }

  @Test
  void se02_rejectsPlaintextClient() throws Exception {
    try (TestNode node = secured(Authorizer.DEFAULT);
        RaftClient plain = builder(node).insecure().open()) {
      assertThat(failure(plain.withTimeout(SHORT).propose(COMMAND)))
          .isInstanceOf(NotExecutedException.class);
    }
  }

  @Test
  void se02_rejectsProposalOfReadOnlyClient() throws Exception {
    Authorizer readers = (principal, action, group) -> action == Authorizer.Action.CLIENT_READ;
    try (TestNode node = secured(readers);
        RaftClient client = builder(node).tls(keys(KeyDirectory.client("shop"))).open()) {
      assertThat(client.withTimeout(LONG).read(COMMAND).join()).isEqualTo(COMMAND);
      assertThat(failure(client.withTimeout(LONG).propose(COMMAND)))
          .isInstanceOf(NotExecutedException.class)
          .hasMessageContaining("raft://orders/client/shop");
    }
  }

  @Test
  void se02_rejectsClientWithoutPermissions() throws Exception {
    Authorizer peersOnly = (principal, action, group) -> action == Authorizer.Action.PEER;
    try (TestNode node = secured(peersOnly);
        RaftClient client = builder(node).tls(keys(KeyDirectory.client("shop"))).open()) {
      TestNode.until( // the request may end before the handshake
          () ->
              failure(client.withTimeout(SHORT).read(COMMAND))
                  .getMessage()
                  .contains("may neither read nor write"));
      assertThat(failure(client.withTimeout(SHORT).propose(COMMAND)))
          .isInstanceOfSatisfying(
              NotExecutedException.class,
              e -> assertThat(e.reason()).isEqualTo(NotExecutedException.Reason.NOT_PERMITTED));
      assertThat(node.transport().problems()).as("the node itself works").isEmpty();
    }
  }

  /**
   * Heartbeats between two nodes pass while a client sends without a pause. If they waited for the
   * client's traffic, the test would not end.
   */
  @Test
  void cl07_clientTrafficDoesNotDelayHeartbeats() throws Exception {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      serving(b);
      try (RaftClient client = RaftClient.builder(b.address()).group("served").insecure().open()) {
        AtomicInteger responses = new AtomicInteger();
        for (int i = 0; i < 20; i++) {
          proposeAgainAndAgain(client, responses);
        }
        for (int heartbeats = 0; heartbeats < 100 || responses.get() < 100; heartbeats++) {
          TestNode.until(() -> a.send(b.id(), TestNode.heartbeat(1)));
          b.inbox.next();
        }
      }
    }
  }

  /** Ends when the client is closed. */
  private static void proposeAgainAndAgain(RaftClient client, AtomicInteger responses) {
    client
        .withTimeout(LONG)
        .propose(new byte[500_000])
        .thenRun(() -> {
          responses.incrementAndGet();
          proposeAgainAndAgain(client, responses);
        });
  }

  @Test
  void servesConcurrentClients() throws Exception {
    try (TestNode node = serving(TestNode.named("n1"))) {
      List<RaftClient> clients = new ArrayList<>();
      List<CompletableFuture<byte[]>> responses = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        RaftClient client = builder(node).insecure().open();
        clients.add(client);
        for (int n = 0; n < 500; n++) {
          responses.add(client.withTimeout(LONG).propose(new byte[1000]));
        }
      }
      responses.forEach(response -> assertThat(response.join()).hasSize(1000));
      clients.forEach(RaftClient::close);
    }
  }
}

package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.transport.netty.Authorizer.Action;
import io.balsa.raft.transport.netty.certificates.Authority;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.tls.AccessRules;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.Test;

/** Authentication by certificate, and authorization (SE-02, SE-04, TR-09). */
class TlsPeersTest {
  private static final Authority AUTHORITY = SecureNodes.AUTHORITY;

  private static Welcome answer(TestNode host, String certificate, Hello hello) throws IOException {
    try (RawConnection caller = SecureNodes.connect(host, certificate)) {
      caller.send(hello);
      Welcome answer = caller.answer();
      assertThat(answer.isRefusal()).isTrue();
      assertThat(caller.bytesUntilTheEnd()).isZero();
      return answer;
    }
  }

  private static Welcome answer(TestNode host, String certificate) throws IOException {
    return answer(host, certificate, BadInput.hello("n2", host.id().value()));
  }

  @Test
  void connectsNodesWithValidCertificates() throws IOException {
    try (TestNode n1 = SecureNodes.named("n1");
        TestNode n2 = SecureNodes.named("n2")) {
      TestNode.connect(n1, n2);
      // A busy machine may lose a connection and the packets in its queue.
      TestNode.until(
          () -> n1.send(n2.id(), TestNode.entries(7, 50, 2_000)) && !n2.inbox.packets.isEmpty());
      assertThat(TestNode.round(n2.inbox.next().packet())).isEqualTo(7);
    }
  }

  @Test
  void se02_refusesNodeIdOtherThanInCertificate() throws IOException {
    try (TestNode host = SecureNodes.named("n1")) {
      Welcome answer = answer(host, KeyDirectory.node("n3"));
      assertThat(answer.refusal()).isEqualTo(Refusal.CERTIFICATE);
      assertThat(answer.reason()).contains("raft://orders/node/n2", "raft://orders/node/n3");
      assertThat(answer.node()).isNull();
      assertThat(host.inbox.connections).isEmpty();
    }
  }

  @Test
  void se02_refusesClientCertificateOfAPeer() throws IOException {
    try (TestNode host = SecureNodes.named("n1")) {
      Welcome answer = answer(host, KeyDirectory.client("n2"));
      assertThat(answer.refusal()).isEqualTo(Refusal.CERTIFICATE);
      assertThat(answer.reason()).contains("raft://orders/node/n2", "raft://orders/client/n2");
    }
  }

  @Test
  void se02_refusesCertificateOfAnotherCluster() throws IOException {
    try (TestNode host = SecureNodes.named("n1")) {
      Welcome answer = answer(host, "raft://bills/node/n2");
      assertThat(answer.refusal()).isEqualTo(Refusal.CERTIFICATE);
      assertThat(answer.reason()).contains("raft://orders/node/n2", "raft://bills/node/n2");
    }
  }

  @Test
  void se02_refusesCertificateWithoutIdentity() throws IOException {
    try (TestNode host = SecureNodes.named("n1")) {
      assertThat(answer(host, "https://n2").reason()).contains("does not identify a node");
      assertThat(answer(host, "raft://orders/node/").reason())
          .contains("does not identify", "raft://orders/node/");
    }
  }

  /** SE-02, TR-15: the connecting node reveals nothing, not even its id. */
  @Test
  void se02_sendsNothingToANodeWithAnotherCertificate() throws IOException {
    for (String liar : new String[] {KeyDirectory.node("n3"), KeyDirectory.client("n2")}) {
      try (TestNode n1 = SecureNodes.named("n1");
          ServerSocket server = serverWith(liar)) {
        String address = "127.0.0.1:" + server.getLocalPort();
        n1.transport.setPeers(List.of(new Member(new NodeId("n2"), address)));
        try (Socket caller = server.accept()) {
          caller.setSoTimeout(20_000);
          assertThat(caller.getInputStream().read()).isEqualTo(-1);
        }
      }
    }
  }

  private static ServerSocket serverWith(String uri) throws IOException {
    SSLServerSocket server =
        (SSLServerSocket)
            SecureNodes.context(KeyDirectory.of(AUTHORITY, uri))
                .getServerSocketFactory()
                .createServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
    server.setEnabledProtocols(new String[] {"TLSv1.3"});
    server.setNeedClientAuth(true);
    return server;
  }

  @Test
  void tr09_neverFallsBackToPlainTcp() throws IOException {
    try (TestNode secure = SecureNodes.named("n1");
        TestNode insecure = TestNode.named("n2");
        FaultyLink there = FaultyLink.to(insecure);
        FaultyLink back = FaultyLink.to(secure)) {
      secure.transport.setPeers(List.of(new Member(insecure.id(), there.address())));
      insecure.transport.setPeers(List.of(new Member(secure.id(), back.address())));
      there.awaitConnections(6);
      back.awaitConnections(6);
      assertThat(secure.send(insecure.id(), TestNode.heartbeat(1))).isFalse();
      assertThat(insecure.send(secure.id(), TestNode.heartbeat(1))).isFalse();
      assertThat(secure.inbox.connections).isEmpty();
      assertThat(insecure.inbox.connections).isEmpty();
    }
  }

  private static void assertRefused(KeyDirectory keys, String... protocols) throws IOException {
    try (TestNode host = SecureNodes.named("n1");
        RawConnection caller = SecureNodes.connect(host, keys, protocols)) {
      try {
        caller.send(BadInput.hello("n2", "n1"));
      } catch (IOException expected) {
        assertThat(host.inbox.connections).isEmpty();
        return;
      }
      assertThat(caller.bytesUntilTheEnd()).isZero();
      assertThat(host.inbox.connections).isEmpty();
    }
  }

  @Test
  void tr09_refusesMissingAndUntrustedCertificates() throws IOException {
    String n2 = KeyDirectory.node("n2");
    Authority unknown = new Authority("the cluster's authority");
    assertRefused(KeyDirectory.of(AUTHORITY, unknown.issue(n2)), "TLSv1.3");
    KeyDirectory none = KeyDirectory.of(AUTHORITY, n2);
    java.nio.file.Files.delete(none.file("own.pem"));
    assertRefused(none, "TLSv1.3");
  }

  @Test
  void tr09_refusesExpiredAndFutureCertificates() throws IOException {
    Duration hour = Duration.ofHours(1);
    Instant over = Instant.now().minus(hour);
    Instant soon = Instant.now().plus(hour);
    String n2 = KeyDirectory.node("n2");
    assertRefused(
        KeyDirectory.of(AUTHORITY, AUTHORITY.issue(over.minus(hour), over, n2)), "TLSv1.3");
    assertRefused(
        KeyDirectory.of(AUTHORITY, AUTHORITY.issue(soon, soon.plus(hour), n2)), "TLSv1.3");
  }

  @Test
  void tr09_refusesOlderVersionsOfTls() throws IOException {
    KeyDirectory keys = KeyDirectory.of(AUTHORITY, KeyDirectory.node("n2"));
    assertRefused(keys, "TLSv1.2");
    assertRefused(keys, "TLSv1.1");
  }

  // ---- clients

  @Test
  void se02_identifiesClientByItsCertificate() throws Exception {
    Hello hello = Hello.ofClient(Hello.CLIENT);
    try (TestNode host = SecureNodes.named("n1")) {
      host.inbox.service =
          (client, group, request, reply) ->
              reply.accept(new ClientResponse.Failed(Failure.BUSY, client));
      for (String name : List.of(KeyDirectory.client("shop"), KeyDirectory.node("n2"))) {
        try (RawConnection caller = SecureNodes.connect(host, name)) {
          assertThat(caller.send(hello).answer().isRefusal()).isFalse();
          assertThat(caller.ask("g", new ClientRequest.GetClusterStatus()))
              .isEqualTo(new ClientResponse.Failed(Failure.BUSY, name));
        }
      }
      assertThat(answer(host, "raft://bills/client/shop", hello).refusal())
          .isEqualTo(Refusal.CERTIFICATE);
    }
  }

  // ---- authorization

  /** Otherwise, the peer could send packets on the connections that this node opens. */
  @Test
  void se04_doesNotConnectToRefusedPeer() throws IOException {
    try (TestNode host = hostWith((principal, action, group) -> action != Authorizer.Action.PEER);
        TestNode n2 = SecureNodes.named("n2")) {
      host.transport.setPeers(List.of(n2.member()));
      TestNode.until(() ->
          n2.send(host.id(), TestNode.heartbeat(1))
              || host.transport.unreachablePeers().stream()
                  .anyMatch(peer -> peer.reason().contains("Authorizer")));
      assertThat(n2.send(host.id(), TestNode.heartbeat(1))).isFalse();
    }
  }

  private static TestNode hostWith(Authorizer authorizer) throws IOException {
    KeyDirectory keys = KeyDirectory.of(AUTHORITY, KeyDirectory.node("n1"));
    Tls tls = keys.settings().authorizer(authorizer).build();
    return SecureNodes.at("n1", tls, new LogLines().logger());
  }

  @Test
  void se04_refusesPeerThatTheAuthorizerDenies() throws IOException {
    BlockingQueue<String> asked = new LinkedBlockingQueue<>();
    Authorizer nobody =
        (who, action, group) -> {
          asked.add(who + " " + action + " " + group);
          return false;
        };
    try (TestNode host = hostWith(nobody)) {
      Welcome answer = answer(host, KeyDirectory.node("n2"));
      assertThat(answer.refusal()).isEqualTo(Refusal.NOT_PERMITTED);
      assertThat(answer.reason()).contains("raft://orders/node/n2");
      assertThat(asked).containsExactly("raft://orders/node/n2 PEER main");
      assertThat(host.inbox.connections).isEmpty();
    }
  }

  @Test
  void se04_warnsOfMemberThatTheAuthorizerDenies() throws IOException {
    try (TestNode host = hostWith((who, action, group) -> false)) {
      host.transport.setPeers(List.of(new Member(new NodeId("n2"), "127.0.0.1:1")));
      TestNode.until(() -> host.conditions().contains(Condition.AUTHORIZER));
    }
  }

  @Test
  void se04_exceptionInAuthorizerDeniesAccess() throws IOException {
    Authorizer failing =
        (who, action, group) -> {
          throw new IllegalStateException("on purpose");
        };
    try (TestNode host = hostWith(failing)) {
      assertThat(answer(host, KeyDirectory.node("n2")).refusal()).isEqualTo(Refusal.NOT_PERMITTED);
    }
  }

  @Test
  void se04_administratorsMayDoAllThatClientsCan() {
    Authorizer rules = Authorizer.administrators("ops");
    for (Action action : Action.values()) {
      Principal ops = new Principal.Client("orders", "ops");
      Principal shop = new Principal.Client("orders", "shop");
      assertThat(rules.permits(ops, action, "g")).isEqualTo(action != Action.PEER);
      assertThat(rules.permits(shop, action, "g"))
          .isEqualTo(Authorizer.DEFAULT.permits(shop, action, "g"));
    }
  }

  @Test
  void se04_defaultRulesAllowNoAdministration() {
    Principal node = new Principal.Node("orders", new NodeId("n1"));
    Principal client = new Principal.Client("orders", "shop");
    Principal anonymous = new Principal.Anonymous();
    Authorizer insecure = AccessRules.NONE.authorizer();
    for (Action action : Action.values()) {
      boolean isUse = action == Action.CLIENT_READ || action == Action.CLIENT_WRITE;
      boolean isPeer = action == Action.PEER;
      assertThat(Authorizer.DEFAULT.permits(node, action, "g")).isEqualTo(isPeer || isUse);
      assertThat(Authorizer.DEFAULT.permits(client, action, "g")).isEqualTo(isUse);
      assertThat(Authorizer.DEFAULT.permits(anonymous, action, "g")).isFalse();
      assertThat(insecure.permits(anonymous, action, "g")).isTrue();
    }
  }

  @Test
  void exceptionOfTheAuthorizerIsACondition() throws IOException {
    Authorizer broken =
        (who, action, group) -> {
          throw new IllegalStateException("on purpose");
        };
    KeyDirectory keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.client("shop"));
    try (TestNode host = hostWith(broken);
        RawConnection client = SecureNodes.connect(host, keys, "TLSv1.3")) {
      client.send(Hello.ofClient(Hello.CLIENT));
      client.answer();
      ClientResponse response = client.ask(TestNode.GROUP, new ClientRequest.GetClusterStatus());
      assertThat(((ClientResponse.Failed) response).failure()).isEqualTo(Failure.REFUSED);
      assertThat(host.conditions()).containsExactly(Condition.AUTHORIZER);
    }
  }
}

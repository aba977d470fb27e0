package io.balsa.raft.transport.netty;

import static io.balsa.raft.transport.netty.Authorizer.Action.ADMIN;
import static io.balsa.raft.transport.netty.Authorizer.Action.CLIENT_READ;
import static io.balsa.raft.transport.netty.Authorizer.Action.CLIENT_WRITE;
import static io.balsa.raft.transport.netty.Authorizer.Action.MEMBERSHIP;
import static io.balsa.raft.transport.netty.Authorizer.Action.MONITOR;
import static io.balsa.raft.transport.netty.Authorizer.Action.PEER;
import static io.balsa.raft.transport.netty.Authorizer.Action.SNAPSHOT;
import static io.balsa.raft.transport.netty.Authorizer.Action.TRANSFER;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.AdminOperation;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.SessionKey;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.transport.netty.Authorizer.Action;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.records.RandomRecords;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** SE-04: each identity tries each action in each group. */
class PermissionsTest {
  private static final SessionKey SESSION = new SessionKey(1, 1);

  private static final String MAIN = TestNode.GROUP;
  private static final String OTHER = "other";

  private static final String READER = KeyDirectory.client("reader");
  private static final String WRITER = KeyDirectory.client("writer");
  private static final String OPERATOR = KeyDirectory.client("operator");
  private static final String NAMESAKE = KeyDirectory.client("n2");
  private static final String NODE = KeyDirectory.node("n2");

  private record Caller(String identity, String group) {}

  /** The permissions. All other combinations are refused. */
  private static final Map<Caller, Set<Action>> TABLE =
      Map.ofEntries(
          row(READER, MAIN, CLIENT_READ, MONITOR),
          row(WRITER, MAIN, CLIENT_WRITE),
          row(WRITER, OTHER, CLIENT_READ, SNAPSHOT, ADMIN),
          row(OPERATOR, MAIN, CLIENT_READ, ADMIN),
          row(OPERATOR, OTHER, CLIENT_WRITE, MEMBERSHIP),
          row(NAMESAKE, MAIN, SNAPSHOT, MEMBERSHIP, TRANSFER, ADMIN),
          row(NODE, MAIN, PEER),
          row(NODE, OTHER, CLIENT_READ, CLIENT_WRITE, TRANSFER));

  private static final Map<String, KeyDirectory> KEYS =
      Stream.of(READER, WRITER, OPERATOR, NAMESAKE, NODE)
          .collect(
              Collectors.toMap(uri -> uri, uri -> KeyDirectory.of(SecureNodes.AUTHORITY, uri)));

  /** All requests, with the permission that they need; null for reading or writing. */
  private static final Map<ClientRequest, Action> REQUESTS = new LinkedHashMap<>();

  static {
    REQUESTS.put(new ClientRequest.GetClusterStatus(), null);
    REQUESTS.put(new ClientRequest.Read(new byte[1]), CLIENT_READ);
    REQUESTS.put(new ClientRequest.OpenSession(1000, 1), CLIENT_WRITE);
    REQUESTS.put(new ClientRequest.KeepAlive(SESSION, 1), CLIENT_WRITE);
    REQUESTS.put(new ClientRequest.CloseSession(SESSION), CLIENT_WRITE);
    REQUESTS.put(new ClientRequest.Propose(SESSION, 1, 1, new byte[1]), CLIENT_WRITE);
    REQUESTS.put(new ClientRequest.GetNodeStatus(), MONITOR);
    REQUESTS.put(new ClientRequest.Events(), MONITOR);
    REQUESTS.put(new ClientRequest.Metrics(), MONITOR);
    REQUESTS.put(new ClientRequest.Groups(), MONITOR);
    REQUESTS.put(new ClientRequest.DeleteGroup(false), ADMIN);
    REQUESTS.put(new ClientRequest.DiscardReplica(), ADMIN);
    REQUESTS.put(new ClientRequest.LimitSnapshots(1), ADMIN);
    REQUESTS.put(new ClientRequest.EndSessions("shop"), ADMIN);
    REQUESTS.put(new ClientRequest.Command(new byte[1]), ADMIN);
    REQUESTS.put(new ClientRequest.Execute(new AdminOperation.SetVersion(1, false)), ADMIN);
    Configuration members = Configuration.of(List.of(Member.parse("n1=h:1")));
    REQUESTS.put(
        new ClientRequest.Execute(new AdminOperation.ChangeConfiguration(1, members)), MEMBERSHIP);
    REQUESTS.put(new ClientRequest.Execute(new AdminOperation.TransferLeadership(null)), TRANSFER);
    REQUESTS.put(new ClientRequest.TakeSnapshot(), SNAPSHOT);
    REQUESTS.put(
        new ClientRequest.ReadSnapshot(new Packet.SnapshotRequest(new UUID(1, 2), 0)), SNAPSHOT);
  }

  private static Map.Entry<Caller, Set<Action>> row(String identity, String group, Action... all) {
    return Map.entry(new Caller(identity, group), Set.of(all));
  }

  private static boolean permits(Caller caller, Action action) {
    return TABLE.getOrDefault(caller, Set.of()).contains(action);
  }

  private static boolean mayUse(Caller caller) {
    return permits(caller, CLIENT_READ) || permits(caller, CLIENT_WRITE);
  }

  private static TestNode node(Authorizer rules) throws IOException {
    KeyDirectory keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1"));
    return SecureNodes.at("n1", keys.settings().authorizer(rules).build(), new LogLines().logger());
  }

  private static RawConnection connect(TestNode node, String identity) throws IOException {
    RawConnection client = SecureNodes.connect(node, KEYS.get(identity), "TLSv1.3");
    assertThat(client.send(Hello.ofClient(Hello.CLIENT)).answer().refusal())
        .isEqualTo(Refusal.NONE);
    return client;
  }

  /** The receivers of the test serve no clients, so UNAVAILABLE means that a request has passed. */
  private static Failure failure(RawConnection client, String group, ClientRequest request)
      throws IOException {
    return ((ClientResponse.Failed) client.ask(group, request)).failure();
  }

  /** All connections stay open and take turns, so each request meets the decisions for others. */
  @Test
  void se04_eachRequestNeedsThePermissionOfItsIdentityInItsGroup() throws IOException {
    Map<String, RawConnection> clients = new HashMap<>();
    try (TestNode node =
        node((who, action, group) -> permits(new Caller(who.toString(), group), action))) {
      for (String identity : KEYS.keySet()) {
        clients.put(identity, connect(node, identity));
      }
      for (String group : List.of(MAIN, OTHER, MAIN, OTHER)) {
        for (ClientRequest request : REQUESTS.keySet()) {
          for (String identity : clients.keySet()) {
            Caller caller =
                new Caller(identity, request instanceof ClientRequest.Groups ? MAIN : group);
            Action action = REQUESTS.get(request);
            boolean passes = action == null ? mayUse(caller) : permits(caller, action);
            assertThat(failure(clients.get(identity), group, request))
                .as("%s of %s in %s", request, identity, group)
                .isEqualTo(passes ? Failure.UNAVAILABLE : Failure.REFUSED);
          }
        }
      }
    } finally {
      clients.values().forEach(RawConnection::close);
    }
  }

  @Tag("slow")
  @Test
  void se04_clientWithoutAPermittedRequestLosesItsPlace() throws IOException {
    KeyDirectory keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1"));
    Tls tls = keys.settings().authorizer((who, action, group) -> group.equals(MAIN)).build();
    TransportLimits limits = SecureNodes.limits(Duration.ofSeconds(4), Duration.ofHours(1));
    ClientRequest status = new ClientRequest.GetClusterStatus();
    try (TestNode node = TestNode.with("n1", limits, Security.tls(tls, new LogLines().logger()));
        RawConnection permitted = connect(node, READER)) {
      assertThat(failure(permitted, MAIN, status)).isEqualTo(Failure.UNAVAILABLE);
      try (RawConnection refused = connect(node, READER)) {
        assertThat(failure(refused, OTHER, status)).isEqualTo(Failure.REFUSED);
        refused.bytesUntilTheEnd();
      }
      assertThat(failure(permitted, MAIN, status)).isEqualTo(Failure.UNAVAILABLE);
      assertThat(node.transport.usage().clients()).isOne();
    }
  }

  @Test
  void se04_openConnectionGetsNothingAfterTheLossOfAllPermissions() throws IOException {
    AtomicBoolean isPermitted = new AtomicBoolean(true);
    try (TestNode node = node((who, action, group) -> isPermitted.get());
        RawConnection client = connect(node, READER)) {
      isPermitted.set(false);
      TestNode.until(() -> isRefused(client, new ClientRequest.Read(new byte[1])));
      assertThat(REQUESTS.keySet()).allMatch(request -> isRefused(client, request));
    }
  }

  private static boolean isRefused(RawConnection client, ClientRequest request) {
    try {
      return failure(client, MAIN, request) == Failure.REFUSED;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The future of the decision would swallow the error, and the client would wait for ever. */
  @Test
  void errorAfterADecisionEndsTheTransport() throws IOException {
    try (TestNode node = node(Authorizer.DEFAULT);
        RawConnection client = connect(node, READER)) {
      node.inbox.service =
          (name, group, request, reply) -> {
            throw new OutOfMemoryError("test");
          };
      client
          .send(RawConnection.request(1, MAIN, new ClientRequest.GetClusterStatus()))
          .bytesUntilTheEnd();
      assertThat(node.inbox.stopped.join()).contains("OutOfMemoryError");
    }
  }

  @Test
  void refusesRequestOfLaterRelease() throws IOException {
    try (TestNode node = node(Authorizer.DEFAULT);
        RawConnection client = SecureNodes.connect(node, KeyDirectory.client("shop"))) {
      client.send(Hello.ofClient(Hello.CLIENT));
      assertThat(client.answer().refusal()).isEqualTo(Refusal.NONE);
      for (String unknown : new String[] {"fa0700", "4a05" + "0a03" + "fa0700"}) {
        byte[] request =
            HexFormat.of()
                .parseHex("0801" + "12%02x".formatted(unknown.length() / 2) + unknown + "220167");
        client.send(RawConnection.framed(request));
        ClientResponse.Failed response = (ClientResponse.Failed) client.response().response();
        assertThat(response.failure()).isEqualTo(Failure.REFUSED);
        assertThat(response.reason()).contains("later release: upgrade the node");
      }
    }
  }

  /** A new kind of request needs an entry in the table. */
  @Test
  void se04_tableHasAllRequests() {
    assertThat(
            Stream.of(ClientRequest.class, AdminOperation.class)
                .flatMap(RandomRecords::records)
                .map(Class::getName))
        .filteredOn(name -> !name.equals(ClientRequest.Execute.class.getName()))
        .containsExactlyInAnyOrderElementsOf(
            REQUESTS.keySet().stream().map(PermissionsTest::name).toList());
  }

  private static String name(ClientRequest request) {
    Object named = request instanceof ClientRequest.Execute e ? e.operation() : request;
    return named.getClass().getName();
  }
}

package io.balsa.raft.transport.netty;

import static io.balsa.raft.transport.netty.Authorizer.Action.ADMIN;
import static io.balsa.raft.transport.netty.Authorizer.Action.CLIENT_READ;
import static io.balsa.raft.transport.netty.Authorizer.Action.CLIENT_WRITE;
import static io.balsa.raft.transport.netty.Authorizer.Action.MEMBERSHIP;
import static io.balsa.raft.transport.netty.Authorizer.Action.PEER;
import static io.balsa.raft.transport.netty.Authorizer.Action.SNAPSHOT;
import static io.balsa.raft.transport.netty.Authorizer.Action.TRANSFER;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.Operation;
import io.balsa.raft.model.SessionKey;
import io.balsa.raft.spi.ClientRequest;
import io.balsa.raft.spi.ClientResponse;
import io.balsa.raft.spi.Failure;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.transport.netty.Authorizer.Action;
import io.balsa.raft.transport.netty.codec.ClientFrame;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** SE-04: each identity tries each action in each group. */
class PermissionsTest {
  private static final SessionKey SESSION = new SessionKey(1, 1);

  private static final String MAIN = TestNode.GROUP;
  private static final String OTHER = "other";
  private static final String FAILED = "failed";
  private static final String MISSING = "missing";
  private static final List<String> GROUPS = List.of(MAIN, OTHER, FAILED, MISSING);
  private static final String FAILURE = "cannot book account 4711";

  private static final String READER = KeyDirectory.client("reader");
  private static final String WRITER = KeyDirectory.client("writer");
  private static final String OPERATOR = KeyDirectory.client("operator");
  private static final String NAMESAKE = KeyDirectory.client("n2");
  private static final String NODE = KeyDirectory.node("n2");

  private record Caller(String identity, String group) {}

  /** The permissions. All other combinations are refused. */
  private static final Map<Caller, Set<Action>> TABLE =
      Map.ofEntries(
          row(READER, MAIN, CLIENT_READ),
          row(WRITER, MAIN, CLIENT_WRITE),
          row(WRITER, OTHER, CLIENT_READ, SNAPSHOT),
          row(WRITER, MISSING, CLIENT_WRITE),
          row(OPERATOR, MAIN, CLIENT_READ, ADMIN),
          row(OPERATOR, OTHER, CLIENT_WRITE, MEMBERSHIP),
          row(OPERATOR, FAILED, CLIENT_READ),
          row(NAMESAKE, MAIN, SNAPSHOT, MEMBERSHIP, TRANSFER, ADMIN),
          row(NODE, MAIN, PEER),
          row(NODE, OTHER, CLIENT_READ, CLIENT_WRITE, TRANSFER),
          row(NODE, MISSING, PEER));

  private static final Map<String, KeyDirectory> KEYS =
      Stream.of(READER, WRITER, OPERATOR, NAMESAKE, NODE)
          .collect(
              Collectors.toMap(uri -> uri, uri -> KeyDirectory.of(SecureNodes.AUTHORITY, uri)));

  /** All requests, with the permission that they need; null for that of a connection. */
  private static final Map<ClientRequest, Action> REQUESTS = new LinkedHashMap<>();

  static {
    REQUESTS.put(new ClientRequest.Status(), null);
    REQUESTS.put(new ClientRequest.Read(new byte[1]), CLIENT_READ);
    REQUESTS.put(new ClientRequest.OpenSession(1000, 1), CLIENT_WRITE);
    REQUESTS.put(new ClientRequest.KeepAlive(SESSION, 1), CLIENT_WRITE);
    REQUESTS.put(new ClientRequest.CloseSession(SESSION), CLIENT_WRITE);
    REQUESTS.put(new ClientRequest.Propose(SESSION, 1, 1, new byte[1]), CLIENT_WRITE);
    REQUESTS.put(new ClientRequest.Report(), ADMIN);
    REQUESTS.put(new ClientRequest.Events(), ADMIN);
    REQUESTS.put(new ClientRequest.Metrics(), ADMIN);
    REQUESTS.put(new ClientRequest.Groups(), ADMIN);
    REQUESTS.put(new ClientRequest.LimitSnapshots(1), ADMIN);
    REQUESTS.put(new ClientRequest.EndSessions("shop"), ADMIN);
    REQUESTS.put(new ClientRequest.Command(new byte[1]), ADMIN);
    REQUESTS.put(new ClientRequest.Execute(new Operation.SetVersion(1, false)), ADMIN);
    Configuration members = Configuration.of(List.of(Member.parse("n1=h:1")));
    REQUESTS.put(
        new ClientRequest.Execute(new Operation.ChangeConfiguration(1, members)), MEMBERSHIP);
    REQUESTS.put(new ClientRequest.Execute(new Operation.TransferLeadership(null)), TRANSFER);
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

  private static boolean mayConnect(Caller caller) {
    return permits(caller, CLIENT_READ) || permits(caller, CLIENT_WRITE);
  }

  private static TestNode node(Authorizer rules) throws IOException {
    KeyDirectory keys = KeyDirectory.of(SecureNodes.AUTHORITY, KeyDirectory.node("n1"));
    return SecureNodes.at("n1", keys.settings().authorizer(rules).build(), new LogLines().logger());
  }

  /** Returns a node with two running groups and a failed one. */
  private static TestNode nodeWithTable() throws IOException {
    TestNode node =
        node((who, action, group) -> permits(new Caller(who.toString(), group), action));
    node.transport.join(OTHER, node.identity, node.address(), true, new RecordingReceiver());
    node.transport
        .join(FAILED, node.identity, node.address(), true, new RecordingReceiver())
        .close(FAILURE);
    return node;
  }

  private static RawConnection greet(TestNode node, String identity, Hello hello)
      throws IOException {
    return SecureNodes.connect(node, KEYS.get(identity), "TLSv1.3")
        .say(RawConnection.greeting(hello));
  }

  private static RawConnection connect(TestNode node, Caller caller) throws IOException {
    RawConnection client = greet(node, caller.identity, Hello.ofClient(Hello.CLIENT, caller.group));
    assertThat(client.answer().refusal()).isEqualTo(Refusal.NONE);
    return client;
  }

  private static ClientResponse response(RawConnection client, ClientRequest request)
      throws IOException {
    client.say(ByteBufUtil.getBytes(RecordCodec.toFrame(new ClientFrame.Request(1, request))));
    return response(client);
  }

  private static ClientResponse response(RawConnection client) throws IOException {
    return RecordCodec.read(ClientFrame.Response.class, Unpooled.wrappedBuffer(client.frame()))
        .response();
  }

  /** The receivers of the test serve no clients, so UNAVAILABLE means that a request has passed. */
  private static Failure failure(RawConnection client, ClientRequest request) throws IOException {
    return ((ClientResponse.Failed) response(client, request)).failure();
  }

  @Test
  void se04_onlyPermittedClientsLearnAboutAGroup() throws IOException {
    try (TestNode node = nodeWithTable()) {
      for (String identity : KEYS.keySet()) {
        checkHandshakes(
            node,
            identity,
            group -> Hello.ofClient(Hello.CLIENT, group),
            PermissionsTest::mayConnect);
      }
    }
  }

  @Test
  void se04_onlyPermittedPeersLearnAboutAGroup() throws IOException {
    try (TestNode node = nodeWithTable()) {
      checkHandshakes(
          node,
          NODE,
          group ->
              BadInput.hello(1, Hello.PEER, TestNode.CLUSTER, new UUID(7, 7), "n2", "n1", group),
          caller -> permits(caller, PEER));
    }
  }

  private static void checkHandshakes(
      TestNode node, String identity, Function<String, Hello> hello, Predicate<Caller> isPermitted)
      throws IOException {
    Set<Welcome> refusals = new HashSet<>();
    for (String group : GROUPS) {
      Caller caller = new Caller(identity, group);
      try (RawConnection connection = greet(node, identity, hello.apply(group))) {
        Welcome welcome = connection.answer();
        if (isPermitted.test(caller)) {
          boolean runs = group.equals(MAIN) || group.equals(OTHER);
          assertThat(welcome.refusal())
              .as("%s", caller)
              .isEqualTo(runs ? Refusal.NONE : Refusal.UNKNOWN_GROUP);
          assertThat(welcome.reason().contains(FAILURE)).isEqualTo(group.equals(FAILED));
        } else {
          assertThat(welcome.refusal()).as("%s", caller).isEqualTo(Refusal.NOT_PERMITTED);
          String reason = welcome.reason().replace("group " + group, "");
          refusals.add(Welcome.refused(welcome.sender(), welcome.refusal(), reason));
        }
      }
    }
    assertThat(refusals).as("the same refusal for each kind of group").hasSize(1);
  }

  /** All connections stay open and take turns, so each request meets the decisions for others. */
  @Test
  void se04_eachRequestNeedsThePermissionOfItsIdentityInItsGroup() throws IOException {
    Map<Caller, RawConnection> clients = new HashMap<>();
    try (TestNode node = nodeWithTable()) {
      for (Caller caller : TABLE.keySet()) {
        if (mayConnect(caller) && List.of(MAIN, OTHER).contains(caller.group)) {
          clients.put(caller, connect(node, caller));
        }
      }
      for (String cache : List.of("cold", "warm")) {
        for (Map.Entry<ClientRequest, Action> request : REQUESTS.entrySet()) {
          for (Caller caller : clients.keySet()) {
            boolean passes = request.getValue() == null || permits(caller, request.getValue());
            assertThat(failure(clients.get(caller), request.getKey()))
                .as("%s of %s, %s", request.getKey(), caller, cache)
                .isEqualTo(passes ? Failure.UNAVAILABLE : Failure.REFUSED);
          }
        }
      }
    } finally {
      clients.values().forEach(RawConnection::close);
    }
  }

  @Test
  void se04_openConnectionGetsNothingAfterTheLossOfAllPermissions() throws IOException {
    AtomicBoolean isPermitted = new AtomicBoolean(true);
    try (TestNode node = node((who, action, group) -> isPermitted.get());
        RawConnection client = connect(node, new Caller(READER, MAIN))) {
      isPermitted.set(false);
      TestNode.until(() -> isRefused(client, new ClientRequest.Read(new byte[1])));
      assertThat(REQUESTS.keySet()).allMatch(request -> isRefused(client, request));
    }
  }

  private static boolean isRefused(RawConnection client, ClientRequest request) {
    try {
      return failure(client, request) == Failure.REFUSED;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Otherwise, the node would send keep-alives, but read no further request of the client. */
  @Test
  void errorAfterADecisionClosesTheConnection() throws IOException {
    AtomicBoolean wasAsked = new AtomicBoolean();
    Transport.Receiver failing =
        new RecordingReceiver() {
          @Override
          public void clientRequested(
              String client, ClientRequest request, Consumer<ClientResponse> reply) {
            wasAsked.set(true);
            throw new OutOfMemoryError("test");
          }
        };
    try (TestNode node = node(Authorizer.DEFAULT);
        RawConnection client = SecureNodes.connect(node, KeyDirectory.client("shop"))) {
      Transport.Link link =
          node.transport.join("failing", node.identity, node.address(), true, failing);
      client.say(RawConnection.greeting(Hello.ofClient(Hello.CLIENT, "failing")));
      assertThat(client.answer().refusal()).isEqualTo(Refusal.NONE);
      client.say(
          ByteBufUtil.getBytes(
              RecordCodec.toFrame(
                  new ClientFrame.Request(1, new ClientRequest.Read(new byte[1])))));
      TestNode.until(() -> wasAsked.get() && link.usage().clients() == 0);
    }
  }

  @Test
  void refusesRequestOfLaterRelease() throws IOException {
    try (TestNode node = node(Authorizer.DEFAULT);
        RawConnection client = SecureNodes.connect(node, KeyDirectory.client("shop"))) {
      client.say(RawConnection.greeting(Hello.ofClient(Hello.CLIENT, TestNode.GROUP)));
      assertThat(client.answer().refusal()).isEqualTo(Refusal.NONE);
      for (String unknown : new String[] {"fa0700", "4a05" + "0a03" + "fa0700"}) {
        byte[] request =
            HexFormat.of().parseHex("0801" + "12%02x".formatted(unknown.length() / 2) + unknown);
        client.say(RawConnection.framed(request));
        ClientResponse.Failed response = (ClientResponse.Failed) response(client);
        assertThat(response.failure()).isEqualTo(Failure.REFUSED);
        assertThat(response.reason()).contains("later release: upgrade the node");
      }
    }
  }

  /** A new kind of request needs an entry in the table. */
  @Test
  void se04_tableHasAllRequests() {
    assertThat(
            Stream.of(ClientRequest.class, Operation.class)
                .flatMap(kind -> Arrays.stream(kind.getPermittedSubclasses()))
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

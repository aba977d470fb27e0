package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.ClosedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.RecordingReceiver;
import io.balsa.raft.transport.netty.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients of nodes that misbehave. */
@Tag("slow")
class RaftClientFaultsTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final byte[] COMMAND = {1, 2, 3};

  private final List<AutoCloseable> toClose = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : toClose) {
      one.close();
    }
  }

  /** A node whose responses the test scripts, except those about the leader and the session. */
  private final class FakeNode implements RecordingReceiver.Service {
    final PacketTransport transport;
    final String address;
    final NodeId id;
    final List<ClientRequest> asked = new CopyOnWriteArrayList<>();
    volatile String absentGroup = "";
    volatile Member leader;
    volatile Script script = (request, reply) -> {};

    FakeNode(String name) throws IOException {
      id = new NodeId(name);
      TestNode node = TestNode.named(name);
      toClose.add(node);
      transport = node.transport();
      address = node.address();
      node.inbox.service = this;
      leader = member();
    }

    Member member() {
      return new Member(id, address);
    }

    @Override
    public void serve(
        String client, String group, ClientRequest request, Consumer<ClientResponse> reply) {
      asked.add(request);
      if (group.equals(absentGroup)) {
        reply.accept(new ClientResponse.Failed(Failure.UNAVAILABLE, id + " lacks " + group));
      } else if (request instanceof ClientRequest.GetClusterStatus) {
        reply.accept(status());
      } else if (request instanceof ClientRequest.OpenSession) {
        reply.accept(new ClientResponse.Opened(1));
      } else {
        script.respond(request, reply);
      }
    }

    ClientResponse.Status status() {
      List<Member> members =
          leader == null || leader.id().equals(id) ? List.of(member()) : List.of(member(), leader);
      return new ClientResponse.Status(
          id, leader == null ? null : leader.id(), 1, 1, Configuration.of(members));
    }

    long proposals() {
      return asked.stream().filter(r -> r instanceof ClientRequest.Propose).count();
    }
  }

  private interface Script {
    void respond(ClientRequest request, Consumer<ClientResponse> reply);
  }

  private static void echo(ClientRequest request, Consumer<ClientResponse> reply) {
    reply.accept(
        request instanceof ClientRequest.Propose p
            ? new ClientResponse.Executed(p.sequence(), p.command())
            : new ClientResponse.Value(((ClientRequest.Read) request).query(), 1));
  }

  private RaftClient client(String... addresses) throws IOException {
    RaftClient client = RaftClient.builder(addresses).group(TestNode.GROUP).insecure().open();
    toClose.add(client);
    return client;
  }

  /** Returns an address that accepts connections and never sends anything. */
  private String blackHole() throws IOException {
    ServerSocket socket = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    toClose.add(socket);
    return "127.0.0.1:" + socket.getLocalPort();
  }

  /** Sends reads until one of them fails with a reason. Earlier ones may end before it is known. */
  private static void awaitReason(RaftClient client, String reason) {
    TestNode.until(() -> {
      Throwable failure = failure(client.withTimeout(SHORT).read(COMMAND));
      assertThat(failure).isInstanceOf(NotExecutedException.class);
      return failure.getMessage().contains(reason);
    });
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
  void cl09_skipsNodeThatNeverResponds() throws Exception {
    FakeNode node = new FakeNode("n1");
    node.script = RaftClientFaultsTest::echo;
    RaftClient client = client(blackHole(), node.address);
    assertThat(client.withTimeout(LONG).propose(COMMAND).join()).isEqualTo(COMMAND);
    assertThat(client.withTimeout(LONG).read(COMMAND).join()).isEqualTo(COMMAND);
  }

  @Test
  void cl09_skipsAddressWithUnknownZone() throws Exception {
    FakeNode node = new FakeNode("n1");
    node.script = RaftClientFaultsTest::echo;
    RaftClient client = client("[fe80::1%no-such0]:7000", node.address);
    assertThat(client.withTimeout(LONG).propose(COMMAND)).succeedsWithin(LONG).isEqualTo(COMMAND);
    awaitReason(client("[fe80::1%no-such0]:7000"), "unknown host: no such interface no-such0");
  }

  @Test
  void cl09_failsAtDeadlineWhenNoNodeResponds() throws Exception {
    RaftClient client = client(blackHole(), blackHole());
    assertThat(failure(client.withTimeout(SHORT).propose(COMMAND)))
        .isInstanceOf(NotExecutedException.class);
  }

  @Test
  void cl09_outcomeIsUnknownWhenLeaderNeverResponds() throws Exception {
    FakeNode node = new FakeNode("n1");
    RaftClient client = client(node.address);
    TestNode.until( // the client first has to find the leader
        () ->
            failure(client.withTimeout(SHORT).propose(COMMAND)) instanceof OutcomeUnknownException);
    assertThat(failure(client.withTimeout(SHORT).read(COMMAND)))
        .isInstanceOf(NotExecutedException.class);
  }

  /** The second node may have forwarded the command, or may still do so. */
  @Test
  void cl09_outcomeIsUnknownWhenNodesNameEachOther() throws Exception {
    FakeNode one = new FakeNode("n1");
    FakeNode two = new FakeNode("n2");
    one.leader = two.member();
    two.leader = one.member();
    RaftClient client = client(one.address);
    TestNode.until( // the client first has to find the second node
        () ->
            failure(client.withTimeout(SHORT).propose(COMMAND)) instanceof OutcomeUnknownException);
    two.leader = two.member();
    two.script = RaftClientFaultsTest::echo;
    assertThat(client.withTimeout(LONG).propose(COMMAND).join()).isEqualTo(COMMAND);
  }

  @Test
  void cl01_resendsCommandWithSameSequence() throws Exception {
    FakeNode node = new FakeNode("n1");
    AtomicInteger tries = new AtomicInteger();
    node.script =
        (request, reply) -> {
          if (tries.incrementAndGet() > 2) {
            echo(request, reply);
          } else {
            reply.accept(new ClientResponse.Failed(Failure.UNKNOWN, "test"));
          }
        };
    RaftClient client = client(node.address);
    assertThat(client.withTimeout(LONG).propose(COMMAND).join()).isEqualTo(COMMAND);
    List<ClientRequest.Propose> sent =
        node.asked.stream()
            .filter(r -> r instanceof ClientRequest.Propose)
            .map(r -> (ClientRequest.Propose) r)
            .toList();
    assertThat(sent).hasSize(3);
    assertThat(sent.stream().map(ClientRequest.Propose::sequence)).containsOnly(1L);
  }

  @Test
  void cl05_closeCompletesAllRequests() throws Exception {
    FakeNode node = new FakeNode("n1");
    RaftClient client = client(node.address);
    CompletableFuture<byte[]> proposal = client.withTimeout(LONG).propose(COMMAND);
    CompletableFuture<byte[]> read = client.withTimeout(LONG).read(COMMAND);
    TestNode.until(() -> node.proposals() == 1);
    client.close();
    assertThat(failure(proposal)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(failure(read)).isInstanceOf(ClosedException.class);
    assertThat(failure(client.clusterStatus())).isInstanceOf(ClosedException.class);
  }

  /** A service that waits in callbacks must not lose its session or delay its other requests. */
  @Test
  void callbacksThatNeverReturnDelayNoOtherRequest() throws Exception {
    FakeNode node = new FakeNode("n1");
    // A callback of a complete future would block the thread of this test.
    CompletableFuture<Void> haveCallbacks = new CompletableFuture<>();
    node.script = (request, reply) -> haveCallbacks.thenRun(() -> echo(request, reply));
    RaftClient client = client(node.address).withTimeout(LONG);
    CountDownLatch begun = new CountDownLatch(10);
    CountDownLatch end = new CountDownLatch(1);
    try {
      for (int i = 0; i < 10; i++) {
        client.read(COMMAND).thenRun(begun::countDown).thenRun(() -> awaitUninterruptibly(end));
      }
      haveCallbacks.complete(null);
      begun.await();
      assertThat(client.propose(COMMAND).thenApply(byte[]::clone).join()).isEqualTo(COMMAND);
      node.script = (request, reply) -> {};
      CompletableFuture<byte[]> pending = client.propose(COMMAND);
      client.close();
      assertThat(failure(pending)).isInstanceOf(RaftException.class);
    } finally {
      end.countDown();
    }
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void cl06_matchesResponsesInAnyOrder() throws Exception {
    FakeNode node = new FakeNode("n1");
    List<Runnable> later = new CopyOnWriteArrayList<>();
    node.script = (request, reply) -> later.add(0, () -> echo(request, reply));
    RaftClient client = client(node.address);
    List<CompletableFuture<byte[]>> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      all.add(client.openSession(LONG).join().propose(new byte[] {(byte) i}, LONG));
    }
    TestNode.until(() -> later.size() == 100);
    later.forEach(Runnable::run);
    for (int i = 0; i < 100; i++) {
      assertThat(all.get(i).join()).containsExactly(i);
    }
  }

  @Test
  void reportsBusyLeader() throws Exception {
    FakeNode node = new FakeNode("n1");
    node.script = (request, reply) -> reply.accept(new ClientResponse.Failed(Failure.BUSY, "busy"));
    RaftClient client = client(node.address);
    awaitReason(client, "busy");
  }

  @Test
  void doesNotRetryRefusedRequest() throws Exception {
    FakeNode node = new FakeNode("n1");
    node.script =
        (request, reply) -> reply.accept(new ClientResponse.Failed(Failure.REFUSED, "no such key"));
    RaftClient client = client(node.address);
    assertThat(failure(client.withTimeout(LONG).read(COMMAND)))
        .isInstanceOf(NotExecutedException.class)
        .hasMessage("no such key");
    assertThat(failure(client.withTimeout(LONG).propose(COMMAND)))
        .isInstanceOf(NotExecutedException.class);
    assertThat(node.proposals()).isEqualTo(1);
  }

  @Test
  void returnsStatusWithoutLeader() throws Exception {
    FakeNode node = new FakeNode("n1");
    node.leader = null;
    ClusterStatus status = client(node.address).clusterStatus().join();
    assertThat(status.leader()).isNull();
    assertThat(status.members()).containsExactly(node.member());
  }

  @Test
  void followsLeaderToAnotherNode() throws Exception {
    FakeNode node = new FakeNode("n1");
    node.script = RaftClientFaultsTest::echo;
    RaftClient client = client(node.address, blackHole());
    assertThat(client.withTimeout(LONG).propose(COMMAND).join()).isEqualTo(COMMAND);
    FakeNode next = new FakeNode("n2");
    next.script = RaftClientFaultsTest::echo;
    node.leader = next.member();
    node.script = (request, reply) -> reply.accept(new ClientResponse.NotLeader(node.status()));
    assertThat(client.withTimeout(LONG).propose(COMMAND).join()).isEqualTo(COMMAND);
    assertThat(next.proposals()).isEqualTo(1);
    node.transport.close();
    next.transport.close();
    // The outcome depends on whether the client has noticed the shutdown yet.
    assertThat(failure(client.withTimeout(SHORT).propose(COMMAND)))
        .isInstanceOfAny(NotExecutedException.class, OutcomeUnknownException.class);
    assertThat(failure(client.withTimeout(SHORT).propose(COMMAND)))
        .isInstanceOf(NotExecutedException.class);
  }

  @Test
  void searchesTheOtherHostsForItsGroup() throws Exception {
    FakeNode without = new FakeNode("n1");
    without.absentGroup = TestNode.GROUP;
    FakeNode with = new FakeNode("n2");
    with.script = RaftClientFaultsTest::echo;
    RaftClient client = client(without.address, with.address);
    assertThat(client.withTimeout(LONG).propose(COMMAND).join()).isEqualTo(COMMAND);
  }

  /** The failure of another address must not hide the reason. */
  @Test
  void reportsWhyAHostDoesNotServeTheGroup() throws Exception {
    FakeNode node = new FakeNode("n1");
    node.absentGroup = TestNode.GROUP;
    RaftClient client = client(node.address, "127.0.0.1:1");
    awaitReason(client, "127.0.0.1:1");
    awaitReason(client, "n1 lacks main");
    assertThat(failure(client.withTimeout(SHORT).read(COMMAND)))
        .hasMessageContaining("n1 lacks main");
  }

  @Test
  void groupsShareOneConnection() throws Exception {
    FakeNode node = new FakeNode("n1");
    node.script = RaftClientFaultsTest::echo;
    RaftClient client = client(node.address).withTimeout(LONG);
    List<CompletableFuture<byte[]>> results = new ArrayList<>();
    for (int i = 0; i < 1000; i++) { // together more than the window of the connection
      results.add(client.group("g" + i).propose(new byte[10_000 + i]));
    }
    for (int i = 0; i < 1000; i++) {
      assertThat(results.get(i).join()).hasSize(10_000 + i);
    }
    assertThat(node.transport.usage().clients()).isOne();
  }

  @Test
  void closingTheViewOfAGroupLeavesTheClientOpen() throws Exception {
    RaftClient client = client(new FakeNode("n1").address).withTimeout(LONG);
    RaftClient view = client.group("other");
    view.close();
    view.withTimeout(LONG).close();
    assertThat(client.clusterStatus()).succeedsWithin(LONG);
    client.close();
    assertThat(view.isOpen()).isFalse();
  }

  /** The connection stays open for another group, so the node may still execute the command. */
  @Test
  void outcomeIsUnknownWhenAGroupLeavesASharedConnection() throws Exception {
    FakeNode node = new FakeNode("n1");
    RaftClient client = client(node.address).withTimeout(LONG);
    client.group("stays").clusterStatus().join();
    CompletableFuture<byte[]> proposal = client.propose(COMMAND);
    TestNode.until(() -> node.proposals() == 1);

    node.absentGroup = TestNode.GROUP;
    awaitReason(client, "n1 lacks main");
    assertThat(node.transport.usage().clients()).isOne();
    node.script =
        (request, reply) -> reply.accept(new ClientResponse.Failed(Failure.REFUSED, "no"));
    node.absentGroup = "";

    assertThat(failure(proposal)).isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void closesTheConnectionThatItsLastGroupHasLeft() throws Exception {
    FakeNode follower = new FakeNode("n1");
    FakeNode leader = new FakeNode("n2");
    follower.leader = leader.member();
    leader.script = RaftClientFaultsTest::echo;
    client(follower.address).withTimeout(LONG).read(COMMAND).join();
    TestNode.until(() -> follower.transport.usage().clients() == 0);
  }

  @Test
  void rejectsInvalidSettings() throws Exception {
    assertThatIllegalArgumentException().isThrownBy(() -> RaftClient.builder());
    assertThatIllegalArgumentException().isThrownBy(() -> RaftClient.builder("nowhere"));
    RaftClient.Builder builder = RaftClient.builder("a:1");
    assertThatIllegalStateException().isThrownBy(builder::open);
    assertThatIllegalArgumentException().isThrownBy(() -> builder.requestTimeout(Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.sessionTimeout(Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.bytesInFlight(0));
    RaftClient client = client("127.0.0.1:1");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.propose(new byte[(64 << 20) + 1]))
        .withMessageContaining(Integer.toString((64 << 20) + 1));
  }
}

package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NodeStatus.Condition;
import io.balsa.raft.NodeStatus.Problem;
import io.balsa.raft.model.Entry;
import io.balsa.raft.model.EntryType;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.Message;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.transport.netty.codec.HostPort;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** One node on loopback, with one group joined. */
public final class TestNode implements AutoCloseable {
  public static final String GROUP = "main";
  public static final UUID CLUSTER = new UUID(1, 2);

  /**
   * Small queues, and no timeouts for handshakes and silent connections, so that a busy machine
   * loses no connection.
   */
  public static final TransportLimits LIMITS = limits(Duration.ofHours(1), Duration.ofHours(1));

  /** Short timeouts, for the tests of timeouts. */
  public static final TransportLimits QUICK =
      limits(Duration.ofMillis(1200), Duration.ofMillis(1500));

  public final NettyTransport transport;
  final Identity identity;
  public final RecordingReceiver inbox = new RecordingReceiver();
  public final Transport.Link link;

  private TestNode(NettyTransport transport, Identity identity) {
    this.transport = transport;
    this.identity = identity;
    this.link = transport.join(GROUP, identity, transport.address(), true, inbox);
  }

  private static TransportLimits limits(Duration handshake, Duration silence) {
    return new TransportLimits(
        4 << 20,
        64 << 10,
        2 << 20,
        64L << 20,
        64L << 20,
        8,
        6,
        1000,
        500,
        Duration.ofMillis(1000),
        handshake,
        Duration.ofSeconds(20),
        Duration.ofMillis(200),
        silence,
        Duration.ofHours(1),
        Duration.ofMillis(10),
        Duration.ofMillis(100));
  }

  public static TestNode at(String id, String address) throws IOException {
    return at(new Identity(CLUSTER, new NodeId(id), UUID.randomUUID()), address, LIMITS);
  }

  public static TestNode at(Identity identity, String address, TransportLimits limits)
      throws IOException {
    return at(identity, address, limits, Security.none());
  }

  public static TestNode at(
      Identity identity, String address, TransportLimits limits, Security security)
      throws IOException {
    return new TestNode(bind(address, limits, security), identity);
  }

  public static NettyTransport bind(String address, TransportLimits limits) throws IOException {
    return bind(address, limits, Security.none());
  }

  public static NettyTransport bind(String address, TransportLimits limits, Security security)
      throws IOException {
    return NettyTransport.open(address, limits, security, InetAddress::getAllByName, new Random(7));
  }

  /** Starts a node at any free port. */
  public static TestNode named(String id) throws IOException {
    return at(id, "127.0.0.1:0");
  }

  /** Starts a node with short timeouts. */
  static TestNode quick(String id) throws IOException {
    return at(new Identity(CLUSTER, new NodeId(id), UUID.randomUUID()), "127.0.0.1:0", QUICK);
  }

  public NodeId id() {
    return identity.nodeId();
  }

  public String address() {
    return transport.address();
  }

  public int port() {
    return HostPort.parse(address()).port();
  }

  /** Returns the member with this incarnation only. */
  Member pinned() {
    return member().withIncarnation(identity.incarnation());
  }

  public Member member() {
    return new Member(id(), address());
  }

  /** Makes all nodes peers of each other, and waits until their connections are open. */
  public static void connect(TestNode... nodes) {
    List<Member> members = Arrays.stream(nodes).map(TestNode::member).toList();
    for (TestNode node : nodes) {
      node.link.setPeers(members);
    }
    for (TestNode from : nodes) {
      for (TestNode to : nodes) {
        if (from != to) {
          from.awaitRouteTo(to.id());
        }
      }
    }
  }

  /** Waits until this node has opened its connections, and sends a probe on each lane. */
  void awaitRouteTo(NodeId to) {
    until(
        () ->
            link.usage().queuedBytes().containsKey(to)
                && link.unreachablePeers().stream().noneMatch(peer -> peer.id().equals(to)));
    until(() -> link.send(to, heartbeat(RecordingReceiver.PROBE)));
    until(() -> link.send(to, proposal(RecordingReceiver.PROBE, 0)));
  }

  public static Packet heartbeat(long round) {
    return new Packet.Raft(
        new Message.AppendEntries(1, round, LogPosition.ZERO, 0, List.of(), false));
  }

  public static Packet proposal(long id, int bytes) {
    return new Packet.Proposals(
        List.of(new Packet.Proposal(id, EntryType.COMMAND, new byte[bytes])));
  }

  static Packet entries(long round, int count, int bytes) {
    Entry[] entries = new Entry[count];
    for (int i = 0; i < count; i++) {
      entries[i] = new Entry(1, i + 1, EntryType.COMMAND, new byte[bytes]);
    }
    return new Packet.Raft(
        new Message.AppendEntries(1, round, LogPosition.ZERO, 0, Arrays.asList(entries), false));
  }

  static long round(Packet packet) {
    return ((Message.AppendEntries) ((Packet.Raft) packet).message()).round();
  }

  /** Runs a task on a separate thread. The common pool of a small machine may have only one. */
  public static CompletableFuture<Void> inThread(Runnable task) {
    return CompletableFuture.runAsync(task, work -> new Thread(work, "test").start());
  }

  /** Waits for a condition. */
  public static void until(BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - start).as("waited too long").isLessThan(120_000_000_000L);
      LockSupport.parkNanos(1_000_000);
    }
  }

  void stop() {
    transport.close();
  }

  @Override
  public void close() {
    stop();
  }

  public List<Condition> conditions() {
    return link.problems().stream().map(Problem::condition).toList();
  }
}

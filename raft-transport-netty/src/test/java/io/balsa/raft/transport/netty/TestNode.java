package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.HostPort;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.Security;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** One node on loopback, which serves one group. */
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

  private static final AtomicLong PROCESSES = new AtomicLong();

  final TcpTransport transport;
  public final ProcessId process;
  public final RecordingReceiver inbox = new RecordingReceiver();

  TestNode(String id, TcpTransport transport) {
    this.transport = transport;
    process = new ProcessId(new NodeId(id), PROCESSES.incrementAndGet());
    transport.start(process, GROUP, inbox);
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
    return new TestNode(id, bind(address, LIMITS, Security.none()));
  }

  public static TestNode with(String id, TransportLimits limits, Security security)
      throws IOException {
    return new TestNode(id, bind("127.0.0.1:0", limits, security));
  }

  static TcpTransport bind(String address, TransportLimits limits, Security security)
      throws IOException {
    return TcpTransport.open(address, limits, security, InetAddress::getAllByName);
  }

  /** Starts a node at any free port. */
  public static TestNode named(String id) throws IOException {
    return at(id, "127.0.0.1:0");
  }

  /** Starts a node with short timeouts. */
  public static TestNode quick(String id) throws IOException {
    return with(id, QUICK, Security.none());
  }

  public NodeId id() {
    return process.node();
  }

  public String address() {
    return transport.address();
  }

  public PacketTransport transport() {
    return transport;
  }

  public int port() {
    return HostPort.parse(address()).port();
  }

  public Member member() {
    return new Member(id(), address());
  }

  /** Makes all nodes peers of each other, and waits until their connections are open. */
  public static void connect(TestNode... nodes) {
    List<Member> members = Arrays.stream(nodes).map(TestNode::member).toList();
    for (TestNode node : nodes) {
      node.transport.setPeers(members);
      // Until its thread has taken the peers, the transport reports none of them as unreachable.
      assertThat(node.transport.reactor.call(() -> {}, Duration.ofMinutes(2))).isTrue();
    }
    for (TestNode from : nodes) {
      for (TestNode to : nodes) {
        if (from != to) {
          from.awaitRouteTo(to.id());
          from.awaitInbound(to);
        }
      }
    }
  }

  /** Waits until this node has opened its connections. */
  void awaitRouteTo(NodeId to) {
    until(() ->
        transport.usage().queuedBytes().containsKey(to)
            && transport.unreachablePeers().stream().noneMatch(peer -> peer.id().equals(to))
            && inbox.latest(to) != null);
  }

  /** Waits until this node accepts the packets of another one. */
  void awaitInbound(TestNode from) {
    until(() -> inbox.connected.contains(from.process));
  }

  /** Sends a packet to the latest connected process of a node. */
  public boolean send(NodeId to, Packet packet) {
    ProcessId latest = inbox.latest(to);
    return latest != null && transport.send(latest, 0, packet);
  }

  public static Packet heartbeat(long round) {
    return new Packet.Raft(
        new Message.AppendEntries(1, round, LogPosition.ZERO, 0, List.of(), false));
  }

  public static Packet proposal(long id, int bytes) {
    return new Packet.Proposals(
        List.of(new Packet.Proposal(id, EntryType.COMMAND, new byte[bytes], 0)));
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

  public Channel server() {
    return transport.network.server();
  }

  void stop() {
    transport.close();
  }

  @Override
  public void close() {
    stop();
  }

  public List<Condition> conditions() {
    return transport.problems().stream().map(Problem::condition).toList();
  }
}

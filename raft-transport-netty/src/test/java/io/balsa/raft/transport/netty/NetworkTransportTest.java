package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Network;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.codec.FrameSequence;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.records.RandomRecords;
import io.balsa.raft.transport.netty.tls.AccessRules;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The transport on the network of a user. */
class NetworkTransportTest {
  private final Map<String, MemoryNetwork> networks = new ConcurrentHashMap<>();
  private final List<Node> nodes = new ArrayList<>();

  private final class Node {
    final RecordingReceiver inbox = new RecordingReceiver();
    final ProcessId process;
    final Member member;
    final MemoryNetwork network;
    final ReactorTransport transport;

    Node(String id, String authenticatedAs, AccessRules rules, TransportLimits limits)
        throws IOException {
      process = new ProcessId(new NodeId(id), 1);
      member = new Member(process.node(), id + ":1");
      network =
          new MemoryNetwork(
              networks,
              member.address(),
              new Principal.Node("orders", new NodeId(authenticatedAs)));
      transport = ReactorTransport.of(network, rules, limits);
      transport.start(process, "g", inbox);
      nodes.add(this);
    }

    boolean send(Node to, Packet packet) {
      return transport.send(to.process, 0, packet);
    }
  }

  @AfterEach
  void close() {
    for (Node node : nodes) {
      node.transport.close();
      node.transport.close();
      assertThat(node.network.closes).hasValue(1);
    }
  }

  private static TransportLimits limits(Duration retry) {
    TransportLimits d = TransportLimits.DEFAULT;
    Duration hour = Duration.ofHours(1);
    return new TransportLimits(
        d.messageBytes(),
        d.consensusQueueBytes(),
        d.bulkQueueBytes(),
        d.totalQueueBytes(),
        d.clientBytes(),
        d.handshakes(),
        d.handshakesPerAddress(),
        d.connections(),
        d.connectionsPerAddress(),
        hour,
        hour,
        hour,
        hour,
        hour,
        hour,
        retry,
        retry);
  }

  private Node node(String id) throws IOException {
    return new Node(id, id, AccessRules.NONE, limits(Duration.ofMillis(10)));
  }

  private static void connect(Node from, Node to) {
    from.transport.setPeers(List.of(to.member));
    awaitConnection(from, to);
  }

  private static void awaitConnection(Node a, Node b) {
    TestNode.until(
        () -> a.inbox.connected.contains(b.process) && b.inbox.connected.contains(a.process));
  }

  private static long id(Packet packet) {
    return ((Packet.Proposals) packet).proposals().get(0).id();
  }

  @Test
  void deliversTheLargestPacketsInSmallFrames() throws IOException {
    Node a = node("a");
    Node b = node("b");
    connect(a, b);
    byte[] command = new byte[Limits.forHeap(Long.MAX_VALUE).commandBytes()];
    new Random(1).nextBytes(command);
    Packet largest =
        new Packet.Proposals(List.of(new Packet.Proposal(1, EntryType.COMMAND, command, 0)));

    for (int i = 0; i < 3; i++) {
      assertThat(a.send(b, largest)).isTrue();
    }

    for (int i = 0; i < 3; i++) {
      assertThat(RandomRecords.text(b.inbox.next().packet()))
          .isEqualTo(RandomRecords.text(largest));
    }
    assertThat(
            a.network.recordings.stream()
                .flatMap(List::stream)
                .mapToInt(frame -> frame.length)
                .max()
                .orElseThrow())
        .isLessThanOrEqualTo(Network.MAX_FRAME_BYTES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"duplicated", "lost", "reordered", "corrupt", "truncated", "refused"})
  void faultyFrameEndsItsConnection(String fault) throws IOException {
    Node a = node("a");
    Node b = node("b");
    connect(a, b);
    List<byte[]> frames = new ArrayList<>();
    a.network.fault =
        frame -> {
          frames.add(frame);
          return frames.size() == 1
              ? List.of()
              : frames.size() == 2 ? faulty(fault, frames.get(0), frame) : List.of(frame);
        };

    a.send(b, TestNode.proposal(1, 10));
    TestNode.until(() -> a.network.recordings.get(1).size() == 2);
    a.send(b, TestNode.proposal(2, 10));

    assertThat(b.inbox.nextLoss()).isEqualTo(a.process.node());
    assertThat(a.inbox.nextLoss()).isEqualTo(b.process.node());
    awaitConnection(a, b);
    a.send(b, TestNode.proposal(3, 10));
    if (fault.equals("duplicated")) {
      assertThat(id(b.inbox.next().packet())).isEqualTo(1);
    }
    assertThat(id(b.inbox.next().packet())).isEqualTo(3);
  }

  private static List<byte[]> faulty(String fault, byte[] first, byte[] second) {
    byte[] corrupt = first.clone();
    corrupt[corrupt.length - 1] ^= 1;
    return switch (fault) {
      case "duplicated" -> List.of(first, first, second);
      case "lost" -> List.of(second);
      case "reordered" -> List.of(second, first);
      case "corrupt" -> List.of(corrupt, second);
      case "truncated" -> List.of(Arrays.copyOf(first, 3), second);
      default -> throw new IllegalStateException("on purpose");
    };
  }

  /** A retry of gRPC sends all messages of a stream again, on a new stream. */
  @Test
  void replayedConnectionDeliversNothing() throws IOException {
    Node a = node("a");
    Node b = node("b");
    connect(a, b);
    a.send(b, TestNode.proposal(1, 10));
    b.inbox.next();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    Network.Connection replay =
        a.network.connect(
            b.member.address(),
            new Network.Listener() {
              @Override
              public void opened() {}

              @Override
              public void received(byte[] frame) {}

              @Override
              public void closed(Throwable failure) {
                closed.complete(null);
              }
            });

    a.network.recordings.get(1).forEach(replay::send);

    closed.join();
    assertThat(b.inbox.packets).isEmpty();
  }

  @Test
  void limitsTheBytesInANetworkThatDeliversNothing() throws IOException {
    Node a = node("a");
    Node b = node("b");
    connect(a, b);
    AtomicLong buffered = new AtomicLong();
    a.network.fault =
        frame -> {
          buffered.addAndGet(frame.length);
          return List.of();
        };

    TestNode.until(() ->
        !a.send(b, TestNode.proposal(1, 1 << 20)) && buffered.get() > FrameSequence.WINDOW * 0.9);
    a.transport.close(); // sends as much as it may

    assertThat(buffered).hasValueLessThan(FrameSequence.WINDOW + FrameSequence.MAX_BYTES);
  }

  @Test
  void heartbeatsPassDataThatIsStuckInTheNetwork() throws IOException {
    Node a = node("a");
    Node b = node("b");
    connect(a, b);
    List<byte[]> bulkLane = a.network.recordings.get(1);
    a.network.fault = frame -> bulkLane.contains(frame) ? List.of() : List.of(frame);
    TestNode.until(() -> !a.send(b, TestNode.proposal(1, 1 << 20)));

    assertThat(a.send(b, TestNode.heartbeat(7))).isTrue();
    assertThat(TestNode.round(b.inbox.next().packet())).isEqualTo(7);
  }

  @Test
  void refusesTheNodeThatTheNetworkReachesInPlaceOfAnother() throws IOException {
    Node a = node("a");
    Node b = node("b");
    Node other = node("other");
    networks.put(b.member.address(), other.network);

    a.transport.setPeers(List.of(b.member));
    TestNode.until(() -> a.transport.unreachablePeers().toString().contains("node other"));
    assertThat(a.inbox.connections).isEmpty();
    assertThat(other.inbox.connections).isEmpty();
  }

  @Test
  void keepsFewFramesOfAStrangerWhileItsThreadIsBusy() throws IOException {
    Node a = node("a");
    Node b = node("b");
    connect(a, b);
    CompletableFuture<Void> flooded = new CompletableFuture<>();
    b.inbox.onPacket = packet -> flooded.join();
    a.send(b, TestNode.heartbeat(1));
    b.inbox.next();
    Network.Listener inbound =
        b.network.acceptor.apply(
            new Network.Connection() {
              @Override
              public void send(byte[] frame) {}

              @Override
              public void close() {}
            });

    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    byte[] frame = new byte[4000];
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 10_000; i++) {
      inbound.received(frame);
    }
    long copied = threads.getCurrentThreadAllocatedBytes() - before;
    flooded.complete(null);
    assertThat(copied).isLessThan(1 << 20);
  }

  @Test
  void connectsAtOnceToAPeerThatHasJustStarted() throws IOException {
    Node a = new Node("a", "a", AccessRules.NONE, limits(Duration.ofHours(1)));
    a.transport.setPeers(List.of(Member.parse("b=b:1")));
    TestNode.until(() -> a.transport.unreachablePeers().toString().contains("nothing listens"));

    connect(node("b"), a);

    TestNode.until(() -> a.transport.unreachablePeers().isEmpty());
  }

  @Test
  void checksThePrincipalsThatTheNetworkReports() throws IOException {
    AccessRules rules = new AccessRules("orders", Authorizer.DEFAULT);
    TransportLimits limits = limits(Duration.ofMillis(10));
    Node a = new Node("a", "a", rules, limits);
    Node liar = new Node("c", "x", rules, limits);
    connect(new Node("b", "b", rules, limits), a);

    a.transport.setPeers(List.of(liar.member));
    liar.transport.setPeers(List.of(a.member));

    for (Node node : List.of(a, liar)) {
      TestNode.until(() -> node.transport.unreachablePeers().toString().contains("node/x"));
    }
    assertThat(a.inbox.connections).doesNotContain(liar.process);
  }
}

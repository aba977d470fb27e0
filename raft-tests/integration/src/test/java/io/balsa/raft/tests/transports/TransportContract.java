package io.balsa.raft.tests.transports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.Transport;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.transport.netty.records.RandomRecords;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the bundled implementations of {@link PacketTransport}. A transport may drop packets, so
 * the tests send a packet again until it arrives.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
abstract class TransportContract<T extends Transport> {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(60);

  /** More 1 MiB packets than a transport may queue for one peer. */
  private static final int TOO_MANY = 512;

  private final List<TransportEnd> ends = new ArrayList<>();

  /** Opens the transport of one more node, at its own address. */
  abstract T open(NodeId node) throws IOException;

  /** Opens a transport at the address of a closed one. */
  abstract T openAt(NodeId node, String address) throws IOException;

  abstract String address(T transport);

  /** Returns false if the transport calls receivers on the thread of the sender. */
  boolean hasThreads() {
    return true;
  }

  @AfterEach
  void closeAll() throws IOException {
    for (TransportEnd end : ends) {
      end.transport.close();
    }
    ends.forEach(end -> assertThat(end.mistakes).isEmpty());
  }

  private TransportEnd node(String id) throws IOException {
    return start(open(new NodeId(id)), new NodeId(id));
  }

  private TransportEnd start(T transport, NodeId id) throws IOException {
    TransportEnd end =
        new TransportEnd(transport, new ProcessId(id, ends.size() + 1), address(transport));
    ends.add(end);
    return end;
  }

  private static void connect(TransportEnd one, TransportEnd other) {
    one.setPeers(other);
    other.setPeers(one);
    exchangePackets(one, other);
  }

  /** A transport may use separate connections for small and large packets. */
  private static void exchangePackets(TransportEnd one, TransportEnd other) {
    for (Packet packet : List.of(heartbeat(), proposal(10))) {
      one.sendUntilReceived(other, 1, packet);
      other.sendUntilReceived(one, 1, packet);
    }
  }

  private static Packet heartbeat() {
    return new Packet.Raft(new Message.AppendEntries(1, 1, LogPosition.ZERO, 0, List.of(), false));
  }

  private static Packet proposal(int bytes) {
    return new Packet.Proposals(
        List.of(new Packet.Proposal(1, EntryType.COMMAND, new byte[bytes], 0)));
  }

  private static void assertClosesInTime(PacketTransport transport) throws IOException {
    long start = System.nanoTime();
    transport.close();
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(CLOSE_LIMIT);
  }

  @Test
  void deliversPacketsOfEveryKindUnchanged() throws IOException {
    TransportEnd a = node("n1");
    TransportEnd b = node("n2");
    connect(a, b);
    b.packets.clear();
    long next = Long.MAX_VALUE;
    for (Packet packet : RandomRecords.each(Packet.class, 1)) {
      String text = RandomRecords.text(packet);
      long channel = next--;
      Await.until(
          "the arrival of " + text,
          () ->
              a.transport.send(b.id, channel, packet)
                  && Await.within(
                      Duration.ofMillis(300),
                      () -> b.packets.stream().anyMatch(each -> each.channel() == channel)));
      assertThat(b.packets).contains(new TransportEnd.Received(a.id, channel, text));
    }
  }

  @Test
  void startsOnlyOnce() throws IOException {
    TransportEnd a = node("n1");
    assertThatThrownBy(() -> a.transport.start(a.id, "group", a))
        .isInstanceOf(IllegalStateException.class);
  }

  /** A new member does not know the others yet. */
  @Test
  void connectsInBothDirectionsIfOneSideKnowsTheOther() throws IOException {
    TransportEnd a = node("n1");
    TransportEnd b = node("n2");
    assertThat(a.send(b, heartbeat())).isFalse();
    a.setPeers(b);
    exchangePackets(a, b);

    a.setPeers();
    Await.until(
        "both sides are disconnected", () -> a.connected.isEmpty() && b.connected.isEmpty());
    assertThat(a.send(b, heartbeat())).isFalse();
  }

  /** The nodes choose among them, because one may belong to another cluster. */
  @Test
  void keepsProcessesWithOneIdApart() throws IOException {
    TransportEnd a = node("n1");
    TransportEnd first = node("n2");
    TransportEnd second = node("n2");
    connect(a, first);
    second.setPeers(a);
    exchangePackets(a, second);

    a.sendUntilReceived(first, 2, heartbeat());
    a.sendUntilReceived(second, 3, heartbeat());
    assertThat(first.packets).noneMatch(packet -> packet.channel() == 3);
    assertThat(second.packets).noneMatch(packet -> packet.channel() == 2);
  }

  @Test
  void reportsClosedPeerAndReachesItsNextProcess() throws IOException {
    TransportEnd a = node("n1");
    TransportEnd before = node("n2");
    connect(a, before);
    before.transport.close();
    assertThat(before.send(a, heartbeat())).isFalse();
    Await.until("n1 is disconnected from n2", () -> a.connected.isEmpty());

    NodeId id = before.id.node();
    exchangePackets(a, start(openAt(id, before.address), id));
    assertThat(a.send(before, heartbeat())).isFalse();
  }

  @Test
  void closesUnderLoadAndRepeatedly() throws Exception {
    TransportEnd a = node("n1");
    TransportEnd b = node("n2");
    connect(a, b);
    try (Flood there = new Flood(a, b);
        Flood back = new Flood(b, a)) {
      assertClosesInTime(b.transport);
      assertClosesInTime(b.transport);
      assertClosesInTime(a.transport);
      there.stop();
      back.stop();
    }
  }

  @Test
  void blockedReceiverBlocksNeitherSenderNorClose() throws Exception {
    assumeTrue(hasThreads(), "this transport calls receivers on the sender's thread");
    TransportEnd a = node("n1");
    TransportEnd b = node("n2");
    connect(a, b);
    CountDownLatch release = b.block();
    try {
      Packet large = proposal(1 << 20);
      FutureTask<Boolean> sending =
          inThread(() -> {
            int taken = 0;
            while (taken < TOO_MANY && a.send(b, large)) {
              taken++;
            }
            return taken < TOO_MANY;
          });
      assertThat(sending.get(Await.LONG.toSeconds(), TimeUnit.SECONDS)).as("bounded").isTrue();
      assertClosesInTime(a.transport);
      assertClosesInTime(b.transport);
    } finally {
      release.countDown();
    }
  }

  private static <V> FutureTask<V> inThread(Callable<V> task) {
    FutureTask<V> future = new FutureTask<>(task);
    new Thread(future, "contract").start();
    return future;
  }

  /** Sends packets as fast as possible until it is stopped. Sending must never throw. */
  private static final class Flood implements AutoCloseable {
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final FutureTask<Void> sending;

    Flood(TransportEnd from, TransportEnd to) {
      sending =
          inThread(() -> {
            while (!stopped.get()) {
              from.send(to, heartbeat());
              from.send(to, proposal(1000));
            }
            return null;
          });
    }

    void stop() throws Exception {
      stopped.set(true);
      sending.get(Await.LONG.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() {
      stopped.set(true);
    }
  }
}

package io.balsa.raft.tests.transports;

import io.balsa.raft.Transport;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Member;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.transport.netty.records.RandomRecords;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/** A process for tests of transports, which records the calls of its receiver. */
final class TransportEnd implements PacketTransport.Receiver {
  /** The channel of packets that are not recorded. */
  static final long UNRECORDED = 4711;

  private static final Duration RESEND = Duration.ofMillis(300);

  record Received(ProcessId from, long channel, String text) {}

  final PacketTransport transport;
  final ProcessId id;
  final String address;
  final Queue<Received> packets = new ConcurrentLinkedQueue<>();
  final Set<ProcessId> connected = ConcurrentHashMap.newKeySet();

  /** The events that broke the order of the contract. */
  final List<String> mistakes = new CopyOnWriteArrayList<>();

  private volatile CountDownLatch gate = new CountDownLatch(0);

  TransportEnd(Transport transport, ProcessId id, String address) throws IOException {
    this.transport = PacketTransport.of(transport);
    this.id = id;
    this.address = address;
    this.transport.start(id, "group", this);
  }

  void setPeers(TransportEnd... others) {
    transport.setPeers(Arrays.stream(others).map(o -> new Member(o.id.node(), o.address)).toList());
  }

  boolean send(TransportEnd to, Packet packet) {
    return transport.send(to.id, UNRECORDED, packet);
  }

  /** Sends a packet until it arrives. */
  void sendUntilReceived(TransportEnd to, long channel, Packet packet) {
    Received expected = new Received(id, channel, RandomRecords.text(packet));
    Await.until(
        "the arrival of " + expected,
        () -> {
          to.packets.removeIf(expected::equals);
          return transport.send(to.id, channel, packet)
              && Await.within(RESEND, () -> to.packets.contains(expected));
        });
  }

  /** Blocks the arrival of packets until the latch is counted down. */
  CountDownLatch block() {
    gate = new CountDownLatch(1);
    return gate;
  }

  @Override
  public void connected(ProcessId peer) {
    if (!connected.add(peer)) {
      mistakes.add("connected twice: " + peer);
    }
  }

  @Override
  public void received(ProcessId from, long channel, Packet packet) {
    if (channel != UNRECORDED) {
      packets.add(new Received(from, channel, RandomRecords.text(packet)));
    }
    try {
      gate.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void disconnected(ProcessId peer) {
    if (!connected.remove(peer)) {
      mistakes.add("disconnected without a connection: " + peer);
    }
  }

  @Override
  public void stopped(String reason) {}

  @Override
  public void clientRequested(
      String client, String group, ClientRequest request, Consumer<ClientResponse> reply) {
    reply.accept(new ClientResponse.Failed(Failure.UNAVAILABLE, "no node runs here"));
  }
}

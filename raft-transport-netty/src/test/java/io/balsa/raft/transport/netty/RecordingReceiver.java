package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.NodeId;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Collects all calls for a test, and checks their order. */
public final class RecordingReceiver implements PacketTransport.Receiver {
  private static final int TIMEOUT_SECONDS = 120;

  /** Responds to clients. */
  public interface Service {
    void serve(String client, String group, ClientRequest request, Consumer<ClientResponse> reply);
  }

  record Received(ProcessId process, long channel, Packet packet) {
    NodeId from() {
      return process.node();
    }
  }

  final BlockingQueue<Received> packets = new LinkedBlockingQueue<>();

  /** The processes that are connected now. */
  final NavigableSet<ProcessId> connected = new ConcurrentSkipListSet<>();

  /** All processes that have ever been connected. */
  final Queue<ProcessId> connections = new ConcurrentLinkedQueue<>();

  public final BlockingQueue<NodeId> losses = new LinkedBlockingQueue<>();
  final CompletableFuture<String> stopped = new CompletableFuture<>();

  /** Runs after each packet, on the thread of the transport. */
  volatile Consumer<Packet> onPacket = packet -> {};

  public volatile Service service =
      (client, group, request, reply) ->
          reply.accept(new ClientResponse.Failed(Failure.UNAVAILABLE, "no group " + group));

  @Override
  public void connected(ProcessId peer) {
    assertThat(connected.add(peer)).as("was not connected").isTrue();
    connections.add(peer);
  }

  @Override
  public void received(ProcessId from, long channel, Packet packet) {
    assertThat(connected.contains(from) && !stopped.isDone()).as("is connected").isTrue();
    packets.add(new Received(from, channel, packet));
    onPacket.accept(packet);
  }

  @Override
  public void disconnected(ProcessId peer) {
    assertThat(connected.remove(peer)).as("was connected").isTrue();
    losses.add(peer.node());
  }

  @Override
  public void stopped(String reason) {
    stopped.complete(reason);
  }

  @Override
  public void clientRequested(
      String client, String group, ClientRequest request, Consumer<ClientResponse> reply) {
    service.serve(client, group, request, reply);
  }

  /** Returns the latest connected process of a node, or null. */
  ProcessId latest(NodeId node) {
    ProcessId latest = connected.floor(new ProcessId(node, Long.MAX_VALUE));
    return latest != null && latest.node().equals(node) ? latest : null;
  }

  public Received next() {
    return within(packets);
  }

  public NodeId nextLoss() {
    return within(losses);
  }

  private static <T> T within(BlockingQueue<T> queue) {
    try {
      T item = queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      assertThat(item).as("nothing arrived").isNotNull();
      return item;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}

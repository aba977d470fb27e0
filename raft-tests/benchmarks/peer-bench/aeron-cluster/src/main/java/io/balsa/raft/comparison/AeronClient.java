package io.balsa.raft.comparison;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.logbuffer.Header;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends requests to the leader on a thread of its own, because only one thread can use a session of
 * Aeron Cluster. The responses arrive in the order of the requests.
 */
final class AeronClient implements EgressListener {
  private record Request(byte[] command, CompletableFuture<Long> result) {}

  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private final Queue<Request> sent = new ArrayDeque<>();
  private final AeronCluster session;

  AeronClient(String driver) {
    session =
        AeronCluster.connect(
            new AeronCluster.Context()
                .aeronDirectoryName(driver)
                .ingressChannel("aeron:ipc")
                .egressChannel("aeron:ipc")
                .egressListener(this));
    Thread thread = new Thread(this::run, "aeron-client");
    thread.setDaemon(true);
    thread.start();
  }

  CompletableFuture<Long> send(byte[] command) {
    Request request = new Request(command, new CompletableFuture<>());
    requests.add(request);
    return request.result;
  }

  private void run() {
    IdleStrategy idle = AeronClusterLibrary.idle();
    UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    while (!session.isClosed()) {
      int work = session.pollEgress();
      Request next = requests.peek();
      if (next != null) {
        buffer.wrap(next.command);
        if (session.offer(buffer, 0, next.command.length) > 0) {
          sent.add(requests.remove());
          work++;
        }
      }
      idle.idle(work);
    }
  }

  @Override
  public void onMessage(
      long sessionId, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
    sent.remove().result.complete(buffer.getLong(offset));
  }
}

package io.balsa.raft.examples.demo;

import com.sun.net.httpserver.HttpExchange;
import io.balsa.raft.ClosedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.ClusterLock;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.examples.common.HttpService;
import io.balsa.raft.examples.common.NodeOptions;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A node whose process competes for a lock, and then uses a {@link GuardedResource}. The process
 * does not check whether it still has the lock, because the resource must refuse it.
 */
@Command(name = "competing-node")
final class CompetingNode implements Callable<Integer>, HttpService.Endpoint {
  private static final int USES = 3;

  /** Leaves the processors to the processes that start. */
  private static final long PAUSE_NANOS = 5_000_000;

  @Mixin private NodeOptions options;

  @Option(names = "--resource", required = true)
  private int port;

  private Coordination coordination;

  private CompetingNode() {}

  public static void main(String[] args) {
    NodeOptions.execute(new CompetingNode(), args);
  }

  @Override
  public Integer call() throws IOException {
    return options.run(new CoordinationState(), 1, _ -> () -> 0, this::start);
  }

  private HttpService.Endpoint start(RaftNode<CoordinationState> node) {
    coordination = Coordination.of(node);
    Thread thread = new Thread(() -> compete(node), "compete");
    thread.setDaemon(true);
    thread.start();
    return this;
  }

  @Override
  public CompletableFuture<HttpService.Response> handle(HttpExchange exchange) {
    return HttpService.Response.of(HttpService.NOT_FOUND, "no requests").now();
  }

  @Override
  public void close() {
    coordination.close();
  }

  private void compete(RaftNode<CoordinationState> node) {
    ClusterLock lock = coordination.lock("resource");
    try {
      while (true) {
        useResource(node.status().id().value(), lock);
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } catch (ClosedException | InterruptedException e) {
      return; // the process ends
    } catch (IOException e) {
      throw new UncheckedIOException("the test has ended", e);
    }
  }

  private void useResource(String process, ClusterLock lock)
      throws IOException, InterruptedException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      DataInputStream in = new DataInputStream(socket.getInputStream());
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeUTF(process);
      boolean accepted = in.readBoolean();
      try (Grant grant = lock.acquire()) {
        for (int use = 0; use < USES && accepted; use++) {
          out.writeLong(grant.token());
          accepted = in.readBoolean();
        }
      }
    }
  }
}

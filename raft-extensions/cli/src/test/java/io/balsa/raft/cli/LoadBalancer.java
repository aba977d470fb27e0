package io.balsa.raft.cli;

import io.balsa.raft.model.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** One address that leads each new connection to the next node. */
final class LoadBalancer implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
  private final ExecutorService threads = Executors.newCachedThreadPool();

  LoadBalancer(List<String> targets) throws IOException {
    threads.submit(() -> accept(targets));
  }

  String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  /** Ends with an exception when the server socket closes. */
  private Void accept(List<String> targets) throws IOException {
    for (int i = 0; ; i++) {
      HostPort target = HostPort.parse(targets.get(i % targets.size()));
      Socket near = server.accept();
      Socket far = new Socket(target.host(), target.port());
      threads.submit(() -> copy(near, far));
      threads.submit(() -> copy(far, near));
    }
  }

  private static long copy(Socket from, Socket to) throws IOException {
    try (from;
        to) {
      return from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    threads.shutdown();
  }
}

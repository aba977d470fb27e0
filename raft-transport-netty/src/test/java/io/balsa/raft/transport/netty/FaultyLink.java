package io.balsa.raft.transport.netty;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** A TCP relay between two nodes that can fail like a real network. */
final class FaultyLink implements AutoCloseable {
  /** The treatment of bytes. */
  enum Mode {
    /** Bytes arrive. */
    PASS,
    /** Bytes and closed connections are dropped silently. */
    SWALLOW,
    /** Bytes are not read. */
    STALL
  }

  private static final int BUFFER = 16 << 10;

  private final ServerSocket server;
  private final InetSocketAddress target;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private volatile Mode mode = Mode.PASS;
  private volatile long bytesPerSecond = Long.MAX_VALUE;

  private FaultyLink(ServerSocket server, InetSocketAddress target) {
    this.server = server;
    this.target = target;
  }

  /** Starts a relay to a node. */
  static FaultyLink to(TestNode node) throws IOException {
    ServerSocket server = new ServerSocket();
    server.setReceiveBufferSize(BUFFER);
    server.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));
    FaultyLink relay = new FaultyLink(server, new InetSocketAddress("127.0.0.1", node.port()));
    start(relay::accept);
    return relay;
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "relay");
    thread.setDaemon(true);
    thread.start();
  }

  String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  void set(Mode wanted) {
    mode = wanted;
  }

  /** Waits until this number of connections were made through the relay. */
  void awaitConnections(int count) {
    TestNode.until(() -> sockets.size() >= 2 * count);
  }

  /** Limits each direction of each connection to this number of bytes per second. */
  void limit(long bytes) {
    bytesPerSecond = bytes;
  }

  private void accept() {
    try {
      while (true) {
        Socket near = server.accept();
        Socket far = new Socket();
        sockets.add(near);
        sockets.add(far);
        if (server.isClosed()) { // cut() may not have seen these sockets
          closeSockets();
        }
        far.setSendBufferSize(BUFFER);
        far.connect(target);
        start(() -> copy(near, far));
        start(() -> copy(far, near));
      }
    } catch (IOException e) {
      closeSockets(); // the server socket was closed, or the target is gone
    }
  }

  private void copy(Socket from, Socket to) {
    byte[] buffer = new byte[BUFFER];
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        pace(n);
        if (mode == Mode.PASS) {
          out.write(buffer, 0, n);
        }
      }
      end(from, to);
    } catch (IOException e) {
      end(from, to); // a reset is passed on like any other end
    }
  }

  private void end(Socket from, Socket to) {
    if (mode != Mode.SWALLOW) {
      close(from);
      close(to);
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void pace(int bytes) {
    long end = System.nanoTime() + (long) (bytes * 1e9 / bytesPerSecond);
    while ((mode == Mode.STALL && !server.isClosed()) || System.nanoTime() < end) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  private void closeSockets() {
    sockets.forEach(FaultyLink::close);
  }

  /** Closes all connections at once, like the death of a process. */
  void cut() {
    try {
      server.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    closeSockets();
  }

  @Override
  public void close() {
    cut();
  }
}

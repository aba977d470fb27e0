package io.balsa.raft.tests.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A TCP proxy on the link from one node to another, which injects network faults. Nodes send only
 * on connections that they opened, so each direction between two nodes has its own proxy.
 *
 * <ul>
 *   <li>A black hole accepts connections and data, and forwards nothing, not even the end of a
 *       connection.
 *   <li>Healing a link closes its connections, because some of their data is lost.
 * </ul>
 */
public final class LinkProxy implements AutoCloseable {
  private enum Mode {
    PASS,
    DROP,
    REFUSE
  }

  private static final int BUFFER = 16 << 10;
  private static final long NANOS = 1_000_000_000;

  private final ServerSocket server;
  private final InetSocketAddress target;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile Mode mode = Mode.PASS;
  private volatile String excludedSender;
  private volatile long bytesPerSecond = Long.MAX_VALUE;
  private final LongAdder bytes = new LongAdder();
  private final ReentrantLock outward = new ReentrantLock(true);
  private final ReentrantLock inward = new ReentrantLock(true);

  private LinkProxy(ServerSocket server, InetSocketAddress target) {
    this.server = server;
    this.target = target;
  }

  /** Listens on a local address and forwards connections to the target. */
  public static LinkProxy open(String host, int port, InetSocketAddress target) throws IOException {
    ServerSocket server = new ServerSocket();
    server.setReuseAddress(true);
    server.setReceiveBufferSize(BUFFER);
    server.bind(new InetSocketAddress(InetAddress.getByName(host), port));
    LinkProxy proxy = new LinkProxy(server, target);
    start(proxy::accept);
    return proxy;
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "link-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  /** Closes all connections, and rejects new ones. */
  public void cut() {
    mode = Mode.REFUSE;
    closeSockets();
  }

  /** Closes the connections of one node, and rejects new ones. Requires connections without TLS. */
  public void exclude(String sender) {
    excludedSender = sender;
    closeSockets();
  }

  /** Drops all data silently. */
  public void blackHole() {
    mode = Mode.DROP;
  }

  /** Limits the throughput of all connections together in each direction, in bytes per second. */
  public void slowDown(long bytes) {
    bytesPerSecond = bytes;
  }

  /** Returns the number of bytes that this proxy has forwarded, in both directions. */
  public long bytes() {
    return bytes.sum();
  }

  /** Removes all faults. */
  public void heal() {
    bytesPerSecond = Long.MAX_VALUE;
    excludedSender = null;
    if (mode != Mode.PASS) {
      mode = Mode.PASS;
      closeSockets();
    }
  }

  private void accept() {
    try {
      while (!server.isClosed()) {
        Socket near = server.accept();
        sockets.add(near);
        if (mode == Mode.REFUSE) {
          close(near);
        } else {
          start(() -> connect(near));
        }
      }
    } catch (IOException e) {
      closeSockets(); // the server socket was closed
    }
  }

  private void connect(Socket near) {
    Socket far = new Socket();
    sockets.add(far);
    try {
      far.setSendBufferSize(BUFFER);
      if (mode != Mode.DROP) {
        far.connect(target);
        if (excludedSender != null && !forwardHello(near, far)) {
          end(near, far);
          return;
        }
        start(() -> copy(far, near));
      }
      copy(near, far);
    } catch (IOException e) {
      end(near, far); // the target refuses connections
    }
  }

  /** Forwards the first message, which names the sender. Returns false if that is excluded. */
  private boolean forwardHello(Socket near, Socket far) throws IOException {
    byte[] hello = new byte[BUFFER];
    int length = near.getInputStream().read(hello);
    boolean forward =
        length > 0 && !new String(hello, 0, length, ISO_8859_1).contains(excludedSender);
    if (forward) {
      far.getOutputStream().write(hello, 0, length);
    }
    return forward;
  }

  private void copy(Socket from, Socket to) {
    byte[] buffer = new byte[BUFFER];
    try {
      InputStream in = from.getInputStream();
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        pace(n, from.getLocalPort() == server.getLocalPort() ? outward : inward);
        if (mode == Mode.PASS) {
          OutputStream out = to.getOutputStream();
          out.write(buffer, 0, n);
          bytes.add(n);
        }
      }
      end(from, to);
    } catch (IOException e) {
      end(from, to); // a reset is forwarded as a normal close
    }
  }

  private void end(Socket from, Socket to) {
    if (mode != Mode.DROP) {
      close(from);
      close(to);
    }
  }

  private void close(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The connections take turns, as on a link that they share. */
  private void pace(int bytes, ReentrantLock direction) {
    direction.lock();
    try {
      long begin = System.nanoTime();
      while (!server.isClosed()
          && System.nanoTime() - begin < (double) bytes * NANOS / bytesPerSecond) {
        LockSupport.parkNanos(NANOS / 1000);
      }
    } finally {
      direction.unlock();
    }
  }

  private void closeSockets() {
    sockets.forEach(this::close);
  }

  @Override
  public void close() {
    mode = Mode.REFUSE;
    try {
      server.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    closeSockets();
  }
}

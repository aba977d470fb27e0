package io.balsa.raft.comparison;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.NullMarked;

/**
 * A TCP proxy in front of a member, which delays each direction by half of a round trip, and does
 * not limit the bandwidth. It runs outside the members' processes, so their CPU time excludes it.
 * Each direction of a connection has two threads, so that a read never waits for a delayed write.
 */
@NullMarked
final class SlowLink implements Closeable {
  private static final int BUFFER_BYTES = 64 << 10;

  /** The bytes of one read. None stand for the end of the connection. */
  private record Chunk(long dueNanos, byte[] bytes) {}

  private final ServerSocket server;
  private final int memberPort;
  private final long delayNanos;

  /**
   * Starts to forward the connections to a port.
   *
   * @throws IOException if the port is in use
   */
  SlowLink(int port, int memberPort, int roundTripMicros) throws IOException {
    this.memberPort = memberPort;
    delayNanos = roundTripMicros * 1000L / 2;
    server = new ServerSocket(port, 0, InetAddress.getByName(Setup.HOST));
    start(this::accept);
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task, "slow-link");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        connect(server.accept());
      } catch (IOException e) {
        // This link is closed, or the member does not listen yet, and its peer tries again.
      }
    }
  }

  private void connect(Socket peer) throws IOException {
    try {
      Socket member = new Socket(Setup.HOST, memberPort);
      forward(peer, member);
      forward(member, peer);
    } catch (IOException e) {
      peer.close();
      throw e;
    }
  }

  private void forward(Socket from, Socket to) throws IOException {
    to.setTcpNoDelay(true);
    BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();
    start(() -> read(from, chunks));
    start(() -> write(chunks, to));
  }

  private void read(Socket from, BlockingQueue<Chunk> chunks) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      InputStream in = from.getInputStream();
      for (int count; (count = in.read(buffer)) > 0; ) {
        chunks.add(new Chunk(System.nanoTime() + delayNanos, Arrays.copyOf(buffer, count)));
      }
    } catch (IOException e) {
      // A reset ends the connection too.
    }
    chunks.add(new Chunk(System.nanoTime() + delayNanos, new byte[0]));
  }

  private static void write(BlockingQueue<Chunk> chunks, Socket to) {
    try (to) {
      Chunk chunk;
      do {
        chunk = chunks.take();
        Load.pauseUntil(chunk.dueNanos);
        to.getOutputStream().write(chunk.bytes);
      } while (chunk.bytes.length > 0);
    } catch (IOException | InterruptedException e) {
      // The socket is closed now, which also ends the other direction.
    }
  }

  /** Stops accepting connections. The open ones end with the processes of the members. */
  @Override
  public void close() throws IOException {
    server.close();
  }
}

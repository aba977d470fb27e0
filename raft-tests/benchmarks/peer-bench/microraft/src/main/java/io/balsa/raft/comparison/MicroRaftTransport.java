package io.balsa.raft.comparison;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A TCP transport for MicroRaft, which has none. Each connection has a thread that writes all
 * waiting messages at once.
 */
final class MicroRaftTransport implements Transport, Closeable {
  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private final List<Integer> ports;
  private final ServerSocket server = new ServerSocket();
  private final Map<RaftEndpoint, LinkedBlockingQueue<RaftMessage>> queues =
      new ConcurrentHashMap<>();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private volatile boolean closed;

  MicroRaftTransport(Setup setup, int index) throws IOException {
    ports = setup.ports();
    server.bind(new InetSocketAddress(Setup.HOST, ports.get(index)));
  }

  private void start(Task task) {
    Thread thread =
        new Thread(() -> {
          try {
            task.run();
          } catch (IOException | InterruptedException e) {
            if (!closed) {
              System.err.println("a connection ended: " + e);
            }
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  private Socket open(Socket socket) throws IOException {
    sockets.add(socket);
    socket.setTcpNoDelay(true);
    return socket;
  }

  /** Accepts connections, and passes their messages to the receiver. */
  void accept(Consumer<RaftMessage> receiver) {
    start(() -> {
      while (!closed) {
        Socket socket = open(server.accept());
        start(() -> receive(socket, receiver));
      }
    });
  }

  private void receive(Socket socket, Consumer<RaftMessage> receiver) throws IOException {
    DataInputStream in =
        new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
    while (!closed) {
      receiver.accept(MicroRaftCodec.read(in));
    }
  }

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    if (!closed) {
      queues.computeIfAbsent(target, this::connect).add(message);
    }
  }

  private LinkedBlockingQueue<RaftMessage> connect(RaftEndpoint target) {
    LinkedBlockingQueue<RaftMessage> queue = new LinkedBlockingQueue<>();
    int port = ports.get(MicroRaftCodec.id(target));
    start(() -> {
      while (!closed) {
        try (Socket socket = open(new Socket(Setup.HOST, port))) {
          writeMessages(queue, socket);
        } catch (IOException e) {
          queue.clear();
          TimeUnit.MILLISECONDS.sleep(50);
        }
      }
    });
    return queue;
  }

  private void writeMessages(LinkedBlockingQueue<RaftMessage> queue, Socket socket)
      throws IOException, InterruptedException {
    DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 16));
    while (!closed) {
      for (RaftMessage next = queue.take(); next != null; next = queue.poll()) {
        MicroRaftCodec.write(out, next);
      }
      out.flush();
    }
  }

  @Override
  public boolean isReachable(RaftEndpoint endpoint) {
    return !closed;
  }

  @Override
  public void close() throws IOException {
    closed = true;
    server.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}

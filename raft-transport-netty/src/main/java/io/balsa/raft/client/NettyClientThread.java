package io.balsa.raft.client;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.ClientRequest;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.codec.ClientFrame;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.HostPort;
import io.balsa.raft.transport.netty.concurrent.DaemonThreads;
import io.balsa.raft.transport.netty.internal.NodeConnection;
import io.balsa.raft.transport.netty.internal.Reactor;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Runs a client on the thread of a reactor. */
record NettyClientThread(Reactor reactor, CallbackThreads callbacks, BackgroundLogger log)
    implements ClientThread {
  private static final BackgroundLogger LOG = new BackgroundLogger(RaftClient.class);
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  /** Starts the threads of a client, or throws: without them, it could not even report a fault. */
  static NettyClientThread open(@Nullable Tls tls) throws IOException {
    Reactor reactor = Reactor.ofClient(tls);
    try {
      SocketChannel.open().close(); // if the first socket finds no descriptor, no later one works
      return new NettyClientThread(reactor);
    } catch (Throwable e) {
      reactor.close(CLOSE_TIMEOUT);
      throw e;
    }
  }

  NettyClientThread(Reactor reactor) {
    this(reactor, LOG.limited("client", System::nanoTime));
  }

  private NettyClientThread(Reactor reactor, BackgroundLogger log) {
    this(
        reactor,
        new CallbackThreads(
            reactor,
            DaemonThreads.named("balsa-client-callbacks"),
            problem -> log.warn("{}", problem)),
        log);
    reactor.whenEnded(
        () -> {
          if (!reactor.isClosed()) {
            LOG.error("client: {}", failure());
          }
        });
  }

  @Override
  public boolean execute(Runnable task) {
    return reactor.execute(task);
  }

  @Override
  public void call(Runnable task) {
    reactor.call(task, CLOSE_TIMEOUT);
  }

  @Override
  public void schedule(Runnable task, Duration delay) {
    reactor.schedule(task, delay);
  }

  @Override
  public void repeat(Runnable task, Duration period) {
    reactor.repeat(task, period);
  }

  @Override
  public void whenEnded(Runnable task) {
    reactor.whenEnded(task);
  }

  @Override
  public void warn(String problem) {
    log.warn("{}", problem);
  }

  @Override
  public boolean isRunning() {
    return reactor.isRunning();
  }

  @Override
  public String failure() {
    return reactor.isClosed()
        ? "the client is closed"
        : "an error has ended the client: " + reactor.failure() + ". Restart the process";
  }

  @Override
  public RandomGenerator random() {
    return RANDOM;
  }

  @Override
  public void close() {
    callbacks.close(CLOSE_TIMEOUT);
    reactor.close(CLOSE_TIMEOUT);
  }

  @Override
  public LeaderConnection.Connector connector(String group) {
    return connector(Hello.CLIENT, group);
  }

  /**
   * Returns an object that opens the connections to the nodes of a group.
   *
   * @param role {@link Hello#CLIENT} or {@link Hello#ADMIN}
   */
  LeaderConnection.Connector connector(int role, String group) {
    return new LeaderConnection.Connector() {
      private NodeConnection connection;

      @Override
      public void connect(String address, ResponseReceiver receiver) {
        connection =
            new NodeConnection(
                receiver, () -> Hello.ofClient(role, group), HostPort.parse(address), reactor);
        connection.open();
      }

      @Override
      public boolean isWritable() {
        return connection.isWritable();
      }

      @Override
      public void send(long messageId, ClientRequest request) {
        connection.send(new ClientFrame.Request(messageId, request));
      }

      @Override
      public void disconnect() {
        if (connection != null) {
          connection.close();
        }
      }
    };
  }
}

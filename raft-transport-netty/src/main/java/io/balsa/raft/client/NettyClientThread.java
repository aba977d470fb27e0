package io.balsa.raft.client;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.CallbackExecutor;
import io.balsa.raft.spi.ClientRequest;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.codec.ClientFrame;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.HostPort;
import io.balsa.raft.transport.netty.internal.NodeConnection;
import io.balsa.raft.transport.netty.internal.Reactor;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Runs a client on the thread of a reactor. */
record NettyClientThread(Reactor reactor, CallbackExecutor callbacks, BackgroundLogger log)
    implements ClientThread {
  private static final BackgroundLogger LOG = new BackgroundLogger(RaftClient.class);
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration TICK = Duration.ofMillis(250);

  /** The number of ticks after which the client logs a blocked callback: 10 s. */
  private static final int BLOCKED_TICKS = 40;

  static NettyClientThread open(@Nullable Tls tls) throws IOException {
    return new NettyClientThread(Reactor.ofClient(tls));
  }

  NettyClientThread(Reactor reactor) {
    this(reactor, CallbackExecutor.ofClient(reactor::run), LOG.limited("client", System::nanoTime));
    reactor.repeat(this::tickCallbacks, TICK);
  }

  private void tickCallbacks() {
    String problem = callbacks.tick(1, BLOCKED_TICKS);
    if (!problem.isEmpty()) {
      warn(problem);
    }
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
    reactor.close(CLOSE_TIMEOUT);
    callbacks.stop();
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

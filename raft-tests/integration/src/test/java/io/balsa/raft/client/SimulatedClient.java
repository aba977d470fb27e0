package io.balsa.raft.client;

import io.balsa.raft.internal.clientsession.RequestLimits;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.support.Deadlines;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Runs a {@link RaftClient} in a simulation: in one thread, with virtual time and connections. */
public final class SimulatedClient implements ClientThread {
  /** The time and the connections of the simulation. */
  public interface World {
    long now();

    void after(Duration delay, Runnable task);

    /** Connects to a node. One of the callbacks follows, unless the connection is closed before. */
    Connection connect(String address, Runnable connected, Consumer<String> disconnected);
  }

  /** A connection between a client and a node. */
  public interface Connection {
    void send(ClientRequest request, Consumer<ClientResponse> reply);

    /** Closes the connection. No callback follows. */
    void close();
  }

  private final World world;
  private final RandomGenerator random;
  private boolean isClosed;

  private SimulatedClient(World world, RandomGenerator random) {
    this.world = world;
    this.random = random;
  }

  /** Opens a client, which sends commands of more than {@code partBytes} in parts. */
  public static RaftClient open(
      World world,
      RandomGenerator random,
      List<String> addresses,
      boolean readsFromFollowers,
      Duration requestTimeout,
      Duration sessionTimeout,
      int partBytes) {
    Deadlines clock = new Deadlines(world::now, requestTimeout);
    ClientGroups groups =
        new ClientGroups(
            addresses,
            readsFromFollowers,
            sessionTimeout,
            clock,
            new RequestLimits(1 << 20, Limits.MAX_COMMAND_BYTES, partBytes),
            new SimulatedClient(world, random),
            new HashMap<>());
    return new RaftClient(groups, groups.group("default"), clock);
  }

  @Override
  public boolean execute(Runnable task) {
    if (!isClosed) {
      world.after(Duration.ZERO, task);
    }
    return !isClosed;
  }

  @Override
  public void call(Runnable task) {
    task.run();
  }

  @Override
  public void schedule(Runnable task, Duration delay) {
    world.after(
        delay,
        () -> {
          if (!isClosed) {
            task.run();
          }
        });
  }

  @Override
  public void repeat(Runnable task, Duration period) {
    schedule(
        () -> {
          task.run();
          repeat(task, period);
        },
        period);
  }

  @Override
  public void whenEnded(Runnable task) {}

  @Override
  public String failure() {
    return "the client is closed";
  }

  @Override
  public Executor callbacks() {
    return Runnable::run;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public void close() {
    isClosed = true;
  }

  @Override
  public LeaderConnection.Connector connector(String group) {
    return new LeaderConnection.Connector() {
      private ResponseReceiver client;
      private Connection connection;

      @Override
      public void connect(String address, ResponseReceiver receiver) {
        client = receiver;
        connection = world.connect(address, client::onConnected, client::onDisconnected);
      }

      @Override
      public boolean isWritable() {
        return true;
      }

      @Override
      public void send(long messageId, ClientRequest request) {
        connection.send(
            request,
            response -> {
              client.onData();
              client.onResponse(messageId, response);
            });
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

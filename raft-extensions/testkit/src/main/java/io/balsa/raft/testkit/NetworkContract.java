package io.balsa.raft.testkit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.spi.Network;
import io.balsa.raft.testkit.internal.Await;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a {@link Network}. Extend this class in your tests:
 *
 * <pre>{@code
 * class GrpcNetworkTest extends NetworkContract {
 *   @Override
 *   protected Network create(String address) {
 *     return new GrpcNetwork(address);
 *   }
 * }
 * }</pre>
 *
 * <p>The contract does not test {@linkplain Network.Connection#principal authentication}, or faults
 * of the machines and links below the network.
 */
public abstract class NetworkContract {
  /** Outgoing connections get higher ports, so they take none of these before its use. */
  private static final int FIRST_PORT = 32_000;

  private static final int PORTS = 768;
  private static final AtomicInteger NEXT_PORT = new AtomicInteger(new Random().nextInt(PORTS));

  /** A transport sends this many of the largest frames without an acknowledgement. */
  private static final int WINDOW = (4 << 20) / Network.MAX_FRAME_BYTES;

  private static final byte[] HELLO = {1, 2, 3};

  /** The longest wait for an event. */
  Duration timeout = Await.LONG;

  private final List<Network> networks = new ArrayList<>();
  private final List<End> ends = new CopyOnWriteArrayList<>();
  private final Queue<End> accepted = new ConcurrentLinkedQueue<>();
  private final Random random = new Random(1);

  /** Creates the contract; called by subclasses. */
  protected NetworkContract() {}

  /**
   * Creates a network that does not listen yet. All networks of a test can reach each other.
   *
   * @param address a result of {@link #freeAddress}, on which the network will listen
   * @return the network, which the contract closes
   * @throws IOException if the network cannot be created
   */
  protected abstract Network create(String address) throws IOException;

  /**
   * Returns an address on which no network listens.
   *
   * @return {@code host:port}; by default a free TCP port of the loopback interface
   * @throws IOException if no address is free
   */
  protected String freeAddress() throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port = FIRST_PORT + NEXT_PORT.getAndIncrement() % PORTS;
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
        return "127.0.0.1:" + socket.getLocalPort();
      } catch (BindException taken) {
        if (attempt == PORTS) {
          throw taken;
        }
      }
    }
  }

  @Test
  void deliversFramesOfAllSizesOnceAndInOrder() throws IOException {
    Link link = link();
    List<byte[]> frames = new ArrayList<>(largestFrames(2 * WINDOW));
    for (int bytes = 1; bytes <= 1000; bytes++) {
      frames.add(frame(bytes));
    }
    link.outbound.send(frames);
    link.inbound.send(frames);
    link.inbound.expect(frames);
    link.outbound.expect(frames);
  }

  /** A leader that shuts down sends its last responses in this way. */
  @Test
  void closesOutboundConnectionAfterItsFrames() throws IOException {
    Link link = link();
    expectFramesBeforeClose(link.outbound, link.inbound);
  }

  /** A node reports the reason of a refusal in this way. */
  @Test
  void closesInboundConnectionAfterItsFrames() throws IOException {
    Link link = link();
    expectFramesBeforeClose(link.inbound, link.outbound);
  }

  private void expectFramesBeforeClose(End from, End to) {
    List<byte[]> frames = List.of(frame(100), frame(1000));
    from.send(frames);
    from.close();
    await("the other side learns of the close", () -> to.hasEnded);
    to.expect(frames);
  }

  /** The transport has a backoff. A second one in the network would delay a restarted node. */
  @Test
  void reportsAnAbsentPeerAndReachesItAfterItsRestart() throws IOException {
    Network network = listen(freeAddress());
    String address = freeAddress();
    Network peer = listen(address);
    Link link = connect(network, address);
    link.inbound.close();
    networks.remove(peer);
    peer.close();

    End attempt = dial(network, address);
    await("the network reports the failed attempt", () -> attempt.hasEnded);
    listen(address);
    connect(network, address);
  }

  @Test
  void refusesAnAddressThatIsInUse() throws IOException {
    String address = freeAddress();
    listen(address);
    assertThatIOException().isThrownBy(() -> create(address).listen(End::new));
  }

  /** A blocked call would stop the event loop of the node, and so all its groups. */
  @Test
  void sendsWithoutWaitingForThePeer() throws IOException {
    Link link = link();
    List<byte[]> frames = largestFrames(4 * WINDOW); // more than the buffers of two sockets
    AtomicBoolean hasReturned = new AtomicBoolean();
    AtomicBoolean hasBlocked = new AtomicBoolean();
    link.inbound.delay(() -> {
      if (!hasBlocked.get() && !Await.within(timeout, hasReturned::get)) {
        hasBlocked.set(true);
      }
    });
    link.outbound.send(frames);
    hasReturned.set(true);
    assertThat(hasBlocked).as("send or flush has waited for the peer").isFalse();
    link.inbound.expect(frames);
  }

  /** Heartbeats have their own connection, so that data on a slow link causes no election. */
  @Test
  void heartbeatOvertakesTheDataOfAnotherConnection() throws IOException {
    Network network = listen(freeAddress());
    String address = freeAddress();
    listen(address);
    Link data = connect(network, address);
    Link heartbeats = connect(network, address);
    BooleanSupplier hasHeartbeat = () -> !heartbeats.inbound.frames.isEmpty();
    AtomicBoolean isDataFirst = new AtomicBoolean();
    data.inbound.delay(() -> {
      if (!Await.within(timeout.dividedBy(20 * WINDOW), hasHeartbeat)) {
        isDataFirst.set(data.inbound.frames.size() == WINDOW - 1);
      }
    });
    data.outbound.send(largestFrames(WINDOW));
    heartbeats.outbound.send(List.of(frame(10)));
    await("the heartbeat arrives", hasHeartbeat);
    assertThat(isDataFirst).as("the heartbeat has waited behind 4 MiB of data").isFalse();
  }

  @AfterEach
  void closeAll() throws IOException {
    ends.forEach(End::close);
    for (Network network : networks) {
      network.close();
    }
  }

  private Network listen(String address) throws IOException {
    Network network = create(address);
    network.listen(connection -> {
      End end = new End(connection);
      ends.add(end);
      accepted.add(end);
      return end;
    });
    networks.add(network);
    return network;
  }

  private Link link() throws IOException {
    String address = freeAddress();
    listen(address);
    return connect(listen(freeAddress()), address);
  }

  private Link connect(Network network, String address) {
    End outbound = dial(network, address);
    await("the peer accepts the connection", () -> outbound.hasEnded || !accepted.isEmpty());
    assertThat(outbound.hasEnded).as("the connection has ended: %s", outbound.failure).isFalse();
    End inbound = accepted.remove();
    inbound.expect(List.of(HELLO));
    inbound.frames.clear();
    return new Link(outbound, inbound);
  }

  /** As in the transport, the outbound side begins with a small frame. */
  private End dial(Network network, String address) {
    End end = new End(null);
    end.connection = network.connect(address, end);
    ends.add(end);
    await("the network calls opened() or closed()", () -> end.isOpened || end.hasEnded);
    if (!end.hasEnded) {
      end.send(List.of(HELLO));
    }
    return end;
  }

  private byte[] frame(int bytes) {
    byte[] frame = new byte[bytes];
    random.nextBytes(frame);
    return frame;
  }

  private List<byte[]> largestFrames(int count) {
    return Stream.generate(() -> frame(Network.MAX_FRAME_BYTES)).limit(count).toList();
  }

  private void await(String event, BooleanSupplier hasHappened) {
    assertThat(Await.within(timeout, hasHappened)).as("%s within %s", event, timeout).isTrue();
  }

  private record Link(End outbound, End inbound) {}

  /** One side of a connection, which records its events. */
  private final class End implements Network.Listener {
    final List<byte[]> frames = new CopyOnWriteArrayList<>();
    volatile Network.@Nullable Connection connection;
    volatile boolean isOpened;
    volatile boolean hasEnded;
    volatile @Nullable Throwable failure;
    private volatile Runnable beforeFrame = () -> {};
    private boolean isClosed;

    End(Network.@Nullable Connection connection) {
      this.connection = connection;
    }

    void send(List<byte[]> sent) {
      sent.forEach(frame -> requireNonNull(connection).send(frame.clone()));
      requireNonNull(connection).flush();
    }

    void expect(List<byte[]> sent) {
      await("all frames arrive", () -> hasEnded || frames.size() >= sent.size());
      assertThat(frames.size())
          .as("frames before the end of the connection (%s)", failure)
          .isGreaterThanOrEqualTo(sent.size());
      for (int i = 0; i < sent.size(); i++) {
        assertThat(Arrays.equals(frames.get(i), sent.get(i)))
            .as("frame %d arrives unchanged, once and in order", i)
            .isTrue();
      }
    }

    /** Simulates a slow peer, unless the network delivers on the thread of the sender. */
    void delay(Runnable pause) {
      Thread sender = Thread.currentThread();
      beforeFrame =
          () -> {
            if (Thread.currentThread() != sender) {
              pause.run();
            }
          };
    }

    void close() {
      if (!isClosed) {
        isClosed = true;
        requireNonNull(connection).close();
      }
    }

    @Override
    public void opened() {
      isOpened = true;
    }

    @Override
    public void received(byte[] frame) {
      if (frame.length > 0 && !hasEnded) {
        beforeFrame.run();
        frames.add(frame.clone());
      }
    }

    @Override
    public void closed(@Nullable Throwable cause) {
      if (!hasEnded) {
        failure = cause;
        hasEnded = true;
      }
    }
  }
}

package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.HostPort;
import io.balsa.raft.transport.netty.TestNode;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.Security;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.FastThreadLocal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReactorRunnerTest {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration NEVER = Duration.ofDays(1);

  private static final RecvByteBufAllocator WITHOUT_MEMORY =
      () -> {
        throw new OutOfMemoryError("test");
      };

  /** The last thing that the event loop does is to remove its thread-locals. */
  private static final FastThreadLocal<Boolean> FAILS_AT_END =
      new FastThreadLocal<>() {
        @Override
        protected void onRemoval(Boolean value) {
          throw new OutOfMemoryError("test");
        }
      };

  private final Reactor reactor = new Reactor("test", TransportLimits.DEFAULT);
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final AtomicInteger polls = new AtomicInteger();

  private ReactorRunner runner(Duration period) {
    return new ReactorRunner(reactor, period);
  }

  private void poll() {
    threads.add(Thread.currentThread());
    polls.incrementAndGet();
  }

  private void awaitPollAfter(int before) {
    TestNode.until(() -> polls.get() > before);
  }

  @AfterEach
  void close() {
    reactor.close(CLOSE_TIMEOUT);
  }

  /** Otherwise, a node whose first TLS handshake had no memory would refuse all later ones. */
  @Test
  void errorOfTheJvmCountsAlsoIfNettyHasWrappedIt() {
    var network = new NettyNetwork(reactor, Security.none(), InetAddress::getAllByName, null);
    network.endIfFatal(new DecoderException(new SSLException(new IllegalStateException())));
    assertThat(reactor.isRunning()).isTrue();
    network.endIfFatal(
        new DecoderException(
            new NoClassDefFoundError("Missing").initCause(new OutOfMemoryError())));
    assertThat(reactor.isRunning()).isFalse();
    assertThat(reactor.failure()).contains("Missing");
  }

  @Test
  void closedNetworkAcceptsNothingWhileABusyEventLoopEnds() throws Exception {
    HostPort address = new HostPort("127.0.0.1", 0);
    var network = new NettyNetwork(reactor, Security.none(), InetAddress::getAllByName, address);
    network.listen(connection -> null);
    CompletableFuture<Boolean> isOpen = new CompletableFuture<>();
    Thread closer =
        new Thread(() -> {
          network.close();
          isOpen.complete(network.server().isOpen());
        });
    reactor.execute(() -> {
      closer.start();
      TestNode.until(() -> isOpen.isDone() || closer.getState() == Thread.State.TIMED_WAITING);
    });
    assertThat(isOpen.join()).isFalse();
  }

  @Test
  void eachWakeCausesPollOnThreadOfReactor() {
    ReactorRunner runner = runner(NEVER);
    runner.start(this::poll);
    awaitPollAfter(0);
    for (int i = 0; i < 1000; i++) {
      int before = polls.get();
      runner.wake();
      awaitPollAfter(before);
    }
    runner.stop();
    assertThat(threads).hasSize(1);
    reactor.call(() -> threads.add(Thread.currentThread()), CLOSE_TIMEOUT);
    assertThat(threads).as("the only thread is that of the reactor").hasSize(1);
  }

  @Test
  void pollsAtEachPeriod() {
    ReactorRunner runner = runner(Duration.ofMillis(1));
    runner.start(this::poll);
    awaitPollAfter(0);
    awaitPollAfter(polls.get());
    awaitPollAfter(polls.get());
    runner.stop();
  }

  @Test
  void stopWaitsForLastPollAndThenNoneFollows() {
    ReactorRunner runner = runner(NEVER);
    runner.start(this::poll);
    awaitPollAfter(0);
    int before = polls.get();
    runner.stop();
    assertThat(polls).hasValue(before + 1);
    runner.wake();
    reactor.call(() -> {}, CLOSE_TIMEOUT);
    assertThat(polls).hasValue(before + 1);
  }

  @Test
  void stopWithinPollReturnsAtOnceAndLastPollFollows() throws InterruptedException {
    ReactorRunner runner = runner(NEVER);
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    runner.start(() -> {
      events.add("begin");
      if (polls.incrementAndGet() == 1) {
        runner.stop();
      }
      events.add("end");
    });
    for (String event : new String[] {"begin", "end", "begin", "end"}) {
      assertThat(events.take()).isEqualTo(event);
    }
  }

  /** The transport was closed before the node, whose requests must still get a response. */
  @Test
  void pollsContinueAfterEndOfReactor() {
    ReactorRunner runner = runner(Duration.ofMillis(1));
    runner.start(this::poll);
    awaitPollAfter(0);
    reactor.close(CLOSE_TIMEOUT);
    awaitPollAfter(polls.get());
    awaitPollAfter(polls.get());
    int before = polls.get();
    runner.stop();
    assertThat(polls.get()).isGreaterThan(before);
  }

  @Test
  void stopAfterEndOfReactorPollsOnceMore() {
    ReactorRunner runner = runner(NEVER);
    runner.start(this::poll);
    awaitPollAfter(0);
    int before = polls.get();
    reactor.close(CLOSE_TIMEOUT);
    runner.stop();
    assertThat(polls.get()).isGreaterThan(before);
  }

  @Test
  void periodicPollsContinueAfterErrors() {
    ReactorRunner runner = runner(Duration.ofMillis(1));
    runner.start(() -> {
      poll();
      throw new OutOfMemoryError("test");
    });
    TestNode.until(() -> polls.get() >= 10);
    assertThat(threads).hasSize(1);
    runner.stop();
  }

  @Test
  void wakeDuringPollCausesAnother() {
    ReactorRunner runner = runner(NEVER);
    runner.start(() -> {
      poll();
      if (polls.get() < 3) {
        runner.wake();
      }
    });
    TestNode.until(() -> polls.get() >= 3);
    runner.stop();
  }

  /** Java never loads a class again after a failure, for example without file descriptors. */
  @Test
  void pollsContinueAfterMissingClassHasEndedTheEventLoop() {
    ReactorRunner runner = runner(Duration.ofMillis(1));
    AtomicInteger attempts = new AtomicInteger();
    AtomicInteger ends = new AtomicInteger();
    reactor.whenEnded(() -> {
      if (attempts.incrementAndGet() < 3) {
        throw new OutOfMemoryError("unable to create native thread");
      }
      ends.incrementAndGet();
    });
    runner.start(this::poll);
    awaitPollAfter(0);
    reactor.execute(() -> {
      throw new NoClassDefFoundError("test");
    });
    TestNode.until(() -> ends.get() > 0);
    awaitPollAfter(polls.get());
    runner.stop();
  }

  /** Netty does not complete its termination then, because each of its last steps can fail. */
  @Test
  void pollsAndTasksContinueAfterAnErrorOfNetty() throws Exception {
    ReactorRunner runner = runner(Duration.ofMillis(1));
    runner.start(this::poll);
    awaitPollAfter(0);
    reactor.execute(() -> FAILS_AT_END.set(true));
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Channel listener =
        new ServerBootstrap()
            .group(reactor.group)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.RECVBUF_ALLOCATOR, WITHOUT_MEMORY)
            .childHandler(new ChannelInboundHandlerAdapter())
            .bind(any)
            .sync()
            .channel();
    InetSocketAddress address = (InetSocketAddress) listener.localAddress();
    try (Socket peer = new Socket(address.getAddress(), address.getPort())) {
      peer.getOutputStream().write(1);
      CountDownLatch end = new CountDownLatch(1);
      reactor.whenEnded(end::countDown);
      end.await();
    }
    awaitPollAfter(polls.get());
    CountDownLatch task = new CountDownLatch(1);
    assertThat(reactor.execute(task::countDown)).isTrue();
    task.await();
    runner.stop();
    assertThat(threads).hasSize(1);
    assertThat(reactor.close(CLOSE_TIMEOUT)).isTrue();
  }

  @Test
  void stopWithoutStartHasNoEffect() {
    ReactorRunner runner = runner(NEVER);
    runner.stop();
  }
}

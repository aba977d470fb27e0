package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.spi.ClientRequest;
import io.balsa.raft.spi.ClientResponse;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.transport.netty.codec.ClientFrame;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** RT-04, RT-05: opening and closing, at any time and from anywhere. */
class LifecycleTest {
  @Test
  void rt04_closesUnderLoad() throws IOException {
    for (int i = 0; i < 15; i++) {
      TestNode a = TestNode.named("n1");
      TestNode b = TestNode.named("n2");
      TestNode.connect(a, b);
      AtomicBoolean stop = new AtomicBoolean();
      List<CompletableFuture<Void>> load = List.of(flood(a, b, stop), flood(b, a, stop));
      a.inbox.next();
      b.inbox.next();
      (i % 2 == 0 ? a : b).close();
      stop.set(true);
      load.forEach(CompletableFuture::join); // send never throws
      a.close();
      b.close();
      assertThat(a.link.send(b.id(), TestNode.heartbeat(1))).isFalse();
    }
  }

  private static CompletableFuture<Void> flood(TestNode from, TestNode to, AtomicBoolean stop) {
    return TestNode.inThread(
        () -> {
          while (!stop.get()) {
            from.link.send(to.id(), TestNode.entries(1, 10, 1000));
            from.link.send(to.id(), TestNode.heartbeat(1));
          }
        });
  }

  @Test
  void releasesPortOnClose() throws IOException {
    TestNode first = TestNode.named("n1");
    first.close();
    for (int i = 0; i < 20; i++) {
      TestNode next = TestNode.at("n1", first.address());
      next.close();
    }
  }

  @Test
  void rt05_endsThreadsOnClose() throws IOException {
    for (int i = 0; i < 10; i++) {
      TestNode a = TestNode.named("n1");
      TestNode b = TestNode.named("n2");
      TestNode.connect(a, b);
      a.close();
      b.close();
    }
    TestNode.until(() -> ourThreads().isEmpty());
  }

  private static List<String> ourThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("balsa-") && !name.equals("balsa-log"))
        .toList();
  }

  @Test
  void usesOneThreadPerTransport() throws IOException {
    TestNode.until(() -> ourThreads().isEmpty());
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      assertThat(ourThreads()).hasSize(2);
    }
  }

  @Test
  void rt04_canBeClosedFromItsOwnThread() throws Exception {
    TestNode a = TestNode.named("n1");
    TestNode b = TestNode.named("n2");
    TestNode.connect(a, b);
    b.link.close();
    CountDownLatch closed = new CountDownLatch(1);
    Transport.Receiver closing =
        new Transport.Receiver() {
          @Override
          public void received(NodeId from, Packet packet) {
            b.close();
            closed.countDown();
          }

          @Override
          public void peerIdentified(NodeId node, UUID incarnation, boolean hasLog) {}

          @Override
          public void disconnected(NodeId peer) {}
        };
    b.transport
        .join(TestNode.GROUP, b.identity, b.transport.address(), true, closing)
        .setPeers(List.of(a.member()));
    TestNode.until(
        () -> {
          a.link.send(b.id(), TestNode.heartbeat(1));
          return closed.getCount() == 0;
        });
    TestNode.until(() -> !a.link.send(b.id(), TestNode.heartbeat(1)));
    b.close();
    TestNode again = TestNode.at("n2", b.address());
    again.close();
    a.close();
  }

  /** Otherwise, a leader that shuts down loses its last responses. */
  @Test
  void sendsQueuedPacketsBeforeItsOwnThreadClosesTheLink() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      b.link.close();
      AtomicReference<Transport.Link> link = new AtomicReference<>();
      RecordingReceiver responding =
          new RecordingReceiver() {
            @Override
            public void received(NodeId from, Packet packet) {
              if (packet.equals(TestNode.heartbeat(1))) {
                link.get().send(a.id(), TestNode.heartbeat(42));
                link.get().close();
              }
            }
          };
      link.set(
          b.transport.join(TestNode.GROUP, b.identity, b.transport.address(), true, responding));
      a.link.setPeers(List.of(b.member()));
      a.awaitRouteTo(b.id());
      // Only one packet: a write to the closed connection would end it before the response is read.
      a.link.send(b.id(), TestNode.heartbeat(1));
      assertThat(TestNode.round(a.inbox.next().packet())).isEqualTo(42);
    }
  }

  @Test
  void canBeClosedByManyThreadsAtOnce() throws IOException {
    TestNode a = TestNode.named("n1");
    List<CompletableFuture<Void>> closers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      closers.add(TestNode.inThread(a::close));
    }
    closers.forEach(CompletableFuture::join);
  }

  @Test
  void rt04_closesWhileReceiverBlocks() throws Exception {
    CountDownLatch entered = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    Transport.Receiver blocking =
        new Transport.Receiver() {
          @Override
          public void received(NodeId from, Packet packet) {
            entered.countDown();
            try {
              release.await();
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
          }

          @Override
          public void peerIdentified(NodeId node, UUID incarnation, boolean hasLog) {}

          @Override
          public void disconnected(NodeId peer) {}
        };
    try (TestNode a = TestNode.named("n1")) {
      TestNode b = TestNode.named("n2");
      TestNode.connect(a, b);
      b.link.close();
      b.transport
          .join(TestNode.GROUP, b.identity, b.transport.address(), true, blocking)
          .setPeers(List.of(a.member()));
      TestNode.until(
          () -> {
            a.link.send(b.id(), TestNode.heartbeat(1));
            return entered.getCount() == 0;
          });
      b.close();
      release.countDown();
      TestNode.until(() -> ourThreads().stream().noneMatch(t -> t.contains(b.address())));
    }
  }

  @Test
  void doesNotCallReceiverAfterLinkIsClosed() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      AtomicBoolean stop = new AtomicBoolean();
      CompletableFuture<Void> load = flood(a, b, stop);
      for (int i = 0; i < 20; i++) {
        AtomicBoolean closed = new AtomicBoolean();
        AtomicBoolean inside = new AtomicBoolean();
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger late = new AtomicInteger();
        Transport.Receiver receiver =
            new Transport.Receiver() {
              @Override
              public void received(NodeId from, Packet packet) {
                inside.set(true);
                late.addAndGet(closed.get() ? 1 : 0);
                calls.incrementAndGet();
                LockSupport.parkNanos(1_000_000);
                inside.set(false);
              }

              @Override
              public void peerIdentified(NodeId node, UUID incarnation, boolean hasLog) {}

              @Override
              public void disconnected(NodeId peer) {
                late.addAndGet(closed.get() ? 1 : 0);
              }
            };
        b.link.close();
        Transport.Link link =
            b.transport.join(TestNode.GROUP, b.identity, b.transport.address(), true, receiver);
        link.setPeers(List.of(a.member()));
        TestNode.until(() -> calls.get() > 10);
        link.close();
        closed.set(true);
        assertThat(inside).isFalse();
        assertThat(late.get()).isZero();
        a.inbox.losses.clear();
      }
      stop.set(true);
      load.join();
    }
  }

  /** Otherwise, the node would refuse the next process of its peer for ever. */
  @Test
  void tr12_forgetsConnectionsWhoseEndAnErrorHasHidden() throws IOException {
    try (TestNode n1 = TestNode.named("n1")) {
      addToListener(n1, new HiddenEnds());
      try (TestNode n2 = TestNode.named("n2")) {
        TestNode.connect(n1, n2);
      }
      try (TestNode next = TestNode.named("n2")) {
        TestNode.connect(n1, next);
      }
    }
  }

  /** A handler that another thread adds can miss the next connection. */
  private static void addToListener(TestNode node, ChannelHandler handler) {
    Channel listener = node.transport.listener;
    listener.eventLoop().submit(() -> listener.pipeline().addFirst(handler)).syncUninterruptibly();
  }

  /** Drops the last event of each accepted connection, as a lack of memory does. */
  private static final class HiddenEnds extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (message instanceof Channel accepted) {
        accepted.pipeline().addFirst(new HiddenEnds());
      }
      ctx.fireChannelRead(message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {}
  }

  /** Otherwise, bytes of the next response would fill the gap, and the client would accept them. */
  @Test
  void tr12_closesTheConnectionIfAPartOfAResponseIsLost() throws IOException {
    Transport.Receiver large =
        new RecordingReceiver() {
          @Override
          public void clientRequested(
              String client, ClientRequest request, Consumer<ClientResponse> reply) {
            reply.accept(new ClientResponse.Executed(1, new byte[1 << 18]));
            reply.accept(new ClientResponse.Executed(2, new byte[1 << 18]));
          }
        };
    try (TestNode n1 = TestNode.named("n1")) {
      addToListener(n1, new LostChunk());
      Identity identity = new Identity(TestNode.CLUSTER, n1.id(), new UUID(1, 1));
      n1.transport.join("served", identity, n1.address(), true, large);
      try (RawConnection client = RawConnection.with(n1)) {
        client.say(RawConnection.greeting(Hello.ofClient(Hello.CLIENT, "served"))).answer();
        Record request = new ClientFrame.Request(1, new ClientRequest.Status());
        client.say(ByteBufUtil.getBytes(RecordCodec.toFrame(request)));
        assertThatThrownBy(client::frame).isInstanceOf(IOException.class);
      }
    }
  }

  /** Has no direct memory for the second large write of each accepted connection. */
  private static final class LostChunk extends ChannelDuplexHandler {
    private int chunks;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (message instanceof Channel accepted) {
        accepted.pipeline().addFirst(new LostChunk());
      }
      ctx.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      if (message instanceof ByteBuf bytes && bytes.readableBytes() > 1000 && ++chunks == 2) {
        bytes.release();
        promise.setFailure(new OutOfMemoryError("test"));
      } else {
        ctx.write(message, promise);
      }
    }
  }

  /** Java never loads a class again after a failure, for example without file descriptors. */
  @Test
  void missingClassEndsTheTransportWithAReason() throws IOException {
    BlockingQueue<String> reasons = new LinkedBlockingQueue<>();
    RecordingReceiver incomplete =
        new RecordingReceiver() {
          @Override
          public void received(NodeId from, Packet packet) {
            throw new NoClassDefFoundError("io/balsa/Missing");
          }

          @Override
          public void stopped(String reason) {
            reasons.add(reason);
          }
        };
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      b.link.close();
      var link = b.transport.join(TestNode.GROUP, b.identity, b.address(), true, incomplete);
      link.setPeers(List.of(a.member()));
      TestNode.until(
          () -> {
            a.link.send(b.id(), TestNode.heartbeat(1));
            return !reasons.isEmpty();
          });
      assertThat(reasons.remove()).contains("io/balsa/Missing", "Restart");
    }
  }

  @Test
  void warnsOfAnotherPortInTheListOfMembers() throws IOException {
    PrintStream before = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true));
    try (TestNode a = TestNode.named("n1")) {
      a.link.close();
      a.transport.join(TestNode.GROUP, a.identity, "127.0.0.1:1", true, a.inbox);
      assertThat(BackgroundLogger.flush(120_000)).isTrue();
      assertThat(log.toString())
          .contains("listening on port " + a.port(), "the other nodes connect to 127.0.0.1:1");
    } finally {
      System.setErr(before);
    }
  }

  @Test
  void closesUnusedTransport() throws Exception {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    CompletableFuture<Void> closing = TestNode.inThread(transport::close);
    closing.get(2, TimeUnit.MINUTES);
    transport.close();
  }
}

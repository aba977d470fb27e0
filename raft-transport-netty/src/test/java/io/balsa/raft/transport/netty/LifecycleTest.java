package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.model.Member;
import io.balsa.raft.transport.netty.codec.Hello;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** RT-04, RT-05: opening and closing, at any time and from anywhere. */
class LifecycleTest {
  @Tag("slow")
  @Test
  void rt04_closesUnderLoad() throws IOException {
    for (int i = 0; i < 15; i++) {
      TestNode a = TestNode.named("n1");
      TestNode b = TestNode.named("n2");
      TestNode.connect(a, b);
      AtomicBoolean stop = new AtomicBoolean();
      List<CompletableFuture<Void>> load = List.of(flood(a, b, stop), flood(b, a, stop));
      try {
        a.inbox.next();
        b.inbox.next();
        (i % 2 == 0 ? a : b).close();
      } finally {
        stop.set(true);
      }
      load.forEach(CompletableFuture::join); // send never throws
      a.close();
      b.close();
      assertThat(a.transport.send(b.process, 0, TestNode.heartbeat(1))).isFalse();
    }
  }

  private static CompletableFuture<Void> flood(TestNode from, TestNode to, AtomicBoolean stop) {
    return TestNode.inThread(() -> {
      while (!stop.get()) {
        from.send(to.id(), TestNode.entries(1, 10, 1000));
        from.send(to.id(), TestNode.heartbeat(1));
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

  /** A leader that shuts down must not lose its last responses. */
  @Test
  void rt04_sendsQueuedPacketsWhenClosedFromItsOwnThread() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      a.transport.setPeers(List.of(b.member()));
      a.awaitInbound(b);
      b.awaitInbound(a);
      b.inbox.onPacket =
          packet -> {
            b.send(a.id(), TestNode.heartbeat(42));
            b.stop();
          };
      a.send(b.id(), TestNode.heartbeat(1));
      assertThat(a.inbox.nextLoss()).isEqualTo(b.id());
      assertThat(TestNode.round(a.inbox.next().packet())).isEqualTo(42);
      b.stop();
      TestNode.at("n2", b.address()).close();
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

  @Tag("slow")
  @Test
  void rt04_closesWhileReceiverBlocks() throws Exception {
    CompletableFuture<Void> release = new CompletableFuture<>();
    try (TestNode a = TestNode.named("n1")) {
      TestNode b = TestNode.named("n2");
      TestNode.connect(a, b);
      b.inbox.onPacket = packet -> release.join();
      a.send(b.id(), TestNode.heartbeat(1));
      b.inbox.next();

      b.close();

      release.complete(null);
      TestNode.until(() -> ourThreads().stream().noneMatch(t -> t.contains(b.address())));
    }
  }

  /** A handler that another thread adds can miss the next connection. */
  private static void addToListener(TestNode node, ChannelHandler handler) {
    Channel listener = node.server();
    listener.eventLoop().submit(() -> listener.pipeline().addFirst(handler)).syncUninterruptibly();
  }

  /** Otherwise, bytes of the next response would fill the gap, and the client would accept them. */
  @Test
  void tr12_failsIfThereIsNoMemoryForAPartOfAResponse() throws IOException {
    try (TestNode n1 = TestNode.named("n1")) {
      addToListener(n1, new LostChunk());
      new EchoService(n1).resultBytes = 1 << 18;
      try (RawConnection client = RawConnection.with(n1)) {
        client.send(Hello.ofClient(Hello.CLIENT)).answer();
        assertThatThrownBy(() -> client.ask("g", new ClientRequest.Read(new byte[1])))
            .isInstanceOf(IOException.class);
      }
      assertThat(n1.inbox.stopped.join()).contains("OutOfMemoryError");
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
  void errorEndsTheTransportWithAReasonAndReleasesThePort() throws IOException {
    try (TestNode a = TestNode.named("n1");
        TestNode b = TestNode.named("n2")) {
      TestNode.connect(a, b);
      b.inbox.onPacket =
          packet -> {
            throw new NoClassDefFoundError("io/balsa/Missing");
          };
      a.send(b.id(), TestNode.heartbeat(1));

      assertThat(b.inbox.stopped.join()).contains("io/balsa/Missing", "Restart");
      assertThat(b.send(a.id(), TestNode.heartbeat(1))).isFalse();
      TestNode.until(() -> a.inbox.connected.isEmpty());
      TestNode.at("n2", b.address()).close();
    }
  }

  @Test
  void logsTheAddressToWhichItsNameResolves() throws IOException {
    PrintStream before = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true));
    try (NettyTransport transport = NettyTransport.insecure("localhost:0")) {
      assertThat(BackgroundLogger.flush(120_000)).isTrue();
      String bound = InetAddress.getByName("localhost").getHostAddress();
      assertThat(log.toString().lines())
          .anyMatch(line -> line.contains(transport.address()) && line.contains(bound));
    } finally {
      System.setErr(before);
    }
  }

  @Test
  void warnsOfAnotherPortInTheListOfMembers() throws IOException {
    PrintStream before = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true));
    try (TestNode a = TestNode.named("n1")) {
      a.transport.setPeers(List.of(new Member(a.id(), "127.0.0.1:1")));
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

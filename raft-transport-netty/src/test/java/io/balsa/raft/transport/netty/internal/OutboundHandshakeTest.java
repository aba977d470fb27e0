package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.HostPort;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OutboundHandshakeTest implements NodeConnection.User {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final CompletableFuture<String> disconnected = new CompletableFuture<>();
  private NodeConnection connection;

  /** Otherwise, a client without direct memory would blame the nodes. */
  @Test
  void failedWriteIsTheReasonOfTheEnd() throws IOException {
    Reactor reactor = Reactor.ofClient(null);
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      HostPort address = new HostPort("127.0.0.1", node.getLocalPort());
      connection = new NodeConnection(this, this::helloWithoutMemory, address, reactor);
      reactor.execute(connection::open);
      assertThat(disconnected).succeedsWithin(LIMIT).asString().contains("direct buffer memory");
      assertThat(reactor.isRunning()).isFalse();
    } finally {
      reactor.close(LIMIT);
    }
  }

  private Hello helloWithoutMemory() {
    connection.channel().pipeline().addFirst(new WithoutMemory());
    return Hello.ofClient(Hello.CLIENT, "default");
  }

  private static final class WithoutMemory extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      ReferenceCountUtil.release(message);
      promise.setFailure(new OutOfMemoryError("Cannot reserve direct buffer memory"));
    }
  }

  @Override
  public void onDisconnected(String reason) {
    disconnected.complete(reason);
  }

  @Override
  public String rejection(Welcome welcome) {
    return null;
  }

  @Override
  public void onConnected(Welcome welcome) {}

  @Override
  public void onFrame(ByteBuf frame) {}
}

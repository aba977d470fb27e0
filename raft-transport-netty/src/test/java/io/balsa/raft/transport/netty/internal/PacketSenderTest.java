package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.spi.Packet;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.OutboundFrame;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacketSenderTest {
  /** Some packets are sent only once, and repeated only after the end of the connection. */
  @Test
  void packetWithoutMemoryFailsTheConnection() throws IOException {
    Reactor reactor = Reactor.ofClient(null);
    reactor.close(Duration.ofSeconds(10)); // the test runs the task of the loop
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.config().setAllocator(new NoMemory());
    PacketSender sender = new PacketSender(channel, Lane.CONSENSUS, reactor);
    sender.offer(new OutboundFrame(0, new Packet.HostedGroups(List.of())));
    sender.drain();
    assertThatThrownBy(channel::checkException).isInstanceOf(OutOfMemoryError.class);
  }

  private static final class NoMemory extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      throw new OutOfMemoryError("test");
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      throw new OutOfMemoryError("test");
    }

    @Override
    public boolean isDirectBufferPooled() {
      return true;
    }
  }
}

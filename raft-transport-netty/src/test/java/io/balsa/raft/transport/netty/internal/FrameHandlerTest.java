package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameHandlerTest {
  /** The decoder drops bytes after an error, so the next frame can contain wrong entries. */
  @Test
  void deliversNoFrameAfterAnErrorAlthoughTheConnectionCouldNotBeClosed() throws IOException {
    List<String> calls = new ArrayList<>();
    Reactor reactor = Reactor.ofClient(null);
    EmbeddedChannel channel =
        new EmbeddedChannel(
            new FrameHandler(reactor) {
              @Override
              void onFrame(ByteBuf frame) {
                calls.add("frame");
              }

              @Override
              void close(String reason, boolean isFault) {
                calls.add("close");
                if (calls.size() == 1) {
                  throw new OutOfMemoryError("test");
                }
              }
            });
    channel.pipeline().fireExceptionCaught(new OutOfMemoryError("test"));
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
    reactor.close(Duration.ofSeconds(10));
    assertThat(calls).containsExactly("close", "close");
  }
}

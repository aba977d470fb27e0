package io.balsa.raft.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.protocol.ClientResponse;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ResponsePartsTest {
  private static final int SIZE = ResponseParts.BYTES + 1;

  private static ClientMessage.Response decode(ByteBuf message) throws MalformedDataException {
    return ClientCodec.decodeResponse(message.skipBytes(OutboundPacket.LENGTH_BYTES));
  }

  @Test
  void wholeResponsePassesBetweenParts() throws MalformedDataException {
    byte[] result = new byte[SIZE];
    new Random(1).nextBytes(result);
    ClientResponse whole = new ClientResponse.Value(result, 7, 8, 9);
    List<ByteBuf> sent = ResponseParts.encode(new ClientMessage.Response(1, whole, 1));
    ClientResponse done = new ClientResponse.Done();
    ResponseParts parts = new ResponseParts(SIZE);

    assertThat(parts.add(decode(sent.get(0)))).isNull();
    assertThat(parts.add(new ClientMessage.Response(2, done, 1))).isEqualTo(done);
    assertThat(parts.add(decode(sent.get(1)))).usingRecursiveComparison().isEqualTo(whole);
  }

  @Test
  void refusesInvalidParts() {
    ClientResponse two = new ClientResponse.Executed(7, new byte[2]);
    for (ClientMessage.Response part :
        List.of(
            new ClientMessage.Response(1, two, 1, 0, SIZE + 1),
            new ClientMessage.Response(1, two, 1, 0, -1),
            new ClientMessage.Response(1, two, 1, -1, 4),
            new ClientMessage.Response(1, two, 1, 3, 4),
            new ClientMessage.Response(1, new ClientResponse.Done(), 1, 0, 4))) {
      assertThatThrownBy(() -> new ResponseParts(SIZE).add(part))
          .isInstanceOf(MalformedDataException.class);
    }
  }
}

package io.balsa.raft.tests.transports;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import io.balsa.raft.transport.netty.records.RandomRecords;
import org.junit.jupiter.api.Test;

/**
 * The simulation encodes and decodes packets with the production codec. Packets of every kind
 * survive.
 */
class CodecRoundTripTest {

  @Test
  void decodesPacketsOfEveryKindUnchanged() {
    for (Packet packet : RandomRecords.each(Packet.class, 1)) {
      assertThat(RandomRecords.text(CodecRoundTrip.of(packet)))
          .isEqualTo(RandomRecords.text(packet));
    }
  }
}

package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.Packet;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Keeps the {@link DecoderFuzzer} working, and tests inputs that are too large for it. */
class FuzzTest {
  /** Objects of small packets take many times the bytes on the wire, but the factor is fixed. */
  private static final int MAX_BYTES_PER_BYTE = 64;

  private static final int FIXED_BYTES = 32 << 10;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  @Test
  void tr05_fuzzerAcceptsItsSeedsAndTheirBeginnings() throws IOException {
    for (byte[] seed : DecoderFuzzer.seeds()) {
      for (int length = seed.length; length > 0; length /= 2) {
        DecoderFuzzer.fuzzerTestOneInput(Arrays.copyOf(seed, length));
      }
    }
  }

  /** Returns whether the message is valid, and checks the memory for its decoding. */
  private boolean survives(byte[] message) {
    isValid(message); // the first use loads classes
    long before = threads.getCurrentThreadAllocatedBytes();
    boolean isValid = isValid(message);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before)
        .isLessThanOrEqualTo(FIXED_BYTES + (long) MAX_BYTES_PER_BYTE * message.length);
    return isValid;
  }

  private static boolean isValid(byte[] message) {
    try {
      PacketBytes.decode(message);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** TR-06: frames with the largest number of objects. */
  @Test
  void tr06_memoryForAFrameIsBounded() {
    Packet.Proposal empty = new Packet.Proposal(0, EntryType.COMMAND, new byte[0], 0);
    Packet proposals = new Packet.Proposals(java.util.Collections.nCopies(1_000_000, empty));
    assertThat(survives(PacketBytes.of(0, proposals))).isTrue();
    Packet entries = TestNode.entries(1, 1_000_000, 0);
    assertThat(survives(PacketBytes.of(0, entries))).isTrue();
    Packet tooMany = new Packet.Proposals(java.util.Collections.nCopies(1_100_000, empty));
    assertThat(survives(PacketBytes.of(0, tooMany))).isFalse();
    byte[] unknown = HexFormat.of().parseHex("78".repeat(1) + "01" + "7801".repeat(1_000_000));
    survives(unknown);
    byte[] promise = HexFormat.of().parseHex("3286808001" + "0801" + "32808080" + "01" + "1a7f");
    assertThat(survives(promise)).isFalse();
  }
}

package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.model.EntryType;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.transport.netty.codec.ClientCodec;
import io.balsa.raft.transport.netty.codec.ClientMessage;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.OutboundPacket;
import io.balsa.raft.transport.netty.codec.PacketDecoder;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.records.RandomRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Feeds corrupt frames to the decoders: some hundred seeds by default, or as many as fit into
 * {@code -Dbalsa.fuzz.seconds=N}. A failure names its seed and its bytes.
 */
class FuzzTest {
  private static final int SEEDS = 300;
  private static final int ROUNDS_PER_SEED = 100;

  /** Objects of small packets take many times the bytes on the wire, but the factor is fixed. */
  private static final int MAX_BYTES_PER_BYTE = 64;

  private static final int FIXED_BYTES = 32 << 10;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private interface Reader {
    void read(ByteBuf bytes) throws IOException;
  }

  @Test
  @Timeout(86_400)
  void tr05_tr06_decodersRejectCorruptFrames() {
    long seconds = Long.getLong("balsa.fuzz.seconds", 0);
    long end = System.nanoTime() + seconds * 1_000_000_000L;
    int read = 0;
    int refused = 0;
    for (long seed = 0; seed < SEEDS || seconds > 0 && System.nanoTime() < end; seed++) {
      Random random = new Random(seed);
      List<byte[]> packets =
          RandomRecords.each(Packet.class, seed).stream().map(p -> PacketBytes.of(1, p)).toList();
      List<byte[]> clientFrames = clientFrames(seed);
      for (int i = 0; i < ROUNDS_PER_SEED; i++) {
        byte[] bytes = corrupted(any(packets, random), packets, random);
        boolean accepted = survives(PacketDecoder::decode, bytes, seed);
        read += accepted ? 1 : 0;
        refused += accepted ? 0 : 1;
        survives(in -> RecordCodec.read(Hello.class, in), bytes, seed);
        survives(in -> RecordCodec.read(Welcome.class, in), bytes, seed);
        byte[] clientFrame = corrupted(any(clientFrames, random), packets, random);
        survives(in -> new ClientCodec().decodeRequest(in), clientFrame, seed);
        survives(in -> ClientCodec.decodeResponse(in), clientFrame, seed);
      }
    }
    assertThat(read).as("some are still good").isPositive();
    assertThat(refused).as("most are not").isGreaterThan(read);
  }

  private static List<byte[]> clientFrames(long seed) {
    return Stream.of(ClientMessage.Request.class, ClientMessage.Response.class)
        .flatMap(type -> RandomRecords.each(type, seed).stream())
        .map(frame -> RecordCodec.encode(frame).skipBytes(OutboundPacket.LENGTH_BYTES))
        .map(ByteBufUtil::getBytes)
        .toList();
  }

  private static byte[] any(List<byte[]> frames, Random random) {
    return frames.get(random.nextInt(frames.size()));
  }

  private boolean survives(Reader reader, byte[] bytes, long seed) {
    boolean accepted = accepts(reader, bytes, seed);
    long most = FIXED_BYTES + (long) MAX_BYTES_PER_BYTE * bytes.length;
    long allocated = Long.MAX_VALUE;
    // The first use loads classes, which takes memory once.
    for (int attempt = 0; attempt < 3 && allocated > most; attempt++) {
      long before = threads.getThreadAllocatedBytes(Thread.currentThread().getId());
      accepts(reader, bytes, seed);
      allocated = threads.getThreadAllocatedBytes(Thread.currentThread().getId()) - before;
    }
    assertThat(allocated)
        .as("memory for %d bytes, seed %d", bytes.length, seed)
        .isLessThanOrEqualTo(most);
    return accepted;
  }

  private static boolean accepts(Reader reader, byte[] bytes, long seed) {
    try {
      reader.read(Unpooled.wrappedBuffer(bytes));
      return true;
    } catch (IOException e) {
      return false;
    } catch (RuntimeException | Error e) {
      String hex = HexFormat.of().formatHex(bytes);
      throw new AssertionError("seed " + seed + ", bytes " + hex, e);
    }
  }

  private static byte[] corrupted(byte[] frame, List<byte[]> packets, Random random) {
    byte[] bytes = frame;
    for (int i = random.nextInt(3); i >= 0; i--) {
      bytes = corruptOnce(bytes, packets, random);
    }
    return bytes;
  }

  private static byte[] corruptOnce(byte[] frame, List<byte[]> packets, Random random) {
    byte[] bytes = frame.clone();
    int at = random.nextInt(bytes.length + 1);
    switch (random.nextInt(6)) {
      case 0 -> {
        byte[] noise = new byte[1 + random.nextInt(100)];
        random.nextBytes(noise);
        return noise;
      }
      case 1 -> bytes = Arrays.copyOf(bytes, at);
      case 2 -> Arrays.fill(bytes, at, Math.min(bytes.length, at + 5), (byte) 0xff);
      case 3 -> {
        byte[] other = any(packets, random);
        System.arraycopy(other, 0, bytes, 0, Math.min(other.length, at));
      }
      default -> {
        for (int i = random.nextInt(3); i >= 0 && bytes.length > 0; i--) {
          int place = random.nextInt(Math.min(bytes.length, 40));
          bytes[place] = (byte) random.nextInt(256);
        }
      }
    }
    return bytes;
  }

  /** TR-06: frames with the largest number of objects. */
  @Test
  void tr06_memoryForAFrameIsBounded() {
    Packet.Proposal empty = new Packet.Proposal(0, EntryType.COMMAND, new byte[0]);
    Packet proposals = new Packet.Proposals(java.util.Collections.nCopies(1_000_000, empty));
    assertThat(survives(PacketDecoder::decode, PacketBytes.of(0, proposals), 0)).isTrue();
    Packet entries = TestNode.entries(1, 1_000_000, 0);
    assertThat(survives(PacketDecoder::decode, PacketBytes.of(0, entries), 0)).isTrue();
    Packet tooMany = new Packet.Proposals(java.util.Collections.nCopies(1_100_000, empty));
    assertThat(survives(PacketDecoder::decode, PacketBytes.of(0, tooMany), 0)).isFalse();
    byte[] unknown = HexFormat.of().parseHex("78".repeat(1) + "01" + "7801".repeat(1_000_000));
    survives(PacketDecoder::decode, unknown, 0);
    byte[] promise = HexFormat.of().parseHex("3286808001" + "0801" + "32808080" + "01" + "1a7f");
    assertThat(survives(PacketDecoder::decode, promise, 0)).isFalse();
  }
}

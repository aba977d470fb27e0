package io.balsa.raft.transport.netty;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.codec.ClientCodec;
import io.balsa.raft.transport.netty.codec.ClientMessage;
import io.balsa.raft.transport.netty.codec.FrameSequence;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Lane;
import io.balsa.raft.transport.netty.codec.MalformedDataException;
import io.balsa.raft.transport.netty.codec.MessageAssembler;
import io.balsa.raft.transport.netty.codec.OutboundPacket;
import io.balsa.raft.transport.netty.codec.PacketDecoder;
import io.balsa.raft.transport.netty.codec.RecordCodec;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.records.RandomRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The target for Jazzer; see docs/internals/testing.md. It sends its input in frames with valid
 * checksums, and expects of the receiver:
 *
 * <ul>
 *   <li>It throws no other exception than {@link MalformedDataException}.
 *   <li>It allocates at most a small multiple of the input.
 *   <li>It decodes the same messages for each size of the frames.
 *   <li>A decoded message stays the same if it is encoded and decoded again.
 * </ul>
 *
 * <p>The first byte of an input selects the type of message, and the second the size of the frames.
 * The rest is a stream of messages with their lengths, or one message if the first byte is not
 * negative. Most mutations would otherwise end at a wrong length.
 */
public final class DecoderFuzzer {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Pattern UNKNOWN_PART =
      Pattern.compile(" (packet|request|operation|consistency)=null");
  private static final List<Class<?>> TYPES =
      List.of(
          Packet.class,
          Hello.class,
          Welcome.class,
          ClientMessage.Request.class,
          ClientMessage.Response.class);

  private DecoderFuzzer() {}

  /** Writes the first inputs into the given directory. */
  public static void fuzzerInitialize(String[] args) throws IOException {
    Path corpus = Files.createDirectories(Path.of(args[0]));
    List<byte[]> seeds = seeds();
    for (int i = 0; i < seeds.size(); i++) {
      Files.write(corpus.resolve("seed-" + i), seeds.get(i));
    }
  }

  /** Returns an input for each kind of message. */
  static List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (Class<?> type : TYPES) {
      for (Object sample : samples(type)) {
        byte[] message =
            encode(sample instanceof Packet p ? new PacketDecoder.Decoded(1, p) : (Record) sample);
        seeds.add(BadInput.join(new byte[] {(byte) TYPES.indexOf(type), 20}, message));
      }
    }
    return seeds;
  }

  private static List<?> samples(Class<?> type) {
    ProcessId process = new ProcessId(new NodeId("n1"), 1);
    if (type == Hello.class) {
      Hello ofPeer = Hello.ofPeer(process, Member.parse("n2=host:7000"), Lane.BULK);
      return List.of(ofPeer, Hello.ofClient(Hello.CLIENT));
    } else if (type == Welcome.class) {
      return List.of(Welcome.accepted(1, process), Welcome.refused(Refusal.FULL, "full"));
    }
    return RandomRecords.each(type, 1);
  }

  public static void fuzzerTestOneInput(byte[] input) throws MalformedDataException {
    if (input.length < 2) {
      return;
    }
    byte[] stream = Arrays.copyOfRange(input, 2, input.length);
    if (input[0] >= 0) {
      stream = BadInput.join(ByteBuffer.allocate(4).putInt(stream.length).array(), stream);
    }
    Class<?> type = TYPES.get((input[0] & 0x7f) % TYPES.size());
    List<Record> messages = receive(type, stream, 1 + (input[1] & 0xff));
    expectEqual(messages, receiveWithLittleMemory(type, stream));
    for (Record message : messages) {
      if (isKnown(message)) {
        expectEqual(message, decode(type, Unpooled.wrappedBuffer(encode(message))));
      }
    }
  }

  private static List<Record> receiveWithLittleMemory(Class<?> type, byte[] stream) {
    long allocated = 0;
    for (int attempt = 0; attempt < 3; attempt++) { // the first ones may load classes
      long before = THREADS.getCurrentThreadAllocatedBytes();
      List<Record> messages =
          receive(type, stream, FrameSequence.MAX_BYTES - FrameSequence.HEADER_BYTES);
      allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
      if (allocated <= (128 << 10) + 1024L * stream.length) {
        return messages;
      }
    }
    throw new AssertionError(allocated + " bytes allocated for " + stream.length + " bytes");
  }

  /** Returns the messages before the first malformed one. */
  private static List<Record> receive(Class<?> type, byte[] stream, int frameBytes) {
    FrameSequence sender = new FrameSequence();
    FrameSequence receiver = new FrameSequence();
    MessageAssembler assembler = new MessageAssembler();
    assembler.limit(TransportLimits.DEFAULT.messageBytes(), 64);
    List<Record> messages = new ArrayList<>();
    try {
      for (int at = 0; at < stream.length; at += frameBytes) {
        int count = Math.min(frameBytes, stream.length - at);
        byte[] frame = new byte[FrameSequence.HEADER_BYTES + count];
        System.arraycopy(stream, at, frame, FrameSequence.HEADER_BYTES, count);
        transfer(frame, sender, receiver);
        transfer(new byte[FrameSequence.HEADER_BYTES], receiver, sender);
        assembler.add(frame, message -> messages.add(decode(type, message)));
      }
      receiver.check(stream); // a frame of a stranger
    } catch (MalformedDataException expected) {
      // the connection ends
    }
    return messages;
  }

  private static void transfer(byte[] frame, FrameSequence from, FrameSequence to) {
    from.seal(frame, frame.length, true);
    try {
      to.check(frame);
    } catch (MalformedDataException e) {
      throw new AssertionError("a valid frame was refused", e);
    }
  }

  private static Record decode(Class<?> type, ByteBuf message) throws MalformedDataException {
    if (type == Packet.class) {
      return PacketDecoder.decode(message);
    } else if (type == ClientMessage.Request.class) {
      return new ClientCodec().decodeRequest(message);
    } else if (type == ClientMessage.Response.class) {
      return ClientCodec.decodeResponse(message);
    }
    return RecordCodec.read(type.asSubclass(Record.class), message);
  }

  /** Returns false if a part is missing, because only a later release knows it. */
  private static boolean isKnown(Record message) {
    return !UNKNOWN_PART.matcher(RandomRecords.text(message)).find();
  }

  private static byte[] encode(Record message) {
    if (message instanceof PacketDecoder.Decoded decoded) {
      return PacketBytes.of(decoded.channel(), decoded.packet());
    }
    ByteBuf bytes =
        message instanceof ClientMessage.Request request
            ? new ClientCodec().encode(request)
            : message instanceof ClientMessage.Response response
                ? ClientCodec.encode(response)
                : RecordCodec.encode(message);
    return ByteBufUtil.getBytes(bytes.skipBytes(OutboundPacket.LENGTH_BYTES));
  }

  private static void expectEqual(Object expected, Object actual) {
    if (!RandomRecords.text(expected).equals(RandomRecords.text(actual))) {
      throw new AssertionError(
          RandomRecords.text(expected) + " has become " + RandomRecords.text(actual));
    }
  }
}

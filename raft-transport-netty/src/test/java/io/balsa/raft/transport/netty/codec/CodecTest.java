package io.balsa.raft.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.transport.netty.PacketBytes;
import io.balsa.raft.transport.netty.generated.PeerMessage;
import io.balsa.raft.transport.netty.records.RandomRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Frames of later releases, and malformed ones. */
class CodecTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");

  private static UnknownFieldSet unknown() {
    UnknownFieldSet.Field field =
        UnknownFieldSet.Field.newBuilder()
            .addVarint(-1)
            .addFixed32(2)
            .addFixed64(3)
            .addLengthDelimited(ByteString.copyFromUtf8("four"))
            .build();
    return UnknownFieldSet.newBuilder().addField(99, field).addField(100_000, field).build();
  }

  /** Adds unknown fields to a message and to all messages in it. */
  private static Message withUnknownFields(Message message) {
    Message.Builder b = message.toBuilder().setUnknownFields(unknown());
    message
        .getAllFields()
        .forEach((field, value) -> {
          if (value instanceof Message nested) {
            b.setField(field, withUnknownFields(nested));
          } else if (value instanceof List<?> items && items.get(0) instanceof Message) {
            b.setField(field, items.stream().map(i -> withUnknownFields((Message) i)).toList());
          }
        });
    return b.build();
  }

  @Test
  void skipsUnknownFields() throws IOException {
    for (int seed = 0; seed < 100; seed++) {
      for (Packet packet : RandomRecords.each(Packet.class, seed)) {
        Message frame =
            DynamicMessage.parseFrom(PeerMessage.getDescriptor(), PacketBytes.of(1, packet));
        Packet read = PacketBytes.decode(withUnknownFields(frame).toByteArray()).packet();
        assertThat(RandomRecords.text(read)).isEqualTo(RandomRecords.text(packet));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"1203" + "fa0700", "1a03" + "fa0700"})
  void ignoresUnknownPackets(String hex) throws IOException {
    assertThat(PacketBytes.decode(HexFormat.of().parseHex(hex)).packet()).isNull();
  }

  /** The leader refuses it, and keeps the connection. */
  @Test
  void readsOperationOfLaterRelease() throws IOException {
    byte[] frame = HexFormat.of().parseHex("1a09" + "2207" + "0803" + "1203" + "7a0100");
    assertThat(PacketBytes.decode(frame).packet()).isEqualTo(new Packet.Execute(3, null));
  }

  @Test
  void readsRequestAndResponseOfLaterRelease() throws IOException {
    ByteBuf frame =
        Unpooled.wrappedBuffer(HexFormat.of().parseHex("0805" + "1203" + "fa0700" + "220167"));
    assertThat(new ClientCodec().decodeRequest(frame))
        .isEqualTo(new ClientMessage.Request(5, null, 0, "g", 0));
    ClientMessage.Response response = ClientCodec.decodeResponse(frame);
    assertThat(((ClientResponse.Failed) response.response()).failure()).isEqualTo(Failure.UNKNOWN);
  }

  /** The leader of a later release may have executed the request. */
  @Test
  void unknownFailureIsAnUnknownOutcome() throws IOException {
    byte[] frame = HexFormat.of().parseHex("1a08" + "1a06" + "0a04" + "0807" + "107f");
    Packet.Outcomes read = (Packet.Outcomes) PacketBytes.decode(frame).packet();
    assertThat(read.outcomes().get(0).id()).isEqualTo(7);
    assertThat(read.outcomes().get(0).failure()).isEqualTo(Failure.UNKNOWN);
  }

  @Test
  void unknownRefusalIsARefusal() throws IOException {
    ByteBuf frame = Unpooled.wrappedBuffer(HexFormat.of().parseHex("107f"));
    Welcome read = RecordCodec.read(Welcome.class, frame);
    assertThat(read.refusal()).isEqualTo(Refusal.UNKNOWN);
    assertThat(read.isRefusal()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"120a" + "0a08" + "0801" + "32040801107f", "1a06" + "1204" + "0a02" + "107f"})
  void rejectionOfLaterEntryTypeNamesTheWayOut(String hex) {
    assertThatThrownBy(() -> PacketBytes.decode(HexFormat.of().parseHex(hex)))
        .isInstanceOf(MalformedDataException.class)
        .hasMessageContaining("entry type 127")
        .hasMessageContaining("upgrade this node");
  }

  /** Large entries bypass the buffer, which may have to grow between two of them. */
  @ParameterizedTest
  @ValueSource(ints = {0, 100, 1 << 20})
  void encodesLargeEntriesBetweenSmallOnes(int bufferBytes) throws IOException {
    Random random = new Random(1);
    List<Entry> entries = new ArrayList<>();
    for (int size : new int[] {70_000, 3, 8191, 8192, 20_000, 0, 5000, 9000}) {
      byte[] data = new byte[size];
      random.nextBytes(data);
      entries.add(new Entry(1, entries.size() + 1, EntryType.COMMAND, data));
    }
    Packet packet =
        new Packet.Raft(
            new io.balsa.raft.core.Message.AppendEntries(1, 2, LogPosition.ZERO, 3, entries, true));
    List<OutboundPacket> batch =
        List.of(new OutboundPacket(1, packet), new OutboundPacket(2, packet));

    ByteBuf encoded = OutboundPacket.encode(batch, ByteBuffer.allocate(bufferBytes));

    for (long channel = 1; channel <= batch.size(); channel++) {
      byte[] message = new byte[encoded.readInt()];
      encoded.readBytes(message);
      PacketDecoder.Decoded decoded = PacketBytes.decode(message);
      assertThat(decoded.channel()).isEqualTo(channel);
      assertThat(RandomRecords.text(decoded.packet())).isEqualTo(RandomRecords.text(packet));
    }
    assertThat(encoded.isReadable()).isFalse();
  }

  /** Indexes are not on the wire: to send others than the next ones would be to renumber them. */
  @Test
  void rejectsGapBetweenEntries() {
    Entry entry = new Entry(1, 3, EntryType.COMMAND, new byte[1]);
    Packet gap =
        new Packet.Raft(
            new io.balsa.raft.core.Message.AppendEntries(
                1, 1, LogPosition.ZERO, 0, List.of(entry), false));
    assertThatThrownBy(() -> new OutboundPacket(0, gap))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("3@1");
  }

  @Test
  void handshakesSurvive() throws IOException {
    for (Record message :
        List.of(
            Hello.ofClient(Hello.CLIENT),
            new Hello(1, 2, 1, Lane.BULK, N2, "h:1", N1, 77),
            Welcome.accepted(1, new ProcessId(N1, 77)),
            Welcome.refused(Refusal.FULL, "because"))) {
      ByteBuf frame = RecordCodec.encode(message).skipBytes(OutboundPacket.LENGTH_BYTES);
      assertThat(RecordCodec.read(message.getClass(), frame)).isEqualTo(message);
    }
  }

  /** Two nodes that understand a frame differently are worse than one that rejects it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "", // nothing
        "0801", // a group, no packet
        "1200", // an empty message
        "1a00", // an empty packet
        "120e" + "220c" + "08ffffffffffffffffffff", // a varint that does not end
        "1206" + "22020801" + "2a020801", // two messages
        "1204" + "52020801" + "1204" + "52020801", // the same message twice
        "1206" + "5204" + "0801" + "0801", // a number twice
        "1208" + "0a06" + "0801" + "32021001" + "61", // cut so that the inner length lies
        "120a" + "0a08" + "0801" + "32040801107f", // entry of an unknown type
        "1208" + "0a06" + "32020801" + "0801", // entries before the term
        "120a" + "0a08" + "0801" + "3204" + "1a7f6161", // data longer than its entry
        "1210" + "0a0e" + "0801" + "320a" + "0801" + "1a0161" + "1a0162" + "1000", // data twice
        "12ffffffff0f", // a length of -1
        "12ffffffff07", // a length of 2^31-1
        "0b0c", // a group
        "120400000000", // field number 0
        "ffffffffffffffffffff", // no tag
        "1a02" + "3a00", // a request for a snapshot without an id
        "1a05" + "3a03" + "0a0161", // a UUID of one byte
        "1a08" + "2206" + "1204" + "0a021200", // an operation without the new configuration
        "1a0a" + "2208" + "1206" + "1204" + "0a026120", // a node id with a blank
        "1a08" + "2a06" + "08ffffffff1f" // a version of more than 32 bits
      })
  void rejects(String hex) {
    byte[] frame = HexFormat.of().parseHex(hex);
    assertThatThrownBy(() -> PacketBytes.decode(frame)).isInstanceOf(MalformedDataException.class);
    assertThatThrownBy(() -> PacketBytes.decodeDirect(frame))
        .isInstanceOf(MalformedDataException.class)
        .hasNoCause();
  }

  @Test
  void rejectsRequestsWithReason() {
    Map.of(
            "0801",
            "missing ClientRequest",
            "1204" + "3200" + "3200",
            "two messages in one ClientRequest",
            "1202" + "2200",
            "command without a sequence number",
            "120a" + "2208" + "1001" + "2201aa" + "2201aa",
            "a field occurs twice",
            "127f" + "1001",
            "the input ended unexpectedly in the middle of a field")
        .forEach((hex, reason) ->
            assertThatThrownBy(() ->
                    new ClientCodec()
                        .decodeRequest(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex))))
                .isInstanceOf(MalformedDataException.class)
                .hasMessageContaining(reason));
  }

  /** Returns nested fields with the given numbers, the outermost first. */
  private static byte[] nested(ByteString content, int... numbers) {
    for (int i = numbers.length - 1; i >= 0; i--) {
      UnknownFieldSet.Field field =
          UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build();
      content = UnknownFieldSet.newBuilder().addField(numbers[i], field).build().toByteString();
    }
    return content.toByteArray();
  }

  private static ClientRequest request(byte[] frame) throws MalformedDataException {
    byte[] group = HexFormat.of().parseHex("220167");
    return new ClientCodec().decodeRequest(Unpooled.wrappedBuffer(frame, group)).request();
  }

  /** The thread of all groups decodes a request before the Authorizer can refuse it. */
  @Test
  void rejectsChangeToVeryManyMembers() {
    StringBuilder members = new StringBuilder();
    for (int i = 0; i < 2000; i++) {
      members.append("voter a%d=a:%d\noutgoing b%d=b:%d\n".formatted(i, i + 1, i, i + 1));
    }
    ByteString target = ByteString.copyFromUtf8(members.toString());
    assertThatThrownBy(() -> request(nested(target, 2, 9, 1, 1, 2)))
        .isInstanceOf(MalformedDataException.class)
        .hasMessageContaining("4000");
    assertThatThrownBy(() -> PacketBytes.decode(nested(target, 3, 4, 2, 1, 2)))
        .isInstanceOf(MalformedDataException.class)
        .hasMessageContaining("4000");
  }

  @Test
  void acceptsOnlyTextsThatASenderCanWrite() throws IOException {
    String longest = "\u20ac".repeat(4096);
    assertThat(request(nested(ByteString.copyFromUtf8(longest), 2, 13, 1)))
        .isEqualTo(new ClientRequest.EndSessions(longest));
    assertThatThrownBy(() -> request(nested(ByteString.copyFromUtf8(longest + "a"), 2, 13, 1)))
        .isInstanceOf(MalformedDataException.class);
  }

  @Test
  void limitsTheItemsOfAList() throws IOException {
    Packet.HostedGroup item =
        new Packet.HostedGroup("", null, null, false, null, Packet.Standing.UNKNOWN, 0);
    Packet longest = new Packet.HostedGroups(Collections.nCopies(1 << 16, item), false);
    assertThat(PacketBytes.decode(PacketBytes.of(0, longest)).packet()).isEqualTo(longest);
    Packet tooLong = new Packet.HostedGroups(Collections.nCopies((1 << 16) + 1, item), false);
    assertThatThrownBy(() -> PacketBytes.decode(PacketBytes.of(0, tooLong)))
        .isInstanceOf(MalformedDataException.class);
  }

  @Test
  void rejectsTruncatedFrames() {
    for (Packet packet : RandomRecords.each(Packet.class, 7)) {
      byte[] frame = PacketBytes.of(1, packet);
      for (int length = 0; length < frame.length; length++) {
        byte[] cut = Arrays.copyOf(frame, length);
        assertThatThrownBy(() -> PacketBytes.decode(cut))
            .isInstanceOf(MalformedDataException.class);
      }
    }
  }

  /** TR-02: small packets do not wait for large ones. */
  @Test
  void tr02_sendsOnlySnapshotChunksOnTheBulkLane() {
    Set<Class<?>> large = Set.of(Packet.Raft.class, Packet.Proposals.class, Packet.Outcomes.class);
    for (Packet packet : RandomRecords.each(Packet.class, 11)) {
      if (!large.contains(packet.getClass())) {
        assertThat(new OutboundPacket(0, packet).lane())
            .isEqualTo(packet instanceof Packet.SnapshotChunk ? Lane.BULK : Lane.CONSENSUS);
      }
    }
  }

  /** Long texts are shortened, so that a receiver accepts their frame. */
  @Test
  void shortensLongTexts() throws IOException {
    ClientResponse failed = new ClientResponse.Failed(Failure.BUSY, "a".repeat(1 << 20));
    ByteBuf frame = RecordCodec.encode(new ClientMessage.Response(1, failed, 1));
    assertThat(frame.readableBytes()).isLessThan(5_000);
  }

  @Test
  void readsEmptyQuery() throws IOException {
    ByteBuf frame =
        Unpooled.wrappedBuffer(
            HexFormat.of().parseHex("1206" + "2a04" + "1202" + "0a00" + "220167"));
    ClientMessage.Request read = new ClientCodec().decodeRequest(frame);
    assertThat(((ClientRequest.Read) read.request()).query()).isEmpty();
  }

  @Test
  void conditionOfALaterReleaseKeepsItsDetail() throws IOException {
    ByteBuf frame = Unpooled.wrappedBuffer(HexFormat.of().parseHex("087f" + "120178"));
    assertThat(RecordCodec.read(NodeStatus.Problem.class, frame))
        .isEqualTo(new NodeStatus.Problem(NodeStatus.Condition.UNKNOWN, "x"));
  }
}

package io.balsa.raft.transport.netty.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.PacketBytes;
import io.balsa.raft.transport.netty.generated.Hello;
import io.balsa.raft.transport.netty.generated.Outcomes;
import io.balsa.raft.transport.netty.generated.PeerMessage;
import io.balsa.raft.transport.netty.generated.Proposals;
import io.balsa.raft.transport.netty.generated.RequestMessage;
import io.balsa.raft.transport.netty.generated.ResponseMessage;
import io.balsa.raft.transport.netty.generated.Welcome;
import io.balsa.raft.transport.netty.records.RandomRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The records on the wire against {@code raft.proto}. */
class WireFormatTest {
  private static final int SEEDS = 250;

  @Test
  void recordsHaveTheFieldsOfTheSpecification() {
    compare(io.balsa.raft.transport.netty.codec.Hello.class, Hello.getDescriptor());
    compare(io.balsa.raft.transport.netty.codec.Welcome.class, Welcome.getDescriptor());
    compare(ClientMessage.Request.class, RequestMessage.getDescriptor());
    compare(ClientMessage.Response.class, ResponseMessage.getDescriptor());
    compare(
        io.balsa.raft.core.Message.class, field(PeerMessage.getDescriptor(), PeerFields.MESSAGE));
    compare(Packet.class, field(PeerMessage.getDescriptor(), PeerFields.PACKET));
    compare(Packet.Proposals.class, Proposals.getDescriptor());
    compare(Packet.Outcomes.class, Outcomes.getDescriptor());
  }

  private static Descriptor field(Descriptor message, int number) {
    return message.findFieldByNumber(number).getMessageType();
  }

  private static void compare(Class<?> type, Descriptor message) {
    if (type.isSealed()) {
      List<Class<?>> choices = WireTypes.CHOICES.get(type);
      assertThat(choices).containsExactlyInAnyOrderElementsOf(RandomRecords.records(type).toList());
      for (Class<?> choice : choices) {
        FieldDescriptor field = message.findFieldByNumber(choices.indexOf(choice) + 1);
        if (choice == Packet.Raft.class) {
          assertThat(field).isNull();
          continue;
        }
        assertThat(field).as("%s in %s", choice, message.getFullName()).isNotNull();
        assertThat(field.getName()).isEqualTo(snakeCase(choice.getSimpleName()));
        if (choice != io.balsa.raft.core.Message.AppendEntries.class) { // has special code
          compare(choice, field.getMessageType());
        }
      }
      assertThat(message.findFieldByNumber(choices.size() + 1)).isNull();
      return;
    }
    RecordComponent[] components = WireTypes.implementation(type).getRecordComponents();
    assertThat(message.getFields().stream().map(FieldDescriptor::getName))
        .as("%s and %s", type, message.getFullName())
        .containsExactlyElementsOf(
            Arrays.stream(components).map(c -> snakeCase(c.getName())).toList());
    for (int i = 0; i < components.length; i++) {
      FieldDescriptor field = message.findFieldByNumber(i + 1);
      Type generic = components[i].getGenericType();
      assertThat(field.isRepeated()).isEqualTo(generic instanceof ParameterizedType);
      compare(
          generic instanceof ParameterizedType list
              ? (Class<?>) list.getActualTypeArguments()[0]
              : components[i].getType(),
          field);
    }
  }

  private static String snakeCase(String name) {
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
  }

  private static void compare(Class<?> type, FieldDescriptor field) {
    if (type.isEnum() && !field.getFullName().endsWith("Outcome.failure")) { // sent plus 1
      assertThat(field.getJavaType()).as("%s", field).isEqualTo(JavaType.ENUM);
      for (Object constant : type.getEnumConstants()) {
        assertThat(field.getEnumType().findValueByNumber(((Enum<?>) constant).ordinal()).getName())
            .isEqualTo(snakeCase(type.getSimpleName()).toUpperCase(Locale.ROOT) + "_" + constant);
      }
      assertThat(field.getEnumType().getValues()).hasSize(type.getEnumConstants().length);
    } else if (field.getJavaType() == JavaType.MESSAGE) {
      compare(type, field.getMessageType());
    } else {
      assertThat(field.getType()).as("%s", field).isEqualTo(wireType(type));
    }
  }

  private static FieldDescriptor.Type wireType(Class<?> type) {
    if (type == long.class || type == Duration.class || type == Instant.class) {
      return FieldDescriptor.Type.UINT64;
    } else if (type == int.class || type.isEnum()) {
      return FieldDescriptor.Type.UINT32;
    } else if (type == boolean.class) {
      return FieldDescriptor.Type.BOOL;
    } else if (type == String.class || type == NodeId.class) {
      return FieldDescriptor.Type.STRING;
    }
    assertThat(type).isIn(byte[].class, UUID.class, Configuration.class);
    return FieldDescriptor.Type.BYTES;
  }

  @Test
  void entryTypesHaveTheNumbersOfTheSpecification() {
    for (EntryType type : EntryType.values()) {
      assertThat(io.balsa.raft.transport.netty.generated.EntryType.forNumber(type.code()).name())
          .isEqualTo("ENTRY_TYPE_" + type);
    }
  }

  /** Protobuf knows each field, and writes the same bytes again. */
  private static void check(byte[] frame, Descriptor type) throws Exception {
    DynamicMessage message = DynamicMessage.parseFrom(type, frame);
    assertNoUnknownFields(message);
    assertThat(message.toByteArray()).isEqualTo(frame);
  }

  private static void assertNoUnknownFields(Message message) {
    assertThat(message.getUnknownFields().asMap()).as("%s", message).isEmpty();
    for (Object value : message.getAllFields().values()) {
      for (Object item : value instanceof List<?> items ? items : List.of(value)) {
        if (item instanceof Message nested) {
          assertNoUnknownFields(nested);
        }
      }
    }
  }

  @Test
  void packetsMatchProtobuf() throws Exception {
    for (int seed = 0; seed < SEEDS; seed++) {
      for (Packet packet : RandomRecords.each(Packet.class, seed)) {
        byte[] frame = PacketBytes.of(seed, packet);
        check(frame, PeerMessage.getDescriptor());
        PacketDecoder.Decoded read = PacketBytes.decode(frame);
        assertThat(read.channel()).isEqualTo(seed);
        assertThat(RandomRecords.text(read.packet())).isEqualTo(RandomRecords.text(packet));
        PacketDecoder.Decoded direct = PacketBytes.decodeDirect(frame);
        assertThat(RandomRecords.text(direct.packet())).isEqualTo(RandomRecords.text(packet));
      }
    }
  }

  @Test
  void framesOfClientsMatchProtobuf() throws Exception {
    for (int seed = 0; seed < SEEDS; seed++) {
      for (ClientMessage.Request request : RandomRecords.each(ClientMessage.Request.class, seed)) {
        check(bytes(request), RequestMessage.getDescriptor());
        assertThat(RandomRecords.text(read(bytes(request), ClientMessage.Request.class)))
            .isEqualTo(RandomRecords.text(request));
      }
      for (ClientMessage.Response response :
          RandomRecords.each(ClientMessage.Response.class, seed)) {
        check(bytes(response), ResponseMessage.getDescriptor());
        assertThat(RandomRecords.text(read(bytes(response), ClientMessage.Response.class)))
            .isEqualTo(RandomRecords.text(response));
      }
    }
  }

  @Test
  void toolReadsTheReportsOfALaterRelease() throws Exception {
    Set<Class<?>> reports =
        Set.of(
            ClientResponse.Report.class,
            ClientResponse.Events.class,
            ClientResponse.Metrics.class,
            ClientResponse.Groups.class);
    for (int seed = 0; seed < 20; seed++) {
      for (ClientMessage.Response sent : RandomRecords.each(ClientMessage.Response.class, seed)) {
        if (reports.contains(sent.response().getClass())) {
          Message later =
              ofLaterRelease(
                  DynamicMessage.parseFrom(ResponseMessage.getDescriptor(), bytes(sent)));
          assertThat(RandomRecords.text(read(later.toByteArray(), ClientMessage.Response.class)))
              .isEqualTo(RandomRecords.text(sent).replaceAll("=[A-Z_]+\\b", "=UNKNOWN"));
        }
      }
    }
  }

  /** Adds two new fields to each message, and replaces each constant by a new one. */
  private static Message ofLaterRelease(Message message) {
    Message.Builder later = message.toBuilder();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.getJavaType() == JavaType.ENUM) {
        later.setField(field, field.getEnumType().findValueByNumberCreatingIfUnknown(99));
      } else if (field.isRepeated()) {
        List<?> items = (List<?>) message.getField(field);
        later.setField(field, items.stream().map(item -> ofLaterRelease((Message) item)).toList());
      } else if (field.getJavaType() == JavaType.MESSAGE && message.hasField(field)) {
        later.setField(field, ofLaterRelease((Message) message.getField(field)));
      }
    }
    UnknownFieldSet.Field number = UnknownFieldSet.Field.newBuilder().addVarint(7).build();
    UnknownFieldSet.Field text =
        UnknownFieldSet.Field.newBuilder()
            .addLengthDelimited(ByteString.copyFromUtf8("new"))
            .build();
    return later
        .setUnknownFields(
            UnknownFieldSet.newBuilder().addField(98, number).addField(99, text).build())
        .build();
  }

  private static byte[] bytes(Record message) {
    ByteBuf frame =
        message instanceof ClientMessage.Request request
            ? new ClientCodec().encode(request)
            : ClientCodec.encode((ClientMessage.Response) message);
    assertThat(frame.readInt()).isEqualTo(frame.readableBytes());
    return ByteBufUtil.getBytes(frame);
  }

  private static Record read(byte[] frame, Class<?> type) throws Exception {
    ByteBuf bytes = Unpooled.wrappedBuffer(frame);
    return type == ClientMessage.Request.class
        ? new ClientCodec().decodeRequest(bytes)
        : ClientCodec.decodeResponse(bytes);
  }
}

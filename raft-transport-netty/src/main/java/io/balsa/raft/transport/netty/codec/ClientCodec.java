package io.balsa.raft.transport.netty.codec;

import com.google.protobuf.CodedInputStream;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.SessionKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes and decodes the messages of one connection of a client. It has the same format as {@link
 * RecordCodec}, but needs no reflection for commands, queries and their results.
 */
public final class ClientCodec {
  // The field numbers of raft.proto: RequestMessage and ResponseMessage
  private static final int ID = 1;
  private static final int CONTENT = 2;
  private static final int CHANNEL = 3;

  // Only RequestMessage
  private static final int GROUP = 4;
  private static final int MAX_RESULT_BYTES = 5;

  // Only ResponseMessage
  private static final int OFFSET = 4;
  private static final int RESULT_BYTES = 5;

  // Propose
  private static final int PROPOSE_SESSION = 1;
  private static final int PROPOSE_SEQUENCE = 2;
  private static final int PROPOSE_COMPLETED_BELOW = 3;
  private static final int PROPOSE_COMMAND = 4;
  private static final int PROPOSE_OFFSET = 5;
  private static final int PROPOSE_SIZE = 6;

  // SessionKey
  private static final int SESSION_ID = 1;
  private static final int SESSION_SECRET = 2;

  // Read
  private static final int READ_QUERY = 1;
  private static final int READ_CONSISTENCY = 2;

  // Executed
  private static final int EXECUTED_INDEX = 1;
  private static final int EXECUTED_RESPONSE = 2;

  // Value
  private static final int VALUE_DATA = 1;
  private static final int VALUE_INDEX = 2;
  private static final int VALUE_AGE_MICROS = 3;
  private static final int VALUE_ENTRIES = 4;

  /** Room for the fields around a command, query or result, in bytes. */
  private static final int HEAD_BYTES = 112;

  /** The group of the latest request, which the next one probably has, too. */
  private String group = "";

  private byte[] groupBytes = {};

  /** Returns a request with its length field, in a buffer that needs no release. */
  public ByteBuf encode(ClientMessage.Request message) {
    if (!message.group().equals(group)) {
      group = message.group();
      groupBytes = group.getBytes(StandardCharsets.UTF_8);
    }
    MessageWriter out = writer(message.request(), groupBytes.length);
    out.number(MAX_RESULT_BYTES, message.maxResultBytes());
    out.data(GROUP, groupBytes);
    return finish(
        out, message.id(), ClientRequest.class, (Record) message.request(), message.channel());
  }

  /** Returns a response with its length field, in a buffer that needs no release. */
  public static ByteBuf encode(ClientMessage.Response message) {
    MessageWriter out = writer(message.response(), 0);
    out.number(RESULT_BYTES, message.resultBytes());
    out.number(OFFSET, message.offset());
    return finish(
        out, message.id(), ClientResponse.class, (Record) message.response(), message.channel());
  }

  /** Returns the size of the command, query or result of a request or response, or else 0. */
  public static int payloadBytes(Object content) {
    if (content instanceof ClientRequest.Propose propose) {
      return propose.command().length;
    } else if (content instanceof ClientRequest.Read read) {
      return read.query().length;
    } else if (content instanceof ClientResponse.Executed executed) {
      return executed.response().length;
    }
    return content instanceof ClientResponse.Value value ? value.value().length : 0;
  }

  private static MessageWriter writer(Object content, int more) {
    return new MessageWriter(ByteBuffer.allocate(HEAD_BYTES + payloadBytes(content) + more));
  }

  private static ByteBuf finish(
      MessageWriter out, long id, Class<?> type, Record content, long channel) {
    out.number(CHANNEL, channel);
    int end = out.size();
    RecordCodec.writeChoice(out, type, content, ClientCodec::write);
    out.head(CONTENT, end);
    out.number(ID, id);
    out.fixed32(out.size());
    return Unpooled.wrappedBuffer(out.written());
  }

  private static void write(MessageWriter out, Record content) {
    if (content instanceof ClientRequest.Propose p) {
      out.number(PROPOSE_SIZE, p.size());
      out.number(PROPOSE_OFFSET, p.offset());
      out.data(PROPOSE_COMMAND, p.command());
      out.number(PROPOSE_COMPLETED_BELOW, p.completedBelow());
      out.number(PROPOSE_SEQUENCE, p.sequence());
      int end = out.size();
      out.number(SESSION_SECRET, p.session().secret());
      out.number(SESSION_ID, p.session().id());
      out.head(PROPOSE_SESSION, end);
    } else if (content instanceof ClientRequest.Read read) {
      int end = out.size();
      RecordCodec.writeChoice(
          out, ClientRequest.Consistency.class, (Record) read.consistency(), RecordCodec::write);
      out.head(READ_CONSISTENCY, end);
      out.data(READ_QUERY, read.query());
    } else if (content instanceof ClientResponse.Executed executed) {
      out.data(EXECUTED_RESPONSE, executed.response());
      out.number(EXECUTED_INDEX, executed.index());
    } else if (content instanceof ClientResponse.Value value) {
      out.number(VALUE_ENTRIES, value.entries());
      out.number(VALUE_AGE_MICROS, value.ageMicros());
      out.number(VALUE_INDEX, value.index());
      out.data(VALUE_DATA, value.value());
    } else {
      RecordCodec.write(out, content);
    }
  }

  /** Reads a request without its length field. */
  public ClientMessage.Request decodeRequest(ByteBuf bytes) throws MalformedDataException {
    return RecordCodec.decode(bytes, this::readRequest);
  }

  private ClientMessage.Request readRequest(CodedInputStream in) throws IOException {
    Fields f = new Fields().read(in, GROUP, CONTENT, ClientRequest.class);
    if (!Arrays.equals(f.data, groupBytes)) {
      group = RecordCodec.text(f.data);
      groupBytes = f.data;
    }
    return new ClientMessage.Request(
        f.numbers[ID],
        (ClientRequest) f.nested,
        f.numbers[CHANNEL],
        group,
        f.numbers[MAX_RESULT_BYTES]);
  }

  /** Reads a response without its length field. */
  public static ClientMessage.Response decodeResponse(ByteBuf bytes) throws MalformedDataException {
    Fields f =
        RecordCodec.decode(
            bytes, in -> new Fields().read(in, Fields.NONE, CONTENT, ClientResponse.class));
    return new ClientMessage.Response(
        f.numbers[ID],
        (ClientResponse) f.nested,
        f.numbers[CHANNEL],
        f.numbers[OFFSET],
        f.numbers[RESULT_BYTES]);
  }

  static Object read(Class<?> type, CodedInputStream in) throws IOException {
    if (type.isInterface()) {
      return RecordCodec.readChoice(type, in, ClientCodec::read);
    } else if (type == ClientRequest.Propose.class) {
      Fields f = new Fields().read(in, PROPOSE_COMMAND, PROPOSE_SESSION, SessionKey.class);
      long offset = f.numbers[PROPOSE_OFFSET];
      long size = f.numbers[PROPOSE_SIZE];
      MalformedDataException.require(
          (offset | size) >>> Integer.SIZE == 0, "a number exceeds 32 bits");
      return new ClientRequest.Propose(
          (SessionKey) f.nested,
          f.numbers[PROPOSE_SEQUENCE],
          f.numbers[PROPOSE_COMPLETED_BELOW],
          f.data,
          (int) offset,
          (int) size);
    } else if (type == SessionKey.class) {
      long[] numbers = new Fields().read(in, Fields.NONE).numbers;
      return new SessionKey(numbers[SESSION_ID], numbers[SESSION_SECRET]);
    } else if (type == ClientRequest.Read.class) {
      Fields f =
          new Fields().read(in, READ_QUERY, READ_CONSISTENCY, ClientRequest.Consistency.class);
      return new ClientRequest.Read(f.data, (ClientRequest.Consistency) f.nested);
    } else if (type == ClientRequest.Latest.class && in.isAtEnd()) {
      return new ClientRequest.Latest();
    } else if (type == ClientResponse.Executed.class) {
      Fields f = new Fields().read(in, EXECUTED_RESPONSE);
      return new ClientResponse.Executed(f.numbers[EXECUTED_INDEX], f.data);
    } else if (type == ClientResponse.Value.class) {
      Fields f = new Fields().read(in, VALUE_DATA);
      return new ClientResponse.Value(
          f.data, f.numbers[VALUE_INDEX], f.numbers[VALUE_AGE_MICROS], f.numbers[VALUE_ENTRIES]);
    }
    return RecordCodec.read(type, in);
  }
}

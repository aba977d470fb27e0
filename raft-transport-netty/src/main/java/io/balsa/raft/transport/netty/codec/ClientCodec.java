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

  /** Room for the fields around a command, query or result, in bytes. */
  private static final int HEAD_BYTES = 96;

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
    out.data(4, groupBytes);
    return finish(
        out, message.id(), ClientRequest.class, (Record) message.request(), message.channel());
  }

  /** Returns a response with its length field, in a buffer that needs no release. */
  public static ByteBuf encode(ClientMessage.Response message) {
    MessageWriter out = writer(message.response(), 0);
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
    out.number(3, channel);
    int end = out.size();
    RecordCodec.writeChoice(out, type, content, ClientCodec::write);
    out.head(2, end);
    out.number(1, id);
    out.fixed32(out.size());
    return Unpooled.wrappedBuffer(out.written());
  }

  private static void write(MessageWriter out, Record content) {
    if (content instanceof ClientRequest.Propose p) {
      out.number(6, p.size());
      out.number(5, p.offset());
      out.data(4, p.command());
      out.number(3, p.completedBelow());
      out.number(2, p.sequence());
      int end = out.size();
      out.number(2, p.session().secret());
      out.number(1, p.session().id());
      out.head(1, end);
    } else if (content instanceof ClientRequest.Read read) {
      int end = out.size();
      RecordCodec.writeChoice(
          out, ClientRequest.Consistency.class, (Record) read.consistency(), RecordCodec::write);
      out.head(2, end);
      out.data(1, read.query());
    } else if (content instanceof ClientResponse.Executed executed) {
      out.data(2, executed.response());
      out.number(1, executed.index());
    } else if (content instanceof ClientResponse.Value value) {
      out.number(4, value.entries());
      out.number(3, value.ageMicros());
      out.number(2, value.index());
      out.data(1, value.value());
    } else {
      RecordCodec.write(out, content);
    }
  }

  /** Reads a request without its length field. */
  public ClientMessage.Request decodeRequest(ByteBuf bytes) throws MalformedDataException {
    return RecordCodec.decode(bytes, this::readRequest);
  }

  private ClientMessage.Request readRequest(CodedInputStream in) throws IOException {
    Fields f = new Fields().read(in, 4, 2, ClientRequest.class);
    if (!Arrays.equals(f.data, groupBytes)) {
      group = RecordCodec.text(f.data);
      groupBytes = f.data;
    }
    return new ClientMessage.Request(f.numbers[1], (ClientRequest) f.nested, f.numbers[3], group);
  }

  /** Reads a response without its length field. */
  public static ClientMessage.Response decodeResponse(ByteBuf bytes) throws MalformedDataException {
    Fields f = RecordCodec.decode(bytes, in -> new Fields().read(in, 0, 2, ClientResponse.class));
    return new ClientMessage.Response(f.numbers[1], (ClientResponse) f.nested, f.numbers[3]);
  }

  static Object read(Class<?> type, CodedInputStream in) throws IOException {
    if (type.isInterface()) {
      return RecordCodec.readChoice(type, in, ClientCodec::read);
    } else if (type == ClientRequest.Propose.class) {
      Fields f = new Fields().read(in, 4, 1, SessionKey.class);
      long[] n = f.numbers;
      MalformedDataException.require(
          (n[5] | n[6]) >>> Integer.SIZE == 0, "a number exceeds 32 bits");
      return new ClientRequest.Propose(
          (SessionKey) f.nested, n[2], n[3], f.data, (int) n[5], (int) n[6]);
    } else if (type == SessionKey.class) {
      long[] n = new Fields().read(in, 0).numbers;
      return new SessionKey(n[1], n[2]);
    } else if (type == ClientRequest.Read.class) {
      Fields f = new Fields().read(in, 1, 2, ClientRequest.Consistency.class);
      return new ClientRequest.Read(f.data, (ClientRequest.Consistency) f.nested);
    } else if (type == ClientRequest.Latest.class && in.isAtEnd()) {
      return new ClientRequest.Latest();
    } else if (type == ClientResponse.Executed.class) {
      Fields f = new Fields().read(in, 2);
      return new ClientResponse.Executed(f.numbers[1], f.data);
    } else if (type == ClientResponse.Value.class) {
      Fields f = new Fields().read(in, 1);
      return new ClientResponse.Value(f.data, f.numbers[2], f.numbers[3], f.numbers[4]);
    }
    return RecordCodec.read(type, in);
  }
}

package io.balsa.raft.transport.netty.codec;

import static io.balsa.raft.transport.netty.codec.MalformedDataException.require;

import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.ResultParts;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Divides the large result of a command or query into parts, and reassembles it on the client's
 * side of a connection. Small responses, such as those to keep-alives, can pass between the parts,
 * but the parts of two results never alternate. Not thread-safe.
 */
@NullMarked
public final class ResponseParts {
  /** The size of each part but the last. */
  public static final int BYTES = ClientRequest.Propose.PART_BYTES;

  private final long maxResultBytes;
  private @Nullable ResultParts incomplete;

  /** The channel of the incomplete result if it is that of a command, otherwise -1. */
  private long channelOfCommand = -1;

  /** Creates the receiver for a connection whose requests announce the given limit. */
  public ResponseParts(long maxResultBytes) {
    this.maxResultBytes = maxResultBytes;
  }

  /** Returns the encoded parts of a response with a result, in their order. */
  public static List<ByteBuf> encode(ClientMessage.Response whole) {
    byte[] result = resultOf(whole.response());
    List<ByteBuf> parts = new ArrayList<>();
    for (int offset = 0; offset < result.length; offset += BYTES) {
      byte[] bytes = Arrays.copyOfRange(result, offset, Math.min(result.length, offset + BYTES));
      ClientResponse part = withResult(whole.response(), bytes);
      parts.add(
          ClientCodec.encode(
              new ClientMessage.Response(
                  whole.id(), part, whole.channel(), offset, result.length)));
    }
    return parts;
  }

  /** Returns the complete response that ends with a message, or null if further parts follow. */
  public @Nullable ClientResponse add(ClientMessage.Response message)
      throws MalformedDataException {
    long size = message.resultBytes();
    if (size == 0) {
      return message.response();
    }
    require(size > 0 && size <= maxResultBytes, "a result exceeds the limit of the client");
    ResultParts parts = incomplete == null ? new ResultParts((int) size) : incomplete;
    byte[] part = resultOf(message.response());
    require(
        part.length > 0 && size == parts.result().length && parts.add(message.offset(), part),
        "invalid part of a result");
    incomplete = parts.isComplete() ? null : parts;
    boolean isOfCommand =
        incomplete != null && message.response() instanceof ClientResponse.Executed;
    channelOfCommand = isOfCommand ? message.channel() : -1;
    return parts.isComplete() ? withResult(message.response(), parts.result()) : null;
  }

  /** Returns whether the result of a command is partly here, which a retry may not get again. */
  public boolean receivesResultOfCommand(long channel) {
    return channel == channelOfCommand;
  }

  private static byte[] resultOf(ClientResponse response) {
    if (response instanceof ClientResponse.Executed executed) {
      return executed.response();
    }
    return response instanceof ClientResponse.Value value ? value.value() : new byte[0];
  }

  private static ClientResponse withResult(ClientResponse response, byte[] result) {
    return response instanceof ClientResponse.Value value
        ? new ClientResponse.Value(result, value.index(), value.ageMicros(), value.entries())
        : new ClientResponse.Executed(((ClientResponse.Executed) response).index(), result);
  }
}

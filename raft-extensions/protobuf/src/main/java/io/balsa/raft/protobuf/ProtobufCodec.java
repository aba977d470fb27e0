package io.balsa.raft.protobuf;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.UnknownCommandException;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * Converts the commands, queries and results of a state machine to Protocol Buffers:
 *
 * <pre>{@code
 * static final RequestCodec<Command, Result> CODEC =
 *     ProtobufCodec.of(Command.getDefaultInstance(), Result.getDefaultInstance());
 * }</pre>
 *
 * <p>The bytes are those of {@code toByteArray}. Unlike {@code parseFrom}, the codec notices a
 * command of a later release, and throws an {@link UnknownCommandException}:
 *
 * <ul>
 *   <li>The leader refuses a command with an unknown field, {@code oneof} case or enum value, at
 *       any depth. To accept a field that you have removed, list its number as {@code reserved} in
 *       its message. Do not reserve numbers for future fields.
 *   <li>If the type of the commands has a {@code oneof} itself, the leader refuses a command
 *       without a case.
 *   <li>Queries, and commands that are in the log, may have unknown fields. But they are unknown if
 *       they have an unknown enum value, or an unknown field beside a {@code oneof} without a case,
 *       because that field may be a new case. A node then waits for its upgrade.
 * </ul>
 *
 * <p>Results are not checked, and neither is the content of an {@code Any}. Extensions count as
 * unknown fields. The codec needs the full runtime, {@code protobuf-java}, and not the lite one.
 */
public final class ProtobufCodec {
  private ProtobufCodec() {}

  /**
   * Returns a codec for commands or queries.
   *
   * @param request any message of the type of requests, such as its default instance
   * @param result any message of the type of results
   * @param <Q> the type of requests
   * @param <R> the type of results, which may be null
   * @return a thread-safe codec; keep it in a constant
   */
  public static <Q extends Message, R extends @Nullable Message> RequestCodec<Q, R> of(
      Q request, @NonNull R result) {
    Parser<Q> requests = parserOf(request);
    Parser<@NonNull R> results = parserOf(result);
    return new RequestCodec<Q, R>(
            Message::toByteArray,
            bytes -> decode(requests, bytes),
            Message::toByteArray,
            results::parseFrom)
        .withChecks((_, _) -> {}, bytes -> checkOnLeader(requests, bytes));
  }

  @SuppressWarnings("unchecked") // the parser of a message returns its own class
  private static <T extends Message> Parser<T> parserOf(T message) {
    return (Parser<T>) message.getParserForType();
  }

  /** Checks required fields last, because one with an unknown enum value looks missing. */
  private static <Q extends Message> Q decode(Parser<Q> parser, byte[] bytes)
      throws InvalidProtocolBufferException {
    Q request = parser.parsePartialFrom(bytes);
    UnknownParts.IN_LOG.check(request);
    if (!request.isInitialized()) {
      throw new InvalidProtocolBufferException(
          "required fields are missing: " + request.getInitializationErrorString());
    }
    return request;
  }

  private static void checkOnLeader(Parser<? extends Message> parser, byte[] bytes) {
    try {
      UnknownParts.ON_LEADER.check(parser.parsePartialFrom(bytes));
    } catch (InvalidProtocolBufferException _) {
      // the nodes reject the command with this reason
    }
  }
}

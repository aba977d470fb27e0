package io.balsa.raft;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Converts the requests and results of a service to bytes and back, so that the service can work
 * with objects. For example, this codec converts Protocol Buffers messages:
 *
 * <pre>{@code
 * static final RequestCodec<Command, Result> CODEC =
 *     new RequestCodec<>(
 *         Command::toByteArray, Command::parseFrom, Result::toByteArray, Result::parseFrom);
 *
 * CompletableFuture<Result> result = CODEC.send(command, node::propose);
 * }</pre>
 *
 * <ul>
 *   <li>To execute commands, implement a {@link TypedStateMachine} with the same codec. Send
 *       commands with {@code node::propose}, {@code session::propose} or {@code client::propose}.
 *   <li>To execute queries of a {@code RaftClient}, call {@link #execute} in {@link
 *       StateMachine#query}. Send queries with {@code client::read}.
 * </ul>
 *
 * <p>The functions of the codec must be deterministic and thread-safe. If a function of the codec
 * throws an exception, the request fails, but no node stops. The result decoder and the request
 * encoder run in the caller, who gets their exceptions. For the other two functions, the node logs
 * an exception from time to time.
 *
 * @param <Q> the type of requests
 * @param <R> the type of results
 */
public final class RequestCodec<Q, R> {
  /**
   * The first byte of each response. A response omits the reason of a failure, because the reason
   * may differ between nodes.
   */
  private static final byte RESULT = 0;

  private static final byte INVALID_REQUEST = 1;
  private static final byte INVALID_RESULT = 2;

  /** Tells the node of the present thread the reason that a response omits. Set by RaftNode. */
  static volatile BiConsumer<String, Exception> failures = (problem, cause) -> {};

  /**
   * Converts an object to bytes.
   *
   * @param <T> the type of the object
   */
  @FunctionalInterface
  public interface Encoder<T> {

    /**
     * Converts an object to bytes.
     *
     * @param object the object
     * @return its bytes
     * @throws IOException if the object cannot be encoded; a {@link RuntimeException} has the same
     *     effect
     */
    byte[] encode(T object) throws IOException;
  }

  /**
   * Converts bytes to an object.
   *
   * @param <T> the type of the object
   */
  @FunctionalInterface
  public interface Decoder<T> {

    /**
     * Converts bytes to an object.
     *
     * @param bytes the encoded object, possibly empty; must not be changed
     * @return the object
     * @throws UnknownCommandException if only a newer version of the service knows this type of
     *     command
     * @throws IOException if the bytes are invalid; a {@link RuntimeException} has the same effect
     */
    T decode(byte[] bytes) throws IOException;
  }

  private final Encoder<? super Q> requestEncoder;
  private final Decoder<? extends Q> requestDecoder;
  private final Encoder<? super R> resultEncoder;
  private final Decoder<? extends R> resultDecoder;

  /**
   * Creates a codec.
   *
   * @param requestEncoder converts a request to bytes
   * @param requestDecoder converts bytes to a request
   * @param resultEncoder converts a result to bytes
   * @param resultDecoder converts bytes to a result
   */
  public RequestCodec(
      Encoder<? super Q> requestEncoder,
      Decoder<? extends Q> requestDecoder,
      Encoder<? super R> resultEncoder,
      Decoder<? extends R> resultDecoder) {
    this.requestEncoder = requestEncoder;
    this.requestDecoder = requestDecoder;
    this.resultEncoder = resultEncoder;
    this.resultDecoder = resultDecoder;
  }

  /**
   * Encodes a request, for example for {@link Timers#schedule}.
   *
   * @param request the request
   * @return its bytes
   * @throws IllegalArgumentException if the request cannot be encoded
   */
  public byte[] encode(Q request) {
    try {
      return requestEncoder.encode(request);
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException("cannot encode the request: " + e, e);
    }
  }

  /**
   * Encodes and sends a request, and decodes its result.
   *
   * @param request the request
   * @param target sends the bytes, for example {@code node::propose}, or {@code bytes ->
   *     node.propose(bytes, timeout)}
   * @return the result. The future fails like that of {@code target}, and with an {@link
   *     IllegalArgumentException} if the state machine could not decode the request and did not
   *     execute it.
   * @throws IllegalArgumentException if the request cannot be encoded, or is too large
   */
  public CompletableFuture<R> send(Q request, Function<byte[], CompletableFuture<byte[]>> target) {
    return target.apply(encode(request)).thenApply(this::decodeResult);
  }

  /**
   * Decodes the response to a request that was sent without {@link #send}. Thread-safe.
   *
   * @param response the bytes that the state machine has returned
   * @return the result
   * @throws IllegalArgumentException if the state machine could not decode the request, and so did
   *     not execute it
   * @throws ResponseLostException if the result cannot be encoded or decoded
   */
  public R decodeResult(byte[] response) {
    if (response.length == 0) {
      throw new ResponseLostException(
          "the state machine does not use a RequestCodec for this request");
    } else if (response[0] == INVALID_REQUEST) {
      throw new IllegalArgumentException(
          "the request was not executed, because the state machine cannot decode it");
    } else if (response[0] == INVALID_RESULT) {
      throw new ResponseLostException("the state machine cannot encode the result");
    }
    byte[] encoded = new byte[response.length - 1];
    System.arraycopy(response, 1, encoded, 0, encoded.length);
    try {
      return resultDecoder.decode(encoded);
    } catch (IOException | RuntimeException e) {
      throw new ResponseLostException("cannot decode the result: " + e);
    }
  }

  /**
   * Decodes and executes a request. A {@link TypedStateMachine} calls this method for each command.
   *
   * @param request the bytes from {@link #send}
   * @param function executes the request
   * @return the encoded result. If the request cannot be decoded, or the result cannot be encoded,
   *     the returned bytes report this error to the caller of {@link #send}.
   * @throws UnknownCommandException if the decoder throws it
   */
  public byte[] execute(byte[] request, Function<? super Q, ? extends R> function) {
    Q decoded;
    try {
      decoded = requestDecoder.decode(request);
    } catch (UnknownCommandException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      failures.accept("the codec cannot decode a request", e);
      return new byte[] {INVALID_REQUEST};
    }
    R result = function.apply(decoded);
    try {
      byte[] encoded = resultEncoder.encode(result);
      byte[] response = new byte[1 + encoded.length];
      response[0] = RESULT;
      System.arraycopy(encoded, 0, response, 1, encoded.length);
      return response;
    } catch (IOException | RuntimeException e) {
      failures.accept("the codec cannot encode a result", e);
      return new byte[] {INVALID_RESULT};
    }
  }
}

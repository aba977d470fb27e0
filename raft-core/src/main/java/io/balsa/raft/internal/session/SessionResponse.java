package io.balsa.raft.internal.session;

import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The response of the session table to a request: a status and its data. */
public final class SessionResponse {
  /** The bytes that a response has in addition to its data. */
  public static final int OVERHEAD = 1;

  private static final byte EXECUTED = 0;
  private static final byte DONE = 1;
  private static final byte OPENED = 2;
  private static final byte RECEIVED = 3;
  private static final byte TOO_EARLY = 4;
  private static final byte REJECTED_WITH_CODE = 5;

  /** The status of a failed request is the sum of this number and that of its {@link Failure}. */
  private static final byte FAILED = 16;

  private SessionResponse() {}

  /** Returns the response to a command with the result of the state machine. */
  public static byte[] executed(byte[] result) {
    return of(EXECUTED, result);
  }

  /** Returns the response to a request that succeeded and has no result. */
  public static byte[] done() {
    return of(DONE, new byte[0]);
  }

  public static byte[] opened(long session) {
    return of(OPENED, ByteBuffer.allocate(Long.BYTES).putLong(session).array());
  }

  /** Returns the response to a part of a command that is not the last one. */
  static byte[] received(int bytes) {
    return of(RECEIVED, ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array());
  }

  /** Returns the response to a command that has overtaken an earlier one of its session. */
  public static byte[] tooEarly() {
    return of(TOO_EARLY, new byte[0]);
  }

  /** Returns whether a response contains the result of a command. */
  public static boolean isExecuted(byte[] response) {
    return response.length > 0 && response[0] == EXECUTED;
  }

  /** Returns the response to a request whose session does not exist or has ended. */
  public static byte[] lost() {
    return failed(
        Failure.SESSION_LOST,
        "the session has ended: the client closed it, or sent nothing for longer than the session"
            + " timeout");
  }

  /**
   * Returns the response to a repeated command that was executed before, but whose result had no
   * room in {@link KeptResults}.
   */
  public static byte[] notKept() {
    return noLongerStored(
        "it was dropped for lack of memory. Start fewer commands with large results at a time (see"
            + " \"Memory\" in docs/reference/configuration.md)");
  }

  /** Returns the response to a command that a state on disk already contained at startup. */
  static byte[] lostInRestart() {
    return noLongerStored("a node was restarted");
  }

  private static byte[] noLongerStored(String cause) {
    return failed(
        Failure.RESPONSE_LOST,
        "the state machine got the command exactly once, but its result is no longer stored: "
            + cause);
  }

  static byte[] rejected(CommandRejectedException rejection) {
    if (rejection.code().isEmpty()) {
      return failed(Failure.of(rejection), rejection.getMessage());
    }
    byte[] code = rejection.code().getBytes(StandardCharsets.UTF_8);
    byte[] reason = rejection.getMessage().getBytes(StandardCharsets.UTF_8);
    ByteBuffer rest = ByteBuffer.allocate(Short.BYTES + code.length + reason.length);
    return of(REJECTED_WITH_CODE, rest.putShort((short) code.length).put(code).put(reason).array());
  }

  static byte[] failed(Failure failure, String reason) {
    return of((byte) (FAILED + failure.ordinal()), reason.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] of(byte status, byte[] rest) {
    byte[] response = new byte[1 + rest.length];
    response[0] = status;
    System.arraycopy(rest, 0, response, 1, rest.length);
    return response;
  }

  /**
   * Returns the response for the client.
   *
   * @param index the index of the request in the log
   * @throws RaftException if the request failed
   */
  public static ClientResponse decode(long index, byte[] response) {
    byte[] rest = Arrays.copyOfRange(response, 1, response.length);
    return switch (response[0]) {
      case EXECUTED -> new ClientResponse.Executed(index, rest);
      case DONE -> new ClientResponse.Done();
      case OPENED -> new ClientResponse.Opened(ByteBuffer.wrap(rest).getLong());
      case RECEIVED -> new ClientResponse.Received(ByteBuffer.wrap(rest).getInt());
      case TOO_EARLY -> new ClientResponse.TooEarly();
      case REJECTED_WITH_CODE -> {
        int length = ByteBuffer.wrap(rest).getShort();
        int end = Short.BYTES + length;
        throw CommandRejectedException.withCode(
            new String(rest, Short.BYTES, length, StandardCharsets.UTF_8),
            new String(rest, end, rest.length - end, StandardCharsets.UTF_8));
      }
      default -> {
        Failure failure = Failure.values()[response[0] - FAILED];
        throw failure.exception(new String(rest, StandardCharsets.UTF_8), "");
      }
    };
  }
}

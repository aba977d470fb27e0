package io.balsa.raft.testkit;

import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.testkit.ContractReplica.Response;
import io.balsa.raft.testkit.ContractReplica.Timer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Passes bytes through the present codec of a typed state machine, so that a new field without a
 * value is no difference. Bytes that the codec cannot decode stay as they are, for the comparison.
 */
final class Reencoder {
  private Reencoder() {}

  static List<Timer> timers(StateMachine machine, List<Timer> timers) {
    return machine instanceof TypedStateMachine<?, ?> typed
        ? timers.stream().map(timer -> reencode(typed.codec(), timer)).toList()
        : timers;
  }

  static List<Response> responses(StateMachine machine, List<Response> responses) {
    return machine instanceof TypedStateMachine<?, ?> typed
        ? responses.stream().map(r -> r.isRejected() ? r : reencode(typed.codec(), r)).toList()
        : responses;
  }

  /** Returns a command as the state machine gets it, or null if the codec refuses it. */
  static <C> @Nullable C decode(RequestCodec<C, ?> codec, byte[] bytes) {
    AtomicReference<C> decoded = new AtomicReference<>();
    try {
      codec.execute(
          bytes,
          command -> {
            decoded.set(command);
            return null;
          });
    } catch (CommandRejectedException | UnknownCommandException e) {
      return null;
    }
    return decoded.get();
  }

  private static <C> Timer reencode(RequestCodec<C, ?> codec, Timer timer) {
    C command = decode(codec, timer.command().array());
    return command == null
        ? timer
        : new Timer(timer.name(), timer.time(), ByteBuffer.wrap(codec.encode(command)));
  }

  private static <C, R> Response reencode(RequestCodec<C, R> codec, Response response) {
    try {
      return Response.of(
          response.command(),
          codec.execute(
              response.command(), command -> codec.decodeResult(command, response.content())));
    } catch (CommandRejectedException | UnknownCommandException | ResponseLostException e) {
      return response;
    }
  }
}

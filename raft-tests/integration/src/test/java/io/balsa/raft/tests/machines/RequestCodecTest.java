package io.balsa.raft.tests.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Int64Value;
import com.google.protobuf.StringValue;
import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.UnknownCommandException;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Typed commands, with messages of Protocol Buffers. */
class RequestCodecTest {
  private static final RequestCodec<StringValue, Int64Value> CODEC =
      new RequestCodec<>(
          StringValue::toByteArray,
          StringValue::parseFrom,
          Int64Value::toByteArray,
          Int64Value::parseFrom);

  /** Counts the characters of all commands. */
  private static final class Length implements TypedStateMachine<StringValue, Int64Value> {
    private final RequestCodec<StringValue, Int64Value> codec;
    private long length;

    Length(RequestCodec<StringValue, Int64Value> codec) {
      this.codec = codec;
    }

    @Override
    public RequestCodec<StringValue, Int64Value> codec() {
      return codec;
    }

    @Override
    public Int64Value execute(CommandContext context, StringValue command) {
      length += command.getValue().length();
      return Int64Value.of(length);
    }

    @Override
    public SnapshotWriter snapshot() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void restore(InputStream snapshot) {
      throw new UnsupportedOperationException();
    }

    CompletableFuture<byte[]> propose(byte[] command) {
      return CompletableFuture.completedFuture(apply(CommandContext.of(1), command));
    }
  }

  private static long propose(Length machine, String text) {
    return CODEC.send(StringValue.of(text), machine::propose).join().getValue();
  }

  @Test
  void carriesMessagesAlsoEmptyOnes() {
    Length machine = new Length(CODEC);
    assertThat(CODEC.encode(StringValue.of(""))).isEmpty();
    assertThat(propose(machine, "")).isZero();
    assertThat(propose(machine, "four")).isEqualTo(4);
  }

  @Test
  void invalidCommandFailsTheCallOnly() {
    Length machine = new Length(CODEC);
    assertThatThrownBy(() -> CODEC.send(null, machine::propose))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("cannot encode the request: ");
    assertThatThrownBy(() -> machine.propose(new byte[] {-1}))
        .isInstanceOf(CommandRejectedException.class)
        .hasCauseInstanceOf(IOException.class);
    assertThat(machine.length).isZero();
  }

  private static Throwable failureInCallback(CompletableFuture<byte[]> response) {
    return CODEC.send(StringValue.of(""), bytes -> response).handle((result, e) -> e).join();
  }

  @Test
  void callbackGetsTheExceptionItself() {
    CommandRejectedException rejection = new CommandRejectedException("taken");
    assertThat(failureInCallback(CompletableFuture.failedFuture(rejection))).isSameAs(rejection);
    assertThat(failureInCallback(CompletableFuture.completedFuture(new byte[] {0, -1})))
        .isInstanceOf(ResponseLostException.class);
  }

  @Test
  void cancellationReachesTheTarget() {
    CompletableFuture<byte[]> waitingQuery = new CompletableFuture<>();
    CODEC.send(StringValue.of(""), bytes -> waitingQuery).cancel(false);
    assertThat(waitingQuery).isCancelled();
  }

  @Test
  void resultWithoutEncodingIsLost() {
    Length machine =
        new Length(
            new RequestCodec<>(
                StringValue::toByteArray,
                StringValue::parseFrom,
                result -> null,
                Int64Value::parseFrom));
    assertThatThrownBy(() -> propose(machine, "four"))
        .hasCauseInstanceOf(ResponseLostException.class);
    assertThat(machine.length).isEqualTo(4);
  }

  @Test
  void unknownCommandReachesTheNode() {
    Length machine =
        new Length(
            new RequestCodec<>(
                StringValue::toByteArray,
                bytes -> {
                  throw new UnknownCommandException("type 7");
                },
                Int64Value::toByteArray,
                Int64Value::parseFrom));
    assertThatThrownBy(() -> machine.propose(new byte[0]))
        .isInstanceOf(UnknownCommandException.class);
  }
}

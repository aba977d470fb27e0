package io.balsa.raft.tests.machines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Int64Value;
import com.google.protobuf.StringValue;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.InvalidInputException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.Returns;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A hand-written codec whose requests declare their results, as messages of Protocol Buffers. */
class CallTest {
  private enum Length implements Returns<Int64Value> {
    LENGTH
  }

  private enum Name implements Returns<StringValue> {
    NAME
  }

  private enum Other implements Returns<String> {
    OTHER
  }

  private static final RequestCodec<Object, Object> CODEC =
      RequestCodec.<Object>of(request -> request.toString().getBytes(UTF_8), CallTest::parse)
          .withResult(Length.class, Int64Value::toByteArray, Int64Value::parseFrom)
          .withResult(Name.class, StringValue::toByteArray, StringValue::parseFrom);

  private static Object parse(byte[] bytes) {
    return switch (new String(bytes, UTF_8)) {
      case "LENGTH" -> Length.LENGTH;
      case "NAME" -> Name.NAME;
      default -> Other.OTHER;
    };
  }

  private static <R> CompletableFuture<R> call(Returns<R> request, Object result) {
    return CODEC.call(request, bytes -> completedFuture(CODEC.execute(bytes, _ -> result)));
  }

  @Test
  void eachRequestGetsItsOwnResult() {
    assertThat(call(Length.LENGTH, Int64Value.of(3)).join().getValue()).isEqualTo(3);
    assertThat(call(Name.NAME, StringValue.of("")).join().getValue()).isEmpty();
  }

  @Test
  void messageOfAnotherTypeIsLost() {
    assertThat(call(Length.LENGTH, StringValue.of("3")).exceptionNow())
        .isInstanceOf(ResponseLostException.class)
        .hasMessageEndingWith("Length: its type is not the one that Returns declares");
  }

  @Test
  void laterResultReplacesAnEarlierOne() {
    var replaced = CODEC.withResult(Name.class, _ -> new byte[0], _ -> StringValue.of("later"));
    assertThat(replaced.decodeResult(Name.NAME, new byte[] {0})).isEqualTo(StringValue.of("later"));
  }

  @Test
  void requestWithoutAResultIsNotSent() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> call(Other.OTHER, "text"))
        .withMessageContaining("no result for " + Other.class.getName());
    assertThatThrownBy(() -> call(null, "text")).isInstanceOf(InvalidInputException.class);
  }

  @Test
  void resultThatTheCodecLacksIsLost() {
    byte[] response = CODEC.execute(CODEC.encode(Other.OTHER), _ -> "text");
    assertThatThrownBy(() -> CODEC.decodeResult(Other.OTHER, response))
        .isInstanceOf(ResponseLostException.class)
        .hasMessageContaining("add one with withResult");
  }

  @Test
  void responseCannotBeDecodedWithoutItsRequest() {
    byte[] response = CODEC.execute(CODEC.encode(Name.NAME), _ -> StringValue.of("Ann"));
    assertThatThrownBy(() -> CODEC.decodeResult(response))
        .isInstanceOf(ResponseLostException.class)
        .hasMessageContaining("depends on the request");
  }

  @Test
  void failureAndCancellationPassAsInSend() {
    CommandRejectedException rejection = new CommandRejectedException("taken");
    assertThat(CODEC.call(Name.NAME, _ -> failedFuture(rejection)).handle((_, e) -> e).join())
        .isSameAs(rejection);
    CompletableFuture<byte[]> waitingQuery = new CompletableFuture<>();
    CODEC.call(Name.NAME, _ -> waitingQuery).cancel(false);
    assertThat(waitingQuery).isCancelled();
  }
}

package io.balsa.raft.protobuf;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.protobuf.PresentRelease.Command;
import io.balsa.raft.protobuf.PresentRelease.Result;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands are in the text format of {@code other.proto}, and the nodes have less. */
class ProtobufCodecTest {
  // docs/guides/formats.md begins
  static final RequestCodec<Command, Result> CODEC =
      ProtobufCodec.of(Command.getDefaultInstance(), Result.getDefaultInstance());

  // docs/guides/formats.md ends

  private static final RequestCodec<ClosedEnums.Put, Result> CLOSED =
      ProtobufCodec.of(ClosedEnums.Put.getDefaultInstance(), Result.getDefaultInstance());

  private static final Result DONE = Result.newBuilder().setText("done").build();

  @Test
  void commandsAndResultsArriveAsTheirPlainBytes() throws IOException {
    Command command = Command.parseFrom(command("put { key: 'a' color: RED }"));
    assertThat(CODEC.encode(command)).isEqualTo(command.toByteArray());
    for (Result result : new Result[] {DONE, Result.getDefaultInstance(), null}) {
      Result received =
          CODEC
              .send(
                  command,
                  bytes ->
                      completedFuture(
                          CODEC.execute(
                              bytes,
                              decoded -> {
                                assertThat(decoded).isEqualTo(command);
                                return result;
                              })))
              .join();
      assertThat(received).isEqualTo(result);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put {}",
        "put { color: RED history: [NONE, RED] colors { key: 'a' value: RED } version: 0 }",
        "batch { commands { put { children { key: 'a' value { key: 'b' } } } } commands {} }",
        "put { expiry: 0 } dry_run: false",
        "put { removed: 'x' } removed: 'y'"
      })
  void acceptsKnownEmptyAndRemovedFields(String text) throws IOException {
    CODEC.checkKnown(command(text));
    assertExecuted(command(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put {} dry_run: true",
        "put { expiry: 5 }",
        "put { children { key: 'a' value { expiry: 5 } } }",
        "batch { commands { put {} } commands { put { expiry: 5 } } }"
      })
  void leaderRefusesANewFieldButTheLogIgnoresIt(String text) throws IOException {
    byte[] command = command(text);
    assertThatThrownBy(() -> CODEC.checkKnown(command))
        .isInstanceOf(UnknownCommandException.class)
        .hasMessageMatching(".*present\\.(Command has no field 10|Put has no field 7).*");
    assertExecuted(command);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "erase: 'a'",
        "caller: 'ann' erase: ''",
        "removed_case: 'a'",
        "batch { commands { put {} } commands { erase: 'a' } }",
        "put { color: GREEN }",
        "put { history: [RED, GREEN] }",
        "put { colors { key: 'a' value: GREEN } }",
        "batch { commands { put { children { key: 'a' value { color: GREEN } } } } }"
      })
  void newCaseOrEnumValueIsUnknownAlsoInTheLog(String text) throws IOException {
    assertUnknown(CODEC, command(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "color: GREEN",
        "color: RED history: [RED, GREEN]",
        "color: RED colors { key: 'a' value: GREEN }"
      })
  void newValueOfAClosedEnumIsUnknown(String text) throws IOException {
    assertUnknown(CLOSED, TextFormat.parse(text, OtherRelease.Put.class).toByteArray());
  }

  /** No release knows more about such a command, so no upgrade could end the wait for one. */
  @ParameterizedTest
  @ValueSource(strings = {"", "caller: 'ann'"})
  void leaderRefusesACommandWithoutAnyCaseButAStoredOneReplays(String text) throws IOException {
    byte[] command = command(text);
    assertThatThrownBy(() -> CODEC.checkKnown(command))
        .isInstanceOf(UnknownCommandException.class)
        .hasMessageContaining("present.Command.kind");
    assertExecuted(command);
  }

  @Test
  void commandsNeedNoOneof() {
    var puts = ProtobufCodec.of(PresentRelease.Put.getDefaultInstance(), DONE);
    puts.checkKnown(new byte[0]); // although protobuf gives an optional field a hidden oneof
    assertThat(puts.decodeResult(puts.execute(new byte[0], _ -> DONE))).isEqualTo(DONE);
  }

  @Test
  void nodesRejectInvalidBytes() throws IOException {
    Command deep = Command.parseFrom(command("put {}"));
    for (int i = 0; i < 100; i++) {
      deep =
          Command.newBuilder()
              .setBatch(PresentRelease.Batch.newBuilder().addCommands(deep))
              .build();
    }
    assertRejected(CODEC, deep.toByteArray());
    assertRejected(CODEC, new byte[] {0x12, 0x7f});
    assertRejected(CLOSED, new byte[0]); // lacks a required field
  }

  private static byte[] command(String text) throws IOException {
    return TextFormat.parse(text, OtherRelease.Command.class).toByteArray();
  }

  private static void assertExecuted(byte[] command) {
    assertThat(CODEC.decodeResult(CODEC.execute(command, _ -> DONE))).isEqualTo(DONE);
  }

  private static void assertUnknown(RequestCodec<? extends Message, Result> codec, byte[] command) {
    assertThatThrownBy(() -> codec.checkKnown(command)).isInstanceOf(UnknownCommandException.class);
    assertThatThrownBy(() -> codec.execute(command, _ -> DONE))
        .isInstanceOf(UnknownCommandException.class);
  }

  private static void assertRejected(
      RequestCodec<? extends Message, Result> codec, byte[] command) {
    codec.checkKnown(command);
    assertThatThrownBy(() -> codec.execute(command, _ -> DONE))
        .isInstanceOf(CommandRejectedException.class);
  }
}

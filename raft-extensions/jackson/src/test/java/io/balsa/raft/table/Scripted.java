package io.balsa.raft.table;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.jackson.JsonCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/** A state machine whose tables and commands are those of a test. */
class Scripted extends TableStateMachine<String, Void> {
  private static final RequestCodec<String, Void> CODEC = JsonCodec.of(String.class, Void.class);
  private static final byte[] COMMAND = CODEC.encode("run");

  private transient Consumer<CommandContext> next;

  Scripted() {
    super(CODEC);
  }

  @Override
  public Void execute(CommandContext context, String command) {
    next.accept(context);
    return null;
  }

  void command(Runnable body) {
    command(CommandContext.of(1), _ -> body.run());
  }

  void command(CommandContext context, Consumer<CommandContext> body) {
    next = body;
    apply(context, COMMAND);
  }

  byte[] image() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (var writer = snapshot()) {
      writer.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  void restoreFrom(Scripted other) throws IOException {
    restore(new ByteArrayInputStream(other.image()));
  }
}

package io.balsa.raft.benchmarks;

// docs/start/tutorial.md begins
import io.balsa.raft.CommandContext;
import io.balsa.raft.EntryHash;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.jackson.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

class Store implements TypedStateMachine<Store.Command, String> {
  sealed interface Command {}

  record Put(String key, String value) implements Command {
    Put {
      Objects.requireNonNull(key);
      Objects.requireNonNull(value);
    }
  }

  record Image(Map<String, String> entries) {}

  static final RequestCodec<Command, String> CODEC = JsonCodec.of(Command.class, String.class);

  final Map<String, String> entries = new TreeMap<>();
  long digest; // the sum of all hashes

  @Override
  public RequestCodec<Command, String> codec() {
    return CODEC;
  }

  @Override
  public String execute(CommandContext context, Command command) {
    return switch (command) {
      case Put put -> set(put.key, put.value);
    };
  }

  String set(String key, String value) {
    String old = entries.put(key, value);
    digest += hash(key, value) - hash(key, old);
    return value;
  }

  static long hash(String key, String value) {
    return value == null ? 0 : new EntryHash().add(key).add(value).toLong();
  }

  @Override
  public long digest() {
    return digest;
  }

  @Override
  public SnapshotWriter snapshot() {
    return JsonCodec.snapshot(new Image(new TreeMap<>(entries)));
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    entries.clear(); // first, or the heap must hold two states
    digest = 0;
    JsonCodec.restore(snapshot, Image.class).entries.forEach(this::set);
  }
}
// docs/start/tutorial.md ends

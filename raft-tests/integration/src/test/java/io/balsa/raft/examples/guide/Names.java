package io.balsa.raft.examples.guide;

import io.balsa.raft.CommandContext;
import io.balsa.raft.EntryHash;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TypedStateMachine;
import io.balsa.raft.jackson.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

// docs/guides/own-snapshots.md begins
/** The names that are taken. The result of a command is whether its name was free. */
class Names implements TypedStateMachine<Names.Take, Boolean> {
  record Take(String name) {
    Take {
      Objects.requireNonNull(name, "name");
    }
  }

  record Image(Set<String> names) {}

  static final RequestCodec<Take, Boolean> CODEC = JsonCodec.of(Take.class, Boolean.class);

  final Set<String> names = new TreeSet<>();
  long digest; // the sum of all hashes

  @Override
  public RequestCodec<Take, Boolean> codec() {
    return CODEC;
  }

  @Override
  public Boolean execute(CommandContext context, Take take) {
    return add(take.name);
  }

  boolean add(String name) {
    boolean isNew = names.add(name);
    if (isNew) {
      digest += new EntryHash().add(name).toLong();
    }
    return isNew;
  }

  @Override
  public long digest() {
    return digest;
  }

  @Override
  public SnapshotWriter snapshot() {
    return JsonCodec.snapshot(new Image(new TreeSet<>(names))); // a copy: later commands go on
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    names.clear(); // first, or the heap must hold two states
    digest = 0;
    JsonCodec.restore(snapshot, Image.class).names.forEach(this::add);
  }
}
// docs/guides/own-snapshots.md ends

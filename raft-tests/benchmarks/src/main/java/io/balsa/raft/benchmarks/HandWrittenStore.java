package io.balsa.raft.benchmarks;

import io.balsa.raft.CommandContext;
import io.balsa.raft.EntryHash;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.jackson.JsonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The baseline for tables: a {@link TreeMap} with its own snapshot, restore and digest. */
@NullMarked
final class HandWrittenStore implements Store {
  record Image(Map<String, String> entries) {}

  final Map<String, String> entries = new TreeMap<>();
  long digest; // the sum of all hashes

  @Override
  public RequestCodec<Command, String> codec() {
    return CODEC;
  }

  @Override
  public String execute(CommandContext context, Command command) {
    return switch (command) {
      case Put put -> set(put.key(), put.value());
    };
  }

  String set(String key, String value) {
    String old = entries.put(key, value);
    digest += hash(key, value) - hash(key, old);
    return value;
  }

  static long hash(String key, @Nullable String value) {
    return value == null ? 0 : new EntryHash().add(key).add(value).toLong();
  }

  @Override
  public int size() {
    return entries.size();
  }

  @Override
  public Map<String, ?> view() {
    return new TreeMap<>(entries);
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

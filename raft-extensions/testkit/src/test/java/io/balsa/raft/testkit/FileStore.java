package io.balsa.raft.testkit;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A sum in a plain file, with one transaction for each command. A transaction is a single write.
 * Subclasses commit at other times, or contain mistakes.
 */
class FileStore implements StateMachine {
  private static final int BYTES = 3 * Long.BYTES;

  final Path directory;
  final Path file;
  long index;
  long sum;
  long digest;

  FileStore(Path directory) {
    this.directory = directory;
    file = directory.resolve("store");
    if (Files.exists(file)) {
      load();
    }
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    byte[] response = add(command);
    index = context.index();
    commit();
    return response;
  }

  /** Changes the state only in memory. A valid command is one byte. */
  byte[] add(byte[] command) {
    if (command.length != 1) {
      throw new CommandRejectedException("not one byte");
    }
    sum += command[0];
    digest = 31 * digest + command[0];
    return Long.toString(sum).getBytes(US_ASCII);
  }

  @Override
  public void batchApplied(long lastIndex) {
    if (lastIndex > index) {
      index = lastIndex;
      commit();
    }
  }

  @Override
  public long appliedIndex() {
    return index;
  }

  @Override
  public long digest() {
    return digest;
  }

  @Override
  public SnapshotWriter snapshot() {
    byte[] image = image();
    return out -> out.write(image);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    decode(snapshot.readAllBytes());
    commit();
  }

  byte[] image() {
    return ByteBuffer.allocate(BYTES).putLong(index).putLong(sum).putLong(digest).array();
  }

  void decode(byte[] image) {
    ByteBuffer fields = ByteBuffer.wrap(image);
    index = fields.getLong();
    sum = fields.getLong();
    digest = fields.getLong();
  }

  void load() {
    try {
      decode(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void commit() {
    write(file);
  }

  /** Overwrites a file with the state in memory. */
  void write(Path target) {
    try {
      Files.write(target, image(), CREATE, WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.balsa.raft.jackson;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.balsa.raft.SnapshotWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds the JSON of a snapshot until the node writes it. The JSON can be larger than the state, so
 * whatever exceeds heap/16 goes to a temporary file, which does not outlast the process.
 */
@NullMarked
final class SnapshotBuffer extends OutputStream implements SnapshotWriter {
  private final List<byte[]> chunks = new ArrayList<>();
  private long room = Runtime.getRuntime().maxMemory() / 16;
  private @Nullable SeekableByteChannel file;

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    room -= length;
    if (room >= 0) {
      chunks.add(Arrays.copyOfRange(bytes, offset, offset + length));
      return;
    }
    if (file == null) {
      file =
          Files.newByteChannel(
              Files.createTempFile("balsa", ".json"), READ, WRITE, DELETE_ON_CLOSE);
    }
    Channels.newOutputStream(file).write(bytes, offset, length);
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    for (byte[] chunk : chunks) {
      out.write(chunk);
    }
    if (file != null) {
      Channels.newInputStream(file.position(0)).transferTo(out);
    }
  }

  @Override
  public void close() throws IOException {
    chunks.clear();
    if (file != null) {
      file.close();
    }
  }
}

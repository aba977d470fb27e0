package io.balsa.raft.tests.builds;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Counts the events of a process in a file, so that the test can watch them from outside. */
public final class Tally {
  /** The name of the tally that counts the checkpoints of a node. */
  public static final String CHECKPOINTS = "checkpoints";

  private final Path file;

  public Tally(Path directory, String process, String name) {
    file = directory.resolve("tallies").resolve(process + "." + name);
  }

  /** Appends an event with its duration. */
  void add(long millis) {
    byte[] event = ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
    try {
      Files.createDirectories(file.getParent());
      Files.write(file, event, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public long count() {
    return file.toFile().length() / Long.BYTES;
  }

  public long longestMillis() throws IOException {
    long longest = 0;
    if (count() > 0) {
      for (ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file)); in.hasRemaining(); ) {
        longest = Math.max(longest, in.getLong());
      }
    }
    return longest;
  }
}

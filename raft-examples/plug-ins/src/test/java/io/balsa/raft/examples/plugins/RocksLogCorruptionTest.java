package io.balsa.raft.examples.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.spi.LogStorage.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log that has lost a durable write must not open, because its node would forget promises. */
@NullMarked
class RocksLogCorruptionTest {
  private static final int RECORDS = 3;

  @TempDir Path directory;

  private LogStorage open() throws Exception {
    LogStorage log = new RocksLog(directory.resolve("rocks"));
    log.open();
    return log;
  }

  /** Writes records of one size, and returns the file of RocksDB's write-ahead log. */
  private Path writeRecords() throws Exception {
    LogStorage log = open();
    for (int index = 0; index < RECORDS; index++) {
      log.write(Map.of(new Key(1, index), new byte[20]));
    }
    log.close();
    return writeAheadLog();
  }

  private Path writeAheadLog() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("rocks"))) {
      return files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
    }
  }

  /** A record begins with four bytes of checksum, two of length and one of type. */
  @ParameterizedTest
  @ValueSource(ints = {0, 4, 5, 6, 30})
  void refusesAFlippedBit(int offsetInRecord) throws Exception {
    Path file = writeRecords();
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / RECORDS + offsetInRecord] ^= 1;
    Files.write(file, bytes);

    assertThatThrownBy(this::open).as("the first attempt").isInstanceOf(Exception.class);
    assertThatThrownBy(this::open).as("the node tries again").isInstanceOf(Exception.class);
  }

  @Test
  void opensAfterAPowerFailureDuringAWrite() throws Exception {
    Path file = writeRecords();
    byte[] bytes = Files.readAllBytes(file);
    int half = bytes.length / RECORDS / 2;
    byte[] torn = Arrays.copyOf(bytes, bytes.length + half);
    System.arraycopy(bytes, 0, torn, bytes.length, half);
    Files.write(file, torn);

    LogStorage log = open();
    try {
      assertThat(log.read(new Key(1, RECORDS - 1))).hasSize(20);
    } finally {
      log.close();
    }
  }
}

package io.balsa.raft.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Creates directories below the working directory, because the temporary directory of the system
 * may be in memory.
 */
final class BenchmarkDirectory {
  private BenchmarkDirectory() {}

  static Path create() throws IOException {
    return Files.createTempDirectory(Path.of("").toAbsolutePath(), "benchmark-");
  }

  static void delete(Path dir) throws IOException {
    try (Stream<Path> tree = Files.walk(dir)) {
      tree.sorted(Comparator.reverseOrder()).forEach(BenchmarkDirectory::deleteOne);
    }
  }

  private static void deleteOne(Path path) {
    try {
      Files.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

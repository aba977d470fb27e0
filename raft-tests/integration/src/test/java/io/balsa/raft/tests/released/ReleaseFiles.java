package io.balsa.raft.tests.released;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The files that releases have recorded. {@code src/test/released.sha256} lists them in the format
 * of {@code sha256sum}, so that a lost or rewritten file fails a test.
 */
public final class ReleaseFiles {
  private static final Path ROOT = Path.of("src/test");
  private static final Path CHECKSUMS = ROOT.resolve("released.sha256");
  private static final String RELEASES = "resources/releases/";

  private ReleaseFiles() {}

  /** Returns the archives whose names consist of a version and the suffix. */
  public static List<Path> withSuffix(String suffix) throws IOException {
    List<Path> files = archives().stream().filter(file -> suffixOf(file).equals(suffix)).toList();
    assertThat(files).as("files of releases that end with %s", suffix).isNotEmpty();
    return files;
  }

  private static String suffixOf(Path file) {
    return file.getFileName().toString().replaceFirst("^\\d+\\.\\d+\\.\\d+[^.]*", "");
  }

  /** Asserts that all listed files are unchanged, and that each archive is listed and opened. */
  public static void assertComplete(List<String> openedSuffixes) throws IOException {
    List<String> lines = Files.readAllLines(CHECKSUMS);
    for (String line : lines) {
      assertThat(checksumLine(line.split("  ", 2)[1])).isEqualTo(line);
    }
    for (Path file : archives()) {
      assertThat(lines).contains(checksumLine(RELEASES + file.getFileName()));
      assertThat(suffixOf(file)).as("suffix of %s", file).isIn(openedSuffixes);
    }
  }

  /** Adds a directory as a new archive if {@code -Dreleased.record} names a version. */
  public static void recordIfAsked(Path directory, String suffix) throws IOException {
    String version = System.getProperty("released.record");
    if (version == null) {
      return;
    }
    String name = RELEASES + version + suffix;
    Path file = ROOT.resolve(name);
    assertThat(suffixOf(file)).as("released.record must be like 0.2.0").isEqualTo(suffix);
    assertThat(file).as("a recorded file is never replaced: name a new version").doesNotExist();
    assertThat(Files.readString(CHECKSUMS)).as("restore the lost file").doesNotContain(name);
    try (FileSystem zip = FileSystems.newFileSystem(file, Map.of("create", "true"))) {
      copy(directory, zip.getPath("/"));
    }
    Files.writeString(CHECKSUMS, checksumLine(name) + "\n", APPEND);
  }

  public static void extract(Path archive, Path directory) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(archive)) {
      copy(zip.getPath("/"), directory);
    }
  }

  public static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path target = to.resolve(from.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          Files.copy(file, target);
        }
      }
    }
  }

  private static List<Path> archives() throws IOException {
    try (Stream<Path> files = Files.list(ROOT.resolve(RELEASES))) {
      return files.sorted().toList();
    }
  }

  private static String checksumLine(String name) throws IOException {
    try {
      byte[] content = Files.readAllBytes(ROOT.resolve(name));
      byte[] checksum = MessageDigest.getInstance("SHA-256").digest(content);
      return HexFormat.of().formatHex(checksum) + "  " + name;
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}

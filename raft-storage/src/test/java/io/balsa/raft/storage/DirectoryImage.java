package io.balsa.raft.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The files of a directory at one moment, to be changed and written elsewhere. */
public record DirectoryImage(Map<String, byte[]> files) {
  public static DirectoryImage of(Path directory) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        String name = directory.relativize(path).toString().replace('\\', '/');
        if (!name.equals("LOCK")) {
          files.put(name, Files.readAllBytes(path));
        }
      }
    }
    return new DirectoryImage(files);
  }

  /** Returns the name of a file as messages report it: with backslashes on Windows. */
  public static String platformPath(String name) {
    return name.replace('/', File.separatorChar);
  }

  public DirectoryImage with(String name, byte[] content) {
    Map<String, byte[]> changed = new TreeMap<>(files);
    changed.put(name, content);
    return new DirectoryImage(changed);
  }

  public DirectoryImage without(String name) {
    Map<String, byte[]> changed = new TreeMap<>(files);
    changed.remove(name);
    return new DirectoryImage(changed);
  }

  public DirectoryImage withFlippedBit(String name, int offset, Random random) {
    byte[] content = files.get(name).clone();
    content[offset] ^= (byte) (1 << random.nextInt(8));
    return with(name, content);
  }

  public DirectoryImage withZeros(String name, int from, int to) {
    byte[] content = files.get(name).clone();
    java.util.Arrays.fill(content, from, to, (byte) 0);
    return with(name, content);
  }

  /** Returns the offset after the last byte that is not zero, rounded up to a multiple of 8. */
  public int endOfContent(String name) {
    byte[] content = files.get(name);
    int end = content.length;
    while (end > 0 && content[end - 1] == 0) {
      end--;
    }
    return (end + 7) & ~7;
  }

  public void layOut(Path directory) throws IOException {
    clear(directory);
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Path path = directory.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.write(path, file.getValue());
    }
  }

  private static void clear(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        Files.delete(path);
      }
    }
  }
}

package io.balsa.raft.examples.database;

import static java.nio.file.StandardOpenOption.READ;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Turns a flat directory into a stream and back, with constant memory. */
final class Directories {
  private static final int FORMAT = 1;
  private static final boolean IS_WINDOWS = System.getProperty("os.name").startsWith("Windows");

  private Directories() {}

  static void pack(Path directory, OutputStream image) throws IOException {
    List<Path> files;
    try (Stream<Path> found = Files.list(directory)) {
      files = found.toList();
    }
    DataOutputStream out = new DataOutputStream(image);
    out.writeInt(FORMAT);
    out.writeInt(files.size());
    for (Path file : files) {
      out.writeUTF(file.getFileName().toString());
      out.writeLong(Files.size(file));
      Files.copy(file, out);
    }
  }

  /** Creates a directory with the files of an image, and makes them durable. */
  static void unpack(InputStream image, Path directory) throws IOException {
    DataInputStream in = new DataInputStream(image);
    int format = in.readInt();
    if (format != FORMAT) {
      throw new IOException("the snapshot has the unknown format " + format);
    }
    Files.createDirectory(directory);
    byte[] buffer = new byte[1 << 16];
    for (int files = in.readInt(); files > 0; files--) {
      Path file = directory.resolve(Path.of(in.readUTF()).getFileName());
      try (FileOutputStream out = new FileOutputStream(file.toFile())) {
        for (long left = in.readLong(); left > 0; left -= buffer.length) {
          int length = (int) Math.min(left, buffer.length);
          in.readFully(buffer, 0, length);
          out.write(buffer, 0, length);
        }
        out.getFD().sync();
      }
    }
    fsync(directory);
  }

  static void moveDurably(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    fsync(to.getParent());
  }

  private static void fsync(Path directory) throws IOException {
    if (!IS_WINDOWS) { // there, Java cannot open a directory
      try (FileChannel channel = FileChannel.open(directory, READ)) {
        channel.force(true);
      }
    }
  }

  static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}

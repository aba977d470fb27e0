package io.balsa.raft.storage.file;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.internal.support.BackgroundLogger;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.slf4j.event.Level;

/**
 * Operations on files that the whole package shares, for any file system.
 *
 * <ul>
 *   <li>New files and directories are accessible to their owner only, where the file system has
 *       permissions.
 *   <li>A new file or directory is durable after {@link #syncDirectory}.
 * </ul>
 */
public final class FileIo {
  /** The end of the name of a file that is incomplete, or not in use yet. */
  public static final String TEMPORARY = ".tmp";

  private static final BackgroundLogger LOG = new BackgroundLogger(FileIo.class);

  /** Limits the warnings of failed removals, which each snapshot repeats for all older ones. */
  private static final AtomicLong WARNED_IN_MINUTE = new AtomicLong(Long.MIN_VALUE);

  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  /** The devices on which this process has synced a directory. */
  private static final Map<FileSystem, Set<String>> CAN_SYNC =
      Collections.synchronizedMap(new WeakHashMap<>());

  private static final int CHUNK = 64 << 10;

  private static final int SYNC_STEP = 4 << 20;

  private FileIo() {}

  /**
   * Returns whether a file exists. {@link Files#exists} would also return false if the process has
   * no permission, or the disk fails.
   */
  public static boolean exists(Path path) throws IOException {
    try {
      path.getFileSystem().provider().checkAccess(path);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Creates a file and replaces any file of that name that an earlier attempt has left. */
  public static FileChannel create(Path file) throws IOException {
    Files.deleteIfExists(file);
    Set<OpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    return FileChannel.open(file, options, attributes(file, FILE));
  }

  /** Opens a file for writing and creates it if it does not exist. */
  public static FileChannel openOrCreate(Path file) throws IOException {
    Set<OpenOption> options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    return FileChannel.open(file, options, attributes(file, FILE));
  }

  public static FileChannel openForReading(Path file) throws IOException {
    return FileChannel.open(file, StandardOpenOption.READ);
  }

  public static FileChannel openForWriting(Path file) throws IOException {
    return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  /**
   * Renames a synced temporary file to its final name, durably. After a crash it has one of the two
   * names.
   */
  public static void publish(Path temporary, Path target) throws IOException {
    Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    syncDirectory(target.toAbsolutePath().getParent());
  }

  /** Creates or replaces a small file, atomically and durably. */
  public static void replace(Path file, ByteBuffer content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + TEMPORARY);
    try (FileChannel channel = create(temporary)) {
      write(channel, content, 0);
      channel.force(true);
    }
    publish(temporary, file);
  }

  /**
   * Removes a file that is no longer needed. A failure is logged; the file does no harm.
   *
   * @return whether the file is gone
   */
  public static boolean removeIfPossible(Path file) {
    try {
      Files.deleteIfExists(file);
      return true;
    } catch (IOException e) {
      long minute = System.nanoTime() / 60_000_000_000L;
      Level level = WARNED_IN_MINUTE.getAndSet(minute) == minute ? Level.DEBUG : Level.WARN;
      LOG.log(
          level,
          "{}: could not remove an obsolete file; trying again later: {}",
          file,
          e.toString());
      return false;
    }
  }

  /** Creates a directory and its missing parents. */
  public static void createDirectories(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) { // a link to a directory is one, too
      Files.createDirectories(directory, attributes(directory, DIRECTORY));
    }
  }

  /**
   * Creates the directory of a group, but fails without its parent. Another directory may have
   * taken the place of the node's, and must stay as it is.
   */
  public static void createInExisting(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.readAttributes(requireNonNull(directory.getParent()), BasicFileAttributes.class);
      createDirectories(directory);
    }
  }

  /**
   * Creates a directory and its missing parents, and makes all names durable: another process may
   * have created them, and died before. Skips unreadable parents and those on other file systems;
   * this library has not created them.
   */
  public static void createDurably(Path directory) throws IOException {
    createDirectories(directory);
    Path real = directory.toRealPath();
    Path above = real.getParent();
    while (above != null && device(above).equals(device(real))) {
      if (Files.isReadable(above)) {
        syncDirectory(above);
      }
      above = above.getParent();
    }
  }

  /** Returns a key of the file system. Where the key is not available, it is the root. */
  private static Object device(Path path) throws IOException {
    boolean known = path.getFileSystem().supportedFileAttributeViews().contains("unix");
    return known ? Files.getAttribute(path, "unix:dev") : path.getRoot();
  }

  /**
   * Makes the names of the files in a directory durable.
   *
   * <p>Java tells a failed fsync from an unsupported one only by a text, which the C library
   * translates. So a device counts as unable to sync directories if its file system is not a usual
   * one, and no attempt has ever succeeded there, not even a second one. A node makes the first
   * attempt when it opens its directory.
   *
   * @return false if the platform has no such operation
   * @throws IOException if the operation failed
   */
  public static boolean syncDirectory(Path directory) throws IOException {
    Set<String> capable =
        CAN_SYNC.computeIfAbsent(directory.getFileSystem(), key -> ConcurrentHashMap.newKeySet());
    String device = device(directory.toAbsolutePath()).toString();
    try (FileChannel channel = openForReading(directory)) {
      IOException failure = tryForce(channel);
      if (failure != null
          && !capable.contains(device)
          && !isUsual(directory)
          && tryForce(channel) != null) {
        return false;
      }
      capable.add(device);
      if (failure != null) {
        throw failure; // a second fsync does not repeat the lost write
      }
      return true;
    } catch (AccessDeniedException e) {
      // Windows refuses to open any directory, also a readable one.
      if (Files.isReadable(directory)) {
        return false;
      }
      throw e;
    }
  }

  private static boolean isUsual(Path directory) throws IOException {
    String type = Files.getFileStore(directory).type();
    return type.matches("ext[234]|xfs|btrfs|zfs|f2fs|overlay|tmpfs|nfs4?|ceph|apfs|hfs|ufs");
  }

  private static IOException tryForce(FileChannel channel) throws ClosedChannelException {
    try {
      channel.force(true);
      return null;
    } catch (ClosedChannelException e) {
      throw e; // an interrupt says nothing about the device
    } catch (IOException e) {
      return e;
    }
  }

  /** Returns a number with leading zeros, so that names of files sort by it. */
  public static String digits(long number, int count) {
    String digits = Long.toString(number);
    return "0".repeat(count - digits.length()) + digits;
  }

  /** Returns the checksum of bytes, chained to a previous checksum. */
  public static int checksum(int previous, ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(previous).flip());
    crc.update(bytes);
    return (int) crc.getValue();
  }

  public static void write(FileChannel channel, ByteBuffer bytes, long offset) throws IOException {
    long at = offset;
    while (bytes.hasRemaining()) {
      at += channel.write(bytes, at);
    }
  }

  /**
   * Writes the next part of a large file, and syncs the file every 4 MiB. An fsync of the log can
   * wait for all unsynced bytes on its disk, so these must stay few. The caller syncs the end.
   */
  public static void writeInSteps(FileChannel channel, ByteBuffer bytes, long offset)
      throws IOException {
    long end = offset + bytes.remaining();
    write(channel, bytes, offset);
    if (end / SYNC_STEP > offset / SYNC_STEP) {
      channel.force(false);
    }
  }

  /** Writes a whole stream in steps, and returns its size. */
  public static long writeInSteps(FileChannel channel, InputStream bytes) throws IOException {
    byte[] chunk = new byte[CHUNK];
    long size = 0;
    for (int n = bytes.read(chunk); n >= 0; n = bytes.read(chunk)) {
      writeInSteps(channel, ByteBuffer.wrap(chunk, 0, n), size);
      size += n;
    }
    return size;
  }

  /** Reads until the buffer is full or the file ends. */
  public static void read(FileChannel channel, ByteBuffer bytes, long offset) throws IOException {
    long at = offset;
    while (bytes.hasRemaining()) {
      int n = channel.read(bytes, at);
      if (n < 0) {
        return;
      }
      at += n;
    }
  }

  /**
   * Copies the beginning of a file to a new file, durably. After a failed write or fsync, an
   * existing file can lose data even if the data is written again and synced: ext4 can keep the
   * blocks marked as unwritten, and they read as zeros after the next mount.
   *
   * @param length the number of bytes to copy
   * @param end the next bytes of the new file
   * @param size the size of the new file; the rest is zeros
   */
  public static void copy(Path from, Path to, long length, ByteBuffer end, long size)
      throws IOException {
    try (FileChannel source = openForReading(from);
        FileChannel target = create(to)) {
      // Not transferTo: the two files could share the blocks.
      ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK, size));
      for (long at = 0; at < length; at += chunk.limit()) {
        chunk.clear().limit((int) Math.min(chunk.capacity(), length - at));
        read(source, chunk, at);
        writeInSteps(target, chunk.flip(), at);
      }
      write(target, end, length);
      if (length < size) {
        write(target, ByteBuffer.allocate(1), size - 1);
      }
      target.force(true);
    } catch (Throwable e) {
      removeIfPossible(to);
      throw e;
    }
  }

  private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> permissions) {
    boolean posix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
    return posix
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
        : new FileAttribute<?>[0];
  }

  /** Returns the sorted entries of a directory. Unlike {@link Files#list}, it wraps no failure. */
  public static List<Path> list(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      files.forEach(found::add);
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    Collections.sort(found);
    return found;
  }
}

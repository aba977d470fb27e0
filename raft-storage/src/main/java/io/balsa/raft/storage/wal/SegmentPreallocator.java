package io.balsa.raft.storage.wal;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.storage.file.DiskSpace;
import io.balsa.raft.storage.file.FileIo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Provides files for the next segments. If the blocks of a file are allocated already, an fsync has
 * no metadata to write.
 *
 * <ul>
 *   <li>Files of obsolete segments are reused, with their old content. Their records are not valid
 *       in another segment, because each checksum begins with the number of its segment.
 *   <li>Without such a file, the next one is filled with zeros and synced in the background.
 *   <li>The log never waits for a file that is being filled. It gets an empty file, whose blocks
 *       are allocated by the writes of the log.
 *   <li>A file has a temporary name until the log uses it.
 * </ul>
 */
final class SegmentPreallocator implements Closeable {
  static final String SPARE = "spare" + FileIo.TEMPORARY;
  static final String EMPTY = "empty" + FileIo.TEMPORARY;

  /** The number of reusable files: as many segments as one group fills between two snapshots. */
  static final int MAX_REUSABLE = 4;

  private static final BackgroundLogger LOG = new BackgroundLogger(SegmentPreallocator.class);

  /** The free space with which a log continues after a failure: enough for the next large fsync. */
  private static final int ROOM = 8 << 20;

  /** A file is filled with this many bytes between two fsyncs. */
  static final int CHUNK = 1 << 20;

  /** A failed log opens again and again, and only a garbage collection frees direct memory. */
  private static ByteBuffer sharedZeros;

  /** The state of the file that is filled for the next segment. */
  private enum Spare {
    NONE,
    WANTED,
    READY,
    FAILED
  }

  private final Path directory;
  private final long size;
  private final DiskSpace disk;
  private final Deque<Path> reusable = new ArrayDeque<>();
  private final ByteBuffer zeros;
  private volatile Spare spare = Spare.NONE;

  /** The number of bytes that are filled so far. */
  private long filled;

  SegmentPreallocator(DiskSpace disk) {
    this.directory = disk.directory();
    this.size = disk.segmentBytes();
    this.disk = disk;
    this.zeros = newZeros();
  }

  private static synchronized ByteBuffer newZeros() {
    if (sharedZeros == null) {
      sharedZeros = ByteBuffer.allocateDirect(CHUNK);
    }
    return sharedZeros.asReadOnlyBuffer();
  }

  /** Returns the size of a segment in bytes. */
  long size() {
    return size;
  }

  /** Returns whether the next segment needs no more space on the disk. */
  boolean hasNext() {
    return !reusable.isEmpty() || spare == Spare.READY;
  }

  /**
   * Keeps the file of an obsolete segment for a later one, or removes it. The segments of many busy
   * groups become obsolete together, so as many files are kept as the log still has segments. On a
   * small disk, snapshots need the space.
   */
  boolean recycle(Path segment, long segments) {
    long free = disk.free();
    boolean hasRoom = free < 0 || free >= (reusable.size() + 1) * size;
    try {
      if (hasRoom
          && reusable.size() < Math.max(MAX_REUSABLE, segments)
          && Files.size(segment) == size) {
        Path file = segment.resolveSibling(segment.getFileName() + FileIo.TEMPORARY);
        Files.move(segment, file, StandardCopyOption.ATOMIC_MOVE);
        reusable.add(file);
        return true;
      }
    } catch (IOException e) {
      LOG.debug("{}: cannot reuse this old segment for new entries; deleting it", segment, e);
    }
    return FileIo.removeIfPossible(segment);
  }

  /** Lets {@link #fill} provide a file, unless one is available. */
  void prepare() {
    if (spare == Spare.NONE && reusable.isEmpty()) {
      spare = Spare.WANTED;
    }
  }

  /**
   * Fills the next part of a file, if one is wanted. Returns whether another part must follow. A
   * sync of the log does not wait for the whole file. Called by the background thread.
   */
  synchronized boolean fill() {
    if (spare != Spare.WANTED) {
      return false;
    }
    Path file = directory.resolve(SPARE);
    // A file whose fsync has failed can lose data later, so each attempt begins with a new one.
    try (FileChannel channel = filled == 0 ? FileIo.create(file) : FileIo.openForWriting(file)) {
      int part = (int) Math.min(CHUNK, size - filled);
      FileIo.write(channel, zeros.clear().limit(part), filled);
      channel.force(false);
      filled = (filled + part) % size;
      spare = filled > 0 ? Spare.WANTED : Spare.READY;
    } catch (IOException e) {
      LOG.warn("{}: could not create the next log file in advance: {}", directory, e.toString());
      FileIo.removeIfPossible(file);
      filled = 0;
      spare = Spare.FAILED;
    }
    return spare == Spare.WANTED;
  }

  /**
   * Checks that the disk accepts some more data. Writes it, because a quota is no property of the
   * disk.
   */
  void checkRoom() throws IOException {
    Path file = directory.resolve(EMPTY);
    try (FileChannel channel = FileIo.create(file)) {
      long room = Math.min(size, ROOM);
      for (long at = 0; at < room; at += CHUNK) {
        FileIo.write(channel, newZeros().limit((int) Math.min(CHUNK, room - at)), at);
      }
      channel.force(false);
    } catch (IOException e) {
      throw new IOException(e.getMessage() + " (the log needs " + (ROOM >> 20) + " MiB)", e);
    } finally {
      FileIo.removeIfPossible(file);
    }
  }

  /** Returns a file of at least the given size. */
  Path take(long wanted) throws IOException {
    if (wanted > size) {
      return makeEmpty(wanted);
    }
    if (!reusable.isEmpty()) {
      return reusable.remove();
    }
    Spare found = spare;
    if (found != Spare.WANTED) { // otherwise, a later segment gets the file
      spare = Spare.NONE;
    }
    return found == Spare.READY ? directory.resolve(SPARE) : makeEmpty(size);
  }

  /** Creates a file that has its full size, but only one allocated block. */
  private Path makeEmpty(long bytes) throws IOException {
    Path file = directory.resolve(EMPTY);
    try (FileChannel channel = FileIo.create(file)) {
      FileIo.write(channel, ByteBuffer.allocate(1), bytes - 1);
    }
    return file;
  }

  /**
   * Removes the files that the log has not used. Waits for {@link #fill}, because the next log uses
   * the same file names.
   */
  @Override
  public synchronized void close() {
    spare = Spare.NONE;
    reusable.add(directory.resolve(SPARE));
    reusable.forEach(FileIo::removeIfPossible);
    reusable.clear();
  }
}

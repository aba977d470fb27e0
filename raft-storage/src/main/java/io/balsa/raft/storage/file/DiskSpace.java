package io.balsa.raft.storage.file;

import io.balsa.raft.internal.support.BackgroundLogger;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** The free space on the disk of the log. Thread-safe. */
public final class DiskSpace {
  private static final BackgroundLogger LOG = new BackgroundLogger(DiskSpace.class);

  /** The bytes of a snapshot between two checks. About as many stay free for the log. */
  private static final int STEP = 4 << 20;

  private final Path directory;
  private final long segmentBytes;

  /** Kept because each look-up reads the table of mounts, and each group of a host asks. */
  private volatile FileStore disk;

  public DiskSpace(Path directory, long segmentBytes) {
    this.directory = directory;
    this.segmentBytes = segmentBytes;
  }

  public Path directory() {
    return directory;
  }

  public long segmentBytes() {
    return segmentBytes;
  }

  private long usableSpace() throws IOException {
    if (disk == null) {
      disk = Files.getFileStore(directory);
    }
    return disk.getUsableSpace();
  }

  /** Returns the free space on the disk, -1 if it is unknown. */
  public long free() {
    try {
      return usableSpace();
    } catch (IOException e) {
      LOG.debug("{}: cannot determine the free space", directory, e);
      return -1;
    }
  }

  /**
   * Refuses a part of a snapshot that would take the last room from the log. A small snapshot
   * always passes, because its compaction can free a nearly full disk.
   */
  public void checkRoomBesideLog(long offset, long length) throws IOException {
    if ((offset + length) / STEP == offset / STEP) {
      return;
    }
    long free = free();
    if (free > 0 && free < Math.max(length, STEP) + STEP) { // some file systems always report 0
      throw new IOException(
          "no space left for the snapshot in %s: the log needs the last %d KiB. Enlarge the disk"
              .formatted(directory, free >> 10));
    }
  }

  /**
   * Returns a warning if the disk cannot store the next segment, otherwise an empty text.
   *
   * @param hasNext whether the next segment needs no more space
   */
  public String warning(boolean hasNext) {
    try {
      return !Files.isWritable(directory) && Files.getFileStore(directory).isReadOnly()
          ? ("the file system of %s is read-only. Check the disk for errors, and mount it"
                  + " writable; until then, this node neither votes nor acknowledges entries")
              .formatted(directory)
          : warning(usableSpace(), hasNext);
    } catch (IOException e) {
      return ("cannot determine the free space in %s: %s. Check the directory, and that the process"
              + " has free file descriptors")
          .formatted(directory, e);
    }
  }

  private String warning(long free, boolean hasNext) {
    return free < segmentBytes && !hasNext
        ? ("the disk is almost full: the next log file needs %d MiB, and %s has %d MiB left. Free some"
                + " space, or this node soon neither votes nor acknowledges entries")
            .formatted(segmentBytes >> 20, directory, free >> 20)
        : "";
  }
}

package io.balsa.raft.storage.internal;

import io.balsa.raft.StorageException;
import io.balsa.raft.storage.file.DirectoryLock;
import io.balsa.raft.storage.file.NewerFormatException;
import io.balsa.raft.storage.wal.DataDirectory;
import io.balsa.raft.storage.wal.GroupLogState;
import io.balsa.raft.storage.wal.GroupTable;
import io.balsa.raft.storage.wal.LogRecovery;
import io.balsa.raft.storage.wal.Owner;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of the data directory of a stopped node, for tools such as {@code balsa log}.
 *
 * <ul>
 *   <li>No file is created, changed or removed.
 *   <li>The log is read by the same code as at the start of a node, with the same result. All
 *       blocks of the latest snapshots are verified, too.
 *   <li>No node can open the directory until this object is closed.
 * </ul>
 */
public final class Inspection implements Closeable {
  private final DataDirectory directory;
  private final DirectoryLock lock;
  private final List<InspectedGroup> groups = new ArrayList<>();
  private final SortedMap<Long, Long> segments = new TreeMap<>();
  private @Nullable Owner owner;
  private @Nullable StorageException problem;

  private Inspection(DataDirectory directory, DirectoryLock lock) {
    this.directory = directory;
    this.lock = lock;
  }

  /**
   * Reads and verifies a directory.
   *
   * @param directory the data directory
   * @return the content. If a file is corrupt or missing, {@link #problem} or {@link
   *     InspectedGroup#problem} names it, and everything before it is available
   * @throws StorageException if the directory is open, is not a data directory, or was written by a
   *     newer version
   * @throws IOException if the file system fails
   */
  public static Inspection open(Path directory) throws IOException {
    DataDirectory data = new DataDirectory(directory);
    if (!data.isInUse()) {
      throw new StorageException(
          directory + " is not a data directory of a node, because it has no log. Check the path");
    }
    Inspection inspection = new Inspection(data, DirectoryLock.acquireForReading(directory));
    try {
      inspection.read();
      return inspection;
    } catch (Throwable e) {
      inspection.close();
      throw e;
    }
  }

  private void read() throws IOException {
    GroupTable logs = new GroupTable();
    try {
      owner = directory.owner();
      List<Long> numbers = directory.segments();
      for (long number : numbers) {
        segments.put(number, Files.size(directory.segment(number)));
      }
      LogRecovery recovery = new LogRecovery(directory.wal(), owner, logs);
      try {
        recovery.recover(numbers);
      } finally {
        for (GroupLogState log : logs.all()) {
          groups.add(new InspectedGroup(directory, owner, logs, log));
        }
      }
      for (InspectedGroup group : groups) {
        group.verify();
      }
      new DepartureFile(directory.departures()); // verifies the file
    } catch (NewerFormatException e) {
      throw e;
    } catch (StorageException e) {
      problem = e;
    }
  }

  /**
   * Returns the id of the node.
   *
   * @return the id, empty if the last segment of the log is corrupt or missing
   */
  public String node() {
    return owner == null ? "" : owner.node().value();
  }

  /**
   * Returns the files of the log.
   *
   * @return the size of each segment in bytes, by its number
   */
  public SortedMap<Long, Long> segments() {
    return segments;
  }

  /**
   * Returns the groups.
   *
   * @return the groups in the valid part of the log
   */
  public List<InspectedGroup> groups() {
    return groups;
  }

  /**
   * Returns why no group can be opened.
   *
   * @return the problem, null if there is none
   */
  public @Nullable StorageException problem() {
    return problem;
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}

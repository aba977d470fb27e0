package io.balsa.raft.testkit.disk;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A disk in memory with a file system, for code that uses {@link Path} and {@link FileChannel}. The
 * disk injects faults, and a simulated power cut loses changes that were not <em>forced</em>, that
 * is, made durable with {@link FileChannel#force} (fsync).
 *
 * <pre>{@code
 * SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
 * Storage storage = FileStorage.open(disk.root().resolve("n1"));
 * disk.failForce(3);          // the third force from now on fails
 * …
 * disk.cutPower();            // from here on every call of the storage fails
 * disk.restorePower();
 * storage = FileStorage.open(disk.root().resolve("n1"));
 * }</pre>
 *
 * <p>After a power cut:
 *
 * <ul>
 *   <li>Forced changes survive. A call of {@code force} on a file makes the content of the file
 *       durable. A call of {@code force} on a directory makes only the file names in the directory
 *       durable.
 *   <li>A random part of the unforced changes survives: a later change can survive without an
 *       earlier one. Of an unforced write, some 512-byte sectors can survive without the others.
 *       After an unforced change of the size, a file can have any size between the old and the new
 *       one. An unforced creation, rename or removal survives completely or not at all.
 *   <li>Only a move with {@code ATOMIC_MOVE} replaces a file atomically. With {@code
 *       REPLACE_EXISTING} alone, the disk removes the target first, and a crash can occur between
 *       the removal and the move.
 *   <li>After a failed call of {@code force}, the operating system treats the changes as written. A
 *       process can still read these changes, but no later call of {@code force} makes them
 *       durable.
 *   <li>If the failed call concerned a block of the file without earlier forced data, the disk can
 *       also lose all later changes of that block, forced or not: after the power cut, the block
 *       contains zeros. The ext4 file system behaves like this. Only a new file is safe then.
 * </ul>
 *
 * <p>Thread-safe, but only one simulated process at a time can use the disk. The disk is
 * deterministic: equal calls and equal random numbers give equal files. As with real files, an
 * operation on an interrupted thread closes its channel. An interrupt does not end a running
 * operation.
 *
 * <p>Blocks of zeros take no memory. A file has at most 16 GiB. All file timestamps are 1970-01-01.
 * The disk does not support links, mapped files, permissions, owners, attributes by name, attribute
 * views or watching a directory: such calls throw an {@link UnsupportedOperationException}.
 */
public final class SimulatedDisk {
  private final DiskOperations driver;

  /**
   * Creates an empty disk.
   *
   * @param random decides which changes survive a power cut or the death of a process
   */
  public SimulatedDisk(RandomGenerator random) {
    this(new DiskOperations(random, new Tree()));
  }

  SimulatedDisk(DiskOperations driver) {
    this.driver = driver;
  }

  DiskOperations driver() {
    return driver;
  }

  /**
   * Creates an independent copy with the same files and the same durable changes. The copy has no
   * injected faults, and no process uses it. If the power of this disk is off, the power of the
   * copy is off, too. A later power cut may preserve different unforced changes on the two disks.
   *
   * @param newRandom decides which changes survive in the copy
   * @return the copy
   */
  public SimulatedDisk copy(RandomGenerator newRandom) {
    return new SimulatedDisk(driver.copy(newRandom));
  }

  /**
   * Creates an independent copy with a new random generator, like {@link #copy(RandomGenerator)}.
   *
   * @return the copy
   */
  public SimulatedDisk copy() {
    synchronized (driver) {
      return copy(new SplittableRandom(driver.random().nextLong()));
    }
  }

  /**
   * Returns the root of the file system for the current process. After {@link #killProcess} or
   * {@link #restorePower}, get the root again for the next process.
   *
   * @return the absolute path "/"
   */
  public Path root() {
    return driver.mount().getPath("/");
  }

  /**
   * Removes features from the file system, to simulate other platforms. {@link #heal} does not
   * restore these features.
   *
   * @param features the features that the file system does not have; none for all features
   */
  public void disable(DiskFeature... features) {
    driver.disable(Set.of(features));
  }

  /**
   * Returns the files and directories that the process has open.
   *
   * @return the path of each open channel, sorted
   */
  public List<String> openFiles() {
    return driver.mount().openFiles();
  }

  // Crashes.

  /**
   * Kills the process that uses the disk. All later operations of this process fail, and the disk
   * releases its locks. All earlier changes of the process survive, forced or not.
   */
  public void killProcess() {
    driver.killProcess();
  }

  /**
   * Kills the process and cuts the power. No process can use the disk until {@link #restorePower}.
   */
  public void cutPower() {
    driver.cutPower();
  }

  /**
   * Restores the power. The disk then contains all forced changes and a random part of the unforced
   * changes.
   */
  public void restorePower() {
    driver.restorePower();
  }

  // Faults.

  /**
   * Makes one write fail before any byte is written. Later writes succeed.
   *
   * @param n the write, counted from now; 1 is the next one
   */
  public void failWrite(long n) {
    tearWrite(n, 0);
  }

  /**
   * Makes one write fail after it has written some of its bytes. Later writes succeed.
   *
   * @param n the write, counted from now; 1 is the next one
   * @param bytes the maximum number of bytes that are written
   */
  public void tearWrite(long n, int bytes) {
    driver.faults().tearWrite(n, bytes);
  }

  /**
   * Makes one call of {@code force} fail, for a file or a directory. Later calls of {@code force}
   * succeed, but do not make the changes of the failed call durable.
   *
   * @param n the force, counted from now; 1 is the next one
   */
  public void failForce(long n) {
    driver.faults().failForce(n);
  }

  /**
   * Makes one read fail. Later reads succeed.
   *
   * @param n the read, counted from now; 1 is the next one
   */
  public void failRead(long n) {
    driver.faults().failRead(n);
  }

  /**
   * Limits the free space of the disk. Removing a file frees its space.
   *
   * @param bytes how many bytes files can grow in total until the disk is full
   */
  public void limitSpace(long bytes) {
    synchronized (driver) {
      driver.faults().limit(driver.tree().used() + bytes);
    }
  }

  /**
   * Makes the file system read-only, as Linux does after an error of a disk. Until {@code readOnly}
   * is false again, each change fails, and changes that were not forced are lost as after {@link
   * #failForce}.
   *
   * @param readOnly whether changes fail
   */
  public void setReadOnly(boolean readOnly) {
    driver.faults().setReadOnly(readOnly);
  }

  /**
   * Makes reads and writes return after fewer bytes than requested, without an error.
   *
   * @param bytes the most bytes that one read or write transfers
   */
  public void limitTransfer(int bytes) {
    driver.faults().limitTransfer(bytes);
  }

  /** Makes the next write report success without writing anything. */
  public void loseNextWrite() {
    driver.faults().loseNextWrite();
  }

  /**
   * Makes the next write store its bytes at a wrong offset of the file, but report success.
   *
   * @param delta the distance from the right offset in bytes, not 0; the result is at least offset
   *     0
   */
  public void misdirectNextWrite(long delta) {
    driver.faults().misdirectNextWrite(delta);
  }

  /** Removes all faults that were set, including hooks and the interceptor. */
  public void heal() {
    driver.faults().heal();
  }

  /**
   * Sets a hook that runs before each write, while the disk holds no lock. The hook may block to
   * simulate a stalled disk.
   *
   * @param hook the hook
   */
  public void beforeWrite(Runnable hook) {
    driver.faults().beforeWrite(hook);
  }

  /**
   * Sets a hook that runs before each call of {@code force}, while the disk holds no lock. The hook
   * may block to simulate a stalled disk.
   *
   * @param hook the hook
   */
  public void beforeForce(Runnable hook) {
    driver.faults().beforeForce(hook);
  }

  /**
   * Sets an interceptor that runs before every operation, while the disk holds no lock. The new
   * interceptor replaces the previous one.
   *
   * @param interceptor the interceptor
   */
  public void intercept(DiskInterceptor interceptor) {
    driver.faults().intercept(interceptor);
  }

  /**
   * Returns the number of writes, including failed ones.
   *
   * @return the number of writes
   */
  public long writes() {
    return driver.faults().writes();
  }

  /**
   * Returns the number of calls of {@code force} for files and directories, including failed ones.
   *
   * @return the number of calls
   */
  public long forces() {
    return driver.faults().forces();
  }

  // Files, read and corrupted from outside.

  /**
   * Returns the paths of all files.
   *
   * @return absolute paths, sorted
   */
  public List<String> files() {
    synchronized (driver) {
      return driver.tree().files();
    }
  }

  /**
   * Returns the content of a file as a process reads it.
   *
   * @param path the path of a file
   * @return its content
   */
  public byte[] content(String path) {
    synchronized (driver) {
      return driver.tree().file(path).current().toArray();
    }
  }

  /**
   * Returns the total size of all files.
   *
   * @return the size in bytes
   */
  public long usedBytes() {
    synchronized (driver) {
      return driver.tree().used();
    }
  }

  /**
   * Flips one bit of a file, in the current and in the durable content.
   *
   * @param path the path of a file
   * @param bit the bit; 0 is the lowest bit of the first byte
   */
  public void flipBit(String path, long bit) {
    corrupt(
        path,
        pages -> {
          ByteBuffer octet = ByteBuffer.allocate(1);
          if (pages.read(bit / 8, octet) == 1) {
            octet.put(0, (byte) (octet.get(0) ^ (1 << (bit % 8))));
            pages.write(bit / 8, octet.flip());
          }
        });
  }

  private void corrupt(String path, Consumer<Pages> corrupt) {
    synchronized (driver) {
      driver.tree().file(path).corrupt(corrupt);
    }
  }

  /**
   * Shortens a file or extends it with zeros, in the current and in the durable content.
   *
   * @param path the path of a file
   * @param size the new size in bytes
   */
  public void truncate(String path, long size) {
    synchronized (driver) {
      driver.tree().truncateDurably(driver.tree().file(path), size);
    }
  }

  /**
   * Exchanges two blocks of a file, in the current and in the durable content. If the file does not
   * contain both blocks, it stays unchanged.
   *
   * @param path the path of a file
   * @param one the offset of the first block
   * @param other the offset of the second block
   * @param length the length of each block in bytes
   */
  public void swapBlocks(String path, long one, long other, int length) {
    corrupt(
        path,
        pages -> {
          if (Math.max(one, other) + length <= pages.size()) {
            ByteBuffer first = ByteBuffer.allocate(length);
            ByteBuffer second = ByteBuffer.allocate(length);
            pages.read(one, first);
            pages.read(other, second);
            pages.write(one, second.flip());
            pages.write(other, first.flip());
          }
        });
  }
}

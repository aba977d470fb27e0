package io.balsa.raft.testkit.disk;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * A file, with the content that a process reads and the content that survives a power cut.
 *
 * <ul>
 *   <li>{@code current} equals {@code durable} after all unforced changes and the abandoned sectors
 *       are applied.
 *   <li>A sector is abandoned if its force failed. It counts as clean, so no later force makes it
 *       durable until it is written again. The same holds for sectors that a truncation removed.
 *   <li>A block is unwritten if its force failed before it had any durable data. File systems with
 *       extents, like ext4, can go on to treat its data as zeros: later changes are readable and
 *       count as forced, but a power cut loses them.
 *   <li>Very old changes are written back, as operating systems do.
 * </ul>
 */
final class FileNode extends Node {
  static final int SECTOR = 512;

  /** An estimate: empty pages take some memory, too. */
  static final long LARGEST = 16L << 30;

  private static final int MOST_UNFORCED = 4096;

  private Pages current = new Pages();
  private Pages durable = new Pages();
  private final Deque<FileChange> unforced = new ArrayDeque<>();
  private final BitSet abandoned = new BitSet();
  private final BitSet unwritten = new BitSet();
  private boolean named;

  FileNode(long id) {
    super(id);
  }

  FileNode copy() {
    FileNode copy = new FileNode(id());
    copy.current = current.copy();
    copy.durable = durable.copy();
    copy.unforced.addAll(unforced);
    copy.abandoned.or(abandoned);
    copy.unwritten.or(unwritten);
    copy.named = named;
    return copy;
  }

  Pages current() {
    return current;
  }

  Pages durable() {
    return durable;
  }

  Iterable<FileChange> unforced() {
    return unforced;
  }

  BitSet abandoned() {
    return abandoned;
  }

  /** Returns whether the file has a name. A file without one exists until it is closed. */
  boolean isNamed() {
    return named;
  }

  void name(boolean isNamed) {
    named = isNamed;
  }

  boolean isClean() {
    return unforced.isEmpty() && !hasFailedForce();
  }

  /** Returns whether a power cut can still lose changes because of a failed force. */
  boolean hasFailedForce() {
    return !abandoned.isEmpty() || !unwritten.isEmpty();
  }

  void write(long sequence, long offset, ByteBuffer bytes) {
    if (!bytes.hasRemaining()) {
      return;
    }
    FileChange change = FileChange.write(sequence, offset, bytes);
    add(change);
    change.apply(current);
  }

  void truncate(long sequence, long size) {
    add(FileChange.resize(sequence, size));
    current.resize(size);
  }

  private void add(FileChange change) {
    while (unforced.size() >= MOST_UNFORCED) {
      unforced.remove().apply(durable);
    }
    unforced.add(change);
  }

  /** Makes all changes since the last force durable, in whole sectors. */
  void force() {
    for (FileChange change : unforced) {
      if (change.isResize()) {
        durable.resize(change.offset());
        unwritten.clear(blocks(change.offset()), Integer.MAX_VALUE);
      } else {
        durable.copy(current, change.firstSector() * SECTOR, change.endSector() * SECTOR);
        abandoned.clear((int) change.firstSector(), (int) change.endSector());
      }
    }
    durable.resize(current.size());
    abandoned.clear(sectors(current.size()), Integer.MAX_VALUE);
    unforced.clear();
  }

  /** Returns the number of sectors of a file of this size. */
  private static int sectors(long size) {
    return (int) Math.ceilDiv(size, SECTOR);
  }

  /** Returns the number of blocks of a file of this size. */
  private static int blocks(long size) {
    return (int) Math.ceilDiv(size, Pages.PAGE);
  }

  /** Keeps only the changes inside a range, and changes of the size. Returns the others. */
  List<FileChange> setAside(long from, long to) {
    FileChange range = new FileChange(0, from, (int) (to - from), null);
    List<FileChange> resizes = new ArrayList<>();
    List<FileChange> writes = new ArrayList<>();
    for (FileChange change : unforced) {
      if (change.isResize()) {
        resizes.add(change);
        writes = without(writes, change.offset(), Long.MAX_VALUE);
      } else {
        writes.add(change);
      }
    }
    unforced.clear();
    unforced.addAll(resizes);
    unforced.add(range);
    return without(writes, range.firstSector() * SECTOR, range.endSector() * SECTOR);
  }

  private static List<FileChange> without(List<FileChange> writes, long from, long to) {
    List<FileChange> rest = new ArrayList<>();
    writes.forEach(write -> rest.addAll(write.without(from, to)));
    return rest;
  }

  void putBack(List<FileChange> changes) {
    unforced.addAll(changes);
  }

  void failForce() {
    for (FileChange change : unforced) {
      int first = (int) change.firstSector();
      int end = change.isResize() ? sectors(durable.size()) : (int) change.endSector();
      abandoned.set(first, Math.max(first, end));
      if (!change.isResize()) {
        failFirstWrites(change);
      }
    }
    unforced.clear();
  }

  private void failFirstWrites(FileChange write) {
    int end = blocks(write.offset() + write.length());
    for (int block = (int) (write.offset() / Pages.PAGE); block < end; block++) {
      if (!durable.isThere((long) block * Pages.PAGE)) {
        unwritten.set(block);
      }
    }
  }

  /** Applies an action to the current and to the durable bytes. */
  void corrupt(Consumer<Pages> corrupt) {
    corrupt.accept(current);
    corrupt.accept(durable);
  }

  /** Replaces the content by the bytes that survived a power cut. */
  void crash(Survivors survivors) {
    if (isClean() && current.size() == durable.size()) {
      return;
    }
    BitSet kept = survivors.abandoned(id());
    for (int s = kept.nextSetBit(0); s >= 0; s = kept.nextSetBit(s + 1)) {
      durable.copy(current, (long) s * SECTOR, (s + 1L) * SECTOR);
    }
    for (Survivors.Part part : survivors.parts(id())) {
      part.change().apply(durable, part.sectors());
    }
    long size = survivors.size(id(), durable.size());
    if (!survivors.keepsUnwritten(id())) {
      unwritten.stream().forEach(b -> durable.clear((long) b * Pages.PAGE, Pages.PAGE));
    }
    durable.resize(size);
    current = durable.copy();
    unforced.clear();
    abandoned.clear();
    unwritten.clear();
  }
}

package io.balsa.raft.testkit.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An unforced write to a file, or an unforced change of its size.
 *
 * @param sequence its position among all changes of the disk
 * @param offset the offset of a write, or the new size
 * @param length the number of bytes, or -1 for a change of the size
 * @param data the bytes, or null if all are zero
 */
record FileChange(long sequence, long offset, int length, byte @Nullable [] data) {
  /** Copies the remaining bytes of the buffer and leaves its position unchanged. */
  static FileChange write(long sequence, long offset, ByteBuffer bytes) {
    int length = bytes.remaining();
    byte[] data = null;
    if (!Pages.isZero(bytes, length)) {
      data = new byte[length];
      bytes.get(bytes.position(), data);
    }
    return new FileChange(sequence, offset, length, data);
  }

  static FileChange resize(long sequence, long size) {
    return new FileChange(sequence, size, -1, null);
  }

  boolean isResize() {
    return length < 0;
  }

  long firstSector() {
    return offset / FileNode.SECTOR;
  }

  /** Returns the number of the last sector, plus one. */
  long endSector() {
    return Math.ceilDiv(offset + length, FileNode.SECTOR);
  }

  /** Returns the number of sectors that contain the bytes. */
  int sectors() {
    return isResize() ? 0 : (int) (endSector() - firstSector());
  }

  boolean overlaps(FileChange other) {
    return isResize()
        || other.isResize()
        || (offset < other.offset + other.length && other.offset < offset + length);
  }

  /** Returns the parts of a write outside a range: none, one or two. */
  List<FileChange> without(long from, long to) {
    long end = offset + length;
    if (end <= from || to <= offset) {
      return List.of(this);
    }
    List<FileChange> rest = new ArrayList<>();
    if (offset < from) {
      rest.add(part(offset, from));
    }
    if (to < end) {
      rest.add(part(to, end));
    }
    return rest;
  }

  private FileChange part(long from, long to) {
    int start = (int) (from - offset);
    int size = (int) (to - from);
    byte[] bytes = data == null ? null : Arrays.copyOfRange(data, start, start + size);
    return new FileChange(sequence, from, size, bytes);
  }

  void apply(Pages pages) {
    if (isResize()) {
      pages.resize(offset);
    } else {
      put(pages, offset, offset + length);
    }
  }

  /**
   * Applies a part of the change.
   *
   * @param kept the sectors, counted from the first one of the write; null for all
   */
  void apply(Pages pages, @Nullable BitSet kept) {
    if (kept == null) {
      apply(pages);
      return;
    }
    for (int s = kept.nextSetBit(0); s >= 0; s = kept.nextSetBit(s + 1)) {
      long from = (firstSector() + s) * FileNode.SECTOR;
      put(pages, Math.max(offset, from), Math.min(offset + length, from + FileNode.SECTOR));
    }
  }

  private void put(Pages pages, long from, long to) {
    if (data == null) {
      pages.clear(from, to - from);
    } else {
      pages.write(from, ByteBuffer.wrap(data, (int) (from - offset), (int) (to - from)));
    }
  }
}

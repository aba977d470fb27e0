package io.balsa.raft.testkit.disk;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The unforced changes that survive a power cut. Refers to files by id and to changes by sequence
 * number, so it fits every copy of the disk.
 */
final class Survivors {
  /**
   * A surviving change.
   *
   * @param change the change
   * @param sectors its surviving sectors, counted from 0; null for all
   */
  record Part(FileChange change, @Nullable BitSet sectors) {}

  private final Set<Long> names = new HashSet<>();
  private final Map<Long, List<Part>> parts = new HashMap<>();
  private final Map<Long, BitSet> abandoned = new HashMap<>();
  private final Set<Long> unwritten = new HashSet<>();
  private final Map<Long, Long> sizes = new HashMap<>();

  void keep(NameChange change) {
    names.add(change.sequence());
  }

  /** The parts of a file are applied in the order of these calls. */
  void keep(FileNode file, FileChange change, @Nullable BitSet sectors) {
    parts.computeIfAbsent(file.id(), id -> new ArrayList<>()).add(new Part(change, sectors));
  }

  void keepAbandoned(FileNode file, int sector) {
    abandoned.computeIfAbsent(file.id(), id -> new BitSet()).set(sector);
  }

  /** Keeps the data of blocks whose first force failed. */
  void keepUnwritten(FileNode file) {
    unwritten.add(file.id());
  }

  void resize(FileNode file, long size) {
    sizes.put(file.id(), size);
  }

  boolean keeps(NameChange change) {
    return names.contains(change.sequence());
  }

  List<Part> parts(long file) {
    return parts.getOrDefault(file, List.of());
  }

  BitSet abandoned(long file) {
    return abandoned.getOrDefault(file, new BitSet());
  }

  boolean keepsUnwritten(long file) {
    return unwritten.contains(file);
  }

  long size(long file, long natural) {
    return sizes.getOrDefault(file, natural);
  }
}

package io.balsa.raft.storage.wal;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.model.SnapshotMetadata;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * All groups in a log. Not thread-safe.
 *
 * <ul>
 *   <li>The writer and the recovery pass each record to {@link #accept}.
 *   <li>After corruption, the numbers of the missing records are known. A group has lost one if its
 *       next record, or the next list of all groups, refers to it. The group is damaged then,
 *       unless later records make the lost one obsolete.
 *   <li>If neither follows, the group may have lost its last record. It counts as damaged, too,
 *       unless all missing records are known to belong to other groups.
 *   <li>If the creation of a group is missing, the log is refused: the group would begin again
 *       without its vote and its entries.
 *   <li>The number of a deleted group is never used again, because its files or records may remain.
 * </ul>
 */
public final class GroupLogs {
  private static final String DAMAGED = "a record of the group is corrupt or missing";

  private final Map<Integer, GroupLog> groups = new TreeMap<>();
  private final Map<String, GroupLog> names = new ConcurrentSkipListMap<>();

  /** The highest number that a group has ever had. */
  private int highest;

  /** No group up to this number is missing. Lower than {@link #highest} only after corruption. */
  private int known;

  /** The number of the last record before the log. */
  private long removed;

  /** The number of the first segment that the log needs, according to the latest list. */
  private long firstSegment = 1;

  /** The number of the last missing record, 0 if a list has followed. */
  private long lost;

  /** The number of the first missing record since the latest list. */
  private long firstLost = Long.MAX_VALUE;

  /** How many missing records since the latest list no later record refers to. */
  private long unclaimed;

  /** The first corruption that has destroyed records; null if there is none. */
  private Corruption corruption;

  /**
   * Corrupt or missing bytes of the log.
   *
   * @param segment the number of the segment
   * @param offset the offset of the first corrupt byte
   * @param detail the kind of corruption
   */
  record Corruption(long segment, long offset, String detail) {}

  /** Begins after records that were removed because no group needed them. */
  void beginAfter(long lastRemoved) {
    removed = lastRemoved;
  }

  void accept(RecordLocation location, GroupRecord record) {
    confirm(record.group());
    if (record.group() == known + 1 && !GroupRecord.hasEntries(record.type())) {
      known++;
    }
    switch (record.type()) {
      case GroupRecord.LIST -> compare(record);
      case GroupRecord.DELETED -> remove(groups.get(record.group()));
      default -> {
        GroupLog group = groups.computeIfAbsent(record.group(), GroupLog::new);
        boolean valid = !group.isDamaged();
        boolean hasLostRecord = checkLast(group, record.previous());
        group.accept(location, record);
        if (valid && (hasLostRecord || group.isDamaged())) {
          report(
              new Corruption(
                  location.segment(),
                  location.offset(),
                  "the record does not continue the log of its group"));
        }
        if (!GroupRecord.hasEntries(record.type())) {
          names.put(group.name(), group);
        }
      }
    }
  }

  /** Notes that a group with this number has existed. */
  void confirm(int group) {
    highest = Math.max(highest, group);
  }

  /** Notes and returns whether a group has lost its last record. */
  private boolean checkLast(GroupLog group, long expected) {
    boolean isLost = expected > removed && expected != group.lastRecord();
    if (isLost) {
      group.markMissing();
      boolean isMissing =
          expected > group.lastRecord() && expected >= firstLost && expected <= lost;
      unclaimed -= isMissing ? 1 : 0;
    }
    return isLost;
  }

  private void remove(GroupLog group) {
    if (group != null) {
      groups.remove(group.number());
      if (group.name() != null) {
        names.remove(group.name(), group);
      }
    }
  }

  private void compare(GroupRecord list) {
    confirm(list.highestGroup());
    known = highest;
    firstSegment = list.firstSegment();
    List<GroupRecord.Element> elements = list.list();
    Set<Integer> numbers =
        elements.stream().map(GroupRecord.Element::group).collect(Collectors.toSet());
    for (GroupLog group : List.copyOf(groups.values())) {
      if (!numbers.contains(group.number())) {
        remove(group);
      }
    }
    for (GroupRecord.Element element : elements) {
      GroupLog group = groups.computeIfAbsent(element.group(), GroupLog::new);
      group.setName(element.name());
      names.put(element.name(), group);
      if (element.lastRecord() == GroupRecord.LOST) {
        group.markDamaged();
      }
      checkLast(group, element.lastRecord());
    }
    lost = 0;
    firstLost = Long.MAX_VALUE;
    unclaimed = 0;
  }

  /**
   * Skips corrupt bytes.
   *
   * @param from the number of the first record that is missing or not trustworthy
   * @param upTo the number of the last one, less than {@code from} if there is none
   */
  void skip(long from, long upTo) {
    groups.values().forEach(group -> group.index().endRun());
    if (from <= upTo) {
      lost = upTo;
      firstLost = Math.min(firstLost, from);
      unclaimed += upTo - from + 1;
      groups.values().stream()
          .filter(group -> group.lastRecord() >= from)
          .forEach(GroupLog::markDamaged);
    }
  }

  /** Notes that one of the missing records was a list, which belongs to no group. */
  void skipList() {
    unclaimed--;
  }

  /** Stores where the log is corrupt. Later calls have no effect. */
  void report(Corruption found) {
    if (corruption == null) {
      corruption = found;
    }
  }

  /**
   * Checks that a group can be opened.
   *
   * @param directory the directory of the log and the snapshots
   * @param snapshot the latest snapshot of the group; null if there is none
   * @throws CorruptDataException if a record of the group, or the snapshot, is corrupt or missing
   */
  public void check(DataDirectory directory, GroupLog group, SnapshotMetadata snapshot)
      throws CorruptDataException {
    group.checkNotCorrupt();
    String fault = group.isDamaged() ? DAMAGED : group.fault(snapshot);
    if (fault == null) {
      return;
    }
    Path snapshots = directory.snapshots(group.number());
    String file = (group.isDamaged() ? directory.wal() : snapshots).toString();
    long offset = 0;
    if (corruption != null) {
      file = directory.segment(corruption.segment).toString();
      offset = corruption.offset;
      fault = corruption.detail;
    }
    throw new CorruptDataException(file, offset, group.firstAffectedIndex(snapshot), fault);
  }

  /** Ends the recovery. */
  void finish() {
    for (GroupLog group : groups.values()) {
      if (unclaimed != 0 && group.lastRecord() < lost) {
        group.markDamaged();
      }
      group.checkIsComplete();
    }
  }

  /**
   * Returns why any group can have lost data, null if the damage is limited to known groups.
   *
   * @param first the number of the first segment that was found
   */
  Corruption totalLoss(long first) {
    if (firstSegment >= first && known == highest) {
      return null;
    }
    // After the loss of the latest list, it is unknown whether the segment was removed on purpose.
    return lost > 0 ? corruption : new Corruption(first - 1, 0, "the segment is missing");
  }

  /** Returns the number of the first segment that a group needs, according to the latest list. */
  long firstSegment() {
    return firstSegment;
  }

  /** Returns the group with a name, null if there is none. */
  GroupLog find(String name) {
    return names.get(name);
  }

  /** Returns a sorted, thread-safe view of the names of all groups. */
  Set<String> names() {
    return Collections.unmodifiableSet(names.keySet());
  }

  public Collection<GroupLog> all() {
    return groups.values();
  }

  /** Returns the highest number that a group has ever had. */
  int highest() {
    return highest;
  }

  /** Returns the first index that is unknown in some group if the log ends here. */
  long firstUnknownIndex() {
    return groups.values().stream().mapToLong(group -> group.last().index() + 1).min().orElse(1);
  }
}

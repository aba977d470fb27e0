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
 * The {@link GroupLogState} of each group in a {@link SharedLog}, by number and by name. During
 * recovery, it also works out which groups have lost a record to corruption. Not thread-safe.
 *
 * <ul>
 *   <li>The writer and the recovery pass each record to {@link #accept}.
 *   <li>After corruption, the numbers of the missing records are known. A group has lost one if its
 *       next record, or the next {@linkplain GroupRecord#MANIFEST manifest}, refers to it. The
 *       group is corrupt then, unless later records make the lost one obsolete.
 *   <li>If neither follows, the group may have lost its last record. It counts as corrupt, too,
 *       unless all missing records are known to belong to other groups.
 *   <li>If the creation of a group is missing, the log is refused: the group would begin again
 *       without its vote and its entries.
 *   <li>The number of a deleted group is never used again, because its files or records may remain.
 * </ul>
 */
public final class GroupTable {
  private static final String CORRUPT_RECORD = "a record of the group is corrupt or missing";

  private final Map<Integer, GroupLogState> groups = new TreeMap<>();
  private final Map<String, GroupLogState> names = new ConcurrentSkipListMap<>();

  /** The highest number that a group has ever had. */
  private int highest;

  /**
   * All groups up to this number are accounted for. Lower than {@link #highest} only after
   * corruption.
   */
  private int knownUpTo;

  /** The number of the last record in the segments that were removed. */
  private long removedUpTo;

  /** The number of the first segment that the log needs, according to the latest manifest. */
  private long firstSegment = 1;

  /** The number of the last missing record, 0 if a manifest has followed. */
  private long lastMissing;

  /** The number of the first missing record since the latest manifest. */
  private long firstMissing = Long.MAX_VALUE;

  /** How many of the missing records since the latest manifest are of an unknown group. */
  private long unattributed;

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
    removedUpTo = lastRemoved;
  }

  void accept(RecordLocation location, GroupRecord record) {
    noteGroup(record.group());
    if (record.group() == knownUpTo + 1 && !GroupRecord.hasEntries(record.type())) {
      knownUpTo++;
    }
    switch (record.type()) {
      case GroupRecord.MANIFEST -> acceptManifest(record);
      case GroupRecord.DELETED -> remove(groups.get(record.group()));
      default -> {
        GroupLogState group = groups.computeIfAbsent(record.group(), GroupLogState::new);
        boolean wasIntact = !group.isCorrupt();
        boolean hasLostRecord = detectLoss(group, record.previous());
        group.accept(location, record);
        if (wasIntact && (hasLostRecord || group.isCorrupt())) {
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
  void noteGroup(int group) {
    highest = Math.max(highest, group);
  }

  /**
   * Returns whether a group has lost its last record, and notes the loss.
   *
   * @param expected the number of that record, according to the group's next record or a manifest
   */
  private boolean detectLoss(GroupLogState group, long expected) {
    boolean isLost = expected > removedUpTo && expected != group.lastRecord();
    if (isLost) {
      group.markMissing();
      boolean isMissing =
          expected > group.lastRecord() && expected >= firstMissing && expected <= lastMissing;
      unattributed -= isMissing ? 1 : 0;
    }
    return isLost;
  }

  private void remove(GroupLogState group) {
    if (group != null) {
      groups.remove(group.number());
      if (group.name() != null) {
        names.remove(group.name(), group);
      }
    }
  }

  /** Makes the table match a manifest, and notes the groups that have lost a record. */
  private void acceptManifest(GroupRecord manifest) {
    noteGroup(manifest.highestGroup());
    knownUpTo = highest;
    firstSegment = manifest.firstSegment();
    List<GroupRecord.Element> elements = manifest.elements();
    Set<Integer> numbers =
        elements.stream().map(GroupRecord.Element::group).collect(Collectors.toSet());
    for (GroupLogState group : List.copyOf(groups.values())) {
      if (!numbers.contains(group.number())) {
        remove(group);
      }
    }
    for (GroupRecord.Element element : elements) {
      GroupLogState group = groups.computeIfAbsent(element.group(), GroupLogState::new);
      group.setName(element.name());
      names.put(element.name(), group);
      if (element.lastRecord() == GroupRecord.LOST) {
        group.markCorrupt();
      }
      detectLoss(group, element.lastRecord());
    }
    lastMissing = 0;
    firstMissing = Long.MAX_VALUE;
    unattributed = 0;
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
      lastMissing = upTo;
      firstMissing = Math.min(firstMissing, from);
      unattributed += upTo - from + 1;
      groups.values().stream()
          .filter(group -> group.lastRecord() >= from)
          .forEach(GroupLogState::markCorrupt);
    }
  }

  /** Notes that one of the missing records was a manifest, which belongs to no group. */
  void skipManifest() {
    unattributed--;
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
  public void check(DataDirectory directory, GroupLogState group, SnapshotMetadata snapshot)
      throws CorruptDataException {
    group.checkNotFailed();
    String fault = group.isCorrupt() ? CORRUPT_RECORD : group.whyUnusable(snapshot);
    if (fault == null) {
      return;
    }
    Path snapshots = directory.snapshots(group.number());
    String file = (group.isCorrupt() ? directory.wal() : snapshots).toString();
    long offset = 0;
    if (corruption != null) {
      file = directory.segment(corruption.segment).toString();
      offset = corruption.offset;
      fault = corruption.detail;
    }
    throw new CorruptDataException(file, offset, group.firstAffectedIndex(snapshot), fault);
  }

  /** Ends the recovery. */
  void endRecovery() {
    for (GroupLogState group : groups.values()) {
      if (unattributed != 0 && group.lastRecord() < lastMissing) {
        group.markCorrupt();
      }
      group.markIfIncomplete();
    }
  }

  /**
   * Returns the corruption for which the whole log must be refused, because any group can have lost
   * data. Returns null if the corruption is limited to known groups, or there is none.
   *
   * @param first the number of the first segment that was found
   */
  Corruption fatalCorruption(long first) {
    if (firstSegment >= first && knownUpTo == highest) {
      return null;
    }
    // Without the latest manifest, it is unknown whether the segment was removed on purpose.
    return lastMissing > 0 ? corruption : new Corruption(first - 1, 0, "the segment is missing");
  }

  /**
   * Returns the number of the first segment that a group needs, according to the latest manifest.
   */
  long firstSegment() {
    return firstSegment;
  }

  /** Returns the group with a name, null if there is none. */
  GroupLogState find(String name) {
    return names.get(name);
  }

  /** Returns a sorted, thread-safe view of the names of all groups. */
  Set<String> names() {
    return Collections.unmodifiableSet(names.keySet());
  }

  public Collection<GroupLogState> all() {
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

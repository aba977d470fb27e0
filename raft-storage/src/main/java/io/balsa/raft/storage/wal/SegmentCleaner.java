package io.balsa.raft.storage.wal;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.support.BackgroundLogger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Removes the oldest segments of the log when no group needs them. Runs on the background thread.
 *
 * <ul>
 *   <li>A quiet group may need each old segment for a few entries. They are copied to the end of
 *       the log, one segment after the other, while the log is more than twice as large as the
 *       entries that the groups need.
 *   <li>A pass copies each entry at most once. Copies cannot shrink every log, so the next pass
 *       waits until the log is twice as large as the result, or the groups need half as much.
 *   <li>Before a segment is removed, each group has a state record after it.
 *   <li>A group whose entries cannot be copied is damaged, and needs no segment. The list that
 *       precedes each removal keeps that group from opening again.
 *   <li>Groups can write between two steps. A step copies twice as much as they have written since
 *       the step before, so that the log shrinks, but about {@link #STEP} to {@link #MAX_STEP}
 *       bytes.
 * </ul>
 */
final class SegmentCleaner {
  private static final BackgroundLogger LOG = new BackgroundLogger(SegmentCleaner.class);

  /** A pass begins only if the log has this many more segments than twice the latest result. */
  static final int SMALL = 4;

  private static final long STEP = 256 << 10;
  private static final long MAX_STEP = 8 << 20;

  /** A read counts as at least so many bytes, so that a step with scattered entries is short. */
  private static final long READ = 4 << 10;

  /** The usual size of a group's state record and of its part in two lists. */
  private static final long STATE = 256;

  private final SharedLog log;
  private final GroupLogs groups;
  private final LogAppender appender;

  /** The number of the last segment that is being removed, 0 if there is none. */
  private long last;

  /** Whether no group needs the segments once all records are durable. */
  private boolean done;

  /** The number of the present segment at the begin of a removal. */
  private long begin;

  /**
   * The number of segments that were filled during the latest removal. After a failed one, half the
   * number of those that are left, so that the next attempt follows when there are more.
   */
  private long filled;

  /** The number of the segment that was the present one at the begin of the latest pass. */
  private long passEnd;

  /** The number of segments that removals have filled since then, at most that of the log. */
  private long passResult;

  /** The bytes that the groups needed at the begin of the latest pass. */
  private long neededInPass;

  /** The size of the log after the latest step. */
  private long bytesAfterStep;

  /** Whether the log has changed since the latest plan, which looks at each group. */
  private boolean hasChanged = true;

  SegmentCleaner(SharedLog log, GroupLogs groups, LogAppender appender) {
    this.log = log;
    this.groups = groups;
    this.appender = appender;
  }

  /**
   * Removes segments if that is due. Returns whether it has removed some, so that more can be due.
   */
  boolean run() throws IOException {
    log.exclusively("find out which segments are needed", this::plan);
    long oldest = appender.oldest(); // only this thread changes it
    while (last > 0) {
      log.exclusively("copy entries to the end of the log", this::step);
      log.syncs().await();
      if (done) {
        log.exclusively("remove the oldest segments of the log", this::remove);
      }
    }
    return appender.oldest() > oldest;
  }

  /** A record was written. Called under the lock of the log. */
  void onChange() {
    hasChanged = true;
  }

  private void plan() {
    last = hasChanged ? due() : 0;
    hasChanged = false;
    begin = appender.segment();
    bytesAfterStep = appender.bytes();
  }

  private void step() throws IOException {
    long written = appender.bytes() - bytesAfterStep;
    done = moveForward(Math.max(STEP, Math.min(2 * written, MAX_STEP)));
    bytesAfterStep = appender.bytes();
  }

  private void remove() throws IOException {
    appender.removeUpTo(last);
    filled = Math.max(appender.segment() - begin, (last + 2 - appender.oldest()) / 2);
    passResult = Math.min(passResult + appender.segment() - begin, appender.segments());
    if (appender.oldest() <= last) { // further copies would only fill the disk
      passEnd = 0;
      passResult = appender.segments();
    }
    last = 0;
    hasChanged = true;
  }

  /**
   * Returns the number of the last segment to be removed, 0 if there is none. The states of very
   * many groups fill segments, too. Without a limit, the log would only be busy with their removal.
   */
  private long due() {
    long needed = 0;
    long oldest = appender.segment();
    for (GroupLog group : groups.all()) {
      needed += (group.isDamaged() ? 0 : group.index().bytes()) + STATE;
      if (!group.isDamaged()) {
        oldest = Math.min(oldest, group.index().oldestSegment());
      }
    }
    if (oldest - appender.oldest() > 2 * filled) {
      return oldest - 1;
    }
    if (appender.segments() <= SMALL || appender.bytes() <= 2 * needed) {
      return 0;
    }
    if (oldest >= passEnd) {
      if (appender.segments() <= SMALL + 2 * passResult && needed > neededInPass / 2) {
        return 0;
      }
      passEnd = appender.segment();
      passResult = 0;
      neededInPass = needed;
    }
    return oldest;
  }

  /** Returns whether all groups are independent of the segments. */
  private boolean moveForward(long bytes) throws IOException {
    long left = bytes;
    for (GroupLog group : List.copyOf(groups.all())) {
      while (!group.isIndependentOf(last)) {
        if (left <= 0) {
          return false;
        }
        left -= moveForward(group);
      }
    }
    log.putList(last + 1);
    return true;
  }

  /** Copies some entries of a group, or its state. Returns the number of bytes. */
  private long moveForward(GroupLog group) throws IOException {
    List<GroupIndex.Run> runs = group.index().upTo(last, STEP);
    if (runs.isEmpty()) {
      log.putState(GroupRecord.STATE, group, group.start(), group.hardState());
      return STATE;
    }
    List<Entry> entries = new ArrayList<>();
    try (LogReader reader = log.reader()) {
      for (GroupIndex.Run run : runs) {
        entries.addAll(reader.read(group.number(), run, run.first()));
      }
    } catch (CorruptDataException e) {
      if (groups.all().size() == 1) {
        throw e; // no other group needs the space, so the intact records remain for an operator
      }
      LOG.error("group {}: {}", group.name(), e.getMessage());
      group.markCorrupt(e);
      return READ;
    }
    log.putEntries(GroupRecord.COPY, group, entries, 0);
    return runs.stream().mapToLong(run -> Math.max(run.bytes(), READ)).sum();
  }
}

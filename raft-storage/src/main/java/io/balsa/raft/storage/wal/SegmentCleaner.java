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
 * <p>A <i>removal</i> first copies what the groups still need from the oldest segments to the end
 * of the log, in <i>steps</i> that each hold the lock. A <i>pass</i> is a series of removals that
 * works through the segments that existed when it began.
 *
 * <ul>
 *   <li>An idle group may need each old segment for a few entries. They are copied to the end of
 *       the log, one segment after the other, while the log is more than twice as large as the
 *       entries that the groups need.
 *   <li>A pass copies each entry at most once. Copies cannot shrink every log, so the next pass
 *       waits until the log is twice as large as the result, or the groups need half as much.
 *   <li>Before a segment is removed, each group has a state record after it.
 *   <li>A group whose entries cannot be copied is corrupt, and needs no segment. The manifest that
 *       precedes each removal keeps that group from opening again.
 *   <li>Groups can write between two steps. A step copies twice as much as they have written since
 *       the step before, so that the log shrinks, but about {@link #STEP} to {@link #MAX_STEP}
 *       bytes.
 * </ul>
 */
final class SegmentCleaner {
  private static final BackgroundLogger LOG = new BackgroundLogger(SegmentCleaner.class);

  /** A pass begins only if the log has this many more segments than twice {@link #passResult}. */
  static final int SLACK = 4;

  private static final long STEP = 256 << 10;
  private static final long MAX_STEP = 8 << 20;

  /** A read counts as at least so many bytes, so that a step with scattered entries is short. */
  private static final long MIN_READ = 4 << 10;

  /** The usual size of a group's state record and of its part in two manifests. */
  private static final long STATE_BYTES = 256;

  private final SharedLog log;
  private final GroupTable groups;
  private final LogAppender appender;

  /** The number of the last segment that is being removed, 0 if there is none. */
  private long lastToRemove;

  /** Whether the current removal has copied everything, and only has to wait for an fsync. */
  private boolean isCopied;

  /** The number of the segment that was being written when the current removal began. */
  private long startedIn;

  /**
   * The number of segments that were filled during the latest removal. After a failed one, half the
   * number of those that are left, so that the next attempt follows when there are more.
   */
  private long filled;

  /** The number of the segment that was being written when the latest pass began. */
  private long passEnd;

  /** The number of segments that removals have filled since then, at most that of the log. */
  private long passResult;

  /** The bytes that the groups needed at the start of the latest pass. */
  private long neededInPass;

  /** The size of the log after the latest step. */
  private long bytesAfterStep;

  /**
   * Whether the log has changed since the latest {@link #plan}, which is costly with many groups.
   */
  private boolean hasChanged = true;

  SegmentCleaner(SharedLog log, GroupTable groups, LogAppender appender) {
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
    while (lastToRemove > 0) {
      log.exclusively("copy entries to the end of the log", this::step);
      log.syncs().await();
      if (isCopied) {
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
    lastToRemove = hasChanged ? lastRemovable() : 0;
    hasChanged = false;
    startedIn = appender.segment();
    bytesAfterStep = appender.bytes();
  }

  private void step() throws IOException {
    long written = appender.bytes() - bytesAfterStep;
    isCopied = copyForward(Math.clamp(2 * written, STEP, MAX_STEP));
    bytesAfterStep = appender.bytes();
  }

  private void remove() throws IOException {
    appender.removeUpTo(lastToRemove);
    filled = Math.max(appender.segment() - startedIn, (lastToRemove + 2 - appender.oldest()) / 2);
    passResult = Math.min(passResult + appender.segment() - startedIn, appender.segments());
    if (appender.oldest() <= lastToRemove) { // further copies would only fill the disk
      passEnd = 0;
      passResult = appender.segments();
    }
    lastToRemove = 0;
    hasChanged = true;
  }

  /**
   * Returns the number of the last segment to be removed, 0 if there is none. Even segments without
   * needed entries stay until they are more than twice {@link #filled}. Each removal rewrites the
   * state records, and those of very many groups fill segments, too, so removals would otherwise
   * never end.
   */
  private long lastRemovable() {
    long needed = 0;
    long oldest = appender.segment();
    for (GroupLogState group : groups.all()) {
      needed += (group.isCorrupt() ? 0 : group.index().bytes()) + STATE_BYTES;
      if (!group.isCorrupt()) {
        oldest = Math.min(oldest, group.index().oldestSegment());
      }
    }
    if (oldest - appender.oldest() > 2 * filled) {
      return oldest - 1;
    }
    if (appender.segments() <= SLACK || appender.bytes() <= 2 * needed) {
      return 0;
    }
    if (oldest >= passEnd) {
      if (appender.segments() <= SLACK + 2 * passResult && needed > neededInPass / 2) {
        return 0;
      }
      passEnd = appender.segment();
      passResult = 0;
      neededInPass = needed;
    }
    return oldest;
  }

  /** Copies about so many bytes. Returns whether no group needs the oldest segments any more. */
  private boolean copyForward(long bytes) throws IOException {
    long left = bytes;
    for (GroupLogState group : List.copyOf(groups.all())) {
      while (!group.isIndependentOf(lastToRemove)) {
        if (left <= 0) {
          return false;
        }
        left -= copyForward(group);
      }
    }
    log.writeManifest(lastToRemove + 1);
    return true;
  }

  /** Copies some entries of a group, or its state. Returns the number of bytes. */
  private long copyForward(GroupLogState group) throws IOException {
    List<GroupIndex.Run> runs = group.index().upTo(lastToRemove, STEP);
    if (runs.isEmpty()) {
      log.putState(GroupRecord.STATE, group, group.start(), group.hardState());
      return STATE_BYTES;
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
      group.fail(e);
      return MIN_READ;
    }
    log.putEntries(GroupRecord.COPY, group, entries, 0);
    return runs.stream().mapToLong(run -> Math.max(run.bytes(), MIN_READ)).sum();
  }
}

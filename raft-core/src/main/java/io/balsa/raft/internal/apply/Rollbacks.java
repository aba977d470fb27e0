package io.balsa.raft.internal.apply;

import io.balsa.raft.internal.protocol.Packet.Checkpoint;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a skipped command out of everything that a replica shows. It tells the {@link Applier}
 * which entries it may execute, and when the state may be read or captured. Confined to the apply
 * thread, except for the volatile fields.
 *
 * <ul>
 *   <li>A replica that has <i>halted</i> only looks at the later entries. When it finds the {@link
 *       Skip}, it restores its snapshot and <i>replays</i> the log. It is paused all that time.
 *   <li>A process that starts with the <i>mark</i> of a halt may have a release that executes the
 *       command. So it first looks at all entries up to a commit index that a leader has confirmed
 *       to this process. No later entry skips a command that an earlier process has reported.
 *   <li>A node that is no member is not asked, so it may execute a command that the members skip.
 *       It shows nothing until it has applied its addition, which follows each such skip.
 * </ul>
 */
@NullMarked
final class Rollbacks {

  private volatile @Nullable Halt halt;

  /** The latest entry of type SKIP. */
  private volatile Skip lastSkip = new Skip(0, 0, "");

  /** Whether the state has yet to reach that entry. */
  private volatile boolean isReplaying;

  /** The highest index that this process had applied before a rollback. */
  private volatile long appliedBefore;

  /** Whether no entry is executed before {@link #seenIndex} has reached the confirmed index. */
  private volatile boolean hasOldMark;

  private long confirmedIndex = Long.MAX_VALUE;

  /** The index up to which this process knows all entries of type SKIP. */
  private long seenIndex;

  private boolean needsRestore;

  /** The checkpoint that the replay must reach again. */
  private Checkpoint expected = Checkpoint.NONE;

  private boolean isMember = true;
  private volatile boolean hasCommandsOfOthers;

  /** Returns the command at which this replica waits for the decision of the leader, or null. */
  @Nullable Halt halt() {
    return halt;
  }

  /** Returns whether the replica has halted, or has not finished its rollback. */
  boolean isPaused() {
    return halt != null || isReplaying;
  }

  boolean isReplaying() {
    return isReplaying;
  }

  /** Returns whether the state may contain a command that the members have skipped. */
  boolean isOutsider() {
    return hasCommandsOfOthers;
  }

  /** Returns whether the state may be read and captured. */
  boolean showsState() {
    return !isPaused() && !hasCommandsOfOthers;
  }

  /** Returns whether a restart from a snapshot could meet a command that is or will be skipped. */
  boolean needsMark(long snapshotIndex) {
    return hasOldMark || halt != null || snapshotIndex < lastSkip.index();
  }

  /** Returns the index of the latest entry of type SKIP, or 0; thread-safe. */
  long lastSkipIndex() {
    return lastSkip.index();
  }

  long appliedBefore() {
    return appliedBefore;
  }

  // ---- the mark of an earlier process

  void startWithMark() {
    hasOldMark = true;
  }

  void onConfirmed(long commitIndex) {
    confirmedIndex = commitIndex;
  }

  /** Returns true once, when entries may be executed. */
  boolean releaseMark(long applied) {
    boolean releases = seenIndex >= confirmedIndex && hasOldMark;
    if (releases) {
      isReplaying |= applied < lastSkip.index();
      hasOldMark = false;
    }
    return releases;
  }

  // ---- entries

  /** Looks at a committed entry, which the state may never reach in this pass. */
  void see(long index) {
    if (index == seenIndex + 1) {
      seenIndex = index;
    }
  }

  /** Learns of a new skip. Returns whether the state contains its command, or a part of it. */
  boolean onSkip(Skip skip, long applied) {
    Halt present = halt;
    lastSkip = skip;
    return skip.command() <= (present == null ? applied : present.command().index());
  }

  boolean mayExecute() {
    return halt == null && !needsRestore && !hasOldMark;
  }

  /** Returns the skip whose replay ends with an index, or null. */
  @Nullable Skip endReplayAt(long index) {
    if (!isReplaying || index < lastSkip.index()) {
      return null;
    }
    isReplaying = false;
    return lastSkip;
  }

  void onConfiguration(boolean namesThisNode) {
    isMember = namesThisNode;
    hasCommandsOfOthers &= !namesThisNode;
  }

  void onCommand() {
    if (!isMember) {
      hasCommandsOfOthers = true;
    }
  }

  // ---- the rollback

  void halt(Halt at) {
    halt = at;
  }

  /** Gives up a state that has applied an index, and has a checkpoint. */
  void begin(Skip skip, long applied, Checkpoint latest) {
    appliedBefore = Math.max(appliedBefore, applied);
    expected = latest.index() < skip.command() ? latest : Checkpoint.NONE;
    needsRestore = true;
    isReplaying = true;
    halt = null;
  }

  /** Returns whether the next restore replaces a state with a command that must vanish. */
  boolean needsRestore() {
    return needsRestore;
  }

  /** Returns whether an entry belongs to a replay, and is one that this process has executed. */
  boolean repeats(long index) {
    return index <= appliedBefore;
  }

  /** Returns whether a checkpoint of the replay differs from that of the first execution. */
  boolean differs(Checkpoint again) {
    return again.index() == expected.index()
        && (Checkpoint.differ(again.digest(), expected.digest())
            || Checkpoint.differ(again.rejections(), expected.rejections()));
  }

  void onRestored(long index, boolean namesThisNode) {
    seenIndex = Math.max(seenIndex, index);
    isMember = namesThisNode;
    hasCommandsOfOthers = false;
    needsRestore = false;
    halt = null;
  }
}

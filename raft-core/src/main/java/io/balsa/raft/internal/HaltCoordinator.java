package io.balsa.raft.internal;

import io.balsa.raft.core.Raft;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.Halt;
import io.balsa.raft.internal.apply.Skip;
import io.balsa.raft.internal.apply.UndoneCommands;
import io.balsa.raft.internal.log.LogWriter;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * The event loop's part in undoing a command that has thrown: the mark on the disk, and the time
 * for which retries are refused. Confined to the event loop.
 *
 * <p>A node reports a halt only when its mark is durable, so that a later process does not execute
 * the command before it knows the decision. The mark ends when the node no longer halts, and its
 * snapshot contains each skip.
 */
@NullMarked
final class HaltCoordinator {
  private final NodeContext context;
  private final Applier applier;

  /** Whether the mark exists, or will when {@link #isWriting} has ended. */
  private boolean isMarked;

  private boolean isWriting;
  private boolean needsCommitIndex;

  HaltCoordinator(NodeContext context) {
    this.context = context;
    applier = context.applier();
  }

  /** Reads the mark of an earlier process, before the apply thread starts. */
  void start(LogStore store) throws IOException {
    isMarked = store.hasHaltMark();
    needsCommitIndex = isMarked || replaysSkips(store);
    Identity self = store.identity();
    applier.start(configuration -> Membership.names(configuration, self), needsCommitIndex);
  }

  /** An operator may have removed the snapshot that has ended the mark. */
  private boolean replaysSkips(LogStore store) throws IOException {
    return !applier.replica().isOnDisk()
        && store.snapshots().latest() == null
        && store.recovered().start().index() == 0
        && !Skip.findAll(store, 1, context.settings().limits().batchBytes()).isEmpty();
  }

  /** Returns whether the mark of an earlier process waits for a leader. */
  boolean needsCommitIndex() {
    return needsCommitIndex;
  }

  void onConfirmed(long commitIndex) {
    if (needsCommitIndex) {
      needsCommitIndex = false;
      applier.confirm(commitIndex);
    }
  }

  /** Writes or removes the mark if that is due. */
  void updateMark(Raft raft) {
    long snapshot = raft.snapshot() == null ? 0 : raft.snapshot().index();
    boolean isWanted =
        isMarked
            ? applier.rollbacks.needsMark(snapshot) || snapshot > raft.persistedIndex()
            : applier.rollbacks.halt() != null;
    if (isWanted != isMarked && !isWriting) {
      isMarked = isWanted;
      isWriting = true;
      repeatWrite();
    }
  }

  /** A failure of the storage may have lost the write. */
  void repeatWrite() {
    if (isWriting) {
      context.writer().put(new LogWriter.Task.MarkHalt(isMarked));
    }
  }

  void onMarked() {
    isWriting = false;
  }

  boolean hasMark() {
    return isMarked || isWriting;
  }

  /** Returns the index for the report to the leader, or 0. */
  long haltedAt() {
    Halt halt = applier.rollbacks.halt();
    return halt != null && isMarked && !isWriting ? halt.command().index() : 0;
  }

  /** Counts the time in which a retry could be undone. */
  void expireRefusals(Driver driver, long ticks) {
    UndoneCommands undone = applier.undone();
    if (undone.isEmpty()) {
      return;
    } else if (!(driver instanceof RunningDriver running) || isMemberDown(running.raft)) {
      undone.onMemberDown();
    } else if (!applier.rollbacks.isPaused()) {
      undone.elapse(ticks * context.settings().tickNanos());
    }
  }

  private boolean isMemberDown(Raft raft) {
    return !context.link().unreachablePeers().isEmpty()
        || raft.followers().stream().anyMatch(f -> f.silentTicks() >= raft.electionTicks());
  }
}

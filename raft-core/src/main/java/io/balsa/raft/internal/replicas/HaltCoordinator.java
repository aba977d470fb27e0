package io.balsa.raft.internal.replicas;

import io.balsa.raft.core.Raft;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.Halt;
import io.balsa.raft.internal.apply.Skip;
import io.balsa.raft.internal.apply.UndoneCommands;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.link.Link;
import io.balsa.raft.internal.log.LogWriter;
import io.balsa.raft.internal.settings.NodeSettings;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.model.Configuration;
import java.io.IOException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The event loop's part in undoing a command that has thrown: the mark on the disk, and the time
 * for which retries are refused. Confined to the event loop.
 *
 * <p>A node reports a halt only when its mark is durable, so that a later process does not execute
 * the command before it knows the decision. The mark ends when the node no longer halts, and its
 * snapshot contains each skip.
 */
public final class HaltCoordinator {
  private final NodeSettings settings;
  private final Applier applier;
  private final Mailbox<LogWriter.Task> writer;
  private final Link link;

  /** Whether the mark exists, or will when {@link #isWriting} has ended. */
  private boolean isMarked;

  private boolean isWriting;
  private boolean needsCommitIndex;

  public HaltCoordinator(
      NodeSettings settings, Applier applier, Mailbox<LogWriter.Task> writer, Link link) {
    this.settings = settings;
    this.applier = applier;
    this.writer = writer;
    this.link = link;
  }

  /** Reads the mark of an earlier process, before the apply thread starts. */
  public void start(LogStore store, Predicate<Configuration> namesThisNode) throws IOException {
    isMarked = store.hasHaltMark();
    needsCommitIndex = isMarked || replaysSkips(store);
    applier.start(namesThisNode, needsCommitIndex);
  }

  /** An operator may have removed the snapshot that has ended the mark. */
  private boolean replaysSkips(LogStore store) throws IOException {
    return !applier.replica().isOnDisk()
        && store.snapshots().latest() == null
        && store.recovered().start().index() == 0
        && !Skip.findAll(store, 1, settings.limits().batchBytes()).isEmpty();
  }

  /** Returns whether the mark of an earlier process waits for a leader. */
  public boolean needsCommitIndex() {
    return needsCommitIndex;
  }

  public void onConfirmed(long commitIndex) {
    if (needsCommitIndex) {
      needsCommitIndex = false;
      applier.confirm(commitIndex);
    }
  }

  /** Writes or removes the mark if that is due. */
  public void updateMark(Raft raft) {
    long snapshot = raft.snapshot() == null ? 0 : raft.snapshot().index();
    boolean isWanted =
        isMarked
            ? applier.needsMark(snapshot) || snapshot > raft.persistedIndex()
            : applier.halt() != null;
    if (isWanted != isMarked && !isWriting) {
      isMarked = isWanted;
      isWriting = true;
      repeatWrite();
    }
  }

  /** A failure of the storage may have lost the write. */
  public void repeatWrite() {
    if (isWriting) {
      writer.put(new LogWriter.Task.MarkHalt(isMarked));
    }
  }

  public void onMarked() {
    isWriting = false;
  }

  public boolean hasMark() {
    return isMarked || isWriting;
  }

  /** Returns the index for the report to the leader, or 0. */
  public long haltedAt() {
    Halt halt = applier.halt();
    return halt != null && isMarked && !isWriting ? halt.command().index() : 0;
  }

  /** Counts the time in which a retry could be undone. {@code raft} is null without a log. */
  public void expireRefusals(@Nullable Raft raft, long ticks) {
    UndoneCommands undone = applier.undone();
    if (undone.isEmpty()) {
      return;
    } else if (raft == null || isMemberDown(raft)) {
      undone.onMemberDown();
    } else if (!applier.phase().isPaused()) {
      undone.elapse(ticks * settings.tickNanos());
    }
  }

  private boolean isMemberDown(Raft raft) {
    return !link.unreachablePeers().isEmpty()
        || raft.followers().stream().anyMatch(f -> f.silentTicks() >= raft.electionTicks());
  }
}

package io.balsa.raft.internal;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.Halt;
import io.balsa.raft.internal.apply.Skip;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.log.LogWriter;
import io.balsa.raft.internal.protocol.ClientRequest.Propose;
import io.balsa.raft.internal.request.Proposal;
import io.balsa.raft.internal.request.RollbackBudget;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The event loop's part in undoing a command that has thrown: the mark on the disk, and the limit
 * for rollbacks. Confined to the event loop.
 *
 * <p>A node reports a halt only when its mark is durable, so that a later process does not execute
 * the command before it knows the decision. The mark ends when the node no longer halts, and its
 * snapshot contains each skip.
 */
@NullMarked
final class HaltCoordinator {
  private static final String REFUSAL =
      "recent commands have thrown an exception, and undoing each of them pauses the cluster. So"
          + " their sessions and new ones must wait briefly";

  private final NodeContext context;
  private final Applier applier;
  private final RollbackBudget budget = new RollbackBudget();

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

  void onUndone(LoopEvent.Undone event) {
    budget.onRollback(event.index(), event.session(), event.nanos(), now());
  }

  /** Fails and removes the commands whose sessions must wait after a rollback. */
  void refuseSuspects(List<Proposal> waiting) {
    if (budget.hasDebt(now())) {
      waiting.removeIf(this::refuse);
    }
  }

  private boolean refuse(Proposal proposal) {
    boolean isRefused = proposal.isCommand() && budget.refuses(sessionOf(proposal), now());
    if (isRefused) {
      context.measurements().refused(REFUSAL);
      proposal.failed(NotExecutedException.overload(REFUSAL));
    }
    return isRefused;
  }

  private static long sessionOf(Proposal proposal) {
    return proposal.type == EntryType.SESSION
            && SessionEntry.request(proposal.command) instanceof Propose request
        ? request.session().id()
        : 0;
  }

  private long now() {
    return context.settings().environment().nanoTime();
  }
}

package io.balsa.raft.core;

import static java.util.Collections.emptyList;

import io.balsa.raft.core.Effects.Envelope;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the effects of steps. Holds back each message whose promise is not durable yet.
 *
 * <ul>
 *   <li>Saves have rising tokens and are written in that order: {@code persistedToken <=
 *       issuedToken}.
 *   <li>A message held back names the save it waits for. It is released when that save or a later
 *       one is durable. It is dropped when the term changes first.
 *   <li>Each pending save knows the last index that it makes durable. A truncation lowers that
 *       index. So the completed write of 10@1 does not confirm 10@2, which replaced it.
 * </ul>
 */
final class EffectsBuilder {
  private static final class HeldBack {
    final long token;
    final NodeId to;
    Message message;

    HeldBack(long token, NodeId to, Message message) {
      this.token = token;
      this.to = to;
      this.message = message;
    }
  }

  private static final class PendingSave {
    final long token;
    long lastIndex;

    PendingSave(long token, long lastIndex) {
      this.token = token;
      this.lastIndex = lastIndex;
    }
  }

  private List<Envelope> messages;
  private List<Effects.Replication> replications;
  private List<Effects.Readable> readable;
  private List<Long> unreadable;
  private List<Effects.Completed> completed;
  private List<Entry> entries;
  private List<Decision> notable;
  private boolean hardStateChanged;
  private @Nullable SnapshotMetadata installed;
  private Effects.@Nullable Fetch fetch;
  private long compactionIndex;

  private final Deque<PendingSave> pendingSaves = new ArrayDeque<>();
  private final Deque<HeldBack> heldBack = new ArrayDeque<>();
  private final DecisionReporter reporter;

  /** The token of the latest save that the driver has taken. */
  private long issuedToken;

  /** The token of the latest save that is durable. */
  private long persistedToken;

  /** The token of the save with the current term and vote, which may not be issued yet. */
  private long hardStateToken;

  EffectsBuilder(DecisionReporter reporter) {
    this.reporter = reporter;
    reset();
  }

  /** Sends a message that promises nothing but the node's term. */
  void send(NodeId to, Message message) {
    sendAfter(hardStateToken, to, message);
  }

  /** Sends the message once every save issued so far is durable. */
  void sendWhenPersisted(NodeId to, Message message) {
    sendAfter(currentToken(), to, message);
  }

  private void sendAfter(long token, NodeId to, Message message) {
    if (token <= persistedToken) {
      release(to, message);
      return;
    }
    for (HeldBack earlier : heldBack) {
      if (earlier.token == token && earlier.to.equals(to) && supersedes(message, earlier.message)) {
        earlier.message = message;
        return;
      }
    }
    heldBack.addLast(new HeldBack(token, to, message));
  }

  /**
   * A later response can replace earlier ones that wait for the same save. Otherwise they would
   * accumulate while a disk hangs.
   */
  private static boolean supersedes(Message later, Message earlier) {
    if (later instanceof Message.PreVoteReply l && earlier instanceof Message.PreVoteReply e) {
      return l.round() >= e.round();
    }
    if (later instanceof Message.AppendEntriesRejected l
        && earlier instanceof Message.AppendEntriesRejected e) {
      return l.previousIndex() == e.previousIndex() && l.round() >= e.round();
    }
    return later instanceof Message.AppendEntriesAccepted l
        && earlier instanceof Message.AppendEntriesAccepted e
        && l.matchIndex() >= e.matchIndex()
        && l.round() >= e.round();
  }

  private void release(NodeId to, Message message) {
    messages = add(messages, new Envelope(to, message));
    reporter.report(new Decision.Sent(to, message, 0));
  }

  void replicate(NodeId to, Message.AppendEntries header, long lastIndex) {
    replications = add(replications, new Effects.Replication(to, header, lastIndex));
    reporter.report(new Decision.Sent(to, header, lastIndex));
  }

  /**
   * Drops the replications of a leader whose term has ended. Their index ranges may be overwritten
   * in the same step and would then send entries of another leader.
   */
  void dropReplications() {
    replications = emptyList();
  }

  void readable(long id, long index, boolean byLease) {
    readable = add(readable, new Effects.Readable(id, index, byLease));
  }

  void unreadable(long id) {
    unreadable = add(unreadable, id);
  }

  /** Reports that an operation has succeeded, or why it does not take place. */
  void complete(long id, @Nullable String failure) {
    completed = add(completed, new Effects.Completed(id, failure, false));
  }

  /** Reports that this node cannot learn the outcome of an operation. */
  void lose(long id) {
    String reason = "this node lost its leadership before the request was complete";
    completed = add(completed, new Effects.Completed(id, reason, true));
  }

  /** Adds a rare decision that is logged even without an observer. */
  void note(Decision decision) {
    notable = add(notable, decision);
    reporter.report(decision);
  }

  void fetch(NodeId from, SnapshotMetadata snapshot) {
    fetch = new Effects.Fetch(from, snapshot);
  }

  void compactionIndex(long index) {
    compactionIndex = index;
  }

  /** Continues the log after a snapshot and drops the entries that were to be written. */
  void installed(SnapshotMetadata snapshot) {
    installed = snapshot;
    entries = emptyList();
    truncated(1);
  }

  void save(Entry entry) {
    entries = add(entries, entry);
  }

  /** Records a change of term or vote. Messages held back for an earlier term are obsolete. */
  void hardStateChanged(boolean newTerm) {
    hardStateChanged = true;
    hardStateToken = issuedToken + 1;
    if (newTerm) {
      heldBack.clear();
    }
  }

  void truncated(long index) {
    for (PendingSave save : pendingSaves) {
      save.lastIndex = Math.min(save.lastIndex, index - 1);
    }
  }

  /** Returns the token of the oldest save that was issued and is not durable, or 0. */
  long oldestPendingSave() {
    return pendingSaves.isEmpty() ? 0 : pendingSaves.peekFirst().token;
  }

  private boolean hasDataToSave() {
    return hardStateChanged || installed != null || !entries.isEmpty();
  }

  private long currentToken() {
    return hasDataToSave() ? issuedToken + 1 : issuedToken;
  }

  /**
   * Records that a save and all earlier saves are durable.
   *
   * @return the last index that they make durable, or -1 if the token is not new
   */
  long persisted(long token) {
    if (token <= persistedToken || token > issuedToken) {
      return -1;
    }
    persistedToken = token;
    long lastIndex = 0;
    while (!pendingSaves.isEmpty() && pendingSaves.peekFirst().token <= token) {
      lastIndex = Math.max(lastIndex, pendingSaves.removeFirst().lastIndex);
    }
    return lastIndex;
  }

  /**
   * Releases the messages whose save is durable. Stops at a message to the node itself and returns
   * it.
   */
  @Nullable Message releaseHeldBack(NodeId self) {
    while (!heldBack.isEmpty() && heldBack.peekFirst().token <= persistedToken) {
      HeldBack next = heldBack.removeFirst();
      if (next.to.equals(self)) {
        return next.message;
      }
      release(next.to, next.message);
    }
    return null;
  }

  Effects take(Raft raft) {
    Effects.Save save = null;
    if (hasDataToSave()) {
      issuedToken++;
      pendingSaves.addLast(new PendingSave(issuedToken, raft.lastIndex()));
      HardState hardState = hardStateChanged ? new HardState(raft.term(), raft.votedFor()) : null;
      save = new Effects.Save(issuedToken, hardState, installed, entries, raft.commitIndex());
    }
    return build(save, null);
  }

  /**
   * Returns the only effect of a stopped node. The effects of the step that broke an invariant are
   * dropped.
   */
  Effects takeFailure(String failure) {
    reset();
    return build(null, failure);
  }

  private Effects build(Effects.@Nullable Save save, @Nullable String failure) {
    Effects effects =
        new Effects(
            messages,
            replications,
            save,
            fetch,
            compactionIndex,
            readable,
            unreadable,
            completed,
            notable,
            failure);
    reset();
    return effects;
  }

  /** Drops the lists, because the driver owns them now. */
  private void reset() {
    installed = null;
    fetch = null;
    compactionIndex = 0;
    messages = emptyList();
    replications = emptyList();
    readable = emptyList();
    unreadable = emptyList();
    completed = emptyList();
    entries = emptyList();
    notable = emptyList();
    hardStateChanged = false;
  }

  /** Creates a list for its first element, because most lists stay empty. */
  private static <T> List<T> add(List<T> list, T element) {
    List<T> extended = list.isEmpty() ? new ArrayList<>() : list;
    extended.add(element);
    return extended;
  }

  void checkInvariants() {
    assert persistedToken <= issuedToken : "persisted save " + persistedToken + " was never issued";
    assert heldBack.isEmpty() || heldBack.peekFirst().token > persistedToken
        : "a message still waits for the persisted save " + heldBack.peekFirst().token;
  }
}

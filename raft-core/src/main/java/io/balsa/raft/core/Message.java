package io.balsa.raft.core;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.List;

/**
 * A message between two nodes. Each RPC of the dissertation (figures 3.1 and 6.1) corresponds to a
 * request message and a response message. The network may lose, delay, repeat or reorder each
 * message.
 */
public sealed interface Message {

  /**
   * Returns the term of the sender. In a {@link PreVote}, the term is the one in which the sender
   * would campaign.
   *
   * @return the term
   */
  long term();

  /**
   * Returns whether the receiver counts the message towards a quorum.
   *
   * @return true for votes and acknowledgements
   */
  default boolean isCounted() {
    return this instanceof PreVoteReply
        || this instanceof RequestVoteReply
        || this instanceof AppendEntriesAccepted
        || this instanceof AppendEntriesRejected;
  }

  /**
   * Asks whether the receiver would vote for the sender, before an election increments the term
   * (dissertation section 9.6). A pre-vote does not change the state of the receiver.
   *
   * @param term the term in which the sender would campaign, one above its present term
   * @param last the last position of the sender's log
   * @param round a number that identifies this request
   */
  record PreVote(long term, LogPosition last, long round) implements Message {}

  /**
   * The response to a {@link PreVote}.
   *
   * @param term the voter's own term
   * @param round the round of the request
   * @param granted whether the voter would vote for the sender
   * @param hasLeader whether the voter hears from a leader
   */
  record PreVoteReply(long term, long round, boolean granted, boolean hasLeader)
      implements Message {}

  /**
   * Requests a vote (dissertation section 3.4).
   *
   * @param term the candidate's term
   * @param last the last position of the candidate's log
   * @param transfer whether the leader requested this election. Voters then grant their votes even
   *     if they still hear from that leader (dissertation section 3.10)
   */
  record RequestVote(long term, LogPosition last, boolean transfer) implements Message {}

  /**
   * The response to a {@link RequestVote}.
   *
   * @param term the voter's term
   * @param granted whether the vote was granted
   */
  record RequestVoteReply(long term, boolean granted) implements Message {}

  /**
   * Replicates entries; without entries it is a heartbeat (dissertation section 3.5).
   *
   * @param term the leader's term
   * @param round the number of the leader's latest round of heartbeats; an acknowledgement of the
   *     round confirms the leadership (dissertation section 6.4)
   * @param previous the position right before the entries, where the logs must match
   * @param commitIndex the leader's commit index
   * @param entries consecutive entries from {@code previous.index() + 1} on
   * @param lease whether an acknowledgement is a promise not to support another leader for an
   *     election timeout (dissertation section 6.4.1)
   */
  record AppendEntries(
      long term,
      long round,
      LogPosition previous,
      long commitIndex,
      List<Entry> entries,
      boolean lease)
      implements Message {
    /**
     * Returns a copy of this message with the given entries.
     *
     * @param others consecutive entries from {@code previous.index() + 1} on
     * @return the message
     */
    public AppendEntries withEntries(List<Entry> others) {
      return new AppendEntries(term, round, previous, commitIndex, others, lease);
    }

    /**
     * Returns the index up to which the receiver's log matches the leader's log once the receiver
     * has accepted this message.
     *
     * @return the index of the last entry, or of {@code previous} if there are no entries
     */
    public long lastIndex() {
      return previous.index() + entries.size();
    }
  }

  /**
   * Confirms that the follower's log matches the leader's log up to an index, and that the follower
   * has persisted these entries.
   *
   * @param term the follower's term
   * @param round the round of the {@link AppendEntries}, 0 if that message was of an earlier term
   * @param matchIndex the last index of the acknowledged message
   */
  record AppendEntriesAccepted(long term, long round, long matchIndex) implements Message {}

  /**
   * Reports that the follower's log has a different entry, or none, at the previous position of an
   * {@link AppendEntries}.
   *
   * @param term the follower's term
   * @param round the round of the {@link AppendEntries}, 0 if that message was of an earlier term
   * @param previousIndex the index at which the logs do not match
   * @param hint the last position of the follower's log at which the logs may match; the follower
   *     skips whole terms to find it (dissertation section 3.5)
   */
  record AppendEntriesRejected(long term, long round, long previousIndex, LogPosition hint)
      implements Message {}

  /**
   * Offers a snapshot, because the leader's log no longer has the entries that the receiver needs
   * (dissertation section 5.1). This message replaces heartbeats until the receiver has caught up
   * with the start of the leader's log. The receiver downloads the data separately.
   *
   * @param term the leader's term
   * @param round see {@link AppendEntries}; the response is an {@link AppendEntriesAccepted} with
   *     the receiver's durable commit index
   * @param snapshot the snapshot
   * @param lease see {@link AppendEntries}
   */
  record InstallSnapshot(long term, long round, SnapshotMetadata snapshot, boolean lease)
      implements Message {
    /**
     * Returns a copy of this message that offers another snapshot.
     *
     * @param other the snapshot
     * @return the message
     */
    public InstallSnapshot withSnapshot(SnapshotMetadata other) {
      return new InstallSnapshot(term, round, other, lease);
    }
  }

  /**
   * Tells the receiver which entries it has already acknowledged to the sender. If the receiver
   * lacks these entries, it has an old copy of its data directory.
   *
   * @param term the term of the acknowledgement
   * @param index the last index that the receiver acknowledged in that term
   */
  record EarlierAcknowledgement(long term, long index) implements Message {}

  /**
   * Tells the receiver to start an election at once, to take over the leadership (dissertation
   * section 3.10).
   *
   * @param term the leader's term
   */
  record TimeoutNow(long term) implements Message {}

  /**
   * Asks the leader for the index up to which the sender must apply its log before it executes a
   * read (dissertation section 6.4).
   *
   * @param term the sender's term
   * @param round a number that identifies this request
   * @param byLease whether the leader's lease may confirm the read, without a quorum
   */
  record ReadIndex(long term, long round, boolean byLease) implements Message {}

  /**
   * The response to a {@link ReadIndex}.
   *
   * @param term the leader's term
   * @param round the round of the request
   * @param index at least the commit index at the time of the request
   */
  record ReadIndexReply(long term, long round, long index) implements Message {}
}

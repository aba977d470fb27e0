package io.balsa.raft.core;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node that accepts the entries of its term's leader (section 3.5), or waits for a leader.
 *
 * <ul>
 *   <li>Two kinds of messages reset the election timer: newer messages of this term's leader, and a
 *       vote request that is granted. In a new cluster, so does the first pre-vote that is granted.
 *   <li>A follower does not campaign while it is bound by a lease promise to a leader.
 *   <li>A read forwarded to the leader completes in the same role, or fails.
 * </ul>
 */
final class Follower extends RoleState {
  private static final String ELECTION_TIMEOUT_REASON = "heard no leader for an election timeout";

  private record ForwardedRead(long round, long id, long askedAt) {}

  private @Nullable NodeId leader;

  /** The highest round received from the leader. */
  private long lastRound;

  /** The ticks since this role began. */
  private long now;

  /** The tick at which the election timer last restarted, usually for a new round of the leader. */
  private long contact;

  /** The ticks from {@link #contact} to the next election. */
  private long timeout;

  /** The reason to report if the timeout ends. */
  private String electionReason = ELECTION_TIMEOUT_REASON;

  /** Whether this node has left the first election of its cluster to another voter. */
  private boolean hasYielded;

  private final Deque<ForwardedRead> reads = new ArrayDeque<>();

  Follower(Raft raft, @Nullable NodeId leader) {
    super(raft);
    this.leader = leader;
    timeout = raft.electionTimeout();
  }

  /**
   * A node that has just started knows of no leader to disturb, so its first timeout is shorter.
   */
  static Follower atStart(Raft raft) {
    Follower follower = new Follower(raft, null);
    follower.timeout = follower.startTimeout(null);
    follower.electionReason = "heard no leader since it started";
    return follower;
  }

  /** After a lost election, another node is the leader soon, or the votes were split. */
  static Follower afterElection(Raft raft) {
    Follower follower = new Follower(raft, null);
    follower.timeout = raft.retryTimeout();
    follower.electionReason = "the last election had no winner";
    return follower;
  }

  private int startTimeout(@Nullable NodeId lostLeader) {
    return (int) raft.voteHandler.promiseTicksLeft() + raft.shortTimeout(lostLeader);
  }

  @Override
  Role role() {
    return Role.FOLLOWER;
  }

  @Override
  @Nullable NodeId leader() {
    return leader;
  }

  @Override
  boolean hearsLeader() {
    return leader != null && now - contact < raft.options.electionTicks();
  }

  @Override
  void onTick() {
    now++;
    while (!reads.isEmpty() && now - reads.peekFirst().askedAt >= raft.options.electionTicks()) {
      raft.output.unreadable(reads.removeFirst().id);
    }
    if (ticksToElection() > 0) {
      return;
    }
    if (raft.mayCampaign()) {
      raft.becomePreCandidate(electionReason);
    } else {
      leader = null;
      contact = now;
    }
  }

  @Override
  long ticksToElection() {
    return Math.max(timeout - (now - contact), raft.voteHandler.promiseTicksLeft());
  }

  @Override
  void onReconfigured() {
    if (leader == null && raft.hasNeverHadLeader() && !hasYielded) {
      contact = now;
      timeout = startTimeout(null);
    }
  }

  /**
   * The first leader needs all votes, so a second candidate would split the election. This node
   * yields also if its own bootstrap is still to come, but only once, because the other voter may
   * never reach all members.
   */
  @Override
  void onPreVoteGranted(NodeId candidate) {
    boolean isNew = raft.hasNeverHadLeader() || raft.configuration().members().isEmpty();
    if (leader == null && isNew && !hasYielded) {
      hasYielded = true;
      contact = now;
      timeout = raft.electionTimeout();
    }
  }

  @Override
  void onVoteGranted() {
    leader = null;
    contact = now;
  }

  /**
   * The leader may be down if its connection broke. An early pre-vote does no harm if it is not
   * (section 9.6).
   */
  @Override
  void onDisconnected(NodeId peer) {
    if (peer.equals(leader)) {
      leader = null;
      contact = now;
      timeout = startTimeout(peer);
      electionReason = "lost the connection to the leader, " + peer;
      failReads();
    }
  }

  /** AppendEntries, receiver's side (figure 3.1). */
  @Override
  void onAppendEntries(NodeId from, Message.AppendEntries m) {
    follow(from, m.round(), m.lease());
    raft.commitAnnounced(m.commitIndex());
    if (!raft.log.contains(m.previous())) { // step 2
      LogPosition hint = raft.log.lastPossibleMatch(m.previous());
      raft.output.send(
          from,
          new Message.AppendEntriesRejected(raft.term(), m.round(), m.previous().index(), hint));
      return;
    }
    takeEntries(m.entries()); // steps 3 and 4
    // Step 5. Entries that this message does not confirm may come from a deposed leader.
    long committed = Math.min(m.commitIndex(), m.lastIndex());
    if (committed > raft.log.commitIndex()) {
      raft.commit(committed);
    }
    acknowledge(from, m.round(), m.lastIndex());
  }

  private void acknowledge(NodeId to, long round, long index) {
    Message reply = new Message.AppendEntriesAccepted(raft.term(), round, index);
    if (index <= raft.log.persistedIndex()) {
      raft.output.send(to, reply);
    } else {
      raft.output.sendWhenPersisted(to, reply);
    }
  }

  private void follow(NodeId from, long round, boolean lease) {
    leader = from;
    if (round > lastRound) { // an old round may come from a leader that is down
      lastRound = round;
      contact = now;
      if (!electionReason.equals(ELECTION_TIMEOUT_REASON)) {
        timeout = raft.electionTimeout();
        electionReason = ELECTION_TIMEOUT_REASON;
      }
      if (lease) {
        raft.voteHandler.promise();
      }
    }
  }

  /** Appends the new entries. Only a conflict removes existing ones. */
  private void takeEntries(List<Entry> entries) {
    int i = 0;
    while (i < entries.size() && raft.log.contains(entries.get(i).position())) {
      i++;
    }
    if (i == entries.size()) {
      return;
    }
    if (entries.get(i).index() <= raft.log.lastIndex()) {
      raft.truncate(entries.get(i).index());
    }
    raft.append(entries.subList(i, entries.size()));
  }

  /**
   * InstallSnapshot, receiver's side (figure 5.3). The log may already hold the entries that the
   * snapshot covers.
   */
  @Override
  void onInstallSnapshot(NodeId from, Message.InstallSnapshot m) {
    follow(from, m.round(), m.lease());
    raft.commitAnnounced(m.snapshot().index());
    if (m.snapshot().index() > raft.log.commitIndex()) {
      if (raft.log.contains(m.snapshot().last())) {
        raft.commit(m.snapshot().index());
      } else {
        raft.output.fetch(from, m.snapshot());
      }
    }
    acknowledge(from, m.round(), raft.log.commitIndex());
  }

  @Override
  void onSnapshotReceived(SnapshotMetadata snapshot) {
    if (snapshot.index() > raft.log.commitIndex() && !raft.log.contains(snapshot.last())) {
      raft.install(snapshot);
    }
  }

  @Override
  void onRead(Event.Read e) {
    if (leader == null) {
      raft.output.unreadable(e.id());
      return;
    }
    long round = raft.nextRound();
    reads.addLast(new ForwardedRead(round, e.id(), now));
    raft.output.send(leader, new Message.ReadIndex(raft.term(), round, e.byLease()));
  }

  @Override
  void onReadIndexReply(NodeId from, Message.ReadIndexReply m) {
    for (ForwardedRead read : reads) {
      if (read.round == m.round()) {
        reads.remove(read);
        raft.output.readable(read.id, m.index(), false);
        return;
      }
    }
  }

  @Override
  void onEnd() {
    failReads();
  }

  private void failReads() {
    for (ForwardedRead read : reads) {
      raft.output.unreadable(read.id);
    }
    reads.clear();
  }
}

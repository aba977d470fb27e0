package io.balsa.raft.core;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state and behavior of a node in one role. It is created when the role begins and dropped when
 * it ends. A role ignores messages that it does not override, because they are late.
 */
abstract sealed class RoleState permits Follower, Candidate, Leader, Stopped {
  final Raft raft;

  RoleState(Raft raft) {
    this.raft = raft;
  }

  abstract Role role();

  /** Returns the leader, or null if the node knows none. */
  @Nullable NodeId leader() {
    return null;
  }

  /**
   * Returns whether the node has a working leader, so that a vote for another candidate would
   * disturb it (section 4.2.3).
   */
  boolean hearsLeader() {
    return false;
  }

  abstract void onTick();

  /** Returns the ticks until the election timer expires, 0 if this role has none. */
  long ticksToElection() {
    return 0;
  }

  boolean refusesTransfers() {
    return false;
  }

  void onMustLeave() {}

  /** Returns the ticks until the leadership is transferred by priority. */
  long ticksToTransfer() {
    return Long.MAX_VALUE;
  }

  /** Returns the progress of the other members if this node is the leader. */
  List<FollowerProgress> followers() {
    return List.of();
  }

  void onAppendEntries(NodeId from, Message.AppendEntries m) {}

  /** Called after this node has granted its vote. */
  void onVoteGranted() {}

  /** Called after this node has granted a pre-vote. */
  void onPreVoteGranted(NodeId candidate) {}

  void onPreVoteReply(NodeId from, Message.PreVoteReply m) {}

  void onRequestVoteReply(NodeId from, Message.RequestVoteReply m) {}

  /** Returns whether this node has just asked a voter for its pre-vote. */
  boolean needsPreVoteOf(NodeId voter) {
    return false;
  }

  void onLagReported(NodeId peer, boolean lags) {}

  void onDownloadFailed(NodeId peer) {}

  void onAccepted(NodeId from, Message.AppendEntriesAccepted m) {}

  void onRejected(NodeId from, Message.AppendEntriesRejected m) {}

  void onReadIndex(NodeId from, Message.ReadIndex m) {}

  void onReadIndexReply(NodeId from, Message.ReadIndexReply m) {}

  void onPropose(Event.Propose e) {}

  void onExecute(Event.Execute e) {
    raft.output.complete(e.id(), "this node is not the leader");
  }

  /**
   * Called when a peer has identified its incarnation; {@code again} is true if an incarnation was
   * known for this id before.
   */
  void onPeerIdentified(NodeId peer, boolean again) {}

  /** Called for a peer whose incarnation differs from the one in the configuration. */
  void onDifferentIncarnation(NodeId peer) {}

  /** Returns whether this node leads and has committed an entry of its term. */
  boolean hasCommittedInTerm() {
    return false;
  }

  /** Returns the latest round, 0 unless this node is the leader. */
  long round() {
    return 0;
  }

  long leaseRound() {
    return 0;
  }

  boolean needsLeaseCheck() {
    return false;
  }

  void onLeaseChecked(boolean holds) {}

  void onRead(Event.Read e) {
    raft.output.unreadable(e.id());
  }

  void onDisconnected(NodeId peer) {}

  void onInstallSnapshot(NodeId from, Message.InstallSnapshot m) {}

  /** Called when a snapshot of the leader was downloaded. */
  void onSnapshotReceived(SnapshotMetadata snapshot) {}

  /** Called when more entries are durable. */
  void onPersisted() {}

  void onReconfigured() {}

  /** Called when the role ends. Pending requests of this role fail or are undecided. */
  void onEnd() {}

  void checkInvariants() {}
}

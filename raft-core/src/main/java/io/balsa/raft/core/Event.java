package io.balsa.raft.core;

import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.List;
import java.util.UUID;

/** An input of the algorithm, passed to {@link Raft#step}. */
public sealed interface Event {

  /**
   * Bootstraps a new cluster. Every member gets the same event. A node that has a log or has taken
   * part in an election ignores it.
   *
   * @param configuration all members, with their incarnations
   */
  record Bootstrap(Configuration configuration) implements Event {}

  /** One unit of time has passed. Ticks are the only clock of the algorithm. */
  record Tick() implements Event {}

  /**
   * The cluster was idle, so this node got no ticks. Only the pause before a transfer by priority
   * has continued.
   *
   * @param ticks the number of ticks that have passed
   */
  record Woke(long ticks) implements Event {}

  /**
   * A message arrived.
   *
   * @param from the sender
   * @param message the message
   */
  record Received(NodeId from, Message message) implements Event {}

  /**
   * The application proposes commands. A node that does not lead, or is transferring its
   * leadership, ignores the event. So the commands are in the log if {@link Raft#lastIndex()} has
   * risen.
   *
   * @param type {@link EntryType#COMMAND} or {@link EntryType#SESSION}
   * @param time the log time in milliseconds, 0 for none
   * @param commands the commands, in order
   */
  record Propose(EntryType type, long time, List<byte[]> commands) implements Event {}

  /**
   * The application requests a linearizable read (section 6.4).
   *
   * @param id the driver's id for this batch of reads, returned in {@link Effects#readable()} or
   *     {@link Effects#unreadable()}
   * @param byLease whether the leader's lease may confirm the read, if it has one (section 6.4.1)
   */
  record Read(long id, boolean byLease) implements Event {}

  /**
   * The driver has compared the lease of this leader with its clock, because {@link
   * Raft#needsLeaseCheck()} returned true. The driver must not call {@link Raft#step} with another
   * event between the comparison and this event. Therefore, the algorithm knew the commit index
   * before the comparison.
   *
   * @param holds whether the time since {@link Raft#leaseRound()} was sent is shorter than the
   *     followers' promises, even by the slowest permitted clock
   */
  record LeaseChecked(boolean holds) implements Event {}

  /**
   * The application requests a change of the configuration or another leader.
   *
   * @param id the driver's id for this request, returned in {@link Effects#completed()}
   * @param operation the request
   */
  record Execute(long id, AdminOperation operation) implements Event {}

  /**
   * This node must stop leading, because it closes or its state machine is stuck. An earlier
   * transfer of the leadership fails, so that the leader accepts the next one at once.
   */
  record MustLeave() implements Event {}

  /**
   * A peer has identified its incarnation. All later messages from that id come from this
   * incarnation.
   *
   * @param peer the peer
   * @param incarnation its incarnation
   */
  record PeerIdentified(NodeId peer, UUID incarnation) implements Event {}

  /**
   * A member has told the leader whether its state machine is far behind its log. Such a member
   * ignores TimeoutNow.
   *
   * @param peer the member
   * @param lags whether the state lags
   */
  record LagReported(NodeId peer, boolean lags) implements Event {}

  /**
   * A member has told the leader that it repeatedly fails to store the snapshot that it needs.
   *
   * @param peer the member
   */
  record DownloadFailed(NodeId peer) implements Event {}

  /**
   * The data of a save and of all earlier saves is durable.
   *
   * @param token the token of the {@link Effects.Save}
   */
  record Persisted(long token) implements Event {}

  /**
   * A snapshot of the state machine is durable (section 5.1).
   *
   * @param snapshot the snapshot; its position was committed and durable
   * @param retainedAfter the log keeps the entries after this index, and those after the previous
   *     snapshot
   */
  record SnapshotTaken(SnapshotMetadata snapshot, long retainedAfter) implements Event {
    /**
     * Creates an event after which the log keeps only the entries since the previous snapshot.
     *
     * @param snapshot the snapshot
     */
    public SnapshotTaken(SnapshotMetadata snapshot) {
      this(snapshot, snapshot.index());
    }
  }

  /**
   * The snapshot requested by {@link Effects#fetch()} was downloaded completely and verified. The
   * node has not installed it yet.
   *
   * @param snapshot the snapshot
   */
  record SnapshotReceived(SnapshotMetadata snapshot) implements Event {}

  /**
   * The connection to a peer broke. Messages to it may be lost. If it was the leader, it may be
   * down.
   *
   * @param peer the peer
   */
  record Disconnected(NodeId peer) implements Event {}
}

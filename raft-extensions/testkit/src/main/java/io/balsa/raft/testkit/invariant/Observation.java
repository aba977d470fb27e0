package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.Decision;
import io.balsa.raft.core.RaftView;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An event in a cluster, as seen by a test that observes all nodes and disks. Report the
 * observations in the order of the events.
 */
public sealed interface Observation {

  /**
   * Returns the node of this event.
   *
   * @return the node
   */
  NodeId node();

  /**
   * A node has opened its storage, after a start or a failure of the storage.
   *
   * @param node the node
   * @param hardState the recovered hard state
   * @param snapshot the latest snapshot, or null
   * @param start the position before the first entry of the log
   * @param log all recovered entries
   * @param commitIndex the recovered commit index
   */
  record Started(
      NodeId node,
      HardState hardState,
      @Nullable SnapshotMetadata snapshot,
      LogPosition start,
      List<Entry> log,
      long commitIndex)
      implements Observation {

    /**
     * Creates the observation for a node whose log was never compacted.
     *
     * @param node the node
     * @param hardState the recovered hard state
     * @param log all recovered entries, from index 1 on
     * @param commitIndex the recovered commit index
     */
    public Started(NodeId node, HardState hardState, List<Entry> log, long commitIndex) {
      this(node, hardState, null, LogPosition.ZERO, log, commitIndex);
    }

    long lastIndex() {
      return start.index() + log.size();
    }
  }

  /**
   * A node has saved a snapshot of its own state machine.
   *
   * @param node the node
   * @param snapshot the snapshot
   */
  record SnapshotSaved(NodeId node, SnapshotMetadata snapshot) implements Observation {}

  /**
   * A node is about to replace its log with a received snapshot. From now on, its disk can contain
   * either the old log or the snapshot.
   *
   * @param node the node
   * @param snapshot the snapshot
   */
  record Restarting(NodeId node, SnapshotMetadata snapshot) implements Observation {}

  /**
   * A node has durably replaced its log with a received snapshot.
   *
   * @param node the node
   * @param snapshot the snapshot
   */
  record Restarted(NodeId node, SnapshotMetadata snapshot) implements Observation {}

  /**
   * The state machine was restored from a snapshot.
   *
   * @param node the node
   * @param index the index of the last command in the state
   * @param stateHash the hash of the state
   */
  record Restored(NodeId node, long index, long stateHash) implements Observation {}

  /**
   * The storage of a node was closed, or its process died. Nothing reaches the disk until the next
   * {@link Started}.
   *
   * @param node the node
   */
  record Stopped(NodeId node) implements Observation {}

  /**
   * The process of a node has ended, with its state machine and all open requests.
   *
   * @param node the node
   */
  record Killed(NodeId node) implements Observation {}

  /**
   * A node has lost its disk. A later node with the same id is a new node. A Multi-Raft host
   * reports the loss again when it joins the group, so an invariant must tolerate repetitions.
   *
   * @param node the node
   */
  record Wiped(NodeId node) implements Observation {}

  /**
   * The algorithm has made a decision; see {@link io.balsa.raft.core.RaftObserver}.
   *
   * @param node the node
   * @param decision the decision
   * @param after the state after the step of the decision; valid only during this call
   */
  record Decided(NodeId node, Decision decision, RaftView after) implements Observation {}

  /**
   * Entries were passed to the log store. The written entries are not durable until the next {@link
   * Synced}. The entries that they replace may be lost from now on.
   *
   * @param node the node
   * @param entries the entries; an entry within the log replaces all entries from its index on
   */
  record Written(NodeId node, List<Entry> entries) implements Observation {}

  /**
   * A hard state has become durable.
   *
   * @param node the node
   * @param hardState the hard state
   */
  record HardStateSaved(NodeId node, HardState hardState) implements Observation {}

  /**
   * All entries that were {@link Written} earlier are now durable.
   *
   * @param node the node
   */
  record Synced(NodeId node) implements Observation {}

  /**
   * The state machine has applied a command.
   *
   * @param node the node
   * @param index the index of the command
   * @param command the command
   * @param stateHash the hash of the resulting state, or 0 if it is unknown
   */
  record Applied(NodeId node, long index, byte[] command, long stateHash) implements Observation {}

  /**
   * The state machine has rejected a command, so no state contains it.
   *
   * @param node the node
   * @param index the index of the command
   */
  record Rejected(NodeId node, long index) implements Observation {}

  /**
   * A node has received a request of a client.
   *
   * @param node the node
   * @param request the number of the request, unique for this node
   */
  record Requested(NodeId node, long request) implements Observation {}

  /**
   * A request has ended with a response or an error.
   *
   * @param node the node that received the request
   * @param request the number of the request
   */
  record Responded(NodeId node, long request) implements Observation {}

  /**
   * The size of a queue was measured.
   *
   * @param node the node
   * @param queue the name of the queue
   * @param amount the current size
   * @param limit the maximum size
   */
  record Filled(NodeId node, String queue, long amount, long limit) implements Observation {}
}

package io.balsa.raft.core;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.SnapshotMetadata;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the state of the Raft algorithm. Use the view only on the thread that runs
 * the algorithm, or in a callback of the algorithm.
 */
public interface RaftView {

  /**
   * Returns the id of the node.
   *
   * @return the id
   */
  NodeId self();

  /**
   * Returns the latest term that the node has seen.
   *
   * @return the term, 0 at first
   */
  long term();

  /**
   * Returns the candidate that got this node's vote in the current term.
   *
   * @return the candidate, or null
   */
  @Nullable NodeId votedFor();

  /**
   * Returns the role of the node in the current term.
   *
   * @return the role
   */
  Role role();

  /**
   * Returns the leader of the current term, as far as the node knows.
   *
   * @return the leader, or null
   */
  @Nullable NodeId leader();

  /**
   * Returns the position right before the first entry of the log.
   *
   * @return the position, {@link LogPosition#ZERO} if the log was never compacted
   */
  LogPosition start();

  /**
   * Returns the latest snapshot, which covers all entries before the start of the log.
   *
   * @return the snapshot, or null
   */
  @Nullable SnapshotMetadata snapshot();

  /**
   * Returns the position of the last entry of the log.
   *
   * @return the position, that of {@link #start()} if the log is empty
   */
  LogPosition last();

  /**
   * Returns the last index of the log that is durable on this node.
   *
   * @return the index
   */
  long persistedIndex();

  /**
   * Returns the last index that is known to be committed.
   *
   * @return the index
   */
  long commitIndex();

  /**
   * Returns the configuration in force, which is the last one in the log.
   *
   * @return the configuration
   */
  Configuration configuration();

  /**
   * Returns the index of the configuration in force.
   *
   * @return the index of the entry that holds it, 0 for the initial configuration
   */
  long configurationIndex();
}

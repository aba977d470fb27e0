package io.balsa.raft.testkit.invariant;

import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.SnapshotMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a node and its disk.
 *
 * <ul>
 *   <li>{@code log} has the written entries; those up to {@code durableIndex} would survive a power
 *       cut. The log in memory can be ahead of it, and can have replaced its end.
 *   <li>Both logs are equal up to the persisted index of the algorithm.
 *   <li>The state of the disk is known even while the node is down.
 *   <li>Role, term and configuration are those of the latest decision, not of the end of its step.
 * </ul>
 */
final class NodeEvidence {
  final NodeId id;
  final LogImage log = new LogImage();
  long durableIndex;
  HardState hardState = HardState.INITIAL;

  Role role = Role.FOLLOWER;
  long term;
  Configuration configuration;

  /** The highest commit index of the node since its first start. */
  long highestCommit;

  /** The state that the disk had to return when it was last opened. */
  boolean openedBefore;

  long owedIndex;
  long owedPrefix;
  @Nullable HardState owedHardState;

  /** The latest snapshot on the disk, or null. */
  @Nullable SnapshotMetadata snapshot;

  @Nullable SnapshotMetadata owedSnapshot;

  /** The first entry that was found on the disk but never written, or 0. */
  long inventedIndex;

  NodeEvidence(NodeId id, Configuration initial) {
    this.id = id;
    configuration = initial;
  }
}

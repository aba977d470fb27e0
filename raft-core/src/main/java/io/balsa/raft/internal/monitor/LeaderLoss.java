package io.balsa.raft.internal.monitor;

import io.balsa.raft.status.NodeMetrics.LeaderChanges;

/** Why a node has no leader. See {@link LeaderChanges}. */
public enum LeaderLoss {
  START,
  TRANSFER,
  CONNECTION,
  SILENCE
}

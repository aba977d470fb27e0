package io.balsa.raft.core.log;

import io.balsa.raft.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The term and the vote of a node, which the node makes durable before it acts on them
 * (dissertation section 3.4, figure 3.1). Within a term, the node votes for at most one candidate.
 *
 * @param term the latest term the node has seen
 * @param votedFor the candidate that got the vote in that term, or null
 */
public record HardState(long term, @Nullable NodeId votedFor) {
  /** The state of a new node. */
  public static final HardState INITIAL = new HardState(0, null);
}

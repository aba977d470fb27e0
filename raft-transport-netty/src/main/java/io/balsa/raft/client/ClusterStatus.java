package io.balsa.raft.client;

import io.balsa.raft.model.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster, as far as one of its nodes knows it. If this node lags behind, the status
 * is outdated. Only the library implements this interface, and later releases add methods.
 */
public interface ClusterStatus {
  /** Returns the leader, or null if the node knows of none. */
  @Nullable Member leader();

  /**
   * Returns the voters and learners; during a membership change, also the members that are being
   * removed.
   */
  List<Member> members();

  /** Returns the active version of the state machine. */
  int version();
}

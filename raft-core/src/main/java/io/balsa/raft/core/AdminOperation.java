package io.balsa.raft.core;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import org.jspecify.annotations.Nullable;

/** A request that only the leader can execute, whichever way it arrives. */
public sealed interface AdminOperation {

  /**
   * Changes the members (section 4.3).
   *
   * @param expectedIndex the index of the configuration to which the change applies, so that only
   *     one of two concurrent changes succeeds; or {@link #ANY}
   * @param target the new configuration, a simple one
   */
  record ChangeConfiguration(long expectedIndex, Configuration target) implements AdminOperation {
    /** An expected index that matches every configuration. */
    public static final long ANY = -1;

    public ChangeConfiguration {
      if (target.voters().isEmpty()) {
        throw new IllegalArgumentException("invalid configuration: no voter");
      }
    }
  }

  /**
   * Transfers the leadership (section 3.10).
   *
   * @param target the new leader, or null for the most suitable voter
   */
  record TransferLeadership(@Nullable NodeId target) implements AdminOperation {}

  /**
   * Activates a version of the state machine, or prevents the activation of later versions.
   *
   * @param version the version to activate, or 0 to keep the active one
   * @param held true if no later version becomes active automatically
   */
  record SetVersion(int version, boolean held) implements AdminOperation {}
}

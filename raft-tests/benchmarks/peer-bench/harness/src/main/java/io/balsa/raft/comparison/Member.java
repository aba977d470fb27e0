package io.balsa.raft.comparison;

import java.util.concurrent.CompletableFuture;

/** A member of the cluster of a {@link RaftLibrary}. */
public interface Member {
  /** Returns whether this member is the leader. */
  boolean isLeader();

  /** Proposes a command, and returns its result. Called on the leader. */
  CompletableFuture<?> propose(byte[] command);

  /** Returns the sum, with the linearizable read of the library. Called on the leader. */
  CompletableFuture<?> read();

  /** Stops this member as abruptly as the library can, without a leadership transfer. */
  void kill() throws Exception;
}

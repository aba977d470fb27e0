package io.balsa.raft.internal.apply;

import org.jspecify.annotations.NullMarked;

/** Whether a replica applies commands. The overview of {@link Applier} draws the transitions. */
@NullMarked
public enum Phase {
  APPLYING,
  /** A command has thrown, and the replica waits for the decision of the leader. */
  HALTED,
  /** The halt has lasted so long that requests no longer wait for its end. */
  STALLED,
  /** The state has gone back to a snapshot, and has not reached the skip of the command yet. */
  REPLAYING,
  /** The log needs a later release. */
  OUTDATED,
  /** The state differs from that of the majority. */
  DIVERGED,
  /** The state machine has thrown, and the event loop has yet to learn what follows. */
  FAILED;

  /** Returns whether decisions that depend on the state must wait for the next phase. */
  public boolean isPaused() {
    return switch (this) {
      case HALTED, STALLED, REPLAYING, FAILED -> true;
      case APPLYING, OUTDATED, DIVERGED -> false;
    };
  }

  /** Returns whether the replica applies no more commands, while its node remains a member. */
  public boolean isSuspended() {
    return switch (this) {
      case OUTDATED, DIVERGED -> true;
      case APPLYING, HALTED, STALLED, REPLAYING, FAILED -> false;
    };
  }

  /** Returns whether requests fail, instead of running or waiting. */
  public boolean refusesRequests() {
    return switch (this) {
      case STALLED, OUTDATED, DIVERGED, FAILED -> true;
      case APPLYING, HALTED, REPLAYING -> false;
    };
  }
}

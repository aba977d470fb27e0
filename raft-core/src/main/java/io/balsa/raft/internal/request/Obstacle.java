package io.balsa.raft.internal.request;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.NotExecutedException.Reason;
import org.jspecify.annotations.NullMarked;

/** Why requests wait, for the failure of those whose deadline passes. */
@NullMarked
public record Obstacle(Reason reason, String message) {
  NotExecutedException exception() {
    return new NotExecutedException(reason, message);
  }
}

package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.model.SnapshotMetadata;
import java.util.Map;

/** A snapshot with its data: the variables of the {@link Variables state machine}. */
record Snapshot(SnapshotMetadata metadata, Map<String, String> variables) {
  @Override
  public String toString() {
    return "up to " + metadata.index();
  }
}

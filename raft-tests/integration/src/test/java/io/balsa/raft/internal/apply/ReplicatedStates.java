package io.balsa.raft.internal.apply;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Set;

/** Lets tests of other packages apply entries without a node. */
public final class ReplicatedStates {
  private static final int RESULT_BYTES = 1 << 20;

  private ReplicatedStates() {}

  public static ReplicatedStateMachine create(StateMachine machine, int version) {
    return new ReplicatedStateMachine(
        machine,
        Decorators.withState(List.of(machine)),
        version,
        Set.of(),
        new KeptResults(RESULT_BYTES),
        topic -> {},
        warning -> {});
  }

  public static SnapshotWriter capture(ReplicatedStateMachine state) {
    return state.capture(true);
  }

  public static void restore(
      ReplicatedStateMachine state, SnapshotMetadata metadata, InputStream content)
      throws IOException {
    state.restore(metadata, content);
  }

  /** Lets the state know of a skip before it reaches the command. */
  public static void announce(ReplicatedStateMachine state, Skip skip) {
    state.skips.add(skip);
  }
}

package io.balsa.raft.micrometer;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.InputStream;

/** Returns each command as its result. */
final class Echo implements StateMachine {
  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    return command;
  }

  @Override
  public SnapshotWriter snapshot() {
    return out -> {};
  }

  @Override
  public void restore(InputStream snapshot) {}
}

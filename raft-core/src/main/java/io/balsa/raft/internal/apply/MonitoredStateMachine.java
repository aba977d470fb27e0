package io.balsa.raft.internal.apply;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.monitor.UserCodeMonitor;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Reports the calls that the {@link Applier} cannot see, because they are a part of an entry, a
 * capture or a restore.
 */
record MonitoredStateMachine(
    StateMachine machine, UserCodeMonitor userCode, Measurements measurements)
    implements StateMachine {

  @Override
  public long digest() {
    String outer = userCode.rename("digest");
    try {
      long start = measurements.now();
      long digest = machine.digest();
      measurements.computedDigest(start);
      return digest;
    } finally {
      userCode.rename(outer);
    }
  }

  @Override
  public void sessionsEnded(CommandContext context, List<Long> sessions) {
    String outer = userCode.rename("sessionsEnded");
    try {
      machine.sessionsEnded(context, sessions);
    } finally {
      userCode.rename(outer);
    }
  }

  @Override
  public long appliedIndex() {
    String outer = userCode.rename("appliedIndex");
    try {
      return machine.appliedIndex();
    } finally {
      userCode.rename(outer);
    }
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    return machine.apply(context, command);
  }

  @Override
  public void batchApplied(long lastIndex) {
    machine.batchApplied(lastIndex);
  }

  @Override
  public byte[] query(byte[] query) {
    return machine.query(query);
  }

  @Override
  public SnapshotWriter snapshot() {
    return machine.snapshot();
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    machine.restore(snapshot);
  }
}

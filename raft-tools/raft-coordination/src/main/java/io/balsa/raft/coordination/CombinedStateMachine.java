package io.balsa.raft.coordination;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replicates a {@link CoordinationState} beside the state machine of a service. The service gets
 * all commands except those of the coordination, which begin with {@link CoordinationCommand#MARK}.
 * When a session ends, the coordination learns of it first, so that the service sees the new
 * holders of the locks.
 *
 * <p>While nothing uses the coordination, snapshots and digests are those of the service alone. So
 * a cluster can add the coordination in a rolling upgrade.
 */
final class CombinedStateMachine implements StateMachine {
  /** Begins each snapshot, so that snapshots of the service alone remain readable. */
  private static final byte[] MARK =
      ByteBuffer.allocate(Long.BYTES).putLong(CoordinationCommand.MARK).array();

  private static final long FACTOR = 31;

  private final CoordinationState coordination;
  private final StateMachine service;

  CombinedStateMachine(CoordinationState coordination, StateMachine service) {
    if (service.appliedIndex() != IN_MEMORY) {
      throw new IllegalArgumentException(
          "locks cannot be replicated beside a state machine that keeps its state on disk, because"
              + " they need timers; use a node of another group for the locks");
    }
    this.coordination = coordination;
    this.service = service;
  }

  @Override
  public long appliedIndex() {
    return IN_MEMORY;
  }

  @Override
  public byte @Nullable [] apply(CommandContext context, byte[] command) {
    return CoordinationCommand.isMarked(command)
        ? coordination.apply(context, command)
        : service.apply(context, command);
  }

  @Override
  public void sessionsEnded(CommandContext context, List<Long> sessions) {
    coordination.sessionsEnded(context, sessions);
    service.sessionsEnded(context, sessions);
  }

  @Override
  public void batchApplied(long lastIndex) {
    service.batchApplied(lastIndex);
  }

  @Override
  public byte @Nullable [] query(byte[] query) {
    return CoordinationCommand.isMarked(query) ? coordination.query(query) : service.query(query);
  }

  @Override
  public long digest() {
    return coordination.isUnused()
        ? service.digest()
        : coordination.digest() + FACTOR * service.digest();
  }

  @Override
  public SnapshotWriter snapshot() {
    if (coordination.isUnused()) {
      return service.snapshot();
    }
    SnapshotWriter first = coordination.snapshot();
    SnapshotWriter second = service.snapshot();
    return out -> {
      out.write(MARK);
      first.writeTo(out);
      second.writeTo(out);
    };
  }

  @Override
  public void restore(InputStream image) throws IOException {
    InputStream buffered = new BufferedInputStream(image);
    buffered.mark(MARK.length);
    if (Arrays.equals(buffered.readNBytes(MARK.length), MARK)) {
      coordination.read(buffered);
    } else { // of the service alone
      coordination.clear();
      buffered.reset();
    }
    service.restore(buffered);
  }
}

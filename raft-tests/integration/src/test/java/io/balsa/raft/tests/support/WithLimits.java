package io.balsa.raft.tests.support;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import java.util.function.UnaryOperator;

/** Environments with other limits. */
public final class WithLimits extends ForwardingEnvironment {
  private final UnaryOperator<Limits> change;

  private WithLimits(UnaryOperator<Limits> change) {
    super(FastEnvironment.INSTANCE);
    this.change = change;
  }

  public static Environment batchBytes(long bytes) {
    return new WithLimits(
        l -> limits(l, l.proposedBytes(), bytes, l.snapshotThresholdBytes(), l.segmentBytes()));
  }

  public static Environment snapshotThresholdBytes(long bytes) {
    return new WithLimits(
        l -> limits(l, l.proposedBytes(), l.batchBytes(), bytes, l.segmentBytes()));
  }

  public static Environment proposedBytes(long bytes) {
    return new WithLimits(
        l -> limits(l, bytes, l.batchBytes(), l.snapshotThresholdBytes(), l.segmentBytes()));
  }

  /** Returns limits with another size of log files. */
  public static Limits segmentBytes(Limits l, long bytes) {
    return limits(l, l.proposedBytes(), l.batchBytes(), l.snapshotThresholdBytes(), bytes);
  }

  private static Limits limits(
      Limits l,
      long proposedBytes,
      long batchBytes,
      long snapshotThresholdBytes,
      long segmentBytes) {
    return new Limits(
        proposedBytes,
        l.cacheBytes(),
        l.applyBytes(),
        batchBytes,
        l.messagesInFlight(),
        l.commandBytes(),
        snapshotThresholdBytes,
        l.fsyncBytes(),
        segmentBytes);
  }

  @Override
  public Limits limits() {
    return change.apply(super.limits());
  }
}

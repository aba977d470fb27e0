package io.balsa.raft.internal.protocol;

import io.balsa.raft.model.LogPosition;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rules for a cluster that replaces another one: after a restore, after a recovery, or when a
 * deleted group is created again.
 *
 * <p>The successor needs an id of its own, so that the nodes of the old cluster stay out. But
 * clients must tell it from an unrelated cluster at the same addresses, so it keeps the upper half
 * of the old id. Nodes compare whole ids, and clients compare that half.
 */
@NullMarked
public final class Succession {
  /** The distance between the old state and its successor if the wall clock is wrong. */
  private static final LogPosition DISTANCE = new LogPosition(1_000_000, 1_000_000_000_000L);

  private Succession() {}

  /**
   * Returns the id of a new cluster.
   *
   * @param predecessor the id of the cluster that it replaces, or null if there is none
   * @param unique an id that no cluster has
   */
  public static UUID clusterId(@Nullable UUID predecessor, UUID unique) {
    return predecessor == null
        ? unique
        : new UUID(predecessor.getMostSignificantBits(), unique.getLeastSignificantBits());
  }

  /** Returns whether two clusters descend from the same bootstrap. */
  public static boolean areRelated(UUID cluster, UUID other) {
    return cluster.getMostSignificantBits() == other.getMostSignificantBits();
  }

  /**
   * Returns the position at which a new cluster continues with the state at {@code old}.
   *
   * <p>The old cluster may have gone on beyond that state, and earlier successors may have run.
   * They have all used their indexes and terms as ids and fencing tokens. So the position grows
   * with the time, faster than a cluster can.
   */
  public static LogPosition firstPosition(LogPosition old, Instant now) {
    return new LogPosition(
        above(old.term(), now.getEpochSecond(), DISTANCE.term()),
        above(old.index(), now.toEpochMilli() * 1000, DISTANCE.index()));
  }

  private static long above(long old, long time, long distance) {
    return distance + (distance + time > old ? Math.max(0, time) : old);
  }
}

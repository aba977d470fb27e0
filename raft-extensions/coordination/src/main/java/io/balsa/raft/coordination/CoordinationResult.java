package io.balsa.raft.coordination;

import io.balsa.raft.NotExecutedException;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * The result of a {@link CoordinationCommand}.
 *
 * @param status whether the command had its effect
 * @param value the number of a claim, the version of a map entry, or the value of a counter
 */
record CoordinationResult(Status status, long value) {
  private static final int BYTES = 1 + Long.BYTES;
  private static final Status[] STATUSES = Status.values();
  private static final Limit[] LIMITS = Limit.values();

  enum Status {
    DONE,
    /** The lock is taken, and the claim waits in its queue. */
    WAITING,
    /** Another claim has the lock, or the map entry has another version than the expected one. */
    CONFLICT,
    /** The value is the number of the {@link Limit} that refuses the command. */
    FULL,
    /** A claim of an {@link CoordinationCommand.IfHeld} does not have its lock. */
    NOT_HELD
  }

  /**
   * A limit of the replicated state. The limits are constants, because limits that depend on the
   * heap would let the states of the nodes diverge.
   */
  enum Limit {
    CLAIMS(48 << 20, "locks and waiting requests", "release locks"),
    MAP_BYTES(64 << 20, "maps", "remove entries"),
    COUNTERS(64 << 20, "counters", "use fewer names");

    /** The first log format limits the number of claims and of counters in place of their bytes. */
    static final int MAX_COUNT = 1_000_000;

    private final int max;
    private final String resource;
    private final String remedy;

    Limit(int max, String resource, String remedy) {
      this.max = max;
      this.resource = resource;
      this.remedy = remedy;
    }

    int max() {
      return max;
    }
  }

  static CoordinationResult done(long value) {
    return new CoordinationResult(Status.DONE, value);
  }

  static CoordinationResult full(Limit limit) {
    return new CoordinationResult(Status.FULL, limit.ordinal());
  }

  /**
   * Returns this result.
   *
   * @throws NotExecutedException if a limit has refused the command
   */
  CoordinationResult checkLimit() {
    if (status == Status.FULL) {
      throw limitException();
    }
    return this;
  }

  /** Returns the exception for a command that was refused because of a limit. */
  NotExecutedException limitException() {
    return NotExecutedException.overload(describeLimit());
  }

  String describeLimit() {
    Limit limit = LIMITS[(int) value];
    return String.format(
        Locale.ROOT,
        "the cluster has reached its limit of %,d bytes in %s; %s",
        limit.max,
        limit.resource,
        limit.remedy);
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES).put((byte) status.ordinal()).putLong(value).array();
  }

  static CoordinationResult decode(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new IllegalStateException(
          "the nodes of this cluster have no CoordinationState. Build each with one, or with"
              + " decorate(state::combinedWith) alongside the state machine of the application");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new CoordinationResult(STATUSES[in.get()], in.getLong());
  }
}

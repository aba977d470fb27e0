package io.balsa.raft.internal.apply;

import io.balsa.raft.internal.protocol.Packet.Checkpoint;
import io.balsa.raft.internal.settings.Call;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Summarizes the commands between two checkpoints, so that the replicas can compare them.
 *
 * <ul>
 *   <li>A checkpoint is an entry of the log, so all replicas end their hashes at the same index.
 *   <li>A hash is {@link Checkpoint#UNKNOWN} if this replica has not seen all its commands.
 *   <li>A snapshot contains the evidence about its state: the digest and the rejections. It omits
 *       the results, because the next release may encode them differently.
 * </ul>
 */
public final class Checkpoints {
  /** The size in a snapshot. */
  static final int BYTES = 5 * Long.BYTES;

  /** The hash of no commands. */
  private static final long EMPTY = 1;

  private final CRC32C crc = new CRC32C();
  private long rejections = EMPTY;
  private long results = EMPTY;
  private volatile Checkpoint latest = Checkpoint.NONE;

  /** The first rejection after the latest checkpoint, as text, or null. */
  private String firstRejection;

  /** The first rejection that the latest checkpoint covers, as text, or null. */
  private String coveredRejection;

  void executed(long index, byte[] result) {
    crc.reset();
    if (result != null) {
      crc.update(result, 0, result.length);
    }
    results = mix(mix(results, index), crc.getValue());
  }

  void rejected(Call call, String reason) {
    rejections = mix(mix(rejections, call.index()), call.number());
    if (firstRejection == null) {
      firstRejection = "index %d (%s)".formatted(call.index(), reason);
    }
  }

  private static long mix(long hash, long value) {
    long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L;
    return hash == Checkpoint.UNKNOWN ? hash : (mixed ^ (mixed >>> 32)) | Long.MIN_VALUE;
  }

  /** The state on disk already contains an entry, so its outcome is unknown. */
  void missed() {
    rejections = Checkpoint.UNKNOWN;
    results = Checkpoint.UNKNOWN;
  }

  /** Ends the hashes at a checkpoint, and begins the next ones. */
  void end(long index, long digest) {
    latest = new Checkpoint(latest.index(), index, digest, rejections, results);
    coveredRejection = firstRejection;
    firstRejection = null;
    rejections = EMPTY;
    results = EMPTY;
  }

  /** Returns the latest checkpoint; thread-safe. */
  public Checkpoint latest() {
    return latest;
  }

  /** Returns whether a checkpoint covers known results. An idle cluster writes one without any. */
  public static boolean hasResults(Checkpoint checkpoint) {
    return checkpoint.results() != EMPTY && checkpoint.results() != Checkpoint.UNKNOWN;
  }

  /** Returns whether the majority has rejected other commands before the latest checkpoint. */
  boolean hasOtherRejections(long agreed) {
    return Checkpoint.differ(latest.rejections(), agreed)
        || (coveredRejection != null && agreed == EMPTY);
  }

  /** Returns the first rejection before the latest checkpoint, or null if none is known. */
  String coveredRejection() {
    return coveredRejection;
  }

  void write(ByteBuffer out) {
    out.putLong(rejections).putLong(latest.after()).putLong(latest.index());
    out.putLong(latest.digest()).putLong(latest.rejections());
  }

  void read(ByteBuffer in) {
    rejections = in.getLong();
    results = Checkpoint.UNKNOWN;
    latest = new Checkpoint(in.getLong(), in.getLong(), in.getLong(), in.getLong(), results);
    firstRejection = null;
    coveredRejection = null;
  }
}

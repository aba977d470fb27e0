package io.balsa.raft.internal.apply;

import io.balsa.raft.EntryHash;
import io.balsa.raft.internal.protocol.Packet.Checkpoint;
import io.balsa.raft.internal.settings.Call;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * Summarizes the commands between two checkpoints, so that the replicas can compare them.
 *
 * <ul>
 *   <li>A checkpoint is an entry of the log, so all replicas end their hashes at the same index.
 *   <li>A hash is {@link Checkpoint#UNKNOWN} if this replica has not seen all its commands.
 *   <li>A snapshot contains the evidence about its state: the digest and the rejections. It omits
 *       the results, because the next release may encode them differently.
 *   <li>Equal states can give results in different orders, such as that of a {@code HashMap}. So
 *       only the hash of their <i>contents</i>, which ignores the order, can stop a replica. It is
 *       computed only without a digest, because a digest knows better whether the states differ.
 * </ul>
 */
public final class Checkpoints {
  /** The part in a snapshot: the latest checkpoint, and the hash of the rejections after it. */
  record Stored(long laterRejections, long after, long index, long digest, long rejections) {}

  /** The hash of no commands. */
  private static final long EMPTY = 1;

  private static final long VERSION_BITS = 0xFFFF;

  /**
   * The header of Java serialization. It writes a repeated object as a reference, so its bytes
   * depend on which equal values are one object. That differs after a restore.
   */
  private static final int JAVA_SERIALIZATION = 0xACED_0005;

  /** A sum of these hashes is the same for all orders of a map or a set in a result. */
  private static final long[] HASH_OF_BYTE =
      LongStream.range(0, 256).map(value -> new EntryHash().add(value).toLong()).toArray();

  private final CRC32C crc = new CRC32C();
  private long rejections = EMPTY;
  private long results = EMPTY;
  private long contents = EMPTY;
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
    if (contents != Checkpoint.UNKNOWN && result != null && result.length > 0) {
      long sum = 0;
      int lastBytes = 0;
      for (byte value : result) {
        sum += HASH_OF_BYTE[value & 0xFF];
        lastBytes = (lastBytes << Byte.SIZE) | (value & 0xFF);
        if (lastBytes == JAVA_SERIALIZATION) {
          contents = Checkpoint.UNKNOWN;
          return;
        }
      }
      contents = mix(mix(contents, index), sum);
    }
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
    contents = Checkpoint.UNKNOWN;
  }

  /** Ends the hashes at a checkpoint, and begins the next ones. */
  void end(long index, long digest, int ownVersion) {
    boolean hasDigest = digest != Checkpoint.UNKNOWN;
    long labeled =
        hasDigest || contents == Checkpoint.UNKNOWN
            ? Checkpoint.UNKNOWN
            : (mix(contents, index) & ~VERSION_BITS) | (ownVersion & VERSION_BITS);
    latest = new Checkpoint(latest.index(), index, digest, rejections, results, labeled);
    contents = hasDigest ? Checkpoint.UNKNOWN : EMPTY;
    coveredRejection = firstRejection;
    firstRejection = null;
    rejections = EMPTY;
    results = EMPTY;
  }

  /** Returns the latest checkpoint; thread-safe. */
  Checkpoint latest() {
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

  /** Returns whether a majority with the same version has other results, apart from their order. */
  boolean hasOtherContents(long agreed) {
    return Checkpoint.differ(latest.contents(), agreed)
        && ((latest.contents() ^ agreed) & VERSION_BITS) == 0;
  }

  /** Returns the first rejection before the latest checkpoint, or null if none is known. */
  String coveredRejection() {
    return coveredRejection;
  }

  Stored capture() {
    return new Stored(
        rejections, latest.after(), latest.index(), latest.digest(), latest.rejections());
  }

  /**
   * Continues from a snapshot.
   *
   * @param hasDigest false for a release without a digest, which is not held to the stored one
   * @param lastCallIndex the index of the last call in the snapshot
   */
  void restore(Stored stored, boolean hasDigest, long lastCallIndex) {
    long unknown = Checkpoint.UNKNOWN;
    long digest = hasDigest ? stored.digest : unknown;
    latest =
        new Checkpoint(stored.after, stored.index, digest, stored.rejections, unknown, unknown);
    rejections = stored.laterRejections;
    // On a quiet cluster, the first commands after a restore may be the only ones that differ.
    results = lastCallIndex <= stored.index ? EMPTY : unknown;
    contents = results;
    firstRejection = null;
    coveredRejection = null;
  }
}

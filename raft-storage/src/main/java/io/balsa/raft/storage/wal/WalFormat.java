package io.balsa.raft.storage.wal;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.file.FileIo;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Constants of the file format of the log, which {@code docs/internals/formats.md} specifies.
 *
 * <ul>
 *   <li>Numbers are big-endian. Each record begins at a multiple of 8.
 *   <li>Types below {@link #MARK} are those of {@link GroupRecord}. The others belong to the
 *       segment.
 * </ul>
 */
public final class WalFormat {
  static final long MAGIC = 0x42414C5341574C00L; // "BALSAWL" and a zero
  static final int VERSION = 1;

  public static final int SEGMENT_HEADER = 128;
  static final int RECORD_HEADER = 28;
  static final int MARK_PAYLOAD = 8;
  static final int MARK_RECORD = recordSize(MARK_PAYLOAD);

  /** A record with the offset up to which the segment was synced when it was written. */
  static final int MARK = 0x80;

  /** The last record of a segment, written once the next segment is published. */
  static final int SEAL = 0x81;

  /** The largest size of the data of a record, in bytes. */
  static final int MAX_DATA = 1 << 30;

  /** The largest size of an encoded node id, in bytes. */
  static final int MAX_NODE_ID = 64;

  // Offsets of the fields of a record.
  static final int PREVIOUS = 4;
  static final int LENGTH = 8;
  static final int GROUP = 12;
  static final int TYPE = 16;
  static final int NUMBER = 20;

  public static final String SUFFIX = ".seg";
  private static final int DIGITS = 16;
  private static final Pattern FILE_NAME =
      Pattern.compile("\\d{" + DIGITS + "}" + Pattern.quote(SUFFIX));
  private static final byte[] NO_VOTE = {};

  private WalFormat() {}

  /** Returns whether a record belongs to the segment, and says how far the segment is synced. */
  static boolean isMark(int type) {
    return type >= MARK;
  }

  /** Returns the highest type that this version knows, of marks or of the records of groups. */
  static int highestKnown(int type) {
    return isMark(type) ? SEAL : GroupRecord.HIGHEST_TYPE;
  }

  /** Returns whether this version knows a type of records. */
  static boolean isKnown(int type) {
    return type > 0 && type <= highestKnown(type);
  }

  public static byte[] encodeVote(NodeId vote) {
    return vote == null ? NO_VOTE : vote.value().getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Returns the encoded vote, null if there is none.
   *
   * @throws IllegalArgumentException if it is not the id of a node
   */
  public static NodeId decodeVote(byte[] vote) {
    return vote.length == 0 ? null : new NodeId(new String(vote, StandardCharsets.US_ASCII));
  }

  /** Returns the size of a record in the file, with padding. */
  static int recordSize(int length) {
    return (RECORD_HEADER + length + 7) & ~7;
  }

  public static String fileName(long segment) {
    return FileIo.digits(segment, DIGITS) + SUFFIX;
  }

  /** Returns the number of the segment with this file name, 0 for any other name. */
  static long segmentNumber(String fileName) {
    if (!FILE_NAME.matcher(fileName).matches()) {
      return 0;
    }
    return Long.parseLong(fileName.substring(0, DIGITS));
  }
}

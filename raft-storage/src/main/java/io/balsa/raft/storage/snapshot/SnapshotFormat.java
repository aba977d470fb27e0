package io.balsa.raft.storage.snapshot;

import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.file.FileIo;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Constants of the file format of snapshots, which {@code docs/internals/formats.md} specifies.
 *
 * <ul>
 *   <li>A file has a header and blocks. The checksum of each block begins with the previous one, so
 *       that no block can be missing, added or moved.
 *   <li>A file does not depend on its directory: it is sent to other nodes unchanged.
 * </ul>
 */
public final class SnapshotFormat {
  static final long MAGIC = 0x42414C5341534E50L; // "BALSASNP"

  /**
   * The version of the file and of the session table in its content. A new format of the table
   * needs a new version, so that an old library refuses the file before it uses the directory.
   */
  public static final int VERSION = 1;

  /** The size of the header without the name of the group and the configuration. */
  static final int FIXED = 72;

  public static final int CRC = 4;
  static final int MAX_GROUP = 1020;
  static final int MAX_CONFIGURATION = 1 << 20;

  /** The size of each block but the last: a checksum, and then data. */
  public static final int BLOCK = CRC + (64 << 10);

  static final String SUFFIX = ".snap";

  /** The suffix of a snapshot that is being received. */
  static final String PART_SUFFIX = ".part";

  /** The name of the empty file that invalidates a group. It sorts after each real snapshot. */
  static final String INVALID =
      "8999999999999999999-0000000000000000000-" + new UUID(0, 0) + SUFFIX;

  /** The name of a snapshot that this node is writing. */
  static final String IMAGE = "image" + FileIo.TEMPORARY;

  /** The name of a copy of a received snapshot. */
  static final String COPY = "copy" + FileIo.TEMPORARY;

  private static final int DIGITS = 19;
  private static final Pattern NAME =
      Pattern.compile("([0-8]\\d{18})-([0-8]\\d{18})-[0-9a-f-]{36}(\\.snap|\\.part)");

  private SnapshotFormat() {}

  /** Returns the name of the file. The numbers have leading zeros, so that names sort by index. */
  static String fileName(SnapshotMetadata snapshot, String suffix) {
    LogPosition last = snapshot.last();
    return "%s-%s-%s%s"
        .formatted(
            FileIo.digits(last.index(), DIGITS),
            FileIo.digits(last.term(), DIGITS),
            snapshot.id(),
            suffix);
  }

  /** Returns the position in a file name, null if it is not the name of a snapshot. */
  static LogPosition position(String fileName) {
    Matcher name = NAME.matcher(fileName);
    return name.matches()
        ? new LogPosition(Long.parseLong(name.group(2)), Long.parseLong(name.group(1)))
        : null;
  }

  /** Returns the value with which the checksums of the blocks of a snapshot begin. */
  static int seed(UUID snapshot) {
    return (int) snapshot.getLeastSignificantBits();
  }
}

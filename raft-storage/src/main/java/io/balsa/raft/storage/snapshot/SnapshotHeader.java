package io.balsa.raft.storage.snapshot;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.file.FileIo;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.UUID;

/**
 * The header of a snapshot file.
 *
 * @param group the name of the group
 * @param time the time at which the node took the snapshot
 * @param snapshot the snapshot, with the size of the file
 */
public record SnapshotHeader(String group, Instant time, SnapshotMetadata snapshot) {

  /** Returns the encoded header. The last four bytes are its checksum. */
  ByteBuffer encode() {
    byte[] name = group.getBytes(StandardCharsets.UTF_8);
    byte[] members = snapshot.configuration().toBytes();
    int size = SnapshotFormat.FIXED + name.length + members.length;
    ByteBuffer bytes = ByteBuffer.allocate(size + SnapshotFormat.CRC);
    bytes.putLong(SnapshotFormat.MAGIC).putShort((short) SnapshotFormat.VERSION);
    bytes.putShort((short) name.length).putInt(members.length);
    bytes.putLong(snapshot.id().getMostSignificantBits());
    bytes.putLong(snapshot.id().getLeastSignificantBits());
    bytes.putLong(snapshot.index()).putLong(snapshot.last().term());
    bytes.putLong(snapshot.configurationIndex());
    bytes.putLong(time.toEpochMilli()).putLong(snapshot.bytes());
    bytes.put(name).put(members);
    bytes.putInt(FileIo.checksum(0, bytes.duplicate().flip()));
    return bytes.flip();
  }

  static int version(ByteBuffer fixed) {
    return fixed.getShort(8);
  }

  /**
   * Returns the size of the header that begins with these {@link SnapshotFormat#FIXED} bytes, -1 if
   * they are invalid.
   */
  public static int size(ByteBuffer fixed) {
    int group = fixed.getShort(10);
    int configuration = fixed.getInt(12);
    boolean possible =
        group >= 0
            && group <= SnapshotFormat.MAX_GROUP
            && configuration >= 0
            && configuration <= SnapshotFormat.MAX_CONFIGURATION;
    return possible ? SnapshotFormat.FIXED + group + configuration + SnapshotFormat.CRC : -1;
  }

  /** Decodes a header with a valid checksum. */
  static SnapshotHeader decode(ByteBuffer bytes) {
    int name = bytes.getShort(10);
    int members = bytes.getInt(12);
    byte[] data = bytes.array();
    int at = SnapshotFormat.FIXED;
    return new SnapshotHeader(
        new String(data, at, name, StandardCharsets.UTF_8),
        Instant.ofEpochMilli(bytes.getLong(56)),
        new SnapshotMetadata(
            new UUID(bytes.getLong(16), bytes.getLong(24)),
            new LogPosition(bytes.getLong(40), bytes.getLong(32)),
            bytes.getLong(48),
            Configuration.fromBytes(Arrays.copyOfRange(data, at + name, at + name + members)),
            bytes.getLong(64)));
  }

  /** Returns the header for a file of this size. */
  SnapshotHeader withSize(long bytes) {
    return new SnapshotHeader(
        group,
        time,
        new SnapshotMetadata(
            snapshot.id(),
            snapshot.last(),
            snapshot.configurationIndex(),
            snapshot.configuration(),
            bytes));
  }
}

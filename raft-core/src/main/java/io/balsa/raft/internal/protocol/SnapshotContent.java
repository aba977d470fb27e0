package io.balsa.raft.internal.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * The first bytes in the content of each snapshot. A storage can read them without the state
 * machine.
 *
 * @param version the active version of the state machine
 * @param hasState false if the snapshot has only the sessions, because the state machine keeps its
 *     state on disk
 */
public record SnapshotContent(int version, boolean hasState) {
  private static final int BYTES = Integer.BYTES + 1;

  /**
   * Reads the first bytes of the content.
   *
   * @param content the content from its beginning; afterwards, its next byte follows these facts
   * @return the facts
   * @throws IOException if the content cannot be read, or is shorter
   */
  public static SnapshotContent read(InputStream content) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(content.readNBytes(BYTES));
    if (bytes.limit() < BYTES) {
      throw new IOException("the snapshot is truncated: it has only " + bytes.limit() + " bytes");
    }
    return new SnapshotContent(bytes.getInt(), bytes.get() != 0);
  }

  /**
   * Writes the first bytes of the content.
   *
   * @param out the target
   * @throws IOException if the target fails
   */
  public void writeTo(OutputStream out) throws IOException {
    out.write(ByteBuffer.allocate(BYTES).putInt(version).put((byte) (hasState ? 1 : 0)).array());
  }
}

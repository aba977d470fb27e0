package io.balsa.raft.storage.wal;

import io.balsa.raft.StorageException;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.file.FileIo;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * The owner of a data directory, as in the header of each segment.
 *
 * @param node the id of the node
 * @param secret a random number that never leaves the directory. A client that knows it could store
 *     commands that recovery takes for records
 */
public record Owner(NodeId node, UUID secret) {

  /** Returns the owner of a new directory. */
  public static Owner create(NodeId node, RandomGenerator random) {
    return new Owner(node, new UUID(random.nextLong(), random.nextLong()));
  }

  /**
   * Returns the value with which the checksums of a segment begin. A record of another segment or
   * another directory never has a valid checksum therefore.
   */
  int seed(long segment) {
    ByteBuffer bytes = ByteBuffer.allocate(24);
    bytes.putLong(secret.getMostSignificantBits()).putLong(secret.getLeastSignificantBits());
    return FileIo.checksum(0, bytes.putLong(segment).flip());
  }

  /** Refuses another node than the owner of the directory. */
  public void check(Path directory, NodeId other) throws StorageException {
    if (!node.equals(other)) {
      throw new StorageException(
          "%s belongs to node %s, not to %s. Use the directory of node %s"
              .formatted(directory, node, other, other));
    }
  }
}

package io.balsa.raft;

import java.io.Closeable;
import java.io.IOException;

/**
 * A handle for the durable storage of a node. Get one from {@code FileStorage.open}, and pass it to
 * {@link RaftNode.Builder#storage}.
 *
 * <p>Only Balsa implements this interface. To store the log elsewhere, implement {@link
 * io.balsa.raft.spi.LogStorage}.
 */
public interface Storage extends Closeable {
  /**
   * Closes the log and releases the storage. A node does this itself, so close only a storage that
   * you never gave to a node. Idempotent.
   *
   * @throws IOException if the file system fails; the storage is released nevertheless
   */
  @Override
  void close() throws IOException;
}

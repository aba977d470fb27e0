package io.balsa.raft;

import io.balsa.raft.model.Unstable;
import java.io.Closeable;
import java.io.IOException;

/**
 * A handle for the durable storage of all groups of a host. Get one from {@code
 * FileHostStorage.open}, and pass it to {@link RaftHost.Builder#storage}.
 *
 * <p>Only Balsa implements this interface. To store the logs elsewhere, implement {@link
 * io.balsa.raft.spi.LogStorage}.
 */
@Unstable
public interface HostStorage extends Closeable {
  /**
   * Releases the storage. A host does this itself after it has closed its groups, so close only a
   * storage that you never gave to a host. Idempotent.
   *
   * @throws IOException if the file system fails; the storage is released nevertheless
   */
  @Override
  void close() throws IOException;
}

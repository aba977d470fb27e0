package io.balsa.raft;

import java.io.Closeable;
import java.io.IOException;

/**
 * A handle for the connections of a node or host. Get one from {@code NettyTransport.bind}, and
 * pass it to {@link RaftNode.Builder#transport} or {@link RaftHost.Builder#transport}.
 *
 * <p>Only Balsa implements this interface. To use another network, implement {@link
 * io.balsa.raft.spi.Network}.
 */
public interface Transport extends Closeable {
  /**
   * Sends the queued messages as far as the network accepts them, closes all connections and
   * releases the port, within a few seconds. A node or host does this itself, so close only a
   * transport that you never gave to one. Idempotent and thread-safe.
   *
   * @throws IOException if the network fails; the port is released nevertheless
   */
  @Override
  void close() throws IOException;
}

package io.balsa.raft;

import java.io.Closeable;

/**
 * A handle for the connections of a node or host. Get one from {@code NettyTransport.bind}, and
 * pass it to {@link RaftNode.Builder#transport} or {@link RaftHost.Builder#transport}. The node or
 * host closes it, so close only a transport that you never gave to one. Closing sends the queued
 * messages as far as the network accepts them, and releases the port within a few seconds. {@link
 * #close} is idempotent, and releases all resources even if it throws.
 *
 * <p>Only Balsa implements this interface. To use another network, implement {@link
 * io.balsa.raft.spi.Network}.
 */
public interface Transport extends Closeable {}

package io.balsa.raft;

import java.io.Closeable;

/**
 * A handle for the durable storage of a node. Get one from {@code FileStorage.open}, and pass it to
 * {@link RaftNode.Builder#storage}. The node closes it, so close only a storage that you never gave
 * to a node. {@link #close} is idempotent, and releases all resources even if it throws.
 *
 * <p>Only Balsa implements this interface. To store the log elsewhere, implement {@link
 * io.balsa.raft.spi.LogStorage}.
 */
public interface Storage extends Closeable {}

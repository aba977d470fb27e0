package io.balsa.raft;

import io.balsa.raft.model.Unstable;
import java.io.Closeable;

/**
 * A handle for the durable storage of all groups of a host. Get one from {@code
 * FileHostStorage.open}, and pass it to {@link RaftHost.Builder#storage}. The host closes it, so
 * close only a storage that you never gave to a host. {@link #close} is idempotent, and releases
 * all resources even if it throws.
 *
 * <p>Only Balsa implements this interface. To store the logs elsewhere, implement {@link
 * io.balsa.raft.spi.LogStorage}.
 */
@Unstable
public interface HostStorage extends Closeable {}

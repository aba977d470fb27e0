/**
 * The interfaces for plug-ins: implement {@link io.balsa.raft.spi.LogStorage} for your own log, or
 * {@link io.balsa.raft.spi.Network} for your own network. Both need only raft-core to compile.
 *
 * <p>{@code FileStorage} of raft-storage turns a log into a {@link io.balsa.raft.spi.Storage}.
 * {@code NetworkTransport} of raft-transport-netty turns a network into a {@link
 * io.balsa.raft.spi.Transport}. An application passes these to its node, and does not implement
 * them.
 */
@NullMarked
package io.balsa.raft.spi;

import org.jspecify.annotations.NullMarked;

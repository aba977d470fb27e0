/**
 * The interfaces for plug-ins: implement {@link io.balsa.raft.spi.LogStorage} for your own log, or
 * {@link io.balsa.raft.spi.Network} for your own network. Both need only raft-core to compile.
 *
 * <p>{@code FileStorage} of raft-storage turns a log into the storage of a node, and {@code
 * NetworkTransport} of raft-transport-netty turns a network into its transport:
 *
 * <pre>{@code
 * RaftNode.builder("n1", stateMachine)
 *     .members("n1=host1:7000", "n2=host2:7000", "n3=host3:7000")
 *     .bootstrapUntil(lastDay) // from your configuration; a new cluster needs this permission
 *     .storage(FileStorage.open(directory, new MyLogStorage()))
 *     .transport(NetworkTransport.of(new MyNetwork("host1:7000")))
 *     .start();
 * }</pre>
 *
 * <p>You can replace either one alone. {@code LogStorageContract} and {@code NetworkContract} of
 * raft-testkit test your implementations.
 */
@NullMarked
package io.balsa.raft.spi;

import org.jspecify.annotations.NullMarked;

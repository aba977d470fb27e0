/**
 * The transport over TCP and TLS: {@link io.balsa.raft.transport.netty.NettyTransport}, its TLS
 * settings and its authorization. {@link io.balsa.raft.spi.Network} is the interface for other
 * networks.
 */
@NullMarked
package io.balsa.raft.transport.netty;

import org.jspecify.annotations.NullMarked;

package io.balsa.raft.transport.netty.internal;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.spi.Network;
import io.balsa.raft.transport.netty.tls.AccessRules;

/**
 * The parts that all connections of a transport or client share.
 *
 * @param log logs problems of connections, and their repetitions rarely
 */
public record TransportContext(
    Reactor reactor, Network network, AccessRules rules, BackgroundLogger log) {}

/**
 * The parts that a service passes to its node: a {@link io.balsa.raft.spi.Storage} and a {@link
 * io.balsa.raft.spi.Transport}. Plug-ins implement {@code LogStorage} of raft-storage or {@code
 * Network} of raft-transport-netty instead.
 */
@NullMarked
package io.balsa.raft.spi;

import org.jspecify.annotations.NullMarked;

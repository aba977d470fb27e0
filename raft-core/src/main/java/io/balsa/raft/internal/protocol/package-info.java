/** The packets between nodes, and the requests and responses of clients. */
@NullMarked
package io.balsa.raft.internal.protocol;

import org.jspecify.annotations.NullMarked;

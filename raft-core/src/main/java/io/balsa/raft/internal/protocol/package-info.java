/** The packets between nodes, the requests and responses of clients, and their transport. */
@NullMarked
package io.balsa.raft.internal.protocol;

import org.jspecify.annotations.NullMarked;

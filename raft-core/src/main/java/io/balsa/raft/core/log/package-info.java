/**
 * The entries of the log and the state that a node must persist (paper, figure 2). As unstable as
 * {@link io.balsa.raft.core}.
 */
@NullMarked
package io.balsa.raft.core.log;

import org.jspecify.annotations.NullMarked;

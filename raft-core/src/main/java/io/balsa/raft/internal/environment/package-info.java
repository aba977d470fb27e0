/** The threads, clocks and limits of a node. The simulator replaces them. */
@NullMarked
package io.balsa.raft.internal.environment;

import org.jspecify.annotations.NullMarked;

/** Locks, semaphores, elections, maps and counters for the processes of a service. */
@NullMarked
package io.balsa.raft.coordination;

import org.jspecify.annotations.NullMarked;

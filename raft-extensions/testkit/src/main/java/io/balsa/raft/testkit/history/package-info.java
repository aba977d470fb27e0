/**
 * Checks that the results of clients are linearizable.
 *
 * <ol>
 *   <li>Write a {@link io.balsa.raft.testkit.history.Model} of your state machine.
 *   <li>Record all operations of all clients in a {@link io.balsa.raft.testkit.history.History},
 *       while faults are injected.
 *   <li>Check the history with {@link io.balsa.raft.testkit.history.Linearizability}.
 * </ol>
 */
@NullMarked
package io.balsa.raft.testkit.history;

import org.jspecify.annotations.NullMarked;

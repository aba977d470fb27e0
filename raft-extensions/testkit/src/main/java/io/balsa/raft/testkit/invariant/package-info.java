/**
 * Checks the properties that hold in a Raft cluster at any time, with a view of all nodes and
 * disks.
 */
@NullMarked
package io.balsa.raft.testkit.invariant;

import org.jspecify.annotations.NullMarked;

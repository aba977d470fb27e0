/**
 * A simulated disk that can lose any change that no fsync has made durable.
 *
 * <ul>
 *   <li>{@link io.balsa.raft.testkit.disk.SimulatedDisk} is a file system for unmodified code. It
 *       can fail, run full, stall, corrupt files and lose power.
 *   <li>{@link io.balsa.raft.testkit.disk.CrashStates} gives a test each state in which a crash can
 *       leave the disk.
 * </ul>
 *
 * <p><b>Unstable:</b> any release may change this package incompatibly.
 */
@NullMarked
package io.balsa.raft.testkit.disk;

import org.jspecify.annotations.NullMarked;

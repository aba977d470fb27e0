/**
 * Simulates whole clusters of production nodes in one thread, driven by a seed.
 *
 * <ul>
 *   <li>{@link io.balsa.raft.testkit.simulation.Simulation} runs the clusters.
 *   <li>{@link io.balsa.raft.testkit.simulation.Workload} describes a state machine, its clients,
 *       and the results that they may see.
 * </ul>
 */
@NullMarked
package io.balsa.raft.testkit.simulation;

import org.jspecify.annotations.NullMarked;

/**
 * Tests for state machines, storages and transports, and in-memory implementations for tests.
 *
 * <ul>
 *   <li>{@link io.balsa.raft.testkit.StateMachineContract} tests your state machine.
 *   <li>{@link io.balsa.raft.testkit.LogStorageContract} and {@link
 *       io.balsa.raft.testkit.NetworkContract} test your storage and your network.
 *   <li>{@link io.balsa.raft.testkit.MemoryCluster} runs your state machine on three nodes.
 *   <li>{@link io.balsa.raft.testkit.MemoryNetwork} connects real nodes in one process, without
 *       sockets. {@link io.balsa.raft.testkit.disk.SimulatedDisk} keeps their files in memory.
 * </ul>
 */
@NullMarked
package io.balsa.raft.testkit;

import org.jspecify.annotations.NullMarked;

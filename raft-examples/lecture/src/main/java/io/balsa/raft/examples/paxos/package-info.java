/**
 * Paxos and Multi-Paxos, for comparison with Raft.
 *
 * <p>Each role of the algorithm is an immutable record. Its method {@code receive} is a pure
 * function from a message to the next state and the messages to send. The section numbers in the
 * comments refer to Leslie Lamport, "Paxos Made Simple" (2001).
 */
package io.balsa.raft.examples.paxos;

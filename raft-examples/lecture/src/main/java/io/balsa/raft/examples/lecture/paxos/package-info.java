/**
 * Paxos and Multi-Paxos as protocols of the page. The algorithms are those of {@code
 * io.balsa.raft.examples.paxos}, with timers and heartbeats around them.
 */
package io.balsa.raft.examples.lecture.paxos;

/**
 * The Raft algorithm: pure and deterministic. It does no I/O, has no clock, thread, lock or logger,
 * and takes its randomness from the driver.
 *
 * <p><b>Unstable:</b> any release may change this package incompatibly. Most services use {@link
 * io.balsa.raft.RaftNode} instead. {@code docs/guides/plug-ins.md} lists the duties of a custom
 * driver.
 *
 * <p>{@link io.balsa.raft.core.Raft} takes {@link io.balsa.raft.core.Event events} and returns
 * {@link io.balsa.raft.core.Effects effects}. Each role has a class: {@code Follower}, {@code
 * Candidate} and {@code Leader}. {@link io.balsa.raft.core.Configurations} defines a quorum. {@code
 * EffectsBuilder} holds messages back until their promises are durable.
 *
 * <p>Section and figure numbers refer to Diego Ongaro's dissertation, "Consensus: Bridging Theory
 * and Practice" (2014).
 */
@NullMarked
package io.balsa.raft.core;

import org.jspecify.annotations.NullMarked;

/**
 * The event loop of a node, and the code that assembles the node's parts around it. Not exported.
 *
 * <p>Start with the overviews in {@code NodeRuntime} and {@code NodeLoop}. The section "Threads" of
 * {@code docs/internals/architecture.md} has the table of all threads with the state that each
 * owns, and the lock order.
 *
 * <p>The other parts of a node are in the subpackages. Most classes here are package-private and
 * depend on {@code NodeContext} or {@code Driver}, so splitting this package further would make
 * those public or create cycles.
 */
package io.balsa.raft.internal;

/**
 * The entries that a leader writes on its own behalf to keep the replicas in step, decided from the
 * reports of the members. Confined to the event loop.
 */
package io.balsa.raft.internal.replicas;

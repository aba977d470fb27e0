/**
 * The entries that a leader writes on its own behalf to keep the replicas in step, decided from the
 * reports of the members. Confined to the event loop.
 */
@NullMarked
package io.balsa.raft.internal.replicas;

import org.jspecify.annotations.NullMarked;

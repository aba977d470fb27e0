package io.balsa.raft.internal.settings;

/**
 * A call of {@code apply} or {@code sessionsEnded}, the same on all replicas.
 *
 * @param index the index of the entry
 * @param number counts the calls for this entry from 1; only timers and ended sessions share one
 */
public record Call(long index, int number) {}

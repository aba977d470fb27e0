package io.balsa.raft;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The result of a stale read, with its maximum age.
 *
 * @param value the result of the query
 * @param index the index of the last command that the state contains
 * @param age the maximum age: the value reflects every command whose response was sent longer ago
 *     than this age; null if the node has not heard from a leader since it started
 * @param entries the number of committed entries that the node knows and has not applied
 * @param <T> the type of the result
 */
public record StaleRead<T extends @Nullable Object>(
    T value, long index, @Nullable Duration age, long entries) {}

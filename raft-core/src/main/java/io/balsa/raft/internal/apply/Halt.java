package io.balsa.raft.internal.apply;

import io.balsa.raft.model.LogPosition;
import org.jspecify.annotations.NullMarked;

/**
 * A command has thrown at its first execution in this process, so the state may be half changed.
 *
 * @param problem describes the halt to an operator
 */
@NullMarked
public record Halt(LogPosition command, RuntimeException cause, String problem) {}

package io.balsa.raft.internal.support;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a state machine whose state the library keeps, such as the tables of {@code
 * raft-jackson}. Its digest covers the whole state, and a rejection drops all effects of a command.
 */
@NullMarked
public interface ManagedState {

  /**
   * Restricts reads of the state. Outside of the node's calls, a reader could see a command that is
   * undone later, a diverged state, or one that no node updates.
   *
   * @param isInCall returns whether the calling thread may read now
   * @throws IllegalStateException if this object is a proxy, which has no state
   */
  void confine(BooleanSupplier isInCall);
}

package io.balsa.raft.examples.paxos;

import java.util.List;

/**
 * A server that plays all roles of an algorithm. Its state is immutable.
 *
 * @param <S> the type of the server
 */
public interface Server<S extends Server<S>> {
  /** Handles a message. */
  Step<S> receive(PaxosMessage message);

  /** Starts phase 1 with a new number, because the server has waited too long for a decision. */
  Step<S> timeout();

  /**
   * Returns the decided commands that this server knows, in the order of their slots, up to the
   * first unresolved slot. A state machine can execute these commands. Paxos has a single slot.
   */
  List<String> log();
}

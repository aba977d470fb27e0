package io.balsa.raft.examples.paxos;

import java.util.List;

/**
 * The result of one step of a server or of one of its roles.
 *
 * @param state the next state
 * @param messages the messages to send once the state is durable
 */
public record Step<S>(S state, List<PaxosMessage> messages) {
  static <S> Step<S> of(S state, PaxosMessage... messages) {
    return new Step<>(state, List.of(messages));
  }
}

package io.balsa.raft.examples.paxos;

import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * The cost of a decision.
 *
 * @param messageDelays the time until the proposer knows the decision
 * @param messages the number of messages, with the announcement of the decision
 */
record Cost(int messageDelays, int messages) {
  /**
   * Measures a decision.
   *
   * @param deliverAll delivers the messages in flight
   * @param sent counts all messages so far
   * @param start starts the proposal
   * @param isDecided whether the proposer knows the decision
   */
  static Cost of(Runnable deliverAll, IntSupplier sent, Runnable start, BooleanSupplier isDecided) {
    int before = sent.getAsInt();
    start.run();
    int delays = 0;
    while (!isDecided.getAsBoolean()) {
      deliverAll.run();
      delays++;
    }
    deliverAll.run();
    return new Cost(delays, sent.getAsInt() - before);
  }

  int roundTrips() {
    return messageDelays / 2;
  }
}

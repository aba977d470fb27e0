package io.balsa.raft.testkit.invariant;

/** No queue exceeds its limit, however slow the nodes are and however many requests arrive. */
final class QueuesBounded implements Invariant {

  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Filled o && (o.amount() > o.limit() || o.amount() < 0)) {
      throw new InvariantViolation(
          "Queues Bounded",
          o.node()
              + " has "
              + o.amount()
              + " in the queue "
              + o.queue()
              + ", the limit is "
              + o.limit());
    }
  }
}

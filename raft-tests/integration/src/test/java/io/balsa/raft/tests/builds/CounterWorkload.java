package io.balsa.raft.tests.builds;

import io.balsa.raft.coordination.ClusterCounter;
import io.balsa.raft.coordination.Coordination;

/** Increments and reads a counter. */
final class CounterWorkload extends Workload {
  private final ClusterCounter counter;

  CounterWorkload(String process, Coordination coordination) {
    super(process);
    counter = coordination.counter(process);
  }

  @Override
  void run(long round) {
    expect("the sum", round, counter.add(1).join());
    expect("the counter", round, storedRounds());
  }

  @Override
  public long storedRounds() {
    return counter.get().join();
  }
}

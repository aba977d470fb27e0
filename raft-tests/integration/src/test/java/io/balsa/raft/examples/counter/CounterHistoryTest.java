package io.balsa.raft.examples.counter;

// docs/guides/testing.md begins
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.history.History;
import io.balsa.raft.testkit.history.Linearizability;
import io.balsa.raft.testkit.history.Model;
import io.balsa.raft.testkit.history.Verdict;
import org.junit.jupiter.api.Test;

class CounterHistoryTest {
  /** Adds a number, and returns the sum. */
  static final class Counter implements Model<Long, Long, Long> {
    @Override
    public Long initial() {
      return 0L;
    }

    @Override
    public Step<Long, Long> step(Long state, Long summand) {
      return new Step<>(state + summand, state + summand);
    }
  }

  @Test
  void resultsFitOneOrder() {
    History<Long, Long> history = new History<>();
    long first = history.invoke(1, 5L, 10); // client 1 adds 5, at time 10
    long second = history.invoke(2, 1L, 11);
    history.completed(second, 6L, 12); // or unknown(second, 12), or notExecuted(second, 12)
    history.completed(first, 5L, 13);
    assertThat(Linearizability.check(new Counter(), history)).matches(Verdict::isLinearizable);
  }
}
// docs/guides/testing.md ends

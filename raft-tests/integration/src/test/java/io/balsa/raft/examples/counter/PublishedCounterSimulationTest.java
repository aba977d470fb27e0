package io.balsa.raft.examples.counter;

import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.simulation.Simulation;
import io.balsa.raft.testkit.simulation.Workload;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PublishedCounterSimulationTest {
  @Test
  void countsEachAdditionOnceUnderFaults() {
    Simulation.of(new Counting(), FileStorage::open).run(3);
  }

  /** Sends the commands of {@link CounterHttp}: add one, or add nothing, which is a read. */
  static final class Counting implements Workload<PublishedCounter, Long, Long, Long> {
    @Override
    public PublishedCounter stateMachine() {
      return new PublishedCounter();
    }

    @Override
    public Long next(RandomGenerator random) {
      return random.nextLong(2);
    }

    @Override
    public CompletableFuture<Long> execute(RaftNode<PublishedCounter> node, Long add) {
      return isReadOnly(add)
          ? node.read(PublishedCounter::value)
          : node.propose(PublishedCounter.bytes(add)).thenApply(PublishedCounter::number);
    }

    @Override
    public Object state(PublishedCounter counter) {
      return counter.value();
    }

    @Override
    public Long initial() {
      return 0L;
    }

    @Override
    public Step<Long, Long> step(Long sum, Long add) {
      return new Step<>(sum + add, sum + add);
    }

    @Override
    public boolean isReadOnly(Long add) {
      return add == 0;
    }
  }
}

package io.balsa.raft.testkit.simulation;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.FileStorage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Simulates a state whose order shows only much later. */
class QueueSimulationTest {
  private static final long NOTHING = 0;

  /** Adds the number of a command, or removes the first number if the command has none. */
  private static final class Machine implements StateMachine {
    private final Queue<Long> queue = new ArrayDeque<>();

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      long number = ByteBuffer.wrap(command).getLong();
      if (number != NOTHING) {
        queue.add(number);
        return bytes(NOTHING);
      }
      return bytes(queue.isEmpty() ? NOTHING : queue.remove());
    }

    @Override
    public SnapshotWriter snapshot() {
      List<Long> image = List.copyOf(queue);
      return out -> {
        for (long number : image) {
          out.write(bytes(number));
        }
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      queue.clear();
      ByteBuffer numbers = ByteBuffer.wrap(snapshot.readAllBytes());
      while (numbers.hasRemaining()) {
        queue.add(numbers.getLong());
      }
    }
  }

  private static byte[] bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private static final class Queueing implements Workload<Machine, List<Long>, Long, Long> {
    @Override
    public Machine stateMachine() {
      return new Machine();
    }

    @Override
    public Long next(RandomGenerator random) {
      return random.nextBoolean() ? NOTHING : random.nextLong(1, Long.MAX_VALUE);
    }

    @Override
    public CompletableFuture<Long> execute(RaftNode<Machine> node, Long number) {
      return node.proposeAtMostOnce(command(number))
          .thenApply(answer -> ByteBuffer.wrap(answer).getLong());
    }

    @Override
    public byte[] command(Long number) {
      return bytes(number);
    }

    @Override
    public Object state(Machine machine) {
      return List.copyOf(machine.queue);
    }

    @Override
    public List<Long> initial() {
      return List.of();
    }

    @Override
    public Step<List<Long>, Long> step(List<Long> queue, Long number) {
      if (number != NOTHING) {
        return new Step<>(Stream.concat(queue.stream(), Stream.of(number)).toList(), NOTHING);
      }
      return queue.isEmpty()
          ? new Step<>(queue, NOTHING)
          : new Step<>(List.copyOf(queue.subList(1, queue.size())), queue.get(0));
    }
  }

  @Test
  void decidesEachSeed() {
    Simulation simulation = Simulation.of(new Queueing(), FileStorage::open);
    for (long seed = 1; seed <= 5; seed++) {
      simulation.play(seed, null).check();
    }
  }
}

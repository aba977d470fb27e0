package io.balsa.raft.testkit.simulation;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** A typical first workload: a number that clients increase and read. */
class SimpleCounter implements Workload<SimpleCounter.Machine, Long, Boolean, Long> {
  private static final byte[] INCREASE = {1};

  /** Adds one for each command. Subclasses add mistakes. */
  static class Machine implements StateMachine {
    long number;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      number++;
      return encode(number);
    }

    @Override
    public SnapshotWriter snapshot() {
      byte[] image = encode(number);
      return out -> out.write(image);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      number = ByteBuffer.wrap(snapshot.readAllBytes()).getLong();
    }

    long read() {
      return number;
    }

    static byte[] encode(long number) {
      return ByteBuffer.allocate(8).putLong(number).array();
    }
  }

  private final Supplier<Machine> machines;

  SimpleCounter(Supplier<Machine> machines) {
    this.machines = machines;
  }

  static CompletableFuture<Long> increase(RaftNode<?> node) {
    return node.proposeAtMostOnce(INCREASE).thenApply(encode -> ByteBuffer.wrap(encode).getLong());
  }

  @Override
  public Machine stateMachine() {
    return machines.get();
  }

  /** True for an increase. */
  @Override
  public Boolean next(RandomGenerator random) {
    return random.nextBoolean();
  }

  @Override
  public CompletableFuture<Long> execute(RaftNode<Machine> node, Boolean increases) {
    return increases ? increase(node) : node.read(Machine::read);
  }

  @Override
  public Object state(Machine machine) {
    return machine.number;
  }

  @Override
  public Long initial() {
    return 0L;
  }

  @Override
  public Step<Long, Long> step(Long state, Boolean increases) {
    long after = increases ? state + 1 : state;
    return new Step<>(after, after);
  }

  @Override
  public boolean isReadOnly(Boolean increases) {
    return !increases;
  }
}

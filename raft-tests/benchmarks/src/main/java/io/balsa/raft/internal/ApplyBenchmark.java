package io.balsa.raft.internal;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.apply.ReplicatedStateMachine;
import io.balsa.raft.internal.session.KeptResults;
import java.io.InputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the overhead of the library for each command: the context, and the hash of the result.
 * The difference between the two methods is its cost.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class ApplyBenchmark {
  private static final CommandContext CONTEXT = CommandContext.of(1);
  private static final byte[] COMMAND = new byte[256];

  /** Size of the result in bytes. */
  @Param({"8", "256"})
  public int resultBytes;

  private StateMachine machine;
  private ReplicatedStateMachine replicated;
  private long index;

  private static final class Constant implements StateMachine {
    private final byte[] result;
    private long count;

    Constant(int resultBytes) {
      result = new byte[resultBytes];
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      count += command.length;
      return result;
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> out.write((int) count);
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  @Setup
  public void setUp() {
    machine = new Constant(resultBytes);
    replicated =
        new ReplicatedStateMachine(
            new Constant(resultBytes),
            List.of(),
            1,
            Set.of(),
            new KeptResults(1 << 20),
            topic -> {},
            warning -> {});
  }

  @Benchmark
  public byte[] machineAlone() {
    return machine.apply(CONTEXT, COMMAND);
  }

  /** The log time changes with each 64th command. */
  @Benchmark
  public byte[] withContextAndHash() {
    index++;
    return replicated.apply(new Entry(1, index, EntryType.COMMAND, index >>> 6, COMMAND));
  }
}

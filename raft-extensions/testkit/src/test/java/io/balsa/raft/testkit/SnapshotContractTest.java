package io.balsa.raft.testkit;

import static io.balsa.raft.testkit.ContractRule.REPLACED_STATE;
import static io.balsa.raft.testkit.ContractRule.RESTORED_DIGEST;
import static io.balsa.raft.testkit.ContractRule.SNAPSHOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The contract finds mistakes in snapshots that no result shows. */
class SnapshotContractTest {
  /** A set that only grows. Subclasses contain mistakes. */
  private static class Orders implements StateMachine {
    final Set<String> orders = new TreeSet<>();

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      orders.add(new String(command, UTF_8));
      return null;
    }

    @Override
    public SnapshotWriter snapshot() {
      List<String> lines = lines();
      return out -> {
        Writer writer = new BufferedWriter(new OutputStreamWriter(out, UTF_8));
        for (String line : lines) {
          writer.write(line + "\n");
        }
        finish(writer);
      };
    }

    List<String> lines() {
      return new ArrayList<>(orders);
    }

    void finish(Writer writer) throws IOException {
      writer.close();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      load(new BufferedReader(new InputStreamReader(snapshot, UTF_8)).lines().toList());
    }

    void load(List<String> lines) throws IOException {
      orders.clear();
      orders.addAll(lines);
    }
  }

  /** Reports an applied index, which is the first line of its snapshots, and never goes back. */
  private static class OnDisk extends Orders {
    long index;

    @Override
    public void batchApplied(long lastIndex) {
      index = lastIndex;
    }

    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    List<String> lines() {
      List<String> lines = super.lines();
      lines.add(0, Long.toString(index));
      return lines;
    }

    @Override
    void load(List<String> lines) throws IOException {
      long restored = Long.parseLong(lines.get(0));
      if (restored < index) {
        throw new IOException("the snapshot is older than the database");
      }
      index = restored;
      super.load(lines.subList(1, lines.size()));
    }
  }

  private static class Unflushed extends Orders {
    @Override
    void finish(Writer writer) {}
  }

  private static class WithoutState extends StateMachineContract<Orders> {
    private final Supplier<Orders> fresh;

    WithoutState(Supplier<Orders> fresh) {
      this.fresh = fresh;
    }

    @Override
    protected Orders stateMachine() {
      return fresh.get();
    }

    @Override
    protected byte[] command(RandomGenerator random) {
      return ("order " + random.nextInt(20)).getBytes(UTF_8);
    }

    void checkSnapshots() throws IOException {
      statesCanBeCompared();
      restoredReplicaBehavesLikeOneThatNeverStopped();
      restoreReplacesAStateThatIsAhead();
    }
  }

  private static class Contract extends WithoutState {
    Contract(Supplier<Orders> fresh) {
      super(fresh);
    }

    @Override
    protected @Nullable Object state(Orders machine) {
      return machine.orders.isEmpty() ? null : Set.copyOf(machine.orders);
    }
  }

  private static void assertBreaks(ContractRule rule, ThrowingCallable test) {
    assertThatThrownBy(test).isInstanceOf(AssertionError.class).hasMessageStartingWith(rule.text);
  }

  @Test
  void acceptsAStateWithoutADigest() {
    assertThatCode(new Contract(Orders::new)::checkSnapshots).doesNotThrowAnyException();
  }

  @Test
  void acceptsADigestWithoutAState() {
    class WithDigest extends Orders {
      @Override
      public long digest() {
        return orders.hashCode();
      }
    }
    assertThatCode(new WithoutState(WithDigest::new)::checkSnapshots).doesNotThrowAnyException();
  }

  @Test
  void acceptsADatabaseThatRefusesAnEarlierIndex() {
    assertThatCode(new Contract(OnDisk::new)::checkSnapshots).doesNotThrowAnyException();
  }

  @Test
  void saysWhatToAddIfItCannotCompareStates() {
    assertThatThrownBy(new WithoutState(Orders::new)::checkSnapshots)
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("no digest()", "protected Object state(Orders machine)");
  }

  @Test
  void detectsARestoreThatMerges() {
    class Merging extends Orders {
      @Override
      void load(List<String> lines) {
        orders.addAll(lines);
      }
    }
    assertBreaks(REPLACED_STATE, new Contract(Merging::new)::checkSnapshots);
  }

  @Test
  void detectsARestoreThatMergesOnDisk() {
    class Merging extends OnDisk {
      @Override
      void load(List<String> lines) throws IOException {
        Set<String> before = Set.copyOf(orders);
        super.load(lines);
        orders.addAll(before);
      }
    }
    assertBreaks(REPLACED_STATE, new Contract(Merging::new)::checkSnapshots);
  }

  @Test
  void detectsARestoreThatIgnoresAnEmptySnapshot() {
    class Ignoring extends Orders {
      @Override
      void load(List<String> lines) throws IOException {
        if (!lines.isEmpty()) {
          super.load(lines);
        }
      }
    }
    assertBreaks(REPLACED_STATE, new Contract(Ignoring::new)::checkSnapshots);
  }

  @Test
  void detectsAWriterThatIsNotFlushed() {
    assertBreaks(SNAPSHOT, new Contract(Unflushed::new)::checkSnapshots);
  }

  @Test
  void detectsAWriterThatIsNotFlushedByItsDigest() {
    class WithDigest extends Unflushed {
      @Override
      public long digest() {
        return orders.hashCode();
      }
    }
    assertBreaks(RESTORED_DIGEST, new WithoutState(WithDigest::new)::checkSnapshots);
  }

  @Test
  void explainsTheExceptionAfterAWriterThatIsNotFlushed() {
    class Strict extends Unflushed {
      @Override
      void load(List<String> lines) throws IOException {
        throw new EOFException();
      }
    }
    assertThatThrownBy(new Contract(Strict::new)::checkSnapshots)
        .hasMessageContainingAll("close each stream", "restore() of 0 bytes")
        .hasCauseInstanceOf(EOFException.class);
  }

  @Test
  void detectsARestoreThatReturnsEarly() {
    class ReturningEarly extends Orders {
      @Override
      void load(List<String> lines) throws IOException {
        super.load(lines.stream().takeWhile(line -> !line.equals("order 9")).toList());
      }
    }
    assertBreaks(SNAPSHOT, new Contract(ReturningEarly::new)::checkSnapshots);
  }
}

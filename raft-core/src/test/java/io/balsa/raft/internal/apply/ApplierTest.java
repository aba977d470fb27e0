package io.balsa.raft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.event.Completion;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.event.OutcomeBatcher;
import io.balsa.raft.internal.fakes.IdleRunner;
import io.balsa.raft.internal.fakes.NoSnapshots;
import io.balsa.raft.internal.fakes.NoStore;
import io.balsa.raft.internal.monitor.CommitTimes;
import io.balsa.raft.internal.request.Proposal;
import io.balsa.raft.internal.request.ReadRequest;
import io.balsa.raft.internal.request.RequestContext;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.status.NodeStatus;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the applier with a state machine that is slow, blocked or failing. */
class ApplierTest {
  /** Records the indexes that it applied. */
  private static final class Numbers implements StateMachine {
    private List<Long> numbers = new ArrayList<>();
    private Runnable meanwhile = () -> {};
    private Runnable inBatchOrRestore = () -> {};
    private long committed;
    private long committedAtSnapshot;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      meanwhile.run();
      numbers.add(context.index());
      context.changed(command[0] == 1 ? "numbers" : "others");
      return new byte[0];
    }

    @Override
    public void batchApplied(long lastIndex) {
      inBatchOrRestore.run();
      committed = lastIndex;
    }

    @Override
    public SnapshotWriter snapshot() {
      committedAtSnapshot = committed;
      List<Long> copy = List.copyOf(numbers);
      return out -> {
        for (long number : copy) {
          out.write(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
        }
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      List<Long> restored = new ArrayList<>();
      ByteBuffer all = ByteBuffer.wrap(snapshot.readAllBytes());
      while (all.hasRemaining()) {
        restored.add(all.getLong());
      }
      numbers = restored;
      inBatchOrRestore.run();
    }
  }

  /** A store with one snapshot, which can fail. */
  private static final class OneSnapshot extends NoSnapshots {
    private SnapshotMetadata latest;
    private byte[] image;
    private IOException failure;

    @Override
    public SnapshotMetadata latest() {
      return latest;
    }

    @Override
    public InputStream open(SnapshotMetadata snapshot) throws IOException {
      if (failure != null) {
        throw failure;
      }
      return snapshot.equals(latest) ? new ByteArrayInputStream(image) : null;
    }

    SnapshotMetadata install(long index) throws IOException {
      return install(index, Configuration.NONE);
    }

    SnapshotMetadata install(long index, Configuration members) throws IOException {
      latest =
          new SnapshotMetadata(
              new UUID(1, index), new LogPosition(1, index), 0, members, image(index));
      return latest;
    }

    private long image(long index) throws IOException {
      ReplicatedStateMachine state =
          new ReplicatedStateMachine(
              new Numbers(),
              List.of(),
              1,
              Set.of(),
              new KeptResults(1 << 20),
              topic -> {},
              warning -> {});
      for (long i = 1; i <= index; i++) {
        state.apply(entry(i));
      }
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      state.capture(true).writeTo(out);
      image = out.toByteArray();
      return image.length;
    }
  }

  private final OneSnapshot snapshots = new OneSnapshot();
  private final LogStore log = NoStore.with(snapshots);
  private final Mailbox<LoopEvent> loop = new Mailbox<>(new IdleRunner());
  private final Numbers numbers = new Numbers();
  private Applier applier;

  @BeforeEach
  void begin() {
    Limits limits = Limits.forHeap(1 << 30);
    applier =
        new Applier(
            TestSettings.of(numbers, limits),
            new Mailbox<>(new IdleRunner()),
            loop,
            new OutcomeBatcher(null, limits, new ByteBudget(5000)),
            TestSettings.events(),
            TestSettings.measurements());
  }

  private static Entry entry(long index) {
    return new Entry(1, index, EntryType.COMMAND, new byte[] {1});
  }

  private void apply(long first, long last) {
    List<Entry> entries = new ArrayList<>();
    for (long index = first; index <= last; index++) {
      entries.add(entry(index));
    }
    applier.apply(entries, null);
  }

  private static List<Long> upTo(long last) {
    List<Long> numbers = new ArrayList<>();
    for (long index = 1; index <= last; index++) {
      numbers.add(index);
    }
    return numbers;
  }

  /** Otherwise, a copy of a database would lack the commands of the open transaction. */
  @Test
  void endsTheBatchBeforeASnapshot() {
    apply(1, 3);
    applier.capture(log, true);
    apply(4, 5);
    applier.poll();
    assertThat(numbers.committedAtSnapshot).isEqualTo(3);
    assertThat(numbers.committed).isEqualTo(5);
  }

  @Test
  void sn12_skipsSnapshotReplacedBeforeRestore() throws IOException {
    applier.restore(log, snapshots.install(3));
    apply(4, 5);
    SnapshotMetadata next = snapshots.install(8);
    applier.poll();
    assertThat(applier.appliedIndex()).as("the entries need the snapshot").isZero();
    assertThat(numbers.numbers).isEmpty();
    applier.restore(log, next);
    apply(9, 10);
    applier.poll();
    assertThat(numbers.numbers).isEqualTo(upTo(10));
    assertThat(applier.appliedIndex()).isEqualTo(10);
    assertThat(loop.take()).isEmpty();
  }

  @Test
  void sn12_restoresSnapshotAfterStorageIsReopened() throws IOException {
    IOException closed = new IOException("the log is closed");
    snapshots.failure = closed;
    SnapshotMetadata snapshot = snapshots.install(3);
    applier.restore(log, snapshot);
    apply(4, 5);
    applier.poll();
    assertThat(loop.take()).containsExactly(new LoopEvent.StorageFailed(log, closed));
    snapshots.failure = null;
    applier.resetSubmittedIndex();
    assertThat(applier.submittedIndex()).isZero();
    applier.restore(log, snapshot);
    apply(4, 5);
    applier.poll();
    assertThat(numbers.numbers).isEqualTo(upTo(5));
  }

  @Test
  void cl11_appliesResubmittedEntriesOnce() throws IOException {
    applier.restore(log, snapshots.install(3));
    apply(4, 5);
    applier.resetSubmittedIndex();
    assertThat(applier.submittedIndex()).isZero();
    applier.restore(log, snapshots.latest());
    apply(4, 6);
    applier.poll();
    assertThat(numbers.numbers).isEqualTo(upTo(6));
    applier.resetSubmittedIndex();
    assertThat(applier.submittedIndex()).isEqualTo(6);
  }

  @Test
  void snapshotDoesNotReplaceDivergedState() throws IOException {
    byte[] none = ReplicatedStateMachine.checkpoint(0, 0, 0, 0);
    byte[] other = ReplicatedStateMachine.checkpoint(2, 0, 666, 0);
    applier.apply(
        List.of(
            entry(1),
            new Entry(1, 2, EntryType.CHECKPOINT, none),
            new Entry(1, 3, EntryType.CHECKPOINT, other)),
        null);
    applier.poll();
    assertThat(applier.phase().isSuspended()).isTrue();
    applier.restore(log, snapshots.install(5));
    apply(6, 7);
    applier.poll();
    assertThat(numbers.numbers).containsExactly(1L);
  }

  private static final Configuration LATER =
      Configuration.fromBytes("voter n1=h1:1\nwitness n2=h2:1".getBytes(StandardCharsets.UTF_8));

  @Test
  void up04_snapshotWithUnknownRoleStopsReplicaUntilUpgrade() throws IOException {
    applier.restore(log, snapshots.install(5, LATER));
    apply(6, 7);
    applier.poll();
    assertThat(numbers.numbers).isEmpty();
    assertThat(loop.take())
        .singleElement()
        .isInstanceOfSatisfying(
            LoopEvent.Suspended.class,
            e -> assertThat(e.health().state()).isEqualTo(NodeStatus.State.OUTDATED));
  }

  /** If it ignored the entry, its state would differ from that of the later release. */
  @Test
  void up04_unknownEntryStopsReplicaUntilUpgrade() {
    Map<EntryType, byte[]> later =
        Map.of(
            EntryType.CONFIGURATION, LATER.toBytes(),
            EntryType.SESSION, new byte[] {100, 0, 0},
            EntryType.VERSION, new byte[6],
            EntryType.CHECKPOINT, new byte[17]);
    later.forEach((type, data) -> {
      begin();
      numbers.numbers.clear();
      applier.apply(List.of(entry(1), new Entry(1, 2, type, data), entry(3)), null);
      applier.poll();
      assertThat(numbers.numbers).as("commands before the entry").containsExactly(1L);
      assertThat(loop.take())
          .singleElement()
          .isInstanceOfSatisfying(
              LoopEvent.Suspended.class,
              e -> {
                assertThat(e.health().state()).isEqualTo(NodeStatus.State.OUTDATED);
                assertThat(e.health().problem()).contains("index 2", "later release");
              });
    });
  }

  /** For example, an OutOfMemoryError while a result is sent. */
  @Test
  void appliesNothingAfterAnErrorInAResponse() {
    List<String> calls = new ArrayList<>();
    Proposal[] waiting = new Proposal[3];
    for (int i = 0; i < waiting.length; i++) {
      int place = i;
      Completion completion =
          new Completion() {
            @Override
            public void executed(long index, byte[] response) {
              calls.add("executed " + place);
              if (place == 1) {
                throw new OutOfMemoryError("test");
              }
            }

            @Override
            public void failed(RaftException why) {
              calls.add("unknown " + place);
            }
          };
      waiting[i] =
          new Proposal(EntryType.COMMAND, new byte[1], completion, new ByteBudget(1000), 0);
      waiting[i].times = new CommitTimes(0);
    }
    applier.apply(List.of(entry(1), entry(2), entry(3)), waiting);
    assertThatThrownBy(applier::poll).isInstanceOf(OutOfMemoryError.class);
    assertThat(calls).containsExactly("executed 0", "executed 1");
    apply(4, 4);
    applier.poll();
    assertThat(numbers.numbers).as("nothing is applied after the error").isEqualTo(upTo(2));
  }

  private static RecoveredLog logOf(long term, long lastIndex, long commitIndex) {
    LogPosition first = new LogPosition(1, 1);
    List<LogPosition> terms =
        term == 1 ? List.of(first) : List.of(first, new LogPosition(term, lastIndex));
    return new RecoveredLog(
        HardState.INITIAL, LogPosition.ZERO, terms, lastIndex, List.of(), commitIndex);
  }

  @Test
  void sn08_appliedEntriesInLogAreCommitted() {
    assertThat(applier.committed(logOf(1, 7, 2))).isEqualTo(2);
    apply(1, 5);
    applier.poll();
    assertThat(applier.committed(logOf(1, 7, 2))).isEqualTo(5);
    assertThat(applier.committed(logOf(1, 7, 6))).isEqualTo(6);
    assertThat(applier.committed(logOf(2, 6, 2))).isEqualTo(5);
    assertThat(applier.committed(logOf(2, 5, 2))).as("another entry is at this index").isEqualTo(2);
    assertThat(applier.committed(logOf(1, 4, 2))).as("the entry is not in the log").isEqualTo(2);
  }

  private final ByteBudget budget = new ByteBudget(1 << 20);

  private final RequestContext requests =
      new RequestContext(
          budget, new LongAccumulator(Math::max, 0), Runnable::run, TestSettings.measurements());

  private Proposal proposal() {
    byte[] command = {1};
    budget.take(Proposal.bytes(command));
    Proposal proposal = new Proposal(EntryType.COMMAND, command, requests, 0);
    proposal.times = new CommitTimes(0);
    return proposal;
  }

  private ReadRequest.Linearizable<Integer> read(Supplier<Integer> query) {
    budget.take(ReadRequest.BYTES);
    return new ReadRequest.Linearizable<>(query, requests, 0);
  }

  /** Otherwise, another thread would not see the commands of the open transaction. */
  @Test
  void barrierWaitsForTheEndOfTheBatch() {
    budget.take(ReadRequest.BYTES);
    ReadRequest.Barrier barrier = new ReadRequest.Barrier(requests, 0);
    CompletableFuture<Long> committed = barrier.future.thenApply(none -> numbers.committed);
    apply(1, 3);
    applier.read(3, new ArrayDeque<>(List.of(barrier)));
    applier.poll();
    assertThat(committed).isCompletedWithValue(3L);
  }

  @Test
  void barrierFailsIfItsBatchFails() {
    numbers.inBatchOrRestore =
        () -> {
          throw new IllegalStateException("the transaction failed");
        };
    budget.take(ReadRequest.BYTES);
    ReadRequest.Barrier barrier = new ReadRequest.Barrier(requests, 0);
    apply(1, 3);
    applier.read(3, new ArrayDeque<>(List.of(barrier)));
    applier.poll();
    assertThat(barrier.future).isCompletedExceptionally();
  }

  /** Submits a query that waits for a number, and counts its runs. */
  private ReadRequest.When<Integer> awaitNumber(long number, AtomicInteger runs) {
    budget.take(ReadRequest.BYTES);
    ReadRequest.When<Integer> read =
        new ReadRequest.When<>(
            "numbers",
            () -> {
              Integer run = runs.incrementAndGet();
              return numbers.numbers.contains(number) ? run : null;
            },
            requests,
            0);
    applier.read(0, new ArrayDeque<>(List.of(read)));
    return read;
  }

  @Test
  void queryRunsAgainOnlyAfterChangeOfItsTopic() {
    AtomicInteger runs = new AtomicInteger();
    ReadRequest.When<Integer> read = awaitNumber(4, runs);
    applier.poll();
    assertThat(budget.taken()).as("waiting queries do not displace commands").isZero();
    applier.apply(List.of(new Entry(1, 1, EntryType.COMMAND, new byte[] {2})), null);
    applier.poll();
    assertThat(runs).hasValue(1);
    apply(2, 3);
    applier.poll();
    assertThat(runs).as("once for each batch").hasValue(2);
    apply(4, 4);
    applier.poll();
    assertThat(read.future).isCompletedWithValue(3);
    assertThat(budget.taken()).isZero();
  }

  @Test
  void queryMissesNoChangeThatWaitsBehindIt() {
    ReadRequest.When<Integer> read = awaitNumber(1, new AtomicInteger());
    apply(1, 1);
    applier.poll();
    assertThat(read.future).isCompletedWithValue(2);
  }

  @Test
  void queryRunsAgainAfterRestore() throws IOException {
    ReadRequest.When<Integer> read = awaitNumber(3, new AtomicInteger());
    applier.poll();
    applier.restore(log, snapshots.install(3));
    applier.poll();
    assertThat(read.future).isCompletedWithValue(2);
  }

  @Test
  void limitsWaitingQueries() {
    AtomicInteger runs = new AtomicInteger();
    List<ReadRequest.When<Integer>> reads = new ArrayList<>();
    for (int i = 0; i <= WaitingQueries.MAX; i++) {
      reads.add(awaitNumber(1, runs));
      applier.poll();
    }
    assertThat(reads.stream().filter(read -> read.future.isDone()))
        .singleElement()
        .satisfies(read ->
            assertThatThrownBy(read.future::join).hasMessageContaining("16384 waiting queries"));
    reads.get(0).future.cancel(false); // its caller no longer waits
    applier.queries.waiting.removeExpired(-1);
    ReadRequest.When<Integer> next = awaitNumber(1, runs);
    applier.poll();
    assertThat(next.future).isNotDone();
  }

  /** The node may quiesce after this call, so no later one would remove the query. */
  @Test
  void waitingQueryIsRemovedAtItsDeadline() {
    awaitNumber(1, new AtomicInteger());
    applier.poll();
    applier.queries.waiting.removeExpired(0);
    assertThat(applier.queries.waiting.takeAll()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noQueryRunsAfterAnErrorWithoutMemoryForItsReport(boolean inRestore) throws IOException {
    Error error =
        new Error() {
          @Override
          public StackTraceElement[] getStackTrace() {
            throw new OutOfMemoryError("test");
          }

          @Override
          public String toString() {
            throw new OutOfMemoryError("test");
          }
        };
    numbers.inBatchOrRestore =
        () -> {
          throw error;
        };
    if (inRestore) {
      applier.restore(log, snapshots.install(3));
    } else {
      apply(1, 3);
    }
    assertThatThrownBy(applier::poll).isInstanceOf(OutOfMemoryError.class);

    AtomicInteger runs = new AtomicInteger();
    ReadRequest.When<Integer> read = awaitNumber(1, runs);
    applier.poll();
    assertThat(runs).hasValue(0);
    assertThat(read.future).isCompletedExceptionally();
  }
}

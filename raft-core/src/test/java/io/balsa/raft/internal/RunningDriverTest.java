package io.balsa.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.Staleness;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.Event;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftObserver;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.event.Arrivals;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.event.OutcomeBatcher;
import io.balsa.raft.internal.fakes.IdleRunner;
import io.balsa.raft.internal.fakes.KeptPackets;
import io.balsa.raft.internal.fakes.NoStore;
import io.balsa.raft.internal.log.DiskReader;
import io.balsa.raft.internal.log.LogWriter;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.request.Proposal;
import io.balsa.raft.internal.request.ReadRequest;
import io.balsa.raft.internal.request.RequestContext;
import io.balsa.raft.internal.request.StalenessTracker;
import io.balsa.raft.internal.session.LogClock;
import io.balsa.raft.internal.settings.NodeSettings;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.snapshot.SnapshotRateLimiter;
import io.balsa.raft.internal.snapshot.SnapshotWorker;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RunningDriverTest {
  private static final class Echo implements StateMachine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  private static final NodeId LEADER = new NodeId("n2");

  private static final Runner IDLE = new IdleRunner();

  private final KeptPackets link = new KeptPackets();

  private static final Configuration MEMBERS =
      Configuration.of(
          List.of(
              new Member(new NodeId("n1"), "h1:1"),
              new Member(LEADER, "h2:1"),
              new Member(new NodeId("n3"), "h3:1")));

  private final Mailbox<LogWriter.Task> writer = new Mailbox<>(IDLE);
  private final Mailbox<DiskReader.Task> reader = new Mailbox<>(IDLE);
  private final Mailbox<SnapshotWorker.Task> snapshots = new Mailbox<>(IDLE);
  private final StalenessTracker stalenessTracker = new StalenessTracker(Environment.system());
  private RaftObserver observer = (decision, view) -> {};
  private Limits limits = Limits.forHeap(1 << 30);
  private Applier applier;
  private ReadDispatcher reads;
  private final LogStore store = new NoStore();

  private RunningDriver start(RecoveredLog restored) {
    Raft raft =
        new Raft(
            new NodeId("n1"),
            null,
            RaftOptions.defaults(),
            MEMBERS,
            null,
            restored,
            bound -> 0,
            (decision, view) -> observer.decided(decision, view));
    NodeSettings settings = TestSettings.of(new Echo(), limits);
    OutcomeBatcher outcomes = new OutcomeBatcher(link, limits, new ByteBudget(5000));
    applier =
        new Applier(
            settings,
            new Mailbox<>(IDLE),
            new Mailbox<>(IDLE),
            outcomes,
            TestSettings.events(),
            TestSettings.measurements());
    NodeContext context =
        new NodeContext(
            settings,
            TestSettings.events(),
            TestSettings.measurements(),
            null,
            link,
            writer,
            reader,
            new SnapshotRateLimiter(reader, 1, System::nanoTime),
            snapshots,
            applier,
            outcomes,
            new ByteBudget(1 << 20),
            new Arrivals(IDLE),
            null,
            null);
    reads = new ReadDispatcher(applier, stalenessTracker);
    return new RunningDriver(
        raft,
        store,
        context,
        reads,
        new ReplicaCoordinator(context),
        new LogClock(() -> 0, () -> 0, () -> 0, 0));
  }

  private static RecoveredLog restored() {
    return new RecoveredLog(
        new HardState(10, null),
        LogPosition.ZERO,
        List.of(new LogPosition(1, 1), new LogPosition(10, 30)),
        36,
        List.of(),
        34);
  }

  /** The log ends with an uncommitted entry, which the leader replaces after a restart. */
  @Test
  void rp18_readsNoReplacedEntryFromDisk() {
    RunningDriver driver = start(restored());
    Entry replacement = new Entry(13, 36, EntryType.COMMAND, new byte[] {1});
    driver.step(
        new Event.Received(
            LEADER,
            new Message.AppendEntries(
                13, 1, new LogPosition(10, 35), 36, List.of(replacement), false)));
    driver.handle(new LoopEvent.SnapshotFailed(store, new IOException("no first snapshot")), 0);
    driver.perform(0);
    assertThat(driver.raft.commitIndex()).isEqualTo(36);
    assertThat(reader.take())
        .singleElement()
        .isInstanceOfSatisfying(
            DiskReader.Read.class, read -> assertThat(read.last()).isEqualTo(35));
  }

  @Test
  void sn06_ignoresEntriesReadBeforeSnapshotWasInstalled() {
    RunningDriver driver = start(restored());
    driver.perform(0);
    assertThat(reader.take()).hasOnlyElementsOfType(DiskReader.Read.class);
    SnapshotMetadata snapshot =
        new SnapshotMetadata(new UUID(1, 1), new LogPosition(13, 50), 0, MEMBERS, 10);
    driver.step(new Event.Received(LEADER, new Message.InstallSnapshot(13, 1, snapshot, false)));
    driver.step(new Event.SnapshotReceived(snapshot));
    driver.perform(0);
    List<Entry> read = List.of(new Entry(1, 1, EntryType.COMMAND, new byte[] {1}));
    driver.handle(new LoopEvent.ReadForApply(store, read), 0);
    assertThat(applier.submittedIndex()).isZero();
  }

  private void writeAll(RunningDriver driver) {
    for (LogWriter.Task task : writer.take()) {
      if (task instanceof LogWriter.Task.Write write) {
        driver.step(new Event.Persisted(write.save().token()));
      }
    }
  }

  /** Receiving another snapshot would remove the first one, which the algorithm already uses. */
  @Test
  void sn05_receivesLaterSnapshotOnlyAfterFirstIsInstalled() {
    RunningDriver driver = start(restored());
    driver.perform(0);
    SnapshotMetadata first =
        new SnapshotMetadata(new UUID(1, 1), new LogPosition(13, 50), 0, MEMBERS, 10);
    driver.step(new Event.Received(LEADER, new Message.InstallSnapshot(13, 1, first, false)));
    driver.step(new Event.SnapshotReceived(first));
    driver.perform(0);
    snapshots.take();
    SnapshotMetadata later =
        new SnapshotMetadata(new UUID(1, 2), new LogPosition(13, 70), 0, MEMBERS, 10);
    Event offer = new Event.Received(LEADER, new Message.InstallSnapshot(13, 2, later, false));
    driver.step(offer);
    driver.perform(0);
    assertThat(snapshots.take()).isEmpty();
    writeAll(driver);
    driver.step(offer);
    driver.perform(0);
    assertThat(snapshots.take())
        .singleElement()
        .isInstanceOfSatisfying(
            SnapshotWorker.Task.Receive.class,
            receive -> assertThat(receive.snapshot()).isEqualTo(later));
  }

  /** The applied index changes between the capture and the write. */
  @Test
  void sn09_snapshotHasIndexOfItsCapture() {
    RunningDriver driver = start(restored());
    driver.perform(0);
    driver.advanceSnapshots(0);
    driver.handle(new LoopEvent.Captured(store, 30, out -> {}), 0);
    driver.perform(0);
    driver.advanceSnapshots(0);
    assertThat(applier.appliedIndex()).isNotEqualTo(30);
    assertThat(snapshots.take())
        .singleElement()
        .isInstanceOfSatisfying(
            SnapshotWorker.Task.Take.class,
            take -> assertThat(take.plan().last()).isEqualTo(new LogPosition(10, 30)));
  }

  /** The log contains a commit index before the algorithm has performed a step. */
  @Test
  void rd07_staleReadAfterRestartWaitsForKnownCommitIndex() {
    RunningDriver driver = start(restored());
    ReadRequest.Stale<String> read =
        new ReadRequest.Stale<>(
            Staleness.ofEntries(0),
            () -> "",
            stalenessTracker,
            new RequestContext(
                new ByteBudget(1 << 20),
                new LongAccumulator(Math::max, 0),
                Runnable::run,
                TestSettings.measurements()),
            0);
    reads.add(read, true);
    reads.route(driver, true);
    applier.poll();
    assertThat(read.future).isNotDone();
  }

  private static List<Entry> entries(long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(index -> new Entry(13, index, EntryType.COMMAND, new byte[1000]))
        .toList();
  }

  /** Appends committed entries and applies them. */
  private void append(RunningDriver driver, List<Entry> entries) {
    LogPosition last = driver.raft.last();
    long committed = last.index() + entries.size();
    driver.step(
        new Event.Received(
            LEADER, new Message.AppendEntries(13, 1, last, committed, entries, false)));
    driver.perform(0);
    applier.poll();
  }

  private List<Proposal> proposals(int count) {
    List<Proposal> proposals = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      proposals.add(
          new Proposal(
              EntryType.COMMAND,
              new byte[1000],
              new RequestContext(
                  new ByteBudget(1 << 20),
                  new LongAccumulator(Math::max, 0),
                  Runnable::run,
                  TestSettings.measurements()),
              0));
    }
    return proposals;
  }

  /**
   * The other nodes can commit without this node's disk. If that disk is slower, proposals must not
   * fill the memory.
   */
  @Test
  void rt16_postponesProposalsWhileDiskIsBehind() {
    limits = Limits.forHeap(1 << 20);
    RunningDriver driver = start(restored());
    List<Proposal> waiting = proposals(3);
    assertThat(driver.batcher.countProposable(waiting)).isEqualTo(3);
    append(driver, entries(37, 46 + limits.cacheBytes() / 1000));
    assertThat(driver.batcher.countProposable(waiting)).isZero();
    writeAll(driver);
    driver.perform(0);
    assertThat(driver.batcher.countProposable(waiting)).isEqualTo(3);
  }

  /** One large save would look like a disk that hangs, and the leader would step down. */
  @Test
  void st19_splitsLargeBatchOfProposals() {
    RunningDriver driver = start(restored());
    int most = (int) limits.fsyncBytes() / 1000;
    assertThat(driver.batcher.countProposable(proposals(3 * most))).isBetween(most / 2, most);
  }

  /** The new leader would not respond until it has applied its log. */
  @Test
  void el11_refusesTransferWhileManyEntriesAreUnapplied() {
    RunningDriver driver = start(restored());
    driver.perform(0); // reads entries for the state machine
    driver.receive(LEADER, new Packet.Raft(new Message.TimeoutNow(13)), 0);
    assertThat(driver.raft.role()).isEqualTo(Role.FOLLOWER);
    driver.handle(new LoopEvent.ReadForApply(store, entries(1, 36)), 0);
    driver.receive(LEADER, new Packet.Raft(new Message.TimeoutNow(13)), 0);
    assertThat(driver.raft.role()).isEqualTo(Role.CANDIDATE);
  }

  @Test
  void cl05_keepsLeaseReadWhenAnotherReadFails() {
    RunningDriver driver = start(restored());
    Message heartbeat =
        new Message.AppendEntries(13, 1, new LogPosition(10, 36), 34, List.of(), false);
    driver.step(new Event.Received(LEADER, heartbeat));
    driver.perform(0);
    writeAll(driver);
    observer =
        (decision, view) -> {
          throw new IllegalStateException("test");
        };
    ByteBudget budget = new ByteBudget(1 << 20);
    ReadRequest.ByLease<String> byLease =
        new ReadRequest.ByLease<>(
            () -> "",
            new RequestContext(
                budget,
                new LongAccumulator(Math::max, 0),
                Runnable::run,
                TestSettings.measurements()),
            0);
    reads.add(
        new ReadRequest.Linearizable<>(
            () -> "",
            new RequestContext(
                budget,
                new LongAccumulator(Math::max, 0),
                Runnable::run,
                TestSettings.measurements()),
            0),
        true);
    reads.add(byLease, true);
    assertThatThrownBy(() -> reads.route(driver, true)).hasMessage("test");
    reads.close(new ClosedException("failed", null));
    applier.poll();
    assertThat(byLease.future).isCompletedExceptionally();
  }
}

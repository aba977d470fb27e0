package io.balsa.raft.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CorruptDataException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.event.OutcomeBatcher;
import io.balsa.raft.internal.fakes.IdleRunner;
import io.balsa.raft.internal.fakes.KeptPackets;
import io.balsa.raft.internal.fakes.NoStore;
import io.balsa.raft.internal.log.DiskReader;
import io.balsa.raft.internal.monitor.DiskMonitor;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.settings.NodeSettings;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.store.StorageUsage;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeStatus;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the next snapshot is due, mostly for a state machine with a durable state. */
class SnapshotSchedulerTest {
  private final class Database implements StateMachine {
    private long last;

    @Override
    public long appliedIndex() {
      return isInMemory ? IN_MEMORY : last;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      last = context.index();
      nanoTime += nanosPerCommand;
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  private static final int ELECTION_TICKS = RaftOptions.defaults().electionTicks();
  private static final long DUE = 1000;
  private static final long LARGE = 10 * DUE;
  private static final NodeId SELF = new NodeId("n1");
  private static final NodeId FOLLOWER = new NodeId("n2");
  private static final Configuration MEMBERS =
      Configuration.of(List.of(new Member(SELF, "h1:1"), new Member(FOLLOWER, "h2:1")));

  /** The latest snapshot, which contains only the sessions. */
  private static final SnapshotMetadata MARK = snapshot(1, 20, 50);

  private final Mailbox<LoopEvent> loop = new Mailbox<>(new IdleRunner());
  private final Mailbox<DiskReader.Task> reader = new Mailbox<>(new IdleRunner());
  private final Mailbox<SnapshotWorker.Task> disk = new Mailbox<>(new IdleRunner());
  private final NodeSettings settings =
      TestSettings.of(new Database(), limits(), () -> 0); // no jitter
  private Applier applier = applier();
  private final EventRecorder events = TestSettings.events();
  private final DiskMonitor diskMonitor = TestSettings.disk(() -> 0);
  private SnapshotScheduler snapshotScheduler = scheduler(MARK);

  private boolean isInMemory;
  private long nanosPerCommand;
  private long nanoTime;
  private long now;
  private SnapshotWorker.Task.Take take;

  private static SnapshotMetadata snapshot(long id, long index, long bytes) {
    return new SnapshotMetadata(new UUID(1, id), new LogPosition(1, index), 0, MEMBERS, bytes);
  }

  private static Limits limits() {
    Limits l = Limits.forHeap(1 << 30);
    return new Limits(
        l.proposedBytes(),
        l.cacheBytes(),
        l.applyBytes(),
        l.batchBytes(),
        l.messagesInFlight(),
        l.commandBytes(),
        DUE,
        l.fsyncBytes(),
        l.segmentBytes());
  }

  private Applier applier() {
    return new Applier(
        settings,
        new Mailbox<>(new IdleRunner()),
        loop,
        new OutcomeBatcher(new KeptPackets(), settings.limits(), new ByteBudget(5000)),
        TestSettings.events(),
        new Measurements(TestSettings.events(), Duration.ofSeconds(1), () -> nanoTime));
  }

  private SnapshotScheduler scheduler(SnapshotMetadata latest) {
    return new SnapshotScheduler(
        new Raft(
            SELF,
            null,
            RaftOptions.defaults(),
            MEMBERS,
            latest,
            restored(),
            bound -> 0,
            (decision, view) -> {}),
        new NoStore(),
        new SnapshotContext(
            settings,
            events,
            diskMonitor,
            null,
            new SnapshotRateLimiter(reader, 1, () -> 0),
            disk,
            applier));
  }

  private static RecoveredLog restored() {
    return new RecoveredLog(
        new HardState(1, null), MARK.last(), List.of(new LogPosition(1, 21)), 40, List.of(), 40);
  }

  @BeforeEach
  void applyAll() {
    List<Entry> entries =
        LongStream.rangeClosed(1, 40)
            .mapToObj(index -> new Entry(1, index, EntryType.COMMAND, new byte[1]))
            .toList();
    applier.apply(entries, null);
    applier.poll();
  }

  /** Each inspection of the disk reports the snapshot until another one replaces it. */
  @Test
  void logsACorruptSnapshotOnce() {
    for (String detail : List.of("first", "second")) { // the history would merge equal texts
      CorruptDataException cause = new CorruptDataException("1.snap", 0, 20, detail);
      snapshotScheduler.onCorrupt(new LoopEvent.SnapshotCorrupt(null, MARK, cause));
    }
    assertThat(events.latest()).filteredOn(e -> e.text().contains("is corrupt")).hasSize(1);
  }

  /** A follower requests consecutive chunks, or the same chunk repeatedly if the size is 0. */
  private void serve(int requests, long bytesOfEach) {
    snapshotScheduler.recordImage(MARK);
    for (int i = 0; i < requests; i++) {
      now += ELECTION_TICKS;
      Packet.SnapshotRequest request = new Packet.SnapshotRequest(MARK.id(), i * bytesOfEach);
      snapshotScheduler.loading(FOLLOWER, request, now);
    }
  }

  /** Returns whether the state is captured when the log has grown by some bytes. */
  private boolean isCapturedAfter(long bytes) {
    snapshotScheduler.onSubmitted(bytes);
    snapshotScheduler.advance(now);
    applier.poll();
    for (LoopEvent event : loop.take()) {
      snapshotScheduler.onCaptured((LoopEvent.Captured) event);
      snapshotScheduler.advance(now);
    }
    List<SnapshotWorker.Task> tasks = disk.take();
    take = tasks.isEmpty() ? null : (SnapshotWorker.Task.Take) tasks.get(0);
    return take != null;
  }

  /**
   * Otherwise, the log is compacted before the follower has the image, and it always needs another
   * one.
   */
  @Test
  void sn07_keepsLogOfImageSizeAfterTakingImage() {
    snapshotScheduler.serve(FOLLOWER, new Packet.SnapshotRequest(MARK.id(), 0));
    assertThat(reader.take()).isEmpty();
    assertThat(isCapturedAfter(0)).isTrue();
    snapshotScheduler.onTaken(snapshot(2, 40, LARGE));
    assertThat(isCapturedAfter(LARGE - 1)).isFalse();
    assertThat(isCapturedAfter(1)).isTrue();
  }

  @Test
  void logIsShortAgainAfterTheSnapshotThatFollowsAnImage() {
    snapshotScheduler.recordImage(snapshot(2, 30, LARGE));
    assertThat(isCapturedAfter(LARGE)).isTrue();
    snapshotScheduler.onTaken(snapshot(3, 40, 50));
    assertThat(isCapturedAfter(DUE)).isTrue();
  }

  @Test
  void releasesACaptureThatALaterSnapshotSupersedes() {
    SnapshotWriter image = out -> {};
    snapshotScheduler.onCaptured(new LoopEvent.Captured(null, MARK.index() - 1, image));
    snapshotScheduler.advance(now);
    assertThat(disk.take()).containsExactly(new SnapshotWorker.Task.Release(null, image));
  }

  @Test
  void releasesAWaitingCaptureWhenTheLogCloses() {
    SnapshotWriter image = out -> {};
    snapshotScheduler.onCaptured(new LoopEvent.Captured(null, 41, image));
    snapshotScheduler.advance(now);
    snapshotScheduler.fail(new NotExecutedException("the storage failed"));
    assertThat(disk.take()).containsExactly(new SnapshotWorker.Task.Release(null, image));
  }

  /** The time of a quiescent group stands still, so its copy would stay. */
  @Test
  void isNotIdleWhileACopyOfTheStateExists() {
    assertThat(snapshotScheduler.isIdle()).isTrue();
    applier.containedImage = MARK.id();
    assertThat(snapshotScheduler.isIdle()).isFalse();
  }

  @Test
  void downloadKeepsTheCopyOfTheState() {
    applier.containedImage = MARK.id();
    assertThat(isCapturedAfter(0)).isFalse();
    serve(100, 0);
    assertThat(isCapturedAfter(0)).isFalse();
    now += 60 * ELECTION_TICKS;
    assertThat(isCapturedAfter(0)).isTrue();
  }

  @Test
  void retainedLogYieldsToASmallDisk() throws IOException {
    assertThat(isCapturedAfter(DUE)).isTrue();
    assertThat(snapshotScheduler.retain(snapshot(2, 40, 50))).isLessThan(MARK.index());
    inspect(new StorageUsage(4 * DUE, 100, 1, false, Long.MAX_VALUE));
    assertThat(snapshotScheduler.retain(snapshot(3, 60, 50))).isEqualTo(40);
  }

  @Test
  void retainedLogYieldsToTheMemoryOfTheStorage() throws IOException {
    assertThat(isCapturedAfter(DUE)).isTrue();
    snapshotScheduler.retain(snapshot(2, 40, 50));
    inspect(new StorageUsage(-1, 100, 1, false, DUE));
    assertThat(snapshotScheduler.retain(snapshot(3, 60, 50))).isEqualTo(40);
  }

  @Test
  void backupDoesNotEnlargeTheLog() {
    snapshotScheduler.takeSnapshot(new LoopEvent.TakeSnapshot(true, new CompletableFuture<>()));
    assertThat(isCapturedAfter(0)).isTrue();
    snapshotScheduler.onTaken(snapshot(2, 40, LARGE));
    disk.take(); // keeps the snapshot for the client
    assertThat(isCapturedAfter(DUE)).isTrue();
  }

  @Test
  void sn07_keepsLogOfImageSizeIfAFollowerLoadsABackup() {
    SnapshotMetadata backup = snapshot(2, 30, LARGE);
    snapshotScheduler = scheduler(backup);
    snapshotScheduler.takeSnapshot(new LoopEvent.TakeSnapshot(true, new CompletableFuture<>()));
    assertThat(isCapturedAfter(0)).isTrue();
    snapshotScheduler.onTaken(backup);
    disk.take();
    snapshotScheduler.serve(FOLLOWER, new Packet.SnapshotRequest(backup.id(), 0));
    assertThat(isCapturedAfter(LARGE - 1)).isFalse();
  }

  /** A restart would apply the 40 commands again, unless the state is on disk. */
  @ParameterizedTest
  @CsvSource({
    "true, 749, 50, false",
    "true, 750, 50, true",
    "false, 750, 50, false",
    "true, 999, 400000000, false",
    "true, 1000, 400000000, true"
  })
  void slowCommandsMakeASnapshotDue(boolean inMemory, long millis, long bytes, boolean isDue) {
    isInMemory = inMemory;
    nanosPerCommand = Duration.ofMillis(millis).toNanos();
    ((Database) settings.stateMachine()).last = 0;
    applier = applier();
    snapshotScheduler = scheduler(snapshot(1, 20, bytes));
    applyAll();
    assertThat(isCapturedAfter(1)).isEqualTo(isDue);
    snapshotScheduler.onTaken(snapshot(2, 40, bytes));
    assertThat(isCapturedAfter(1)).as("once").isFalse();
  }

  @Test
  void sn07_keepsLogOfImageSizeAfterReceivingImage() {
    snapshotScheduler.recordImage(snapshot(2, 30, LARGE));
    assertThat(isCapturedAfter(LARGE - 1)).isFalse();
    assertThat(isCapturedAfter(1)).isTrue();
  }

  @Test
  void st04_logDoesNotFillSmallDisk() throws IOException {
    inspect(new StorageUsage(700, 100, 1, false, Long.MAX_VALUE));
    assertThat(isCapturedAfter(98)).isFalse();
    assertThat(isCapturedAfter(1)).isTrue();
  }

  /** The log may need the space. */
  @Test
  void st04_snapshotDoesNotFillSmallDisk() throws IOException {
    inspect(new StorageUsage(MARK.bytes(), 100, 1, false, Long.MAX_VALUE));
    assertThat(isCapturedAfter(DUE - 1)).isFalse();
  }

  @Test
  void snapshotThatTheStorageNeedsIsDueOnceTheLogIsAsLargeAsTheImage() throws IOException {
    inspect(new StorageUsage(-1, 100, 1, true, Long.MAX_VALUE));
    assertThat(isCapturedAfter(MARK.bytes() - 1)).isFalse();
    assertThat(isCapturedAfter(1)).isTrue();
    snapshotScheduler.onTaken(snapshot(2, 40, 50));
    assertThat(isCapturedAfter(DUE - 1)).as("before the next inspection").isFalse();
  }

  private void inspect(StorageUsage usage) throws IOException {
    diskMonitor.inspect(
        new NoStore() {
          @Override
          public String warning() {
            return "";
          }

          @Override
          public StorageUsage usage() {
            return usage;
          }
        });
  }

  @Test
  void sn07_waitsForFollowerThatMakesProgress() {
    serve(100, 1);
    assertThat(isCapturedAfter(DUE)).isFalse();
  }

  @Test
  void reportsOnceThatSnapshotHardlyGrows() {
    assertThat(isCapturedAfter(DUE)).isTrue();
    for (int timeouts = 0; timeouts < 1000; timeouts++) {
      assertThat(events.latest()).hasSize(timeouts < 30 ? 0 : 1);
      take.written().addAndGet(1000);
      now += ELECTION_TICKS;
      snapshotScheduler.advance(now);
    }
    assertThat(snapshotScheduler.problem()).contains("has not grown");
    take.written().addAndGet(1 << 20);
    snapshotScheduler.advance(now);
    assertThat(snapshotScheduler.problem()).isEmpty();
  }

  @Test
  void largeSnapshotIsNoProblem() {
    assertThat(isCapturedAfter(DUE)).isTrue();
    for (int timeouts = 0; timeouts < 1000; timeouts++) {
      take.written().addAndGet(50_000);
      now += ELECTION_TICKS;
      snapshotScheduler.advance(now);
    }
    assertThat(events.latest()).isEmpty();
  }

  @Test
  void failureEndsWhenTheLatestSnapshotContainsTheWholeState() {
    SnapshotScheduler scheduler = scheduler(snapshot(2, 40, 50));
    scheduler.onFailed(new IOException("No space left on device"), now);
    scheduler.advance(now);
    assertThat(scheduler.isIdle()).isTrue();
  }

  @Test
  void missingImageOfAnIdleNodeStaysAProblemWhileAFollowerAsks() {
    SnapshotMetadata latest = snapshot(2, 40, 50);
    SnapshotScheduler scheduler = scheduler(latest);
    scheduler.serve(FOLLOWER, new Packet.SnapshotRequest(latest.id(), 0));
    scheduler.advance(now);
    scheduler.onFailed(new IOException("No space left on device"), now);
    scheduler.advance(now + 1);
    assertThat(scheduler.problem()).contains("No space left");
    scheduler.advance(now + 10L * ELECTION_TICKS);
    assertThat(scheduler.problem()).as("the follower no longer asks").isEmpty();
  }

  /** Otherwise, the log would grow for ever on a disk that fails now and then. */
  @Test
  void logBeforeAFailureOfTheStorageCounts() {
    scheduler(MARK).onSubmitted(DUE - 1);
    assertThat(isCapturedAfter(1)).isTrue();
  }

  @Test
  void st04_statusNamesFailureUntilTheNextSnapshot() {
    assertThat(isCapturedAfter(DUE)).isTrue();
    snapshotScheduler.onFailed(new IOException("No space left on device"), now);
    assertThat(snapshotScheduler.problem()).contains("No space left on device");
    assertThat(isCapturedAfter(0)).isFalse();
    now += 100 * ELECTION_TICKS;
    assertThat(isCapturedAfter(0)).isTrue();
    snapshotScheduler.onTaken(snapshot(2, 40, 50));
    assertThat(snapshotScheduler.problem()).isEmpty();
  }

  /** An outdated replica takes no snapshots until its restart. */
  @Test
  void logsRepeatedFailureOnce() {
    IOException failure = new IOException("No space left on device");
    snapshotScheduler.onFailed(failure, now);
    events.info(NodeEvent.Kind.SNAPSHOT, "another event");
    snapshotScheduler.onFailed(failure, now);
    assertThat(events.latest()).hasSize(2);
  }

  /** The state machine applies nothing more, so the latest snapshot contains its whole state. */
  @Test
  void cl05_requestForSnapshotOfSuspendedReplicaEnds() {
    applier.suspend(new NodeStatus.Health(NodeStatus.State.OUTDATED, "test"));
    applier.apply(List.of(new Entry(1, 41, EntryType.COMMAND, new byte[1])), null);
    applier.poll();
    assertRequestGetsLatestSnapshot();
  }

  @Test
  void requestWithNothingNewToCaptureGetsLatestSnapshot() {
    assertRequestGetsLatestSnapshot();
  }

  private void assertRequestGetsLatestSnapshot() {
    SnapshotMetadata latest = snapshot(2, 40, 50);
    SnapshotScheduler scheduler = scheduler(latest);
    CompletableFuture<SnapshotMetadata> taken = new CompletableFuture<>();
    scheduler.takeSnapshot(new LoopEvent.TakeSnapshot(false, taken));
    scheduler.advance(now);
    assertThat(taken).isCompletedWithValue(latest);
  }

  /**
   * The disk of the follower may be full. A log that grows for it would also fill the disk of the
   * leader.
   */
  @Test
  void st04_doesNotWaitForFollowerWithoutProgress() {
    serve(100, 0);
    assertThat(isCapturedAfter(DUE)).isTrue();
  }
}

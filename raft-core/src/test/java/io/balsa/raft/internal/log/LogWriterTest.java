package io.balsa.raft.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.StorageException;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.event.LoopEvent;
import io.balsa.raft.internal.event.Mailbox;
import io.balsa.raft.internal.fakes.IdleRunner;
import io.balsa.raft.internal.fakes.NoSnapshots;
import io.balsa.raft.internal.fakes.NoStore;
import io.balsa.raft.internal.monitor.DiskMonitor;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/**
 * Tests the order and size of writes, and their acknowledgement; see raft-tests/failure-ids.md for
 * the ids.
 */
class LogWriterTest {
  private static final SnapshotMetadata SNAPSHOT =
      new SnapshotMetadata(new UUID(1, 1), new LogPosition(2, 50), 0, Configuration.NONE, 10);

  /** A store that records its calls and fails at a given sync. */
  private class Recorder extends NoStore {
    private int failsAtSync = Integer.MAX_VALUE;
    private long lastIndex;
    private HardState hardState = HardState.INITIAL;

    @Override
    public RecoveredLog recovered() {
      return new RecoveredLog(
          hardState, LogPosition.ZERO, List.of(LogPosition.ZERO), lastIndex, List.of(), 0);
    }

    @Override
    public Identity identity() {
      return new Identity(new UUID(1, 1), new NodeId("n1"), new UUID(1, 1));
    }

    @Override
    public void append(List<Entry> entries, long commitIndex) {
      List<LogPosition> positions = entries.stream().map(Entry::position).toList();
      calls.add("append " + positions + " committed " + commitIndex);
      bytes.add(entries.stream().mapToLong(Entry::size).sum());
    }

    @Override
    public void saveHardState(HardState hardState) {
      calls.add("term " + hardState.term());
    }

    @Override
    public void sync() {
      if (++syncs == failsAtSync) {
        throw new IllegalStateException("no disk");
      }
      calls.add("sync");
      reportedBeforeSync.addAll(loop.take());
    }

    @Override
    public SnapshotStore snapshots() {
      return new NoSnapshots() {
        @Override
        public void activate(SnapshotMetadata snapshot) {
          calls.add("activate " + snapshot.last());
        }
      };
    }

    @Override
    public void restartAfter(LogPosition position) {
      calls.add("restart after " + position);
    }

    @Override
    public void markDiverged(String problem) {
      calls.add("diverged: " + problem);
    }
  }

  private final List<String> calls = new ArrayList<>();
  private final List<Long> bytes = new ArrayList<>();
  private final List<LoopEvent> reportedBeforeSync = new ArrayList<>();
  private int syncs;
  private int wakes;
  private final Mailbox<LogWriter.Task> tasks = new Mailbox<>(new CountingRunner());
  private boolean isMemoryExhausted;
  private final Mailbox<LoopEvent> loop = new Mailbox<>(new LoopRunner());
  private final Recorder store = new Recorder();
  private final long fsyncBytes = Environment.system().limits().fsyncBytes();
  private final LogWriter writer = writer(store);

  private LogWriter writer(LogStore to) {
    return writer(to, Runnable::run);
  }

  private LogWriter writer(LogStore to, Executor afterRound) {
    return writer(to, afterRound, TestSettings.disk(System::nanoTime));
  }

  private LogWriter writer(LogStore to, Executor afterRound, DiskMonitor disk) {
    NodeStorage reopened =
        new NodeStorage() {
          @Override
          public LogStore open(String group, Identity identity, Environment environment) {
            return to;
          }

          @Override
          public void close() {}
        };
    return new LogWriter(
        TestSettings.of(reopened),
        TestSettings.events(),
        TestSettings.measurements(),
        disk,
        to,
        tasks,
        loop,
        afterRound);
  }

  /** Polls once, and once more for each wake-up. */
  private void pollAll() {
    for (int polls = 0; polls <= wakes; polls++) {
      writer.poll();
    }
  }

  private final class CountingRunner extends IdleRunner {
    @Override
    public void wake() {
      wakes++;
    }
  }

  private final class LoopRunner extends IdleRunner {
    @Override
    public void wake() {
      if (isMemoryExhausted) {
        throw new OutOfMemoryError("test");
      }
    }
  }

  private static Entry entry(long term, long index, int size) {
    return new Entry(term, index, EntryType.COMMAND, new byte[size]);
  }

  private void save(
      long token, HardState state, SnapshotMetadata snapshot, long commitIndex, Entry... entries) {
    tasks.put(
        new LogWriter.Task.Write(
            new Effects.Save(token, state, snapshot, List.of(entries), commitIndex)));
  }

  private static HardState term(long term) {
    return new HardState(term, new NodeId("n1"));
  }

  @Test
  void waitingSavesShareSync() {
    save(1, null, null, 0, entry(1, 1, 1));
    save(2, null, null, 1, entry(1, 2, 1), entry(1, 3, 1));
    save(3, null, null, 2, entry(1, 2, 1));
    writer.poll();
    assertThat(calls).containsExactly("append [1@1, 2@1, 3@1, 2@1] committed 2", "sync");
    assertThat(loop.take()).containsExactly(new LoopEvent.Persisted(store, 3));
  }

  /** The groups of a host share an fsync, so all of them write before it. */
  @Test
  void syncsAfterTheRoundOfTheThread() {
    List<Runnable> round = new ArrayList<>();
    LogWriter shared = writer(store, round::add);
    save(1, null, null, 0, entry(1, 1, 1));
    shared.poll();
    assertThat(calls).containsExactly("append [1@1] committed 0");
    assertThat(loop.take()).isEmpty();
    round.remove(0).run();
    assertThat(calls).last().isEqualTo("sync");
    assertThat(loop.take()).containsExactly(new LoopEvent.Persisted(store, 1));
  }

  /** An idle node writes nothing, but looks at the free space of its disk, which may hang, too. */
  @Test
  void reportsDiskThatHangsWithoutWrite() {
    DiskMonitor disk = TestSettings.disk(() -> 0);
    LogStore hanging =
        new NoStore() {
          @Override
          public RecoveredLog recovered() {
            return store.recovered();
          }

          @Override
          public String warning() {
            return hang("inspect");
          }

          @Override
          public void compact(long index) {
            hang("compact");
          }

          /** The event loop sees two ticks meanwhile, which are longer than an election timeout. */
          private String hang(String operation) {
            disk.tick(100, false);
            disk.tick(100, false);
            calls.add(operation + ": " + disk.problem());
            return "";
          }
        };
    LogWriter idle = writer(hanging, Runnable::run, disk);
    tasks.put(new LogWriter.Task.Inspect());
    tasks.put(new LogWriter.Task.Compact(1));
    idle.poll();
    assertThat(calls).hasSize(2).allMatch(call -> call.contains(": the disk is slow"));
  }

  @Test
  void reportsAnUnreadableSnapshot() {
    DiskMonitor disk = TestSettings.disk(() -> 0);
    LogStore unreadable =
        new Recorder() {
          @Override
          public SnapshotStore snapshots() {
            return new NoSnapshots() {
              @Override
              public SnapshotMetadata latest() {
                return SNAPSHOT;
              }

              @Override
              public byte[] read(UUID id, long offset, int maxBytes) throws IOException {
                throw new IOException("Input/output error");
              }
            };
          }
        };
    LogWriter idle = writer(unreadable, Runnable::run, disk);
    tasks.put(new LogWriter.Task.Inspect());
    idle.poll();
    disk.tick(1, false);
    assertThat(disk.problem()).contains("the latest snapshot is unreadable", "Input/output error");
    assertThat(loop.take()).as("the log still works").isEmpty();
  }

  /** The event loop may not know that the save is durable. */
  @Test
  void writesNothingAfterAnUnreportedSync() {
    save(1, null, null, 0, entry(1, 1, 1));
    isMemoryExhausted = true;
    assertThatThrownBy(writer::poll).isInstanceOf(OutOfMemoryError.class);
    isMemoryExhausted = false;
    calls.clear();
    save(2, null, null, 0, entry(1, 2, 1));
    writer.poll();
    assertThat(calls).isEmpty();
  }

  /**
   * Opens a disk with a given state, after a failed write that was to replace entry 7 and all later
   * ones.
   */
  private LoopEvent reopened(HardState hardState, long lastIndex) {
    save(1, term(3), null, 0, entry(1, 8, 1), entry(1, 9, 1));
    writer.poll();
    store.failsAtSync = syncs + 1;
    save(2, null, null, 0, entry(3, 7, 1));
    writer.poll();
    store.hardState = hardState;
    store.lastIndex = lastIndex;
    loop.take();
    calls.clear();
    save(3, null, null, 0, entry(3, 8, 1)); // issued before the failure was known
    tasks.put(new LogWriter.Task.Reopen());
    writer.poll();
    assertThat(calls).isEmpty();
    List<LoopEvent> event = loop.take();
    assertThat(event).hasSize(1);
    return event.get(0);
  }

  @Test
  void cm15_reopensStorageWithAllAcknowledgedWrites() {
    assertThat(reopened(term(3), 6)).isEqualTo(new LoopEvent.StorageOpened(store));
    assertThat(reopened(term(3), 9)).isEqualTo(new LoopEvent.StorageOpened(store));
    assertThat(reopened(new HardState(4, null), 7)).isEqualTo(new LoopEvent.StorageOpened(store));
  }

  /** For example, an older copy of the directory was restored while the node was running. */
  @Test
  void cm15_refusesStorageWithoutAcknowledgedWrites() {
    for (LoopEvent event :
        List.of(
            reopened(term(3), 5),
            reopened(term(2), 9),
            reopened(new HardState(3, null), 9),
            reopened(HardState.INITIAL, 0))) {
      assertThat(event).isInstanceOf(LoopEvent.ReopenFailed.class);
      assertThat(((LoopEvent.ReopenFailed) event).cause())
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("up to 6");
    }
  }

  @Test
  void recoveredLogContainsPositionsCoveredBySnapshot() {
    RecoveredLog log =
        new RecoveredLog(term(3), new LogPosition(2, 50), List.of(), 50, List.of(), 50);
    assertThat(log.last()).isEqualTo(new LogPosition(2, 50));
    assertThat(log.contains(new LogPosition(3, 8))).isTrue();
    assertThat(log.contains(new LogPosition(2, 50))).isTrue();
    assertThat(log.contains(new LogPosition(3, 50))).isFalse();
    assertThat(log.contains(new LogPosition(2, 51))).isFalse();
  }

  /** The snapshot is active, but the write of the log behind it has failed. */
  @Test
  void acceptsLastEntryReplacedBySnapshot() throws StorageException {
    RecoveredLog before =
        new RecoveredLog(term(3), new LogPosition(1, 49), List.of(), 50, List.of(), 0);
    RecoveredLog after = new RecoveredLog(term(3), SNAPSHOT.last(), List.of(), 50, List.of(), 50);
    List<Effects.Save> saves = List.of(new Effects.Save(1, null, SNAPSHOT, List.of(), 50));
    LostWriteDetector lostWriteDetector = new LostWriteDetector(before);
    lostWriteDetector.beforeWrite(saves);
    lostWriteDetector.check(after);
    lostWriteDetector.check(before);
    lostWriteDetector.afterWrite(saves);
    lostWriteDetector.check(after);
    assertThatThrownBy(() -> lostWriteDetector.check(before)).isInstanceOf(StorageException.class);
  }

  /** An unexpected error may have lost a save, so the next ones would leave a gap. */
  @Test
  void writesNothingBehindGap() {
    List<Entry> broken =
        new AbstractList<>() {
          @Override
          public Entry get(int index) {
            throw new OutOfMemoryError("test");
          }

          @Override
          public int size() {
            return 1;
          }
        };
    tasks.put(new LogWriter.Task.Write(new Effects.Save(1, term(2), null, broken, 0)));
    assertThatThrownBy(writer::poll).isInstanceOf(OutOfMemoryError.class);
    save(2, null, null, 0, entry(2, 1, 1));
    writer.poll();
    assertThat(calls).isEmpty();
    assertThat(loop.take()).isEmpty();
  }

  @Test
  void el22_writesTermAndSnapshotInOrderWithEntries() {
    save(1, null, null, 1, entry(1, 2, 1));
    save(2, term(2), null, 1, entry(2, 3, 1));
    save(3, null, null, 2, entry(2, 4, 1));
    save(4, null, SNAPSHOT, 50, entry(2, 51, 1));
    save(5, term(3), SNAPSHOT, 50);
    writer.poll();
    assertThat(calls)
        .containsExactly(
            "append [2@1] committed 1",
            "term 2",
            "append [3@2, 4@2] committed 2",
            "activate 50@2",
            "restart after 50@2",
            "append [51@2] committed 50",
            "term 3",
            "activate 50@2",
            "restart after 50@2",
            "sync");
    assertThat(loop.take()).containsExactly(new LoopEvent.Persisted(store, 5));
  }

  @Test
  void st19_acknowledgesBacklogInPortions() {
    for (int i = 1; i <= 40; i++) {
      save(i, null, null, 0, entry(1, i, 1 << 20));
    }
    pollAll();
    assertThat(bytes)
        .hasSize(5)
        .allSatisfy(b -> assertThat(b).isBetween(fsyncBytes, fsyncBytes + (1 << 20)));
    assertThat(reportedBeforeSync)
        .containsExactly(
            new LoopEvent.Persisted(store, 8),
            new LoopEvent.Persisted(store, 16),
            new LoopEvent.Persisted(store, 24),
            new LoopEvent.Persisted(store, 32));
    assertThat(loop.take()).containsExactly(new LoopEvent.Persisted(store, 40));
  }

  @Test
  void st03_writesNothingAfterFailedPortion() {
    store.failsAtSync = 2;
    for (int i = 1; i <= 4; i++) {
      save(i, null, null, 0, entry(1, i, (int) fsyncBytes));
    }
    tasks.put(new LogWriter.Task.Compact(1));
    pollAll();
    assertThat(calls)
        .containsExactly("append [1@1] committed 0", "sync", "append [2@1] committed 0");
    assertThat(reportedBeforeSync).isEmpty();
    assertThat(loop.take())
        .hasSize(2)
        .startsWith(new LoopEvent.Persisted(store, 1))
        .element(1)
        .isInstanceOf(LoopEvent.StorageFailed.class);
  }

  /** The mark does not depend on the log, and keeps the node out of service after a restart. */
  @Test
  void marksDivergedStateAfterFailure() {
    store.failsAtSync = 1;
    save(1, null, null, 0, entry(1, 1, 1));
    tasks.put(new LogWriter.Task.MarkDiverged("other results"));
    writer.poll();
    assertThat(calls).last().isEqualTo("diverged: other results");
  }

  /** The cost of a save must not depend on the number of others. */
  @Test
  void st19_copiesBacklogOfSmallSavesOnce() throws IOException {
    int count = 20_000;
    for (int i = 1; i <= count; i++) {
      save(i, null, null, 0, entry(1, i, 1));
    }
    LogStore idle =
        new NoStore() {
          @Override
          public RecoveredLog recovered() {
            return store.recovered();
          }

          @Override
          public void append(List<Entry> entries, long commitIndex) {
            assertThat(entries).hasSize(count);
          }

          @Override
          public void sync() {}
        };
    LogWriter plain = writer(idle);
    long before = allocated();
    plain.poll();
    assertThat(allocated() - before).isLessThan(1000L * count);
    assertThat(loop.take()).containsExactly(new LoopEvent.Persisted(idle, count));
  }

  private static long allocated() {
    com.sun.management.ThreadMXBean threads =
        (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    return threads.getCurrentThreadAllocatedBytes();
  }
}

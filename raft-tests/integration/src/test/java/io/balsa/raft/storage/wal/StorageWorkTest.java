package io.balsa.raft.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.Storage;
import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.SimulatedLog;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.disk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The operations on files that each operation of the storage needs. */
class StorageWorkTest {
  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final Path directory = disk.root().resolve("n1");
  private final Map<Operation.Kind, Integer> counts = new EnumMap<>(Operation.Kind.class);

  private interface Work {
    void run() throws IOException;
  }

  /** Returns the number of fsyncs, and leaves the other counts in {@link #counts}. */
  private int syncs(Work work) throws IOException {
    counts.clear();
    disk.intercept(operation -> counts.merge(operation.kind(), 1, Integer::sum));
    work.run();
    disk.heal();
    return count(Operation.Kind.FORCE) + count(Operation.Kind.FORCE_DIRECTORY);
  }

  private int count(Operation.Kind kind) {
    return counts.getOrDefault(kind, 0);
  }

  @Test
  void countsTheSyncsOfEachOperation() throws IOException {
    try (Storage storage = FileStorage.open(directory)) {
      Environment oneSegment = TestStorage.quiet(Environment.system(), 100_000);
      LogStore log = NodeStorage.of(storage).open("group", SimulatedLog.NODE, oneSegment);
      assertThat(syncs(() -> log.saveHardState(new HardState(1, null)))).isZero();
      assertThat(syncs(() -> log.append(SimulatedLog.entries(1, 5), 0))).isZero();
      assertThat(counts).isEmpty();
      assertThat(syncs(log::sync)).isEqualTo(1);
      assertThat(count(Operation.Kind.WRITE)).isEqualTo(1);
      assertThat(syncs(log::sync)).isZero();
      assertThat(syncs(() -> TestStorage.maintain(log))).isZero();
      assertThat(syncs(() -> log.read(1, 5, Long.MAX_VALUE))).isZero();
      SimulatedLog.publish(log, 4); // creates the directory
      assertThat(syncs(() -> SimulatedLog.publish(log, 5))).isEqualTo(2);
      assertThat(syncs(() -> log.compact(5))).isZero();
    }
  }

  /** The operating system reads a page from the disk before it changes only a part of it. */
  @Test
  void firstWriteToAPageFillsIt() throws IOException {
    int page = RecordBuffer.PAGE;
    List<Operation> writes = new ArrayList<>();
    try (Storage storage = FileStorage.open(directory)) {
      Environment environment = TestStorage.quiet(Environment.system(), 100 * page);
      LogStore log = NodeStorage.of(storage).open("group", SimulatedLog.NODE, environment);
      log.saveHardState(new HardState(1, null));
      disk.intercept(writes::add);
      for (int index = 1; index < 200; index += 5) {
        SimulatedLog.append(log, index, index + 4);
      }
      disk.heal();
      assertThat(log.read(1, 200, Long.MAX_VALUE)).isEqualTo(SimulatedLog.entries(1, 200));
    }
    writes.removeIf(operation -> operation.kind() != Operation.Kind.WRITE);
    long filled = page;
    for (Operation write : writes) {
      long end = write.offset() + write.length();
      assertThat(end <= filled || end == filled + page).as("%s", write).isTrue();
      filled = Math.max(filled, end);
    }
    assertThat(filled).isGreaterThan(4L * page);
    assertThat(writes).filteredOn(write -> write.length() < page / 4).hasSizeGreaterThan(30);
  }

  @Test
  void hangingPreparationOfAFileIsAWarning() throws IOException {
    AtomicLong nanos = new AtomicLong();
    Environment clock =
        new ForwardingEnvironment(Environment.system()) {
          @Override
          public long nanoTime() {
            return nanos.get();
          }
        };
    List<String> warnings = new ArrayList<>();
    try (Storage storage = FileStorage.open(directory)) {
      Environment environment = TestStorage.quiet(clock, SimulatedLog.SEGMENT_BYTES);
      LogStore log = NodeStorage.of(storage).open("group", SimulatedLog.NODE, environment);
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 12);
      disk.intercept(operation -> {
        if (operation.kind() == Operation.Kind.FORCE) {
          nanos.addAndGet(Duration.ofMinutes(1).toNanos());
          warnings.add(log.warning());
        }
      });
      TestStorage.maintain(log);
      disk.heal();
      nanos.addAndGet(Duration.ofMinutes(1).toNanos());
      assertThat(log.warning()).isEmpty();
    }
    assertThat(warnings).singleElement().asString().contains("has not ended");
  }

  @Test
  void createsNoFileForASegmentAfterACompaction() throws IOException {
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log = SimulatedLog.open(storage);
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 60);
      SimulatedLog.publish(log, 60);
      TestStorage.maintain(log); // prepares a file
      // The new state of the group, and the directory.
      assertThat(syncs(() -> log.compact(60))).isEqualTo(2);
      assertThat(disk.files())
          .filteredOn(file -> file.endsWith(".seg.tmp"))
          .hasSize(SegmentPreallocator.MAX_REUSABLE);
      // The fsync of the batch, and for a new segment: both segments, the directory and the seal.
      assertThat(syncs(() -> SimulatedLog.append(log, 61, 73))).isEqualTo(1 + 4);
      assertThat(count(Operation.Kind.CREATE)).isZero();
      assertThat(log.read(61, 73, Long.MAX_VALUE)).isEqualTo(SimulatedLog.entries(61, 73));
    }
    assertThat(disk.files()).noneMatch(file -> file.endsWith(".tmp"));
  }

  /** The files of the obsolete segments are too small for it. */
  @Test
  void sn02_keepsALargeEntryAfterACompaction() throws IOException {
    Entry large =
        new Entry(1, 61, EntryType.COMMAND, new byte[3 * (int) SimulatedLog.SEGMENT_BYTES]);
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log = SimulatedLog.open(storage);
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 60);
      SimulatedLog.publish(log, 60);
      log.compact(60);
      log.append(List.of(large), 60);
      log.sync();
    }
    try (Storage storage = FileStorage.open(directory)) {
      assertThat(SimulatedLog.open(storage).read(61, 61, 1)).containsExactly(large);
    }
  }

  @Test
  void keepsNoMoreFilesThanTheLimit() throws IOException {
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log = SimulatedLog.open(storage);
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 13L * (SegmentPreallocator.MAX_REUSABLE + 1) + 1);
      SimulatedLog.publish(log, 13L * (SegmentPreallocator.MAX_REUSABLE + 1));
      log.compact(13L * (SegmentPreallocator.MAX_REUSABLE + 1));
      assertThat(disk.files())
          .filteredOn(file -> file.endsWith(".seg.tmp"))
          .hasSize(SegmentPreallocator.MAX_REUSABLE);
      assertThat(disk.files()).filteredOn(file -> file.endsWith(".seg")).hasSize(1);
    }
  }

  /** The segments of many groups become obsolete together. */
  @Test
  void reusesAsManyFilesAsTheLogStillHas() throws IOException {
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log = SimulatedLog.open(storage);
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 13 * 20);
      SimulatedLog.publish(log, 13 * 10);
      log.compact(13 * 10);
      syncs(() -> SimulatedLog.append(log, 13 * 20 + 1, 13 * 29));
      assertThat(count(Operation.Kind.CREATE)).isZero();
    }
  }

  @Test
  void fillsNoFileInAdvanceDuringAFastTransfer() throws IOException {
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log =
          NodeStorage.of(storage)
              .open("group", SimulatedLog.NODE, TestStorage.quiet(Environment.system(), 8 << 20));
      log.saveHardState(new HardState(1, null));
      Entry large = new Entry(1, 1, EntryType.COMMAND, new byte[6 << 20]);
      log.append(List.of(large), 0);
      log.sync();
      SimulatedLog.append(log, 2, 2);
      TestStorage.maintain(log);
      assertThat(disk.files()).noneMatch(file -> file.endsWith(SegmentPreallocator.SPARE));
      for (int index = 3; index <= 10; index++) {
        SimulatedLog.append(log, index, index);
      }
      TestStorage.maintain(log);
      assertThat(disk.files()).anyMatch(file -> file.endsWith(SegmentPreallocator.SPARE));
    }
  }

  /** Otherwise, a node with a small disk would never continue after the disk was full. */
  @Test
  void opensAgainWithLessSpaceThanNextFileNeeds() throws IOException {
    try (Storage storage = FileStorage.open(directory)) {
      Environment largeFiles = TestStorage.quiet(Environment.system(), 64 << 20);
      LogStore log = NodeStorage.of(storage).open("group", SimulatedLog.NODE, largeFiles);
      log.saveHardState(new HardState(1, null));
      log.close();
      disk.limitSpace(1 << 20);
      assertThatThrownBy(() -> NodeStorage.of(storage).open("group", SimulatedLog.NODE, largeFiles))
          .hasStackTraceContaining("No space left on device (the log needs 8 MiB)");
      disk.limitSpace(10 << 20);
      LogStore again = NodeStorage.of(storage).open("group", SimulatedLog.NODE, largeFiles);
      assertThat(again.recovered().hardState().term()).isEqualTo(1);
    }
  }

  /** A {@link PrintStream} of the state machine hides the first exception. */
  @Test
  void snapshotNamesAFailureThatItsWriterHasIgnored() throws IOException {
    try (Storage storage = FileStorage.open(directory);
        SnapshotStore.Writer image =
            SimulatedLog.open(storage)
                .snapshots()
                .create(new UUID(2, 1), new LogPosition(1, 1), 0, SimulatedLog.MEMBERS)) {
      disk.limitSpace(0);
      new PrintStream(image).write(new byte[1 << 20]);
      disk.heal();
      assertThatThrownBy(image::publish).hasMessageContaining("No space left on device");
    }
  }

  private static void use(LogStore log) throws IOException {
    long next = log.recovered().lastIndex() + 1;
    log.saveHardState(new HardState(log.recovered().hardState().term() + 1, null));
    SimulatedLog.append(log, next, next + 40);
    SimulatedLog.publish(log, next + 30);
    log.compact(next + 30);
    SimulatedLog.append(log, next + 41, next + 80);
    try (InputStream image = log.snapshots().open(log.snapshots().latest())) {
      assertThat(image.readAllBytes()).hasSize(150_000);
    }
    assertThat(log.read(next + 31, next + 80, Long.MAX_VALUE))
        .isEqualTo(SimulatedLog.entries(next + 31, next + 80));
  }

  @Test
  void closesEachFileAfterAFailureOfAnyOperation() throws IOException {
    try (Storage storage = FileStorage.open(directory)) {
      use(SimulatedLog.open(storage));
    }
    int n = 1;
    while (failsAtOperation(n, disk.copy())) {
      n++;
    }
    assertThat(n).isGreaterThan(100);
  }

  /** Opens and uses the storage with one failed operation. Returns false if there were fewer. */
  private static boolean failsAtOperation(int n, SimulatedDisk copy) throws IOException {
    int[] operations = new int[1];
    copy.intercept(operation -> {
      if (++operations[0] == n) {
        throw new IOException("injected failure");
      }
    });
    Storage storage = FileStorage.open(copy.root().resolve("n1"));
    try {
      use(SimulatedLog.open(storage));
    } catch (StorageException e) {
      assertThat(e).hasMessageContaining("/n1");
    } catch (IOException e) {
      assertThat(e).hasMessage("injected failure");
    } finally {
      closeAfterFailure(storage::close);
    }
    assertThat(copy.openFiles()).as("after a failure of operation %d", n).isEmpty();
    return operations[0] >= n;
  }

  private static void closeAfterFailure(Work close) {
    try {
      close.run();
    } catch (IOException e) {
      assertThat(e.getMessage()).isNotBlank();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {97, 997, 65_537})
  void supportsPartialReadsAndWrites(int bytes) throws IOException {
    disk.limitTransfer(bytes);
    for (int i = 0; i < 2; i++) {
      try (Storage storage = FileStorage.open(directory)) {
        use(SimulatedLog.open(storage));
      }
    }
  }

  /** Otherwise a node on a full disk would fail and resume again and again. */
  @Test
  void st04_opensAgainOnlyWithSpaceForTheNextSegment() throws IOException {
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log = SimulatedLog.open(storage);
      log.saveHardState(new HardState(1, null));
      disk.limitSpace(SimulatedLog.SEGMENT_BYTES - 1);
      assertThatIOException().isThrownBy(() -> SimulatedLog.append(log, 1, 40));
      closeAfterFailure(log::close);
      assertThatIOException()
          .isThrownBy(() -> SimulatedLog.open(storage))
          .withMessageContaining("No space left");
      disk.heal();
      SimulatedLog.open(storage);
    }
  }

  /**
   * A file-system check can remove a file after a power failure. Without a trace of the last
   * segment, the node would forget its vote.
   */
  @Test
  void el03_noticesTheLossOfTheLastSegmentAfterAPowerFailure() throws IOException {
    for (int seed = 0; seed < 10; seed++) {
      SimulatedDisk failing = new SimulatedDisk(new SplittableRandom(seed));
      Storage storage = FileStorage.open(failing.root().resolve("n1"));
      LogStore log =
          NodeStorage.of(storage)
              .open(
                  "group",
                  SimulatedLog.NODE,
                  TestStorage.quiet(
                      Environment.system(),
                      SimulatedLog.SEGMENT_BYTES,
                      new TestStorage.ManualRunner())); // has no time for the seal
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 14);
      log.saveHardState(new HardState(2, new NodeId("n2")));
      log.sync();
      failing.cutPower();
      closeAfterFailure(storage::close);
      failing.restorePower();
      Path found = failing.root().resolve("n1");
      Files.delete(found.resolve("wal").resolve(WalFormat.fileName(2)));
      try (Storage next = FileStorage.open(found)) {
        assertThatThrownBy(() -> SimulatedLog.open(next)).isInstanceOf(CorruptDataException.class);
      }
    }
  }

  /** A disk that accepts no bytes, without an error, must not block the node forever. */
  @Test
  void failsIfTheDiskIsFull() throws IOException {
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log = SimulatedLog.open(storage);
      disk.limitSpace(3_000);
      assertThatIOException().isThrownBy(() -> use(log)).withMessageContaining("No space left");
    }
  }
}

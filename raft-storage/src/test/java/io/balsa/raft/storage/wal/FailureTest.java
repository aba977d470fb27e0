package io.balsa.raft.storage.wal;

import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static io.balsa.raft.storage.wal.StorageFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.DirectoryImage;
import io.balsa.raft.storage.FastTempDir;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failures of the disk, interrupts and concurrent threads. */
class FailureTest {
  private static final long LAST_TERM = 60;

  @TempDir(factory = FastTempDir.class)
  Path directory;

  private StorageFixture fixture;

  @BeforeEach
  void createFixture() {
    fixture = new StorageFixture(directory.resolve("n"), 3000);
  }

  @AfterEach
  void closeFixture() throws IOException {
    fixture.close();
  }

  /** Makes an fsync fail: an interrupt closes the channel of the writer. */
  private static Throwable failToSync(LogStore log) {
    Thread.currentThread().interrupt();
    Throwable failure = catchThrowable(log::sync);
    assertThat(Thread.interrupted()).isTrue();
    return failure;
  }

  @Test
  void st03_retriesNothingAfterAFailedSync() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 3, 1), 0);
    log.sync();
    log.append(entries(4, 5, 1), 0);
    Throwable failure = failToSync(log);
    assertThat(failure)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining(fixture.directory.toString())
        .hasCauseInstanceOf(ClosedByInterruptException.class);
    Throwable first = failure.getCause();
    assertThat(catchThrowable(log::sync)).hasCause(first);
    assertThat(catchThrowable(() -> log.append(entries(6, 6, 1), 0))).hasCause(first);
    assertThat(catchThrowable(() -> log.saveHardState(HardState.INITIAL))).hasCause(first);
    assertThat(catchThrowable(() -> log.read(1, 1, 1))).hasCause(first);
    ((WalLogStore) log).log.maintain();
    log.close();
    LogStore again = fixture.open();
    assertThat(fixture.all()).startsWith(entries(1, 3, 1).toArray(Entry[]::new));
    again.append(List.of(entry(again.recovered().lastIndex() + 1, 1, 1)), 0);
    again.sync();
  }

  @Test
  void failsIfTheMarkOfAnIdleLogCannotBeWritten() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 3, 1), 3);
    log.sync();
    int before = DirectoryImage.of(fixture.directory).endOfContent("wal/" + WalFormat.fileName(1));
    ((WalLogStore) log).log.maintain();
    ((WalLogStore) log).log.maintain();
    int after = DirectoryImage.of(fixture.directory).endOfContent("wal/" + WalFormat.fileName(1));
    assertThat(after).isEqualTo(before + WalFormat.MARK_RECORD);
    log.append(entries(4, 4, 1), 0);
    log.sync();
    Thread.currentThread().interrupt();
    ((WalLogStore) log).log.maintain();
    assertThat(Thread.interrupted()).isTrue();
    assertThatThrownBy(log::sync).hasCauseInstanceOf(ClosedByInterruptException.class);
    log.close();
    ((WalLogStore) log).log.maintain();
    fixture.open();
    assertThat(fixture.all()).isEqualTo(entries(1, 4, 1));
  }

  @Test
  void el01_failsIfTermAndVoteCannotBeWritten() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.sync();
    log.saveHardState(new HardState(101, null));
    Thread.currentThread().interrupt();
    assertThatThrownBy(log::sync)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("could not sync the log");
    assertThat(Thread.interrupted()).isTrue();
    assertThatThrownBy(log::sync).isInstanceOf(StorageException.class);
    assertThat(fixture.open().recovered().hardState()).isEqualTo(new HardState(100, null));
  }

  @Test
  void st04_continuesAfterAFailedPreallocation() throws IOException {
    LogStore log = fixture.openInTerm100();
    Path blocked = fixture.directory.resolve("wal/spare.tmp");
    Files.createDirectories(blocked.resolve("in the way"));
    log.append(List.of(entry(1, 1, 1600)), 0);
    log.sync();
    log.append(List.of(entry(2, 1, 500)), 0);
    log.sync();
    log.append(List.of(entry(3, 1, 1000)), 0);
    log.sync();
    Files.delete(blocked.resolve("in the way"));
    fixture.open();
    assertThat(fixture.all())
        .containsExactly(entry(1, 1, 1600), entry(2, 1, 500), entry(3, 1, 1000));
  }

  @Test
  void failsIfASegmentCannotBeCreated() throws IOException {
    LogStore log = fixture.openInTerm100();
    Files.createDirectories(fixture.directory.resolve("wal/empty.tmp/in the way"));
    assertThatThrownBy(() -> log.append(List.of(entry(1, 1, 5000)), 0))
        .isInstanceOf(StorageException.class);
  }

  /** An operator may have emptied the file on a full disk, because a deletion frees no space. */
  @Test
  void reportsATruncatedSegment() throws IOException {
    LogStore log = fixture.openInTerm100();
    Files.write(fixture.segment(1), new byte[0]);
    log.append(entries(1, 5, 1), 0);
    log.sync();
    assertThatThrownBy(log::usage)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("was truncated");
  }

  /** Quiescent groups neither write nor ask for the usage. */
  @Test
  void noticesARemovedSegmentWithoutAnyCall() throws IOException {
    LogStore log = fixture.openInTerm100();
    Files.delete(fixture.segment(1));
    assertThat(log.hasFailed()).isFalse();
    checkFiles(log);
    assertThat(log.hasFailed()).isTrue();
  }

  /** The node goes on, because its memory may have the last copy of the state. */
  @Test
  void warnsOfARemovedOlderSegmentWhileItIsNeeded() throws IOException {
    LogStore log = fixture.openInTerm100();
    for (int i = 1; i <= 30; i++) {
      log.append(List.of(entry(i, 1, 500)), 0);
    }
    log.sync();
    checkFiles(log);
    assertThat(log.warning()).isEmpty();

    Files.delete(fixture.segment(2));
    checkFiles(log);
    assertThat(log.warning()).contains(fixture.segment(2) + " is missing");

    Configuration members = Configuration.of(List.of(Member.parse("n1=host:1")));
    try (SnapshotStore.Writer image =
        log.snapshots().create(new UUID(1, 1), new LogPosition(1, 30), 0, members)) {
      image.publish();
    }
    log.compact(30);
    checkFiles(log);
    assertThat(log.warning()).isEmpty();
    assertThat(fixture.open().recovered().hardState().term()).isEqualTo(100);
  }

  private static void checkFiles(LogStore log) {
    for (int i = 0; i < 100; i++) {
      ((WalLogStore) log).log.maintain();
    }
  }

  /** An operator may have restored an old copy. A restart would find that copy. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs file keys")
  void reportsAReplacedSegment() throws IOException {
    LogStore log = fixture.openInTerm100();
    Path copy = Files.copy(fixture.segment(1), fixture.directory.resolve("copy"));
    Files.move(copy, fixture.segment(1), StandardCopyOption.REPLACE_EXISTING);
    assertThatThrownBy(log::usage)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("was replaced");
  }

  /** An operator may have changed the permissions. Each attempt writes to the log. */
  @Test
  void pausesAfterAFailedRemovalOfSegments() throws IOException {
    LogStore log = fixture.openInTerm100();
    for (int i = 1; i <= 30; i++) {
      log.append(List.of(entry(i, 1, 500)), 0);
    }
    log.sync();
    for (long old = 1; Files.exists(fixture.segment(old + 1)); old++) {
      Files.delete(fixture.segment(old));
      Files.createDirectories(fixture.segment(old).resolve("in the way"));
    }
    Configuration members = Configuration.of(List.of(Member.parse("n1=host:1")));
    try (SnapshotStore.Writer image =
        log.snapshots().create(new UUID(1, 1), new LogPosition(1, 30), 0, members)) {
      image.publish();
    }
    log.compact(30); // also calls the background thread
    int segments = log.usage().segments();
    for (int i = 0; i < 100; i++) {
      log.compact(30);
    }
    assertThat(log.usage().segments()).isEqualTo(segments);
  }

  @Test
  void keepsWorkingAfterAReaderWasInterrupted() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 5, 1), 0);
    assertThat(fixture.all()).hasSize(5);
    Thread.currentThread().interrupt();
    assertThat(catchThrowable(() -> log.read(1, 5, 1000)))
        .isInstanceOf(ClosedByInterruptException.class);
    assertThat(Thread.interrupted()).isTrue();
    log.sync();
    assertThat(fixture.all()).isEqualTo(entries(1, 5, 1));
  }

  @Test
  void reportsCorruptionFoundWhileReading() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 30, 1), 0);
    log.sync();
    log.append(entries(31, 40, 1), 0);
    assertThat(fixture.all()).hasSize(40); // writes the entries
    Path segment = fixture.segment(1);
    byte[] good = Files.readAllBytes(segment);
    int end = DirectoryImage.of(fixture.directory).endOfContent("wal/" + WalFormat.fileName(1));
    int firstBatch = StorageFixture.FIRST_ENTRY + 500;
    for (int offset = StorageFixture.FIRST_ENTRY; offset < firstBatch; offset += 5) {
      byte[] bad = good.clone();
      bad[offset] ^= 0x40;
      Files.write(segment, bad);
      assertThatThrownBy(() -> log.read(1, 40, Long.MAX_VALUE))
          .isInstanceOf(CorruptDataException.class);
    }
    Files.write(segment, good);
    assertThat(fixture.all()).hasSize(40);
    Files.write(segment, Arrays.copyOf(good, end - 5));
    assertThat(catchThrowable(() -> log.read(1, 40, Long.MAX_VALUE)))
        .isInstanceOf(IOException.class);
    Files.write(segment, good);
  }

  /** A node that has forgotten its vote could vote twice in a term. */
  @Test
  void el03_refusesALogWithoutAnyValidRecord() throws IOException {
    fixture.openInTerm100().sync();
    fixture.close();
    Path segment = fixture.segment(1);
    byte[] bytes = Files.readAllBytes(segment);
    Arrays.fill(bytes, WalFormat.SEGMENT_HEADER, StorageFixture.FIRST_ENTRY, (byte) 1);
    Files.write(segment, bytes);
    assertThatThrownBy(fixture::open).isInstanceOf(CorruptDataException.class);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 3000})
  void readsOneStateOfTheLogWhileAWriterReplacesEntries(long segmentBytes) throws Exception {
    fixture = new StorageFixture(directory.resolve("read"), segmentBytes);
    LogStore log = fixture.openInTerm100();
    List<List<Entry>> states = new ArrayList<>(List.of(List.of(), entries(1, 60, 1)));
    AtomicLong writtenTerm = new AtomicLong(1);
    log.append(states.get(1), 0);
    for (long term = 2; term <= LAST_TERM; term++) {
      long from = 1 + (term * 37) % 55;
      List<Entry> state = new ArrayList<>(states.get((int) term - 1).subList(0, (int) from - 1));
      state.addAll(entries(from, 60, term));
      states.add(state);
    }
    ExecutorService readers = Executors.newFixedThreadPool(2);
    List<Future<Long>> results = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      results.add(readers.submit(() -> readUntilLastTerm(log, writtenTerm, states)));
    }
    for (long term = 2; term <= LAST_TERM; term++) {
      long from = 1 + (term * 37) % 55;
      log.append(entries(from, 60, term), 0);
      writtenTerm.set(term);
    }
    for (Future<Long> result : results) {
      assertThat(result.get()).isPositive();
    }
    readers.shutdown();
  }

  private static long readUntilLastTerm(
      LogStore log, AtomicLong writtenTerm, List<List<Entry>> states) throws IOException {
    long reads = 0;
    long before;
    do {
      before = writtenTerm.get();
      List<Entry> read = log.read(1, 60, Long.MAX_VALUE);
      long term = read.get(read.size() - 1).term();
      assertThat(read).isEqualTo(states.get((int) term));
      assertThat(term).isGreaterThanOrEqualTo(before);
      reads++;
    } while (before < LAST_TERM);
    return reads;
  }
}

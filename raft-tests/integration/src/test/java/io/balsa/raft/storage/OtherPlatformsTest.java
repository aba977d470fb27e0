package io.balsa.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Storage;
import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.testkit.disk.DiskFeature;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The storage on operating systems and file systems that lack features of Linux. */
class OtherPlatformsTest {
  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final Path directory = disk.root().resolve("data/n1");

  static Stream<Arguments> platforms() {
    return Stream.of(
        Arguments.of("Windows", List.of(DiskFeature.OPEN_DIRECTORY, DiskFeature.REMOVE_OPEN_FILE)),
        Arguments.of("network mount", List.of(DiskFeature.SYNC_DIRECTORY)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("platforms")
  void supportsAllOperations(String platform, List<DiskFeature> missing) throws IOException {
    disk.disable(missing.toArray(DiskFeature[]::new));
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log = SimulatedLog.open(storage);
      for (int term = 1; term <= 3; term++) {
        log.saveHardState(new HardState(term, SimulatedLog.NODE.nodeId()));
      }
      SimulatedLog.append(log, 1, 100);
      SnapshotMetadata first = SimulatedLog.publish(log, 50);
      try (InputStream reader = log.snapshots().open(first)) {
        assertThat(reader.read()).isZero();
        SimulatedLog.publish(log, 90);
      }
      log.read(1, 1, 1);
      log.compact(90);
      SimulatedLog.append(log, 101, 110);
    }
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log = SimulatedLog.open(storage);
      assertThat(log.recovered().hardState())
          .isEqualTo(new HardState(3, SimulatedLog.NODE.nodeId()));
      assertThat(log.recovered().start().index()).isBetween(70L, 90L);
      assertThat(log.read(91, 110, Long.MAX_VALUE)).hasSize(20);
      assertThat(log.snapshots().latest().index()).isEqualTo(90);
    }
    assertThat(disk.files()).filteredOn(file -> file.endsWith(".snap")).hasSize(1);
    assertThat(disk.openFiles()).isEmpty();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("platforms")
  void noticesTheWeakerPromise(String platform, List<DiskFeature> missing) throws IOException {
    disk.disable(missing.toArray(DiskFeature[]::new));
    assertThat(FileIo.syncDirectory(disk.root())).isFalse();
    disk.disable();
    assertThat(FileIo.syncDirectory(disk.root())).isTrue();
  }

  @Test
  void failureOfTheFirstSyncIsNoMissingFeature() {
    disk.failForce(1);
    assertThatThrownBy(() -> FileIo.syncDirectory(disk.root())).hasMessageContaining("injected");
  }

  @Test
  void lastingFailureAfterASyncIsNoMissingFeature() throws IOException {
    FileIo.syncDirectory(disk.root());
    disk.disable(DiskFeature.SYNC_DIRECTORY);
    assertThatThrownBy(() -> FileIo.syncDirectory(disk.root())).isInstanceOf(IOException.class);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("platforms")
  void refusesASecondStorageInThisProcess(String platform, List<DiskFeature> missing)
      throws IOException {
    disk.disable(missing.toArray(DiskFeature[]::new));
    try (Storage storage = FileStorage.open(directory)) {
      SimulatedLog.open(storage);
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> SimulatedLog.open(FileStorage.open(directory)))
            .isInstanceOf(StorageException.class)
            .hasMessageContaining("open in this process");
      }
    }
    try (Storage storage = FileStorage.open(directory)) {
      SimulatedLog.open(storage);
    }
  }

  /** The storage must not treat a failed fsync of a directory as a missing feature. */
  @Test
  void reportsAFailedSyncOfADirectory() throws IOException {
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log = SimulatedLog.open(storage);
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 5);
      disk.failForce(2);
      assertThatThrownBy(() -> SimulatedLog.publish(log, 5)).hasMessageContaining("injected");
    }
  }

  @Test
  void refusesAFileSystemWithoutLocks() throws IOException {
    disk.disable(DiskFeature.LOCK_FILE);
    assertThatThrownBy(() -> SimulatedLog.open(FileStorage.open(directory)))
        .isInstanceOf(StorageException.class)
        .hasMessageContainingAll("/data/n1", "lock", "No locks available", "local disk");
    assertThat(disk.openFiles()).isEmpty();
    disk.disable();
    try (Storage storage = FileStorage.open(directory)) {
      SimulatedLog.open(storage);
    }
  }

  @Test
  void removesASegmentOnceItsReaderIsClosed() throws IOException {
    disk.disable(DiskFeature.REMOVE_OPEN_FILE);
    try (Storage storage = FileStorage.open(directory)) {
      LogStore log = SimulatedLog.open(storage);
      log.saveHardState(new HardState(1, null));
      SimulatedLog.append(log, 1, 100);
      SimulatedLog.publish(log, 90);
      List<String> segments = disk.files().stream().filter(f -> f.endsWith(".seg")).toList();
      List<FileChannel> readers = new ArrayList<>();
      for (String segment : segments) {
        readers.add(FileIo.openForReading(disk.root().resolve(segment)));
      }
      log.compact(90);
      assertThat(disk.files()).containsAll(segments);
      for (FileChannel reader : readers) {
        reader.close();
      }
      SimulatedLog.append(log, 101, 200);
      SimulatedLog.publish(log, 190);
      log.compact(190);
      assertThat(disk.files()).doesNotContain(segments.get(0));
      assertThat(disk.files()).filteredOn(file -> file.endsWith(".seg")).hasSizeLessThan(4);
    }
  }
}

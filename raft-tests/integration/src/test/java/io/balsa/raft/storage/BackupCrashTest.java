package io.balsa.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.StorageException;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.testkit.disk.CrashStates;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Crashes and full disks while a backup is written or restored. */
class BackupCrashTest {
  private static final Identity OLD =
      new Identity(new UUID(0, 1), new NodeId("n1"), new UUID(1, 1));
  private static final Member NODE = Member.parse("n7=host7:7");

  /** A content without sessions. The byte at 4 says that it has a state. */
  private static final byte[] CONTENT =
      ByteBuffer.allocate(70_000).put(4, (byte) 1).put(69_999, (byte) 5).array();

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private SnapshotMetadata snapshot;
  private byte[] bytes;

  @BeforeEach
  void takeSnapshot() throws IOException {
    SimulatedDisk source = new SimulatedDisk(new SplittableRandom(2));
    Configuration members =
        Configurations.withClusterId(
            Configuration.of(List.of(Member.parse("n1=host1:1"))), OLD.clusterId());
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(source.root().resolve("n1")))) {
      LogStore log = storage.open("group", OLD, environment());
      try (SnapshotStore.Writer out =
          log.snapshots().create(new UUID(0, 9), new LogPosition(1, 20), 1, members)) {
        out.write(CONTENT);
        snapshot = out.publish();
      }
      bytes = log.snapshots().read(snapshot.id(), 0, Integer.MAX_VALUE);
    }
  }

  private static Environment environment() {
    return TestStorage.quiet(Environment.system(), 2_000);
  }

  /** Operators use relative paths. */
  private static Path file(SimulatedDisk disk) {
    return disk.root().getFileSystem().getPath("backup");
  }

  private static Path data(SimulatedDisk disk) {
    return disk.root().getFileSystem().getPath("data");
  }

  private Backup write(SimulatedDisk on) throws IOException {
    return Backup.write(file(on), snapshot, new ByteArrayInputStream(bytes));
  }

  private static Configuration restore(SimulatedDisk disk) throws IOException {
    return Backup.read(file(disk)).restore(data(disk), NODE, environment());
  }

  private static void assertRestored(SimulatedDisk disk, Configuration members) throws IOException {
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(data(disk)))) {
      Identity identity = new Identity(null, NODE.id(), new UUID(2, 2));
      LogStore log = storage.open("group", identity, environment());
      SnapshotMetadata found = log.snapshots().latest();
      assertThat(found.configuration()).isEqualTo(members);
      try (InputStream state = log.snapshots().open(found)) {
        assertThat(state.readAllBytes()).isEqualTo(CONTENT);
      }
    }
  }

  @Test
  void backupIsCompleteOrHasAnotherName() throws IOException {
    CrashStates<Boolean> states = CrashStates.of(disk, false);
    write(disk);
    states.expect(true);
    int count =
        states.forEach(state -> {
          if (!Files.exists(file(state.disk()))) {
            assertThat(state.expected()).as("the backup was complete").isFalse();
            write(state.disk());
          }
          assertThat(Backup.read(file(state.disk())).snapshot()).isEqualTo(snapshot);
        });
    assertThat(count).isGreaterThan(10);
  }

  @Test
  void interruptedRestoreCanBeRepeated() throws IOException {
    write(disk);
    CrashStates<Configuration> states = CrashStates.of(disk, Configuration.NONE);
    states.expect(restore(disk));
    int count =
        states.forEach(state -> {
          Configuration members = restore(state.disk());
          if (state.expected() != Configuration.NONE) {
            assertThat(members).isEqualTo(state.expected());
          }
          assertRestored(state.disk(), members);
        });
    assertThat(count).isGreaterThan(20);
  }

  @Test
  void fullDiskLeavesNoBackup() throws IOException {
    for (long space = 0; space < bytes.length; space += 5_000) {
      disk.limitSpace(space);
      assertThatThrownBy(() -> write(disk))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("No space left");
      assertThat(disk.files()).isEmpty();
    }
    disk.heal();
    write(disk);
  }

  @Test
  void restoreContinuesWhenTheDiskHasSpaceAgain() throws IOException {
    write(disk);
    int failures = 0;
    for (long space = 0; space < bytes.length; space += 5_000) {
      disk.limitSpace(space);
      assertThatThrownBy(() -> restore(disk)).hasMessageContaining("No space left");
      failures++;
    }
    assertThat(failures).isGreaterThan(10);
    disk.heal();
    assertRestored(disk, restore(disk));
  }
}

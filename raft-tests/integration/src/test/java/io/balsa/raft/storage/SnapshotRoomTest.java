package io.balsa.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.file.DiskSpace;
import io.balsa.raft.storage.snapshot.FileSnapshots;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A snapshot that does not fit on the disk fails before the log does. */
class SnapshotRoomTest {
  private static final int MIB = 1 << 20;
  private static final UUID ID = new UUID(1, 1);
  private static final LogPosition LAST = new LogPosition(1, 1);
  private static final Configuration MEMBERS =
      Configuration.of(List.of(new Member(new NodeId("n1"), "n1:1")));

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final DiskSpace space = new DiskSpace(disk.root(), 0);
  private FileSnapshots snapshots;

  @BeforeEach
  void open() throws IOException {
    snapshots = new FileSnapshots(disk.root().resolve("snapshots"), "g", () -> Instant.EPOCH);
    disk.limitSpace(14 * MIB);
  }

  @Test
  void snapshotLeavesRoomForTheLogAndSucceedsWithASmallerState() throws IOException {
    try (SnapshotStore.Writer writer = snapshots.create(ID, LAST, 1, MEMBERS)) {
      assertThatIOException().isThrownBy(() -> writer.write(new byte[15 * MIB]));
      assertThat(space.free()).isGreaterThan(3 * MIB);
    }
    assertStores(5 * MIB);
  }

  @Test
  void downloadLeavesRoomForTheLog() throws IOException {
    try (SnapshotStore.Receiver receiver =
        snapshots.receive(new SnapshotMetadata(ID, LAST, 1, MEMBERS, 15 * MIB))) {
      assertThatIOException()
          .isThrownBy(() -> {
            for (int i = 0; i < 15; i++) {
              receiver.write(new byte[MIB]);
            }
          });
      assertThat(space.free()).isGreaterThan(3 * MIB);
    }
  }

  @Test
  void smallSnapshotFitsOnANearlyFullDisk() throws IOException {
    disk.limitSpace(2 * MIB);
    assertStores(MIB);
  }

  @Test
  void refusesNothingOnAFileSystemThatReportsNoSizes() throws IOException {
    disk.limitSpace(0);
    assertThat(space.free()).isZero();
    space.checkRoomBesideLog(0, 100 * MIB);
    new DiskSpace(disk.root().resolve("unknown"), 0).checkRoomBesideLog(0, 100 * MIB);
  }

  private void assertStores(int bytes) throws IOException {
    try (SnapshotStore.Writer writer = snapshots.create(ID, LAST, 1, MEMBERS)) {
      writer.write(new byte[bytes]);
      assertThat(writer.publish()).isEqualTo(snapshots.latest());
    }
  }
}

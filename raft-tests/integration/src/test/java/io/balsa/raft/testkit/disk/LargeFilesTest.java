package io.balsa.raft.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.Backup;
import io.balsa.raft.storage.TestStorage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An fsync of the log can wait for all unsynced bytes, so large files are synced in steps. */
class LargeFilesTest {
  private static final int MIB = 1 << 20;

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final Map<String, Integer> unsynced = new HashMap<>();
  private int mostUnsynced;
  private SnapshotMetadata snapshot;
  private byte[] bytes;

  @BeforeEach
  void takeSnapshot() throws IOException {
    disk.intercept(this::count);
    try (NodeStorage storage = storage("n1")) {
      SnapshotStore store = snapshots(storage);
      try (SnapshotStore.Writer out =
          store.create(new UUID(0, 9), new LogPosition(1, 20), 1, SentSnapshot.MEMBERS)) {
        out.write(ByteBuffer.allocate(7 * MIB).put(4, (byte) 1).array()); // 1: has a state
        snapshot = out.publish();
      }
      bytes = store.read(snapshot.id(), 0, Integer.MAX_VALUE);
    }
  }

  private void count(Operation operation) {
    if (operation.kind() == Operation.Kind.WRITE) {
      mostUnsynced =
          Math.max(
              mostUnsynced, unsynced.merge(operation.path(), operation.length(), Integer::sum));
    } else if (operation.kind() == Operation.Kind.FORCE) {
      unsynced.remove(operation.path());
    }
  }

  private NodeStorage storage(String name) throws IOException {
    return TestStorage.open(disk.root().resolve(name), 2000);
  }

  private static SnapshotStore snapshots(NodeStorage storage) throws IOException {
    Identity identity = new Identity(new UUID(1, 1), new NodeId("n1"), new UUID(3, 3));
    return storage.open("group", identity, Environment.system()).snapshots();
  }

  private void receiveRest(SnapshotStore.Receiver receiver) throws IOException {
    for (int at = (int) receiver.received(); at < bytes.length; at += MIB) {
      receiver.write(Arrays.copyOfRange(bytes, at, Math.min(at + MIB, bytes.length)));
    }
  }

  @AfterEach
  void fewBytesWereUnsynced() {
    assertThat(mostUnsynced).isBetween(MIB, 5 * MIB);
  }

  @Test
  void backupIsSyncedInSteps() throws IOException {
    Backup.write(disk.root().resolve("backup"), snapshot, new ByteArrayInputStream(bytes));
  }

  @Test
  void receivedSnapshotIsDurableAlthoughAStepHasFailed() throws IOException {
    SimulatedDisk afterCrash;
    try (NodeStorage storage = storage("n2")) {
      SnapshotStore store = snapshots(storage);
      try (SnapshotStore.Receiver receiver = store.receive(snapshot)) {
        disk.failForce(1);
        assertThatIOException().isThrownBy(() -> receiveRest(receiver));
        receiveRest(receiver);
        receiver.verify();
      }
      store.activate(snapshot);
      afterCrash = disk.copy();
    }
    afterCrash.cutPower();
    afterCrash.restorePower();
    try (NodeStorage storage = TestStorage.open(afterCrash.root().resolve("n2"), 2000)) {
      assertThat(Arrays.mismatch(snapshots(storage).read(snapshot.id(), 0, bytes.length), bytes))
          .isEqualTo(-1);
    }
  }
}

package io.balsa.raft.testkit.disk;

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
import io.balsa.raft.storage.TestStorage;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * A snapshot of another node, as it is sent.
 *
 * @param snapshot its metadata
 * @param bytes the sent bytes
 */
record SentSnapshot(SnapshotMetadata snapshot, byte[] bytes) {
  static final Configuration MEMBERS = Configuration.of(List.of(Member.parse("n1=host:1")));

  /** An id that contains the content's seed and size. */
  static UUID id(long seed, int bytes) {
    return new UUID(seed, bytes);
  }

  /** The content of the snapshot with this id. */
  static byte[] image(UUID id) {
    byte[] image = new byte[(int) id.getLeastSignificantBits()];
    new SplittableRandom(id.getMostSignificantBits()).nextBytes(image);
    return image;
  }

  /** Writes a snapshot without publishing it. */
  static SnapshotStore.Writer write(SnapshotStore store, UUID id, LogPosition last)
      throws IOException {
    SnapshotStore.Writer out = store.create(id, last, 0, MEMBERS);
    out.write(image(id));
    return out;
  }

  static SentSnapshot of(UUID id, LogPosition last) throws IOException {
    return of("group", id, last);
  }

  static SentSnapshot of(String group, UUID id, LogPosition last) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    Identity sender = new Identity(new UUID(1, 1), new NodeId("n2"), new UUID(3, 3));
    try (NodeStorage storage = TestStorage.open(disk.root().resolve("n2"), 400);
        LogStore log = storage.open(group, sender, Environment.system())) {
      SnapshotMetadata snapshot = write(log.snapshots(), id, last).publish();
      return new SentSnapshot(snapshot, log.snapshots().read(id, 0, Integer.MAX_VALUE));
    }
  }
}

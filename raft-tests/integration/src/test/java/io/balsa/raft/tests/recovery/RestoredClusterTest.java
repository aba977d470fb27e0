package io.balsa.raft.tests.recovery;

import static io.balsa.raft.tests.support.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.Backup;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A backup of a running cluster becomes a new cluster. */
class RestoredClusterTest {
  private final Path dir = TestStorage.newDisk();

  /** The storage of a running node, whose snapshots the test reads. */
  private static final class OpenStorage implements NodeStorage {
    private final NodeStorage storage;
    private volatile LogStore log;

    OpenStorage(Path directory) throws IOException {
      storage = TestStorage.open(directory, 1 << 20);
    }

    @Override
    public LogStore open(String group, Identity identity, Environment environment)
        throws IOException {
      log = storage.open(group, identity, environment);
      return log;
    }

    @Override
    public void close() throws IOException {
      storage.close();
    }
  }

  /** Counts, and remembers the positions of its commands and the ended sessions. */
  private static final class Witness extends TestCluster.Counter {
    private final List<Long> ended = new CopyOnWriteArrayList<>();
    private volatile long lastIndex;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      lastIndex = context.index();
      return super.apply(context, command);
    }

    @Override
    public void sessionsEnded(CommandContext context, List<Long> sessions) {
      ended.addAll(sessions);
    }
  }

  private static Backup backUp(RaftNode<?> node, OpenStorage storage, Path file) throws Exception {
    Await.result(node.snapshot());
    SnapshotStore snapshots = storage.log.snapshots();
    SnapshotMetadata latest = snapshots.latest();
    byte[] bytes = snapshots.read(latest.id(), 0, Integer.MAX_VALUE);
    return Backup.write(file, latest, new ByteArrayInputStream(bytes));
  }

  @Test
  void newClusterContinuesFromBackupOfRunningCluster() throws Exception {
    Backup backup;
    long oldIndex;
    long oldTerm;
    try (TestCluster old = new TestCluster(dir.resolve("old"), 3)) {
      OpenStorage storage = new OpenStorage(dir.resolve("old/n1"));
      Witness witness = new Witness();
      old.start("n1", witness, storage);
      old.start("n2");
      old.start("n3");
      old.add("n1", 100);
      Await.until("n1 has it", () -> witness.seen() == 100);
      backup = backUp(old.node("n1"), storage, dir.resolve("backup"));
      old.add("n1", 1);
      Await.until("n1 has it", () -> witness.seen() == 101);
      oldIndex = witness.lastIndex;
      oldTerm = old.node("n1").status().term();
    }
    backup.restore(dir.resolve("new/n1"), Member.parse("n1=memory:1"));
    try (TestCluster restored = new TestCluster(dir.resolve("new"), 3)) {
      Witness witness = new Witness();
      restored.start("n1", witness);
      assertThat(restored.add("n1", 1)).as("without later commands").isEqualTo(101);
      assertThat(witness.lastIndex).isGreaterThan(oldIndex + 1_000_000);
      assertThat(restored.node("n1").status().term()).isGreaterThan(oldTerm + 1_000);
      for (String id : List.of("n2", "n3")) {
        restored.start(id);
        Await.result(
            restored
                .node("n1")
                .changeConfiguration(c -> c.withVoter(id + "=memory:" + id.substring(1))));
      }
      restored.stop("n1");
      assertThat(restored.add("n3", 1)).isEqualTo(102);
      restored.start("n1");
      assertThat(restored.add("n1", 1)).isEqualTo(103);
    }
  }

  /** The restored snapshot has the former cluster's id, and expects any empty node named n2. */
  @Test
  void emptyNodeJoinsAfterRecoveryOfRestoredCluster() throws Exception {
    Backup backup;
    try (TestCluster old = new TestCluster(dir.resolve("old"), 1)) {
      OpenStorage storage = new OpenStorage(dir.resolve("old/n1"));
      old.start("n1", new Witness(), storage);
      old.add("n1", 7);
      backup = backUp(old.node("n1"), storage, dir.resolve("backup"));
    }
    Path survivor = dir.resolve("new/n1");
    Member n2 = Member.parse("n2=memory:2");
    Backup.restoreAll(
        List.of(backup), survivor, Member.parse("n1=memory:1"), List.of(n2), (from, members) -> {});
    UUID cluster = UUID.randomUUID();
    StoppedDirectory.recoverAndKeepLog(survivor, "memory:1", cluster);

    try (TestCluster recovered = new TestCluster(dir.resolve("new"), 2)) {
      Await.result(recovered.start("n1").ready());
      recovered.start("n2");
      Await.result(recovered.node("n1").changeConfiguration(c -> c.withVoter(n2)));
      assertThat(recovered.read("n2")).isEqualTo(7);
      assertThat(recovered.node("n2").status().configuration().clusterId()).isEqualTo(cluster);
    }
  }

  /** No client can continue the sessions, so their locks must be released. */
  @Test
  void sessionsOfOldClusterExpire() throws Exception {
    Backup backup;
    try (TestCluster old = new TestCluster(dir.resolve("old"), 1)) {
      OpenStorage storage = new OpenStorage(dir.resolve("old/n1"));
      old.start("n1", new Witness(), storage);
      Session session = Await.result(old.node("n1").openSession(Duration.ofSeconds(1)));
      Await.result(session.propose(bytes(7)));
      backup = backUp(old.node("n1"), storage, dir.resolve("backup"));
    }
    backup.restore(dir.resolve("new/n1"), Member.parse("n1=memory:1"));
    try (TestCluster restored = new TestCluster(dir.resolve("new"), 1)) {
      Witness witness = new Witness();
      restored.start("n1", witness);
      assertThat(restored.read("n1")).isEqualTo(7);
      Await.until("the session has ended", () -> witness.ended.size() == 1);
    }
  }
}

package io.balsa.raft.examples.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

class RocksStoreTest {
  @TempDir Path directory;
  private final MemoryNetwork network = new MemoryNetwork();

  private static byte[] put(String key, String value) {
    return RocksStore.put(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  static Map<String, String> content(RocksDB db) throws RocksDBException {
    Map<String, String> all = new TreeMap<>();
    try (RocksIterator entries = db.newIterator()) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        all.put(new String(entries.key(), ISO_8859_1), new String(entries.value(), ISO_8859_1));
      }
      entries.status();
    }
    return all;
  }

  private RocksStore open(String name) throws IOException {
    return new RocksStore(directory.resolve(name));
  }

  /** Returns a store that has applied one command at index 1. */
  private RocksStore oldStore() throws IOException {
    RocksStore store = open("db");
    store.apply(CommandContext.of(1), put("old", "1"));
    return store;
  }

  /** Returns the snapshot of a store with the key "new" and the index 7. */
  private byte[] newImage() throws IOException {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    try (RocksStore source = open("source")) {
      source.apply(CommandContext.of(7), put("new", "2"));
      try (SnapshotWriter writer = source.snapshot()) {
        source.apply(CommandContext.of(8), put("later", "3"));
        writer.writeTo(image);
      }
    }
    assertThat(directory.resolve("source.scratch")).isEmptyDirectory();
    return image.toByteArray();
  }

  @Test
  void joinersGetTheExistingData() throws Exception {
    new DatabaseCluster(directory, address -> network.transport()).run(2);
  }

  @Test
  void digestDependsOnlyOnTheContent() throws Exception {
    Files.createDirectory(directory.resolve("existing"));
    try (RocksDB existing = RocksDB.open(directory.resolve("existing").toString())) {
      existing.put("a".getBytes(UTF_8), "2".getBytes(UTF_8));
    }
    try (RocksStore existing = open("existing");
        RocksStore store = oldStore()) {
      assertThat(store.digest()).isNotEqualTo(existing.digest());
      store.apply(CommandContext.of(2), put("a", "1"));
      store.apply(CommandContext.of(3), put("a", "2"));
      store.apply(CommandContext.of(4), RocksStore.delete("old".getBytes(UTF_8)));
      assertThat(store.digest()).isEqualTo(existing.digest());
    }
  }

  @Test
  void restartKeepsTheIndexOfARejectedCommandAndRemovesCheckpoints() throws Exception {
    long digest;
    try (RocksStore store = oldStore()) {
      assertThatThrownBy(() -> store.apply(CommandContext.of(2), new byte[1]))
          .isInstanceOf(CommandRejectedException.class);
      store.batchApplied(2);
      store.snapshot(); // not closed, as in a crash
      digest = store.digest();
    }
    try (RocksStore store = open("db")) {
      assertThat(store.appliedIndex()).isEqualTo(2);
      assertThat(store.digest()).isEqualTo(digest);
      assertThat(directory.resolve("db.scratch")).isEmptyDirectory();
    }
  }

  @Test
  void incompleteRestoreLeavesTheOldState() throws Exception {
    byte[] image = newImage();
    try (RocksStore store = oldStore()) {
      assertThatIOException()
          .isThrownBy(() -> store.restore(new ByteArrayInputStream(image, 0, image.length - 1)));
    }
    try (RocksStore store = open("db")) {
      assertThat(store.appliedIndex()).isOne();
      assertThat(store.read(RocksStoreTest::content)).containsOnlyKeys("old");
    }
  }

  @Test
  void startCompletesARestoreThatACrashHasInterrupted() throws Exception {
    oldStore().close();
    Directories.unpack(new ByteArrayInputStream(newImage()), directory.resolve("db.restored"));
    Files.delete(directory.resolve("db/CURRENT"));
    try (RocksStore store = open("db")) {
      assertThat(store.appliedIndex()).isEqualTo(7);
      assertThat(store.read(RocksStoreTest::content)).containsOnlyKeys("new");
    }
  }

  @Test
  void restoreWaitsForARunningQuery() throws Exception {
    byte[] image = newImage();
    RocksStore store = oldStore();
    try (store) {
      FutureTask<Void> restore =
          new FutureTask<>(() -> {
            store.restore(new ByteArrayInputStream(image));
            return null;
          });
      Thread applier = new Thread(restore);
      Map<String, String> seen =
          store.read(db -> {
            applier.start();
            Await.until(
                "the restore waits or has ended",
                () -> applier.getState() == Thread.State.WAITING || restore.isDone());
            assertThat(restore).isNotDone();
            return content(db);
          });
      restore.get();
      assertThat(seen).containsOnlyKeys("old");
      assertThat(store.read(RocksStoreTest::content)).containsOnlyKeys("new");
    }
    assertThatIllegalStateException().isThrownBy(() -> store.read(RocksStoreTest::content));
  }

  @Test
  void callsThatOutlastTheShutdownFail() throws Exception {
    byte[] image = newImage();
    RocksStore store = oldStore();
    store.close();
    assertThatIllegalStateException()
        .isThrownBy(() -> store.restore(new ByteArrayInputStream(image)));
    assertThatIllegalStateException()
        .isThrownBy(() -> store.apply(CommandContext.of(2), put("a", "1")));
    assertThatIllegalStateException().isThrownBy(() -> store.batchApplied(2));
    assertThatIllegalStateException().isThrownBy(store::appliedIndex);
    assertThatIllegalStateException().isThrownBy(store::snapshot);
  }

  @Test
  void writesContinueDuringAScan() throws Exception {
    try (Replica replica =
        Replica.start(
            "n1",
            directory,
            builder ->
                builder
                    .members("n1=n1:1")
                    .transport(network.transport())
                    .requestTimeout(Duration.ofMinutes(1)))) {
      replica.node().proposeAtMostOnce(put("a", "1")).join();
      byte[] seen =
          replica.read(db -> {
            try (RocksIterator scan = db.newIterator()) {
              replica
                  .node()
                  .proposeAtMostOnce(put("a", "2"))
                  .join(); // a single node never restores
              scan.seekToFirst();
              return scan.value();
            }
          });
      assertThat(seen).asString(UTF_8).isEqualTo("1");
      assertThat(replica.read(RocksStoreTest::content)).isEqualTo(Map.of("a", "2"));
    }
  }

  @Test
  void guideShowsTheCodeOfTheExample() throws IOException {
    Path sources = Path.of("src/main/java/io/balsa/raft/examples/database");
    String code =
        Files.readString(sources.resolve("RocksStore.java"))
            + Files.readString(sources.resolve("Replica.java"))
            + Files.readString(
                Path.of(
                    "src/test/java/io/balsa/raft/examples/database/RocksStoreContractTest.java"));
    String[] parts = Files.readString(Path.of("../../docs/guides/database.md")).split("```java");
    assertThat(parts).hasSizeGreaterThan(1);
    for (int i = 1; i < parts.length; i++) {
      assertThat(code).containsIgnoringWhitespaces(parts[i].split("```")[0]);
    }
  }
}

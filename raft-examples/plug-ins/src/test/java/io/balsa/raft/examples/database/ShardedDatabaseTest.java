package io.balsa.raft.examples.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.Backup;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the start of docs/guides/multi-raft.md, with a database for each group. */
@Tag("slow")
class ShardedDatabaseTest {
  private static final Logger LOG = LoggerFactory.getLogger(ShardedDatabaseTest.class);

  private record Placement(String name, String creator, List<String> members) {
    List<Member> voters() {
      return members.stream().map(Member::parse).toList();
    }

    List<String> hosts() {
      return voters().stream().map(member -> member.id().value()).toList();
    }
  }

  @TempDir Path directory;
  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<String, RaftHost<RocksStore>> hosts = new TreeMap<>();
  private final Map<Path, RocksStore> stores = new ConcurrentHashMap<>();
  private final List<Placement> recorded = new ArrayList<>();
  private final List<String> keys = new ArrayList<>();

  @AfterEach
  void stopAll() {
    hosts.values().forEach(RaftHost::close);
    hosts.clear();
  }

  @Test
  void keepsItsDataThroughRepairsGrowthAndARestore() throws Exception {
    FreePorts.find(6)
        .forEach(port -> addresses.put("h" + (addresses.size() + 1), "127.0.0.1:" + port));
    recorded.add(placement("a", "h1", "h2", "h3"));
    recorded.add(placement("b", "h1", "h2", "h3"));
    recorded.add(placement("c", "h2", "h3", "h1"));
    startAll("h1", "h2", "h3");
    writeAndCheck("created");

    replaceDisk("h1");
    writeAndCheck("lost disk");

    writeAndCheck("last record"); // a corrupt end of the log would count as a torn write
    hosts.remove("h1").close();
    corrupt("h1", "lost disk in a");
    start("h1");
    assertThat(hosts.get("h1").failedGroups()).containsOnlyKeys("a");
    assertThat(hosts.get("h1").groups()).containsOnlyKeys("b", "c");
    try (RaftAdmin admin = RaftAdmin.connectInsecure(addresses.get("h1"), "a")) {
      admin.withTimeout(Await.LONG).discardReplica().join();
    }
    writeAndCheck("rebuilt");

    startAll("h4", "h5", "h6");
    move(placement("a", "h4", "h5", "h6"));
    move(placement("c", "h5", "h2", "h3"));
    writeAndCheck("grown");

    for (String id : List.of("h1", "h2", "h3")) {
      replaceDisk(id);
      writeAndCheck("new disk of " + id);
    }

    backUpAndRestore();
    writeAndCheck("restored");
  }

  /** The first host is the creator. */
  private Placement placement(String name, String... ids) {
    return new Placement(
        name, ids[0], Stream.of(ids).map(id -> id + "=" + addresses.get(id)).toList());
  }

  // ---- the service

  private void start(String id) throws IOException {
    RaftHost<RocksStore> host =
        RaftHost.builder(id, name -> open(database(id, name)))
            .onDelete(name -> delete(database(id, name)))
            .storage(FileHostStorage.open(log(id)))
            .transport(NettyTransport.insecure(addresses.get(id)))
            .start();
    hosts.put(id, host);
    // docs/guides/multi-raft.md begins
    for (Placement group : recorded) {
      if (group.creator().equals(id)) {
        try {
          host.createGroup(group.name(), group.members());
        } catch (IllegalStateException e) {
          // The host is empty, or the replica has moved or failed. Repairs need it to run.
          LOG.warn("starting without group {}", group.name(), e);
        }
      }
    }
    // docs/guides/multi-raft.md ends
  }

  private Path log(String id) {
    return directory.resolve(id).resolve("log");
  }

  private Path database(String id, String group) {
    return directory.resolve(id).resolve("groups").resolve(group);
  }

  private RocksStore open(Path database) {
    try {
      stores.put(database, new RocksStore(database.resolve("db")));
      return stores.get(database);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path path) {
    try {
      Directories.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // ---- faults and operations

  private void startAll(String... ids) throws IOException {
    for (String id : ids) {
      start(id);
    }
  }

  private void replaceDisk(String id) throws IOException {
    hosts.remove(id).close();
    delete(directory.resolve(id));
    start(id);
  }

  private void corrupt(String id, String text) throws IOException {
    try (DirectoryStream<Path> segments =
        Files.newDirectoryStream(log(id).resolve("wal"), "*.seg")) {
      for (Path segment : segments) {
        String bytes = Files.readString(segment, ISO_8859_1);
        Files.writeString(segment, bytes.replace(text, "?" + text.substring(1)), ISO_8859_1);
      }
    }
  }

  /** Moves a group, and restarts its creator while the record is still the old one. */
  private void move(Placement target) throws IOException {
    Placement old =
        recorded.stream()
            .filter(group -> group.name().equals(target.name()))
            .findAny()
            .orElseThrow();
    node(old.creator(), old).changeConfiguration(now -> Configuration.of(target.voters())).join();
    awaitSettled(target);
    hosts.remove(old.creator()).close();
    start(old.creator());
    recorded.set(recorded.indexOf(old), target);
  }

  /** Restores each group on its last member, so that an empty creator starts before it. */
  private void backUpAndRestore() throws IOException {
    Map<String, Backup> backups = new TreeMap<>();
    for (Placement group : recorded) {
      backups.put(group.name(), backUp(group));
    }
    stopAll();
    addresses.keySet().forEach(id -> delete(directory.resolve(id)));
    for (Placement group : recorded) {
      Member last = group.voters().get(2);
      Backup.restoreAll(
          List.of(backups.get(group.name())),
          log(last.id().value()),
          last,
          group.voters().subList(0, 2),
          (backup, members) -> {});
    }
    startAll("h1", "h2", "h4", "h5", "h3", "h6");
  }

  private Backup backUp(Placement group) throws IOException {
    try (RaftAdmin connected =
        RaftAdmin.connectInsecure(addresses.get(group.creator()), group.name())) {
      RaftAdmin admin = connected.withTimeout(Await.LONG);
      SnapshotMetadata snapshot = admin.snapshotForBackup().join();
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      while (bytes.size() < snapshot.bytes()) {
        bytes.write(admin.readSnapshot(snapshot, bytes.size()).join());
      }
      return Backup.write(
          directory.resolve(group.name() + ".backup"),
          snapshot,
          new ByteArrayInputStream(bytes.toByteArray()));
    }
  }

  // ---- checks

  private RaftNode<RocksStore> node(String id, Placement group) {
    return hosts.get(id).group(group.name()).withTimeout(Await.LONG);
  }

  private void awaitSettled(Placement group) {
    Await.until(
        "only the members have " + group,
        () -> hosts.keySet().stream().allMatch(id -> isSettled(id, group)));
  }

  private boolean isSettled(String id, Placement group) {
    RaftNode<?> node = hosts.get(id).group(group.name());
    if (node == null) {
      return !group.hosts().contains(id) && Files.notExists(database(id, group.name()));
    }
    NodeStatus status = node.status();
    return group.hosts().contains(id)
        && status.ready().ok()
        && status.health().state() == NodeStatus.State.OK
        && status.configuration().isSimple()
        && status.configuration().voters().size() == group.members().size()
        && status.configurationIndex() <= status.commitIndex();
  }

  /** Adds a key to each group, and checks that each replica has all keys. */
  private void writeAndCheck(String newKey) throws RocksDBException {
    keys.add(newKey);
    for (Placement group : recorded) {
      awaitSettled(group);
      node(group.creator(), group).propose(RocksStore.put(key(newKey, group), new byte[1])).join();
      for (String id : group.hosts()) {
        node(id, group).readBarrier().join();
        for (String key : keys) {
          byte[] value = stores.get(database(id, group.name())).read(db -> db.get(key(key, group)));
          assertThat(value).as("%s in %s on %s", key, group.name(), id).isNotNull();
        }
      }
      awaitSettled(group); // before the barrier, a replica may have reported an old configuration
    }
  }

  private static byte[] key(String key, Placement group) {
    return (key + " in " + group.name()).getBytes(ISO_8859_1);
  }
}

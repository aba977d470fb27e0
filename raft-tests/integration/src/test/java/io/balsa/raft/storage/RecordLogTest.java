package io.balsa.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.LogStorage;
import io.balsa.raft.spi.LogStorage.Key;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The duties that the library takes from the author of a {@link LogStorage}. */
class RecordLogTest {
  private static final NodeId NODE = new NodeId("n1");

  private final Path directory = TestStorage.newDisk().resolve("data");
  private final Records records = new Records();

  private static final class Records implements LogStorage {
    final Map<Key, byte[]> all = new HashMap<>();
    boolean isOpen;
    boolean fails;
    boolean isDisconnected;
    int writes;

    @Override
    public void open() {
      assertThat(isOpen).isFalse();
      isOpen = true;
      isDisconnected = false;
    }

    @Override
    public void write(Map<Key, byte[]> batch) throws Exception {
      assertThat(isOpen).isTrue();
      writes++;
      if (fails) {
        throw new Exception("the database is down");
      }
      all.putAll(batch);
    }

    @Override
    public byte[] read(Key key) throws Exception {
      assertThat(isOpen).isTrue();
      if (isDisconnected) {
        throw new Exception("the connection is lost");
      }
      return all.get(key);
    }

    @Override
    public void compact(int log, long firstKept) {
      all.keySet().removeIf(key -> key.log() == log && key.index() < firstKept);
    }

    @Override
    public void close() {
      assertThat(isOpen).isTrue();
      isOpen = false;
    }
  }

  private static LogStore open(NodeStorage storage, String group) throws IOException {
    Identity identity = new Identity(new UUID(1, 1), NODE, UUID.randomUUID());
    return storage.open(group, identity, Environment.system());
  }

  private SharedStorage host() throws IOException {
    SharedStorage host = SharedStorage.of(FileHostStorage.open(directory, records));
    host.claim(NODE);
    return host;
  }

  private static void append(LogStore log, long term, long index) throws IOException {
    log.saveHardState(new HardState(term, NODE));
    log.append(List.of(new Entry(term, index, EntryType.COMMAND, new byte[] {7})), 0);
  }

  private static void use(NodeStorage storage) throws IOException {
    try (storage) {
      LogStore log = open(storage, "a");
      append(log, 1, 1);
      log.sync();
    }
  }

  @Test
  void groupsShareAWrite() throws IOException {
    try (SharedStorage host = host()) {
      List<LogStore> logs = List.of(open(host.group("a"), "a"), open(host.group("b"), "b"));
      records.writes = 0;
      for (LogStore log : logs) {
        append(log, 1, 1);
      }
      for (LogStore log : logs) {
        log.sync();
      }
      assertThat(records.writes).isOne();
    }
  }

  @Test
  void failedWriteStopsAllGroupsUntilTheyOpenAgain() throws IOException {
    try (SharedStorage host = host()) {
      NodeStorage storage = host.group("a");
      LogStore a = open(storage, "a");
      LogStore b = open(host.group("b"), "b");
      append(a, 1, 1);
      append(b, 1, 1);
      records.fails = true;
      assertThatThrownBy(a::sync).isInstanceOf(StorageException.class);
      records.fails = false;

      assertThat(b.hasFailed()).isTrue();
      assertThatThrownBy(b::sync).isInstanceOf(StorageException.class);
      a.close();
      LogStore again = open(storage, "a");
      assertThat(again.identity()).isEqualTo(a.identity());
      assertThat(again.recovered().lastIndex()).isZero();
      assertThatThrownBy(() -> append(b, 1, 2)).isInstanceOf(StorageException.class);
    }
    assertThat(records.isOpen).isFalse();
  }

  @Test
  void opensTheStorageAgainAfterAFailedRead() throws IOException {
    try (SharedStorage host = host()) {
      open(host.group("b"), "b");
      NodeStorage storage = host.group("a");
      try (LogStore log = open(storage, "a")) {
        append(log, 1, 1);
        log.sync();
        records.isDisconnected = true;
        assertThatThrownBy(() -> log.read(1, 1, 0)).isInstanceOf(StorageException.class);
      }
      assertThat(open(storage, "a").read(1, 1, 0)).hasSize(1);
    }
  }

  @Test
  void deletedGroupLeavesNoEntriesAndBeginsAgain() throws IOException {
    try (SharedStorage host = host()) {
      use(host.group("a"));
      open(host.group("b"), "b").close();
      host.delete("a");
    }
    assertThat(records.all.keySet()).allMatch(key -> key.log() == 0);
    try (SharedStorage host = host()) {
      assertThat(host.groups()).containsExactly("b");
      assertThat(open(host.group("a"), "a").recovered().hardState()).isEqualTo(HardState.INITIAL);
    }
  }

  @Test
  void reportsEntryThatIsMissingCorruptMisplacedOrStale() throws IOException {
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(directory, records))) {
      LogStore log = open(storage, "a");
      append(log, 1, 1);
      append(log, 1, 2);
      log.sync();
      Key key = new Key(1, 2);
      byte[] stale = records.all.get(key);
      append(log, 2, 2);
      append(log, 2, 3);
      log.sync();
      byte[] corrupt = records.all.get(key).clone();
      corrupt[corrupt.length - 1]++;

      for (byte[] wrong : new byte[][] {null, corrupt, records.all.get(new Key(1, 3)), stale}) {
        records.all.put(key, wrong);
        assertThatThrownBy(() -> log.read(1, 3, Long.MAX_VALUE))
            .isInstanceOfSatisfying(
                CorruptDataException.class, e -> assertThat(e.index()).isEqualTo(2));
      }
    }
  }

  @Test
  void refusesStorageThatHasLostTheVoteOfAGroup() throws IOException {
    use(NodeStorage.of(FileStorage.open(directory, records)));
    records.all.remove(new Key(0, 1));
    assertThatThrownBy(this::host).isInstanceOf(CorruptDataException.class);
    assertThat(records.isOpen).isFalse();
  }

  @Test
  void refusesDirectoryAndLogThatDoNotBelongTogether() throws IOException {
    use(NodeStorage.of(FileStorage.open(directory, records)));
    Path bundled = directory.resolveSibling("bundled");
    use(NodeStorage.of(FileStorage.open(bundled)));
    Path empty = directory.resolveSibling("empty");
    Records other = new Records();

    for (NodeStorage wrong :
        List.of(
            NodeStorage.of(FileStorage.open(directory, other)),
            NodeStorage.of(FileStorage.open(empty, records)),
            NodeStorage.of(FileStorage.open(directory)),
            NodeStorage.of(FileStorage.open(bundled, other)))) {
      assertThatThrownBy(() -> use(wrong)).isExactlyInstanceOf(StorageException.class);
    }

    assertThat(other.all).isEmpty();
    use(NodeStorage.of(FileStorage.open(directory, records)));
    use(NodeStorage.of(FileStorage.open(bundled)));
    use(NodeStorage.of(FileStorage.open(empty, other)));
  }
}

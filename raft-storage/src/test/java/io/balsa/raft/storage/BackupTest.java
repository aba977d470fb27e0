package io.balsa.raft.storage;

import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.protocol.SnapshotContent;
import io.balsa.raft.internal.protocol.Succession;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.storage.snapshot.SnapshotFormat;
import io.balsa.raft.storage.snapshot.SnapshotHeader;
import io.balsa.raft.storage.wal.StorageFixture;
import io.balsa.raft.storage.wal.WalFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file of a backup, and the data directory that is made from it. */
class BackupTest {
  private static final UUID CLUSTER = new UUID(3, 4);
  private static final Configuration MEMBERS =
      Configurations.withClusterId(
          Configuration.of(List.of(Member.parse("n1=host1:1"), Member.parse("n2=host2:2"))),
          CLUSTER);
  private static final LogPosition LAST = new LogPosition(1, 20);
  private static final Member NODE = Member.parse("n7=host7:7");

  @TempDir(factory = FastTempDir.class)
  Path directory;

  private final Random random = new Random(1);
  private byte[] content;
  private Path file;
  private SnapshotMetadata snapshot;
  private byte[] bytes;

  private byte[] content(boolean hasState) throws IOException {
    byte[] state = new byte[3 * SnapshotFormat.BLOCK];
    random.nextBytes(state);
    ByteArrayOutputStream first = new ByteArrayOutputStream();
    new SnapshotContent(3, hasState).writeTo(first);
    System.arraycopy(first.toByteArray(), 0, state, 0, first.size());
    return state;
  }

  @BeforeEach
  void takeSnapshot() throws IOException {
    file = directory.resolve("orders.backup");
    content = content(true);
    takeSnapshot(content);
  }

  private void takeSnapshot(byte[] image) throws IOException {
    try (StorageFixture fixture = new StorageFixture(directory.resolve("n1"), 10_000)) {
      LogStore log = fixture.openInTerm100();
      if (log.recovered().lastIndex() == 0) {
        log.append(entries(1, LAST.index(), 1), LAST.index());
      }
      try (SnapshotStore.Writer out = log.snapshots().create(UUID.randomUUID(), LAST, 1, MEMBERS)) {
        out.write(image);
        snapshot = out.publish();
      }
      bytes = log.snapshots().read(snapshot.id(), 0, Integer.MAX_VALUE);
    }
  }

  private Backup write() throws IOException {
    return Backup.write(file, snapshot, new ByteArrayInputStream(bytes));
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(Files::isRegularFile).map(f -> f.getFileName().toString()).toList();
    }
  }

  @Test
  void describesTheBackup() throws IOException {
    Backup written = write();
    assertThat(written.group()).isEqualTo(StorageFixture.GROUP);
    assertThat(written.version()).isEqualTo(3);
    assertThat(written.snapshot()).isEqualTo(snapshot);
    assertThat(written.time()).isEqualTo(QuietEnvironment.TIME);
    assertThat(Backup.read(file))
        .usingRecursiveComparison()
        .withEqualsForType(Path::equals, Path.class)
        .isEqualTo(written);
    assertThat(files()).containsExactly("orders.backup");
  }

  /** Otherwise, a resource would refuse the fencing tokens of the second cluster. */
  @Test
  void laterRestoreBeginsAboveAllThatAnEarlierOneCanReach() throws IOException {
    LogPosition backup = write().snapshot().last();
    Instant now = Instant.parse("2030-01-01T00:00:00Z");
    LogPosition first = Succession.firstPosition(backup, now);
    LogPosition second = Succession.firstPosition(backup, now.plusSeconds(60));
    assertThat(second.index() - first.index()).isEqualTo(60_000_000);
    assertThat(second.term() - first.term()).isEqualTo(60);
    assertThat(second.index()).as("exact in JavaScript").isLessThan(1L << 53);

    LogPosition wrongClock = Succession.firstPosition(first, Instant.EPOCH);
    assertThat(wrongClock.index()).isGreaterThan(second.index());
    assertThat(wrongClock.term()).isGreaterThan(second.term());
  }

  @Test
  void restoresOneGroupOfAHost() throws IOException {
    Backup backup = write();
    QuietEnvironment quiet = new QuietEnvironment(10_000);
    Path data = directory.resolve("h7");
    Identity other = new Identity(CLUSTER, NODE.id(), new UUID(1, 1));
    try (SharedStorage host = SharedDirectoryStorage.open(data, quiet);
        NodeStorage storage = host.group("stock")) {
      storage.open("stock", other, quiet);
    }
    Configuration members = backup.restore(data, NODE, quiet);
    Identity node = new Identity(members.clusterId(), NODE.id(), new UUID(1, 1));
    try (SharedStorage host = SharedDirectoryStorage.open(data, quiet);
        NodeStorage storage = host.group(backup.group());
        LogStore log = storage.open(backup.group(), node, quiet)) {
      SnapshotMetadata latest = log.snapshots().latest();
      assertThat(latest.configuration()).isEqualTo(members);
      assertThat(log.snapshots().open(latest).readAllBytes()).isEqualTo(content);
      assertThat(host.groups()).containsExactly(backup.group(), "stock");
    }
  }

  @Test
  void replacesTheRestOfAnInterruptedBackupAndNoOtherFile() throws IOException {
    Files.write(directory.resolve("orders.backup.part"), new byte[1 << 20]);
    write();
    byte[] first = Files.readAllBytes(file);
    assertThatThrownBy(this::write)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining(file + " exists");
    assertThat(file).hasBinaryContent(first);
  }

  @Test
  void leavesNoFileIfTheSnapshotIsNotReceivedCompletely() throws IOException {
    byte[] all = bytes;
    bytes = Arrays.copyOf(all, all.length - 1);
    assertThatThrownBy(this::write).hasMessageContaining("of " + all.length + " bytes");
    bytes = all.clone();
    bytes[100_000] ^= 1;
    assertThatThrownBy(this::write).hasMessageContaining("valid backup");
    InputStream lost =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("connection lost");
          }
        };
    assertThatThrownBy(() -> Backup.write(file, snapshot, lost))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("connection lost");
    SnapshotMetadata other =
        new SnapshotMetadata(UUID.randomUUID(), LAST, 1, MEMBERS, snapshot.bytes());
    assertThatThrownBy(() -> Backup.write(file, other, new ByteArrayInputStream(all)))
        .hasMessageContaining("instead of");
    assertThat(files()).isEmpty();
  }

  /** A node needs no copy of a state that is on its disk, but a new cluster does. */
  @Test
  void refusesASnapshotWithoutState() throws IOException {
    takeSnapshot(content(false));
    assertThatThrownBy(this::write).hasMessageContaining("sessions but not the state");
    assertThat(files()).isEmpty();
  }

  private void assertRefused(byte[] changed, String reason) throws IOException {
    Files.write(file, changed);
    assertThatThrownBy(() -> Backup.read(file))
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith(file + " ")
        .hasMessageContaining(reason)
        .hasMessageNotContaining("directory");
  }

  @Test
  void refusesATruncatedFile() throws IOException {
    write();
    byte[] whole = Files.readAllBytes(file);
    for (int size : List.of(0, 8, 29, 30, 100, 100_000, whole.length - 1)) {
      assertRefused(Arrays.copyOf(whole, size), "the problem is at offset " + size);
    }
    assertRefused(Arrays.copyOf(whole, whole.length + 1), "at offset " + whole.length);
  }

  @Test
  void findsAFlippedBitAnywhere() throws IOException {
    write();
    byte[] whole = Files.readAllBytes(file);
    for (int i = 0; i < 300; i++) {
      int at = i < 200 ? i : random.nextInt(whole.length);
      byte[] changed = whole.clone();
      changed[at] ^= (byte) (1 << random.nextInt(8));
      assertRefused(changed, "is not a complete and valid backup");
    }
  }

  @Test
  void refusesOtherFiles() throws IOException {
    assertRefused("{}".getBytes(), "is not a complete and valid backup");
    Files.delete(file);
    assertThatThrownBy(() -> Backup.read(file)).hasMessageContaining("is not a file");
    assertThatThrownBy(() -> Backup.read(directory)).hasMessageContaining("is not a file");
  }

  @Test
  void refusesANewerFormat() throws IOException {
    write();
    ByteBuffer newer = ByteBuffer.wrap(Files.readAllBytes(file));
    newer.putShort(8, (short) 2);
    int end = SnapshotHeader.size(newer) - SnapshotFormat.CRC;
    newer.putInt(end, FileIo.checksum(0, newer.duplicate().limit(end)));
    assertRefused(newer.array(), "newer version");
  }

  // ---- restore

  private final QuietEnvironment environment = new QuietEnvironment(10_000);

  @Test
  void restoresTheStateAsTheBeginningOfANewCluster() throws IOException {
    Path data = directory.resolve("new/n7");
    Configuration members = write().restore(data, NODE, environment);
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(data))) {
      LogStore log =
          storage.open(
              StorageFixture.GROUP,
              new io.balsa.raft.internal.store.Identity(CLUSTER, NODE.id(), new UUID(0, 0)),
              environment);
      SnapshotMetadata restored = log.snapshots().latest();
      assertThat(restored.configuration()).isEqualTo(members);
      assertThat(members.clusterId()).isNotNull().isNotEqualTo(CLUSTER);
      assertThat(members.members())
          .containsExactly(NODE.withIncarnation(log.identity().incarnation()));
      assertThat(restored.last()).isEqualTo(new LogPosition(1_768_323_045, 1_768_323_045_000_000L));
      assertThat(log.recovered().last()).isEqualTo(restored.last());
      assertThat(log.recovered().hardState()).isEqualTo(new HardState(1_768_323_045, null));
      try (InputStream state = log.snapshots().open(restored)) {
        assertThat(state.readAllBytes()).isEqualTo(content);
      }
    }
  }

  @Test
  void canBeRepeatedUntilTheNodeHasStarted() throws IOException {
    Path data = directory.resolve("n7");
    Backup backup = write();
    Configuration members = backup.restore(data, NODE, environment);
    assertThat(backup.restore(data, NODE, environment)).isEqualTo(members);
    Member moved = Member.parse("n7=elsewhere:7");
    assertThatThrownBy(() -> backup.restore(data, moved, environment))
        .hasMessageContaining(data + " has the data of a node");
    takeSnapshot(content);
    file = directory.resolve("later.backup");
    Backup later = write();
    assertThatThrownBy(() -> later.restore(data, NODE, environment))
        .hasMessageContaining(data + " has the data of a node");
  }

  @Test
  void refusesADirectoryWithData() throws IOException {
    Backup backup = write();
    Path data = directory.resolve("n1");
    DirectoryImage before = DirectoryImage.of(data);
    assertThatThrownBy(() -> backup.restore(data, Member.parse("n1=host1:1"), environment))
        .isInstanceOf(StorageException.class)
        .hasMessageContainingAll(data.toString(), backup.group(), "index 20");
    assertThatThrownBy(() -> backup.restore(data, NODE, environment))
        .hasMessageContaining("belongs to node n1");
    assertThat(DirectoryImage.of(data).files()).containsAllEntriesOf(before.files());
    assertThatThrownBy(() -> backup.restore(file, NODE, environment))
        .hasMessageContaining("is a file");
  }

  /** The exception promises this, so the operator can still examine the files. */
  @Test
  void changesNoFileOfACorruptDirectory() throws IOException {
    Backup backup = write();
    Path data = directory.resolve("n1");
    String segment = "wal/" + WalFormat.fileName(1);
    DirectoryImage valid = DirectoryImage.of(data);
    DirectoryImage corrupt =
        valid
            .withFlippedBit(segment, StorageFixture.FIRST_ENTRY, random)
            .withFlippedBit(segment, valid.endOfContent(segment), random); // an incomplete write
    corrupt.layOut(data);
    assertThatThrownBy(() -> backup.restore(data, Member.parse("n1=host1:1"), environment))
        .isInstanceOf(CorruptDataException.class);
    assertThat(data.resolve(segment)).hasBinaryContent(corrupt.files().get(segment));
  }

  /** A vote is data, too: the node could vote again in the same term. */
  @Test
  void refusesADirectoryWithAVote() throws IOException {
    Backup backup = write();
    Path data = directory.resolve("voted");
    try (StorageFixture voted = new StorageFixture(data, 10_000)) {
      voted.openInTerm100().sync();
    }
    assertThatThrownBy(() -> backup.restore(data, Member.parse("n1=host1:1"), environment))
        .hasMessageContaining("has the data of a node");
  }
}

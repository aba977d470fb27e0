package io.balsa.raft.storage.wal;

import static io.balsa.raft.storage.DirectoryImage.platformPath;
import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.internal.session.SessionTable;
import io.balsa.raft.internal.session.SessionTableCodec;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.DirectoryImage;
import io.balsa.raft.storage.FastTempDir;
import io.balsa.raft.storage.InspectRun;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.file.NewerFormatException;
import io.balsa.raft.storage.snapshot.SnapshotFormat;
import io.balsa.raft.storage.snapshot.SnapshotHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A downgrade of the library: each kind of file names its newer format, and nothing is changed. */
class NewerFormatTest {
  private static final String SEGMENT = "wal/" + WalFormat.fileName(2);
  private static final int SEED = StorageFixture.OWNER.seed(2);

  @TempDir(factory = FastTempDir.class)
  Path directory;

  private StorageFixture fixture;
  private DirectoryImage image;

  /** Returns the content of a file as a newer version would write it. */
  private interface Upgrade {
    void apply(byte[] content);
  }

  /**
   * Two segments and a snapshot. The seal of the first segment and temporary files need a repair.
   */
  @BeforeEach
  void createDirectory() throws IOException {
    fixture = new StorageFixture(directory.resolve("n"), 640);
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 20, 1), 20);
    log.sync();
    Configuration members = Configuration.of(List.of(Member.parse("n1=host:1")));
    try (SnapshotStore.Writer image =
        log.snapshots().create(new UUID(1, 1), new LogPosition(1, 10), 0, members)) {
      image.publish();
    }
    fixture.close();
    image = DirectoryImage.of(fixture.directory);
    String first = "wal/" + WalFormat.fileName(1);
    int end = image.endOfContent(first);
    image =
        image
            .withZeros(first, end - 20, end)
            .with("wal/spare.tmp", new byte[1])
            .with("wal/" + WalFormat.fileName(9) + ".tmp", new byte[1])
            .with("groups/1/snapshots/image.tmp", new byte[1]);
  }

  @AfterEach
  void closeFixture() throws IOException {
    fixture.close();
  }

  static Stream<Arguments> formats() {
    return Stream.of(
        Arguments.of(SEGMENT, "format 2", 1, (Upgrade) NewerFormatTest::upgradeSegment),
        Arguments.of(SEGMENT, "record type 7", 6, record(7)),
        Arguments.of(SEGMENT, "record type 130", 129, record(130)),
        Arguments.of(SEGMENT, "entry type 9", EntryType.values().length - 1, entryType(9)),
        Arguments.of(".snap", "format 2", 1, (Upgrade) NewerFormatTest::upgradeSnapshot));
  }

  private static void upgradeSegment(byte[] content) {
    ByteBuffer header = ByteBuffer.wrap(content).putShort(8, (short) 2);
    header.putInt(
        WalFormat.SEGMENT_HEADER - 4,
        FileIo.checksum(0, header.duplicate().limit(WalFormat.SEGMENT_HEADER - 4)));
  }

  /** Changes the type of the first record. */
  private static Upgrade record(int type) {
    return content -> {
      int at = WalFormat.SEGMENT_HEADER;
      ByteBuffer segment = ByteBuffer.wrap(content);
      segment.putInt(at + WalFormat.TYPE, type);
      segment.putInt(at, checksumOfRecord(content, at));
    };
  }

  /** Changes the type of the first entry in the first record. */
  private static Upgrade entryType(int type) {
    return content -> {
      int at = WalFormat.SEGMENT_HEADER;
      content[at + WalFormat.RECORD_HEADER + 4 * Long.BYTES + Integer.BYTES] = (byte) type;
      ByteBuffer.wrap(content).putInt(at, checksumOfRecord(content, at));
    };
  }

  private static int checksumOfRecord(byte[] content, int at) {
    int length = ByteBuffer.wrap(content).getInt(at + WalFormat.LENGTH);
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(4).putInt(SEED).flip());
    crc.update(content, at + 4, WalFormat.recordSize(length) - 4);
    return (int) crc.getValue();
  }

  private static void upgradeSnapshot(byte[] content) {
    ByteBuffer snapshot = ByteBuffer.wrap(content).putShort(8, (short) 2);
    int end = SnapshotHeader.size(snapshot) - SnapshotFormat.CRC;
    snapshot.putInt(end, FileIo.checksum(0, snapshot.duplicate().limit(end)));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("formats")
  void up04_refusesANewerFormatAndChangesNothing(
      String file, String found, int supported, Upgrade upgrade) throws IOException {
    String name =
        image.files().keySet().stream().filter(f -> f.endsWith(file)).findFirst().orElseThrow();
    byte[] content = image.files().get(name).clone();
    upgrade.apply(content);
    DirectoryImage newer = image.with(name, content);
    newer.layOut(fixture.directory);
    assertThatThrownBy(() -> fixture.open())
        .isInstanceOf(NewerFormatException.class)
        .hasMessageContaining(platformPath(name) + " has " + found + ", ")
        .hasMessageContaining("supports at most " + supported + ".")
        .hasMessageContaining("Start the node with the newer version");
    InspectRun tool = new InspectRun();
    assertThat(tool.verify(fixture.directory)).isEqualTo(InspectRun.Result.UNREADABLE);
    assertThat(tool.error()).contains(platformPath(name) + " has " + found + ", ");
    assertThat(DirectoryImage.of(fixture.directory).files())
        .containsExactlyEntriesOf(newer.files());
    image.layOut(fixture.directory);
    assertThat(fixture.open().recovered().lastIndex()).isEqualTo(20);
  }

  /** A later release must read this version. */
  @Test
  void up04_readsSegmentWithEarlierVersion() throws IOException {
    byte[] content = image.files().get(SEGMENT).clone();
    ByteBuffer segment = ByteBuffer.wrap(content).putShort(8, (short) 0);
    segment.putInt(
        WalFormat.SEGMENT_HEADER - 4,
        FileIo.checksum(0, segment.duplicate().limit(WalFormat.SEGMENT_HEADER - 4)));
    image.with(SEGMENT, content).layOut(fixture.directory);
    assertThat(fixture.open().recovered().lastIndex()).isEqualTo(20);
  }

  /** A snapshot is refused by its own version, before anything reads the table in it. */
  @Test
  void up04_snapshotsHaveTheVersionOfTheirSessionTable() throws IOException {
    ByteArrayOutputStream table = new ByteArrayOutputStream();
    SessionTableCodec.capture(new SessionTable(new KeptResults(1000))).writeTo(table);
    assertThat(table.toByteArray()[0]).isEqualTo((byte) SnapshotFormat.VERSION);
  }
}

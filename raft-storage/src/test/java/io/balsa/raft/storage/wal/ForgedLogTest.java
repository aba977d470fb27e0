package io.balsa.raft.storage.wal;

import static io.balsa.raft.storage.DirectoryImage.platformPath;
import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static io.balsa.raft.storage.wal.StorageFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.DirectoryImage;
import io.balsa.raft.storage.FastTempDir;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records with valid checksums that only a newer version writes, or none. */
class ForgedLogTest {
  private static final String SEGMENT_1 = "wal/" + WalFormat.fileName(1);
  private static final String SEGMENT_2 = "wal/" + WalFormat.fileName(2);
  private static final int SEED = StorageFixture.OWNER.seed(1);

  @TempDir(factory = FastTempDir.class)
  Path directory;

  private StorageFixture fixture;
  private DirectoryImage image;

  /** A log of entries 1 to 5, committed up to 3, that ends in a mark. */
  @BeforeEach
  void createLog() throws IOException {
    fixture = new StorageFixture(directory.resolve("n"), 2000);
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 5, 1), 3);
    log.sync();
    fixture.close();
    image = DirectoryImage.of(fixture.directory);
  }

  @AfterEach
  void closeFixture() throws IOException {
    fixture.close();
  }

  /** Returns the log with one more record. */
  private DirectoryImage with(GroupRecord record) throws IOException {
    byte[] content = image.files().get(SEGMENT_1).clone();
    // The last byte of the mark is not zero, so that the end is found.
    int end = image.endOfContent(SEGMENT_1);
    RecordBuffer records = new RecordBuffer();
    records.begin(SEED, lastChecksum());
    records.allocate(record.data().limit()).put(record.data().duplicate());
    long number = lastRecord() + (WalFormat.isMark(record.type()) ? 0 : 1);
    records.add(record, number);
    ByteBuffer encoded = records.take();
    encoded.get(content, end, encoded.remaining());
    return image.with(SEGMENT_1, content);
  }

  private DirectoryImage withEntry(long index, long term) throws IOException {
    return with(
        GroupRecord.ofEntries(
            ByteBuffer::allocate,
            GroupRecord.ENTRIES,
            1,
            lastRecord(),
            0,
            List.of(entry(index, term, 1))));
  }

  private DirectoryImage withMark(int type, byte[] data) throws IOException {
    return with(new GroupRecord(0, type, ByteBuffer.wrap(data)));
  }

  /** Returns the number of the last record. */
  private long lastRecord() {
    int mark = image.endOfContent(SEGMENT_1) - WalFormat.MARK_RECORD;
    return ByteBuffer.wrap(image.files().get(SEGMENT_1)).getLong(mark + WalFormat.NUMBER);
  }

  private int lastChecksum() {
    int mark = image.endOfContent(SEGMENT_1) - WalFormat.MARK_RECORD;
    return ByteBuffer.wrap(image.files().get(SEGMENT_1)).getInt(mark + WalFormat.PREVIOUS);
  }

  private static byte[] offset(long synced) {
    return ByteBuffer.allocate(WalFormat.MARK_PAYLOAD).putLong(synced).array();
  }

  private void refuses(
      DirectoryImage forged, Class<? extends StorageException> type, String message)
      throws IOException {
    forged.layOut(fixture.directory);
    assertThatThrownBy(() -> fixture.open())
        .isExactlyInstanceOf(type)
        .hasMessageContaining(platformPath(message));
  }

  @Test
  void acceptsAForgedRecordThatIsValid() throws IOException {
    withEntry(6, 1).layOut(fixture.directory);
    assertThat(fixture.open().recovered().lastIndex()).isEqualTo(6);
  }

  @Test
  void reportsEntriesThatContradictTheLog() throws IOException {
    refuses(withEntry(7, 1), CorruptDataException.class, "/wal");
    refuses(withEntry(6, 101), CorruptDataException.class, SEGMENT_1);
  }

  @Test
  void st23_reportsARecordThatReplacesACommittedEntry() throws IOException {
    refuses(withEntry(3, 1), CorruptDataException.class, SEGMENT_1);
  }

  @Test
  void reportsAMarkThatContradictsTheLog() throws IOException {
    refuses(withMark(WalFormat.MARK, new byte[7]), CorruptDataException.class, SEGMENT_1);
    refuses(withMark(WalFormat.MARK, offset(1999)), CorruptDataException.class, SEGMENT_1);
  }

  @Test
  void el22_reportsATermThatDecreases() throws IOException {
    refuses(withState(new HardState(99, null)), CorruptDataException.class, SEGMENT_1);
    HardState later = new HardState(101, new NodeId("n2"));
    withState(later).layOut(fixture.directory);
    assertThat(fixture.open().recovered().hardState()).isEqualTo(later);
  }

  private DirectoryImage withState(HardState hardState) throws IOException {
    GroupRecord.State state =
        new GroupRecord.State(
            StorageFixture.GROUP,
            StorageFixture.IDENTITY.incarnation(),
            LogPosition.ZERO,
            3,
            hardState);
    return with(
        GroupRecord.ofState(ByteBuffer::allocate, GroupRecord.STATE, 1, lastRecord(), state));
  }

  /** Corruption has destroyed a record of the group, and the rest of the log is valid. */
  @Test
  void st02_reportsAMissingRecordOfAGroup() throws IOException {
    GroupRecord record =
        GroupRecord.ofEntries(
            ByteBuffer::allocate,
            GroupRecord.ENTRIES,
            1,
            lastRecord() - 1,
            0,
            List.of(entry(6, 1, 1)));
    refuses(with(record), CorruptDataException.class, SEGMENT_1);
  }

  @Test
  void reportsAHeaderThatDoesNotContinueTheLog() throws IOException {
    int checksum = lastChecksum();
    long last = lastRecord();
    refuses(sealedWith(checksum, last - 1), CorruptDataException.class, SEGMENT_2);
    refuses(sealedWith(checksum, last + 1), CorruptDataException.class, SEGMENT_1);
    refuses(sealedWith(checksum + 1, last), CorruptDataException.class, SEGMENT_1);
    sealedWith(checksum, last).layOut(fixture.directory);
    assertThat(fixture.open().recovered().lastIndex()).isEqualTo(5);
  }

  @Test
  void reportsAFirstSegmentThatContinuesAnotherOne() throws IOException {
    byte[] content = image.files().get(SEGMENT_1).clone();
    new SegmentHeader(StorageFixture.OWNER, 1, 2000, 77, 1)
        .encode()
        .get(content, 0, WalFormat.SEGMENT_HEADER);
    refuses(image.with(SEGMENT_1, content), CorruptDataException.class, SEGMENT_1);
  }

  @Test
  void ignoresBytesAfterASeal() throws IOException {
    DirectoryImage sealed = sealedWith(lastChecksum(), lastRecord());
    byte[] content = sealed.files().get(SEGMENT_1).clone();
    content[1999] = 1;
    sealed.with(SEGMENT_1, content).layOut(fixture.directory);
    assertThat(fixture.open().recovered().lastIndex()).isEqualTo(5);
  }

  /** Returns the log with a seal and a second, empty segment. */
  private DirectoryImage sealedWith(int previous, long lastRecord) throws IOException {
    ByteBuffer header =
        new SegmentHeader(StorageFixture.OWNER, 2, 2000, previous, lastRecord).encode();
    byte[] second = Arrays.copyOf(header.array(), 2000);
    byte[] first =
        withMark(WalFormat.SEAL, offset(image.endOfContent(SEGMENT_1))).files().get(SEGMENT_1);
    return image.with(SEGMENT_1, first).with(SEGMENT_2, second);
  }
}

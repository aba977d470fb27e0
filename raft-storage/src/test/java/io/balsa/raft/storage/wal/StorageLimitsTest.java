package io.balsa.raft.storage.wal;

import static io.balsa.raft.storage.wal.StorageFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.FastTempDir;
import io.balsa.raft.storage.file.DiskSpace;
import io.balsa.raft.storage.file.FileIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each limit of the storage, at the limit and one beyond it. */
class StorageLimitsTest {
  private static final int SEGMENT_BYTES = 1000;
  private static final Configuration SMALL = Configuration.of(List.of(Member.parse("n1=host:1")));

  @TempDir(factory = FastTempDir.class)
  Path directory;

  private StorageFixture fixture;

  @BeforeEach
  void createFixture() {
    fixture = new StorageFixture(directory.resolve("n1"), SEGMENT_BYTES);
  }

  @AfterEach
  void closeFixture() throws IOException {
    fixture.close();
  }

  /** Returns as many members as possible, with the longest ids and addresses. */
  private static Configuration largestConfiguration() {
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < 256; i++) {
      Member member = Member.parse("%064d=%0253d:1".formatted(i, i));
      members.add(member.withIncarnation(new UUID(1, i)).withPriority(100));
    }
    return Configuration.of(members);
  }

  @Test
  void limitsTheDataOfAnEntry() {
    assertThat(GroupRecord.sizeOf(List.of(entry(1, 1, 10))) - 10 + GroupRecord.MAX_ENTRY)
        .isLessThanOrEqualTo(WalFormat.MAX_DATA);
  }

  /** An entry leaves room for a mark and the seal. One byte more needs a larger segment. */
  @Test
  void createsALargerSegmentForAnEntryBeyondTheSegmentSize() throws IOException {
    int largest =
        SEGMENT_BYTES
            - WalFormat.SEGMENT_HEADER
            - WalFormat.RECORD_HEADER
            - 2 * WalFormat.MARK_RECORD
            - (int) GroupRecord.sizeOf(List.of(entry(1, 1, 0)));
    LogStore log = fixture.openInTerm100();
    List<Entry> entries = List.of(entry(1, 1, largest), entry(2, 1, largest + 1));
    log.append(entries, 0);
    log.sync();
    List<Long> sizes = new ArrayList<>();
    for (int number = 1; Files.exists(fixture.segment(number)); number++) {
      sizes.add(Files.size(fixture.segment(number)));
    }
    assertThat(sizes).containsOnlyOnce(SEGMENT_BYTES + 8L).contains((long) SEGMENT_BYTES);
    assertThat(sizes).containsOnly((long) SEGMENT_BYTES, SEGMENT_BYTES + 8L);
    fixture.open();
    assertThat(fixture.all()).isEqualTo(entries);
  }

  @Test
  void writesRecordsAtAndBeyondTheSizeOfTheBuffer() throws IOException {
    int largest =
        RecordBuffer.KEPT
            - WalFormat.RECORD_HEADER
            - (int) GroupRecord.sizeOf(List.of(entry(1, 1, 0)));
    LogStore log = fixture.openInTerm100();
    List<Entry> entries =
        List.of(entry(1, 1, 1), entry(2, 1, largest), entry(3, 1, largest + 1), entry(4, 1, 1));
    log.append(entries, 0);
    log.sync();
    fixture.open();
    assertThat(fixture.all()).isEqualTo(entries);
  }

  /** A snapshot that no reader accepts must not replace a part of the log. */
  @Test
  void snapshotHasRoomForTheLargestConfiguration() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(List.of(entry(1, 1, 1)), 0);
    log.sync();
    Configuration largest = Configurations.prepared(largestConfiguration(), largestConfiguration());
    publish(log, largest);
    assertThat(fixture.open().snapshots().latest().configuration()).isEqualTo(largest);
  }

  private static void publish(LogStore log, Configuration configuration) throws IOException {
    LogPosition last = new LogPosition(1, 1);
    try (SnapshotStore.Writer out =
        log.snapshots().create(new UUID(1, 1), last, 0, configuration)) {
      out.publish();
    }
  }

  /** Otherwise, recovery could take the last record for an incomplete write once it is corrupt. */
  @Test
  void st02_aMarkFollowsTheLastRecordOfAFullSegment() throws IOException {
    int size = WalFormat.SEGMENT_HEADER + 2 * 40 + 2 * WalFormat.MARK_RECORD;
    DiskSpace disk = new DiskSpace(directory, size);
    SegmentPreallocator files = new SegmentPreallocator(disk);
    try (LogAppender appender = new LogAppender(directory, StorageFixture.OWNER, files)) {
      appender.begin();
      appender.append(GroupRecord.ofDeletion(appender::allocate, 1, 0));
      RunOnceTask sync = appender.startSync();
      appender.append(GroupRecord.ofDeletion(appender::allocate, 1, 0));
      sync.await();
      appender.endSync();
      appender.markIfIdle();
      appender.startSync().await();
      appender.endSync();
      appender.markIfIdle();
    }
    int seed = StorageFixture.OWNER.seed(1);
    try (SegmentReader reader =
        new SegmentReader(directory.resolve(WalFormat.fileName(1)), 1, seed)) {
      int lastRecord = WalFormat.SEGMENT_HEADER + 40;
      assertThat(new SegmentTail(reader, 0).isSyncedBeyond(lastRecord)).isTrue();
    }
  }

  /** Recovery reads the free space of a segment in chunks. A mark can begin anywhere in them. */
  @Test
  void findsAMarkAtEachPlaceOfAChunk() throws IOException {
    int chunk = 64 << 10;
    int seed = StorageFixture.OWNER.seed(1);
    Path file = directory.resolve("segment");
    for (int offset = chunk - 2 * WalFormat.MARK_RECORD; offset <= 2 * chunk; offset += 8) {
      int at = offset;
      try (FileChannel channel = FileIo.create(file)) {
        FileIo.write(channel, ByteBuffer.allocate(1), 3L * chunk - 1);
        RecordBuffer records = new RecordBuffer();
        records.begin(seed, 1);
        records.mark(WalFormat.MARK, 1, at);
        FileIo.write(channel, records.take(), at);
      }
      try (SegmentReader reader = new SegmentReader(file, 1, seed)) {
        assertThat(new SegmentTail(reader, 0).isSyncedBeyond(64)).isTrue();
        assertThat(reader.offset()).isEqualTo(at);
      }
      offset += offset == chunk + WalFormat.MARK_RECORD ? chunk - 3 * WalFormat.MARK_RECORD : 0;
    }
  }

  /**
   * The writer has compacted entries 1 to 5, and copies the others. Recovery finds the entries
   * again, in the same run as the copied ones.
   */
  @Test
  void copiesAPartOfARun() {
    GroupIndex index = new GroupIndex();
    index.append(GroupIndex.Run.of(1, 5, 1, new RecordLocation(1, 1, 100, 100)));
    index.append(GroupIndex.Run.of(6, 3, 1, new RecordLocation(2, 1, 200, 100)));
    index.move(GroupIndex.Run.of(6, 2, 1, new RecordLocation(3, 2, 100, 100)));
    index.append(GroupIndex.Run.of(9, 1, 1, new RecordLocation(4, 3, 100, 100)));
    assertThat(index.firstGap(0)).isEqualTo(10);
    assertThat(LongStream.rangeClosed(1, 9).map(i -> index.find(i).segment()))
        .containsExactly(1L, 1L, 1L, 1L, 1L, 2L, 2L, 1L, 3L);
  }

  @Test
  void theIndexOfTheLogNeedsNoMemoryForCompactedEntries() {
    GroupIndex index = new GroupIndex();
    for (int i = 1; i <= 1000; i++) {
      index.append(GroupIndex.Run.of(i, 1, 1, new RecordLocation(i, i, 0, 100)));
    }
    index.compact(999);
    assertThat(index.bytes()).isEqualTo(100);
    assertThat(index.upTo(1000, Long.MAX_VALUE)).hasSize(1);
    assertThat(index.find(1000).segment()).isEqualTo(1000);
  }
}

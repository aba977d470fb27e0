package io.balsa.raft.storage.wal;

import static io.balsa.raft.storage.DirectoryImage.platformPath;
import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static io.balsa.raft.storage.wal.StorageFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.fail;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.DirectoryImage;
import io.balsa.raft.storage.FastTempDir;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Recovery removes an incomplete write and reports any other invalid bytes. Synced entries are
 * never lost silently. With {@code -Dbalsa.exhaustive=true} every byte is tested, otherwise a
 * sample.
 */
class LogRecoveryTest {
  private static final boolean EXHAUSTIVE = Boolean.getBoolean("balsa.exhaustive");
  private static final int SEGMENT_BYTES = 1200;
  private static final String SEGMENT_1 = "wal/" + WalFormat.fileName(1);
  private static final String SEGMENT_2 = "wal/" + WalFormat.fileName(2);
  private static final String SEGMENT_3 = "wal/" + WalFormat.fileName(3);

  @TempDir(factory = FastTempDir.class)
  Path directory;

  private final Random random = new Random(7);
  private StorageFixture fixture;

  @BeforeEach
  void createFixture() {
    fixture = new StorageFixture(directory.resolve("n"), SEGMENT_BYTES);
  }

  private int step() {
    return EXHAUSTIVE ? 1 : 1 + random.nextInt(40);
  }

  /** Returns a closed log with three segments, replaced entries and several syncs. */
  private DirectoryImage referenceLog() throws IOException {
    try (StorageFixture reference =
        new StorageFixture(directory.resolve("reference"), SEGMENT_BYTES)) {
      LogStore log = reference.openInTerm100();
      log.append(entries(1, 10, 1), 3);
      log.sync();
      log.append(entries(11, 30, 1), 5);
      log.sync();
      log.append(entries(28, 40, 2), 27);
      log.append(entries(35, 45, 3), 27);
      log.sync();
      log.append(entries(46, 60, 3), 45);
      log.sync();
    }
    DirectoryImage image = DirectoryImage.of(directory.resolve("reference"));
    assertThat(image.files())
        .containsKey(SEGMENT_3)
        .doesNotContainKey("wal/" + WalFormat.fileName(4));
    return image;
  }

  private static List<Entry> referenceEntries() {
    List<Entry> all = new ArrayList<>(entries(1, 27, 1));
    all.addAll(entries(28, 34, 2));
    all.addAll(entries(35, 60, 3));
    return all;
  }

  private CorruptDataException corruption(DirectoryImage image) throws IOException {
    image.layOut(fixture.directory);
    CorruptDataException corruption =
        catchThrowableOfType(CorruptDataException.class, () -> fixture.open());
    assertThat(corruption).as("the corruption is reported").isNotNull();
    assertThat(DirectoryImage.of(fixture.directory).files())
        .as("nothing is changed")
        .containsExactlyEntriesOf(image.files());
    return corruption;
  }

  @Test
  void st02_reportsAFlippedBitAnywhereInSyncedEntries() throws IOException {
    DirectoryImage image = referenceLog();
    for (String name : List.of(SEGMENT_1, SEGMENT_2, SEGMENT_3)) {
      int size = image.files().get(name).length;
      for (int offset = 0; offset < size; offset += step()) {
        losesNothingSilently(image.withFlippedBit(name, offset, random), name, offset);
      }
    }
  }

  private void losesNothingSilently(DirectoryImage corrupt, String name, int offset)
      throws IOException {
    corrupt.layOut(fixture.directory);
    try {
      fixture.open();
      // Only bytes without entries may be repaired silently: the last mark, the last but one seal
      // and unused space.
      assertThat(fixture.all())
          .as("corrupt %s from %d on", name, offset)
          .isEqualTo(referenceEntries());
    } catch (CorruptDataException corruption) {
      assertThat(corruption.file()).endsWith(platformPath(name));
      assertThat(corruption.offset()).isBetween(0L, offset + 8L);
      assertThat(corruption.index()).isBetween(1L, 61L);
    }
  }

  @Test
  void st02_reportsTheIndexOfACorruptEntry() throws IOException {
    DirectoryImage image = referenceLog();
    int offset = StorageFixture.FIRST_ENTRY + WalFormat.RECORD_HEADER + 1;
    CorruptDataException corruption = corruption(image.withFlippedBit(SEGMENT_1, offset, random));
    assertThat(corruption.index()).isEqualTo(1);
    assertThat(corruption.offset()).isEqualTo(StorageFixture.FIRST_ENTRY);
    assertThat(corruption.file()).endsWith(platformPath(SEGMENT_1));
  }

  @Test
  void st02_reportsACorruptLastBatch() throws IOException {
    referenceLog().layOut(fixture.directory); // its last record is a manifest
    fixture.open().append(entries(61, 61, 3), 45);
    fixture.close();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    int end = image.endOfContent(SEGMENT_3) - WalFormat.MARK_RECORD;
    CorruptDataException corruption = corruption(image.withFlippedBit(SEGMENT_3, end - 1, random));
    assertThat(corruption.index()).isEqualTo(61);
  }

  @Test
  void st02_reportsAZeroedBlock() throws IOException {
    DirectoryImage image = referenceLog();
    for (String name : List.of(SEGMENT_1, SEGMENT_2, SEGMENT_3)) {
      int end = image.endOfContent(name) - WalFormat.MARK_RECORD;
      for (int from = 0; from < end; from += step()) {
        DirectoryImage zeroed = image.withZeros(name, from, end);
        if (!Arrays.equals(zeroed.files().get(name), image.files().get(name))) {
          losesNothingSilently(zeroed, name, from);
        }
      }
    }
  }

  @Test
  void reportsAnyOtherFileSize() throws IOException {
    DirectoryImage image = referenceLog();
    for (String name : List.of(SEGMENT_1, SEGMENT_2, SEGMENT_3)) {
      byte[] content = image.files().get(name);
      for (int length = 0; length < content.length; length += step() + step()) {
        DirectoryImage shorter = image.with(name, Arrays.copyOf(content, length));
        assertThat(corruption(shorter).file()).endsWith(platformPath(name));
      }
      DirectoryImage longer = image.with(name, Arrays.copyOf(content, content.length + 8));
      assertThat(corruption(longer).offset()).isEqualTo(content.length);
    }
  }

  @Test
  void reportsAMissingSegment() throws IOException {
    DirectoryImage image = referenceLog();
    assertThat(corruption(image.without(SEGMENT_1)).file()).endsWith(platformPath(SEGMENT_1));
    assertThat(corruption(image.without(SEGMENT_2)).file()).endsWith(platformPath(SEGMENT_2));
    assertThat(corruption(image.without(SEGMENT_3)).file()).endsWith(platformPath(SEGMENT_3));
    Files.createDirectory(fixture.directory.resolve("groups"));
    DirectoryImage none = image.without(SEGMENT_1).without(SEGMENT_2).without(SEGMENT_3);
    assertThat(corruption(none).file()).endsWith(platformPath(SEGMENT_1));
  }

  /** A crash can leave a segment without its seal, which shows that the next one has existed. */
  @Test
  void el03_reportsAMissingLastSegmentAfterACrash() throws IOException {
    DirectoryImage image = referenceLog();
    int end = image.endOfContent(SEGMENT_2);
    image.withZeros(SEGMENT_2, end - WalFormat.MARK_RECORD, end).layOut(fixture.directory);
    fixture.open();
    assertThat(fixture.all()).isEqualTo(referenceEntries());
    fixture.close();
    DirectoryImage opened = DirectoryImage.of(fixture.directory);
    assertThat(opened.files().get(SEGMENT_2)).isEqualTo(image.files().get(SEGMENT_2));
    assertThat(corruption(opened.without(SEGMENT_3)).file()).endsWith(platformPath(SEGMENT_3));
  }

  /** A file-system check can remove a file. The later segments have no entries then. */
  @Test
  void st02_reportsAMissingSegmentWithTheOnlyEntries() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 9, 1), 0);
    for (int term = 101; !Files.exists(fixture.segment(4)); term++) {
      log.saveHardState(new HardState(term, null));
    }
    fixture.close();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    assertThat(corruption(image.without(SEGMENT_1)).file()).endsWith(platformPath(SEGMENT_1));
    assertThat(corruption(image.without(SEGMENT_2)).file()).endsWith(platformPath(SEGMENT_2));
    assertThat(corruption(image.without(SEGMENT_3)).file()).endsWith(platformPath(SEGMENT_3));
  }

  @Test
  void reportsASegmentInThePlaceOfAnotherOne() throws IOException {
    DirectoryImage image = referenceLog();
    assertThat(corruption(image.with(SEGMENT_2, image.files().get(SEGMENT_1))).offset()).isZero();
    assertThat(corruption(image.with(SEGMENT_2, new byte[SEGMENT_BYTES])).file())
        .endsWith(platformPath(SEGMENT_2));
  }

  @Test
  void st01_removesAnIncompleteLastWrite() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 5, 1), 0);
    log.sync();
    int synced = DirectoryImage.of(fixture.directory).endOfContent(SEGMENT_1);
    log.append(entries(4, 9, 2), 3);
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    int end = image.endOfContent(SEGMENT_1);
    fixture.close();
    List<List<Entry>> states = new ArrayList<>(List.of(entries(1, 5, 1)));
    for (int last = 4; last <= 9; last++) {
      List<Entry> state = new ArrayList<>(entries(1, 3, 1));
      state.addAll(entries(4, last, 2));
      states.add(state);
    }
    for (int from = synced; from < end; from += EXHAUSTIVE ? 1 : 1 + random.nextInt(8)) {
      image.withZeros(SEGMENT_1, from, end).layOut(fixture.directory);
      acceptsAndGoesOn(states);
    }
    for (int i = 0; i < (EXHAUSTIVE ? 2000 : 50); i++) {
      withoutSomeSectors(image, synced, end).layOut(fixture.directory);
      acceptsAndGoesOn(states);
    }
  }

  private DirectoryImage withoutSomeSectors(DirectoryImage image, int synced, int end) {
    DirectoryImage changed = image;
    int sector = 8 << random.nextInt(5);
    for (int at = synced; at < end; at += sector) {
      if (random.nextBoolean()) {
        changed = changed.withZeros(SEGMENT_1, at, Math.min(end, at + sector));
      }
    }
    return changed;
  }

  private void acceptsAndGoesOn(List<List<Entry>> states) throws IOException {
    LogStore log = fixture.open();
    List<Entry> found = fixture.all();
    assertThat(states).contains(found);
    long next = found.size() + 1;
    log.append(List.of(entry(next, 9, 20)), 0);
    log.sync();
    fixture.open();
    assertThat(fixture.all()).hasSize((int) next).startsWith(found.toArray(Entry[]::new));
  }

  /** The vote has as many bytes as the content of a mark, which would prove a corruption. */
  @Test
  void st01_removesAVoteBehindAnIncompleteWrite() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 5, 1), 0);
    log.sync();
    log.append(entries(6, 6, 1), 0);
    assertThat(fixture.all()).hasSize(6); // writes the entry
    int from = DirectoryImage.of(fixture.directory).endOfContent(SEGMENT_1) - 8;
    log.saveHardState(new HardState(101, new NodeId("sixteen-letters1")));
    log.sync();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    fixture.close();
    image.withZeros(SEGMENT_1, from, from + 8).layOut(fixture.directory);
    assertThat(fixture.open().recovered().hardState()).isEqualTo(new HardState(100, null));
    assertThat(fixture.all()).isEqualTo(entries(1, 5, 1));
  }

  /** A compaction removes the segment in which the vote was written. */
  @Test
  void el03_keepsTheVoteWhenItsSegmentIsRemoved() throws IOException {
    HardState vote = new HardState(100, new NodeId("n".repeat(WalFormat.MAX_NODE_ID)));
    LogStore log = fixture.openInTerm100();
    log.saveHardState(vote);
    log.append(entries(1, 90, 1), 0);
    log.sync();
    fixture.close();
    assertThat(Files.exists(fixture.segment(3))).isTrue();
    LogStore again = fixture.open();
    assertThat(again.recovered().hardState()).isEqualTo(vote);
    Configuration members = Configuration.of(List.of(Member.parse("n1=host:1")));
    try (SnapshotStore.Writer image =
        again.snapshots().create(new UUID(1, 1), new LogPosition(1, 90), 0, members)) {
      image.publish();
    }
    again.compact(90);
    assertThat(Files.exists(fixture.segment(1))).isFalse();
    assertThat(fixture.open().recovered().hardState()).isEqualTo(vote);
  }

  @Test
  void st01_removesGarbageAfterTheLastSync() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 5, 1), 0);
    log.sync();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    int end = image.endOfContent(SEGMENT_1);
    for (int i = 0; i < 50; i++) {
      byte[] content = image.files().get(SEGMENT_1).clone();
      byte[] garbage = new byte[random.nextInt(content.length - end) + 1];
      random.nextBytes(garbage);
      System.arraycopy(garbage, 0, content, end, garbage.length);
      fixture.close();
      image.with(SEGMENT_1, content).layOut(fixture.directory);
      acceptsAndGoesOn(List.of(entries(1, 5, 1)));
    }
  }

  @Test
  void st21_checksALengthBeforeItAllocatesMemory() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 5, 1), 0);
    log.sync();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    fixture.close();
    int end = image.endOfContent(SEGMENT_1);
    for (int length : new int[] {Integer.MAX_VALUE, -1, Integer.MIN_VALUE, 1 << 30, 1800, 1400}) {
      byte[] content = image.files().get(SEGMENT_1).clone();
      ByteBuffer.wrap(content).putInt(end + WalFormat.LENGTH, length).put(end + 14, (byte) 3);
      image.with(SEGMENT_1, content).layOut(fixture.directory);
      acceptsAndGoesOn(List.of(entries(1, 5, 1)));
    }
  }

  @Test
  void st08_ignoresRecordsOfAnotherLogInTheFreeSpace() throws IOException {
    DirectoryImage other = referenceLog();
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 3, 1), 0);
    log.sync();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    fixture.close();
    int end = image.endOfContent(SEGMENT_1);
    for (String name : List.of(SEGMENT_1, SEGMENT_2, SEGMENT_3)) {
      byte[] content = image.files().get(SEGMENT_1).clone();
      byte[] remnant = other.files().get(name);
      System.arraycopy(remnant, end, content, end, content.length - end);
      image.with(SEGMENT_1, content).layOut(fixture.directory);
      if (name.equals(SEGMENT_1)) {
        // Records of this segment can only be its own later ones.
        assertThat(catchThrowableOfType(CorruptDataException.class, () -> fixture.open()))
            .isNotNull();
      } else {
        acceptsAndGoesOn(List.of(entries(1, 3, 1)));
      }
    }
  }

  @Test
  void st08_reportsAStaleRecordWithAValidChecksum() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 5, 1), 0);
    log.sync();
    DirectoryImage base = DirectoryImage.of(fixture.directory);
    int start = base.endOfContent(SEGMENT_1) + WalFormat.MARK_RECORD;
    int end = start + WalFormat.recordSize((int) GroupRecord.sizeOf(List.of(entry(6, 1, 20))));
    fixture.open().append(List.of(entry(6, 1, 20)), 0);
    assertThat(fixture.all()).hasSize(6); // writes the entry
    byte[] stale = DirectoryImage.of(fixture.directory).files().get(SEGMENT_1);
    fixture.close();

    base.layOut(fixture.directory);
    LogStore again = fixture.open();
    again.append(List.of(entry(6, 2, 20), entry(7, 2, 20)), 0);
    again.sync();
    fixture.close();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    byte[] content = image.files().get(SEGMENT_1).clone();
    System.arraycopy(stale, start, content, start, end - start);
    assertThat(corruption(image.with(SEGMENT_1, content)).offset()).isEqualTo(end);
  }

  @Test
  void st09_opensAfterEachCrashBetweenTwoSegments() throws IOException {
    DirectoryImage image = referenceLog();
    int sealStart = image.endOfContent(SEGMENT_2) - WalFormat.MARK_RECORD;
    // The new segment does not exist yet, and the old one has no seal.
    DirectoryImage before =
        image.without(SEGMENT_3).withZeros(SEGMENT_2, sealStart, sealStart + WalFormat.MARK_RECORD);
    before.with("wal/spare.tmp", image.files().get(SEGMENT_3)).layOut(fixture.directory);
    fixture.open();
    int kept = fixture.all().size();
    assertThat(fixture.all()).isEqualTo(referenceEntries().subList(0, kept));
    // The new segment exists, and the seal is incomplete.
    for (int at = sealStart; at <= sealStart + WalFormat.MARK_RECORD; at += 4) {
      fixture.close();
      image.withZeros(SEGMENT_2, at, sealStart + WalFormat.MARK_RECORD).layOut(fixture.directory);
      fixture.open();
      assertThat(fixture.all()).isEqualTo(referenceEntries());
    }
  }

  /** The next segment proves what this one contains, so a lost seal loses nothing. */
  @Test
  void st03_opensWithoutTheSealOfAnOlderSegment() throws IOException {
    DirectoryImage image = referenceLog();
    int sealStart = image.endOfContent(SEGMENT_1) - WalFormat.MARK_RECORD;
    image
        .withZeros(SEGMENT_1, sealStart, sealStart + WalFormat.MARK_RECORD)
        .layOut(fixture.directory);
    fixture.open();
    assertThat(fixture.all()).isEqualTo(referenceEntries());
  }

  @Test
  void st10_neverRestoresAReplacedEntry() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 20, 1), 0);
    log.sync();
    log.append(List.of(entry(5, 2, 3)), 4);
    log.sync();
    List<Entry> expected = new ArrayList<>(entries(1, 4, 1));
    expected.add(entry(5, 2, 3));
    assertThat(fixture.all()).isEqualTo(expected);
    fixture.open();
    assertThat(fixture.all()).isEqualTo(expected);
    assertThat(fixture.open().recovered().lastIndex()).isEqualTo(5);
  }

  @Test
  void st11_keepsTheLaterOfTwoEntriesWithOneIndex() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(
        List.of(
            entry(1, 1, 9),
            entry(2, 1, 9),
            entry(3, 1, 9),
            entry(2, 2, 5),
            entry(2, 3, 6),
            entry(3, 3, 7)),
        0);
    log.sync();
    List<Entry> expected = List.of(entry(1, 1, 9), entry(2, 3, 6), entry(3, 3, 7));
    assertThat(fixture.all()).isEqualTo(expected);
    fixture.open();
    assertThat(fixture.all()).isEqualTo(expected);
  }

  @Test
  void st12_limitsTheCommitIndexToTheLog() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 5, 1), 99);
    log.sync();
    log.append(entries(6, 8, 1), 7);
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    fixture.close();
    assertThat(fixture.open().recovered().commitIndex()).isEqualTo(7);
    fixture.close();
    // Only the mark at the beginning of the second batch was written.
    int start = StorageFixture.FIRST_ENTRY + 5 * WalFormat.recordSize(1) + WalFormat.MARK_RECORD;
    image.withZeros(SEGMENT_1, start, SEGMENT_BYTES).layOut(fixture.directory);
    LogStore again = fixture.open();
    assertThat(again.recovered().lastIndex()).isEqualTo(5);
    assertThat(again.recovered().commitIndex()).isEqualTo(5);
  }

  @Test
  void st23_refusesToReplaceCommittedEntries() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 5, 1), 3);
    refusesToReplace(log, 3);
    log.append(entries(4, 4, 2), 3);
    log.sync();
    refusesToReplace(fixture.open(), 3);
    assertThat(fixture.all()).hasSize(4);
  }

  private static void refusesToReplace(LogStore log, long index) {
    List<Entry> batch = List.of(entry(5, 1, 1), entry(index, 2, 1));
    IllegalArgumentException refusal =
        catchThrowableOfType(IllegalArgumentException.class, () -> log.append(batch, 0));
    if (refusal == null) {
      fail("a committed entry was replaced");
    }
  }

  @Test
  void aGapIsRefusedAndNothingIsWritten() throws IOException {
    LogStore log = fixture.openInTerm100();
    log.append(entries(1, 5, 1), 0);
    for (List<Entry> gap :
        List.of(entries(7, 7, 1), entries(0, 0, 1), List.of(entry(6, 1, 1), entry(8, 1, 1)))) {
      assertThat(catchThrowableOfType(IllegalArgumentException.class, () -> log.append(gap, 0)))
          .isNotNull();
    }
    log.sync();
    fixture.open();
    assertThat(fixture.all()).isEqualTo(entries(1, 5, 1));
  }
}

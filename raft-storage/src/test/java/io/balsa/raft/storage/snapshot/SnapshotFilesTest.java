package io.balsa.raft.storage.snapshot;

import static io.balsa.raft.storage.DirectoryImage.platformPath;
import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.DirectoryImage;
import io.balsa.raft.storage.FastTempDir;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.wal.DataDirectory;
import io.balsa.raft.storage.wal.StorageFixture;
import io.balsa.raft.storage.wal.WalFormat;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Corrupt and missing files of snapshots, and the log that depends on them. */
class SnapshotFilesTest {
  private static final Configuration MEMBERS =
      Configuration.of(List.of(new Member(new NodeId("n1"), "host:1")));
  private static final int BLOCK = SnapshotFormat.BLOCK;
  private static final int BLOCK_DATA = BLOCK - SnapshotFormat.CRC;
  private static final int IMAGE = 3 * BLOCK_DATA;

  @TempDir(factory = FastTempDir.class)
  Path parent;

  private final Random random = new Random(5);
  private StorageFixture fixture;
  private LogStore log;

  @BeforeEach
  void openFixture() throws IOException {
    fixture = new StorageFixture(parent.resolve("n1"), 1000);
    log = fixture.openInTerm100();
    log.append(entries(1, 200, 1), 0);
    log.sync();
  }

  @AfterEach
  void closeFixture() throws IOException {
    fixture.close();
  }

  private SnapshotMetadata publish(long index) throws IOException {
    return publish(index, new UUID(1, index));
  }

  private SnapshotMetadata publish(long index, UUID id) throws IOException {
    byte[] image = new byte[IMAGE];
    random.nextBytes(image);
    LogPosition last = new LogPosition(1, index);
    try (SnapshotStore.Writer out = log.snapshots().create(id, last, 0, MEMBERS)) {
      out.write(image);
      return out.publish();
    }
  }

  private static String name(SnapshotMetadata snapshot) {
    return "groups/1/snapshots/" + SnapshotFormat.fileName(snapshot, SnapshotFormat.SUFFIX);
  }

  @Test
  void nextSnapshotReplacesARemovedDirectory() throws IOException {
    DataDirectory.removeAll(fixture.directory.resolve(name(publish(100))).getParent());
    assertThat(fixture.directory.resolve(name(publish(150)))).exists();
  }

  /** Compacts the log as far as possible and returns the remaining files. */
  private DirectoryImage compacted(SnapshotMetadata snapshot) throws IOException {
    log.compact(snapshot.index());
    fixture.close();
    return DirectoryImage.of(fixture.directory);
  }

  private CorruptDataException corruption(DirectoryImage image) throws IOException {
    image.layOut(fixture.directory);
    CorruptDataException corruption =
        catchThrowableOfType(CorruptDataException.class, () -> fixture.open());
    assertThat(corruption).isNotNull();
    // A refusal changes nothing.
    assertThat(DirectoryImage.of(fixture.directory).files().keySet())
        .isEqualTo(image.files().keySet());
    return corruption;
  }

  @Test
  void removesSegmentsThatASnapshotCovers() throws IOException {
    int before = DirectoryImage.of(fixture.directory).files().size();
    DirectoryImage image = compacted(publish(150));
    assertThat(image.files()).hasSizeLessThan(before - 3).doesNotContainKey(segment(1));
    LogPosition start = fixture.open().recovered().start();
    assertThat(start.index()).isBetween(110L, 150L);
    assertThat(start.term()).isEqualTo(1);
  }

  /** The process may have no permission for a directory, or the disk does not respond. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
  void reportsADirectoryThatCannotBeReadInsteadOfLostFiles() throws IOException {
    compacted(publish(150));
    Path away = parent.resolve("away");
    for (String name : List.of("wal", "groups", "groups/1", "groups/1/snapshots")) {
      Path unreadable = fixture.directory.resolve(name);
      Files.move(unreadable, away);
      Files.createSymbolicLink(unreadable, unreadable);
      assertThatThrownBy(() -> fixture.open())
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("could not open the log")
          .hasMessageContaining(unreadable.toString());
      Files.delete(unreadable);
      Files.move(away, unreadable);
    }
    assertThat(fixture.open().snapshots().latest()).isNotNull();
  }

  /** A write to such a file may have failed. The file system could then lose later writes, too. */
  @Test
  void reusesNoSegmentOfAnEarlierProcess() throws IOException {
    publish(50);
    log.compact(50);
    assertThat(reusable()).isNotEmpty();
    publish(150);
    log = fixture.open();
    log.compact(150);
    assertThat(log.usage().segments()).as("obsolete segments are removed").isLessThan(10);
    assertThat(reusable()).isEmpty();
  }

  private List<String> reusable() throws IOException {
    return DirectoryImage.of(fixture.directory).files().keySet().stream()
        .filter(file -> file.endsWith(WalFormat.SUFFIX + FileIo.TEMPORARY))
        .toList();
  }

  private static String segment(long number) {
    return "wal/" + WalFormat.fileName(number);
  }

  /** Replaces a file by a directory that cannot be deleted. */
  private void block(String name) throws IOException {
    Path file = fixture.directory.resolve(name);
    Files.deleteIfExists(file);
    Files.createDirectories(file.resolve("in the way"));
  }

  private List<String> snapshots() throws IOException {
    return DirectoryImage.of(fixture.directory).files().keySet().stream()
        .filter(file -> file.startsWith("groups/1/snapshots/"))
        .toList();
  }

  @Test
  void removesOldSnapshotsAfterOneThatCannotBeRemoved() throws IOException {
    block(name(publish(10)));
    publish(20);
    SnapshotMetadata latest = publish(30);
    assertThat(snapshots()).containsExactly(name(latest));
  }

  @Test
  void removesAPartOfASnapshotOnceALaterOneIsPublished() throws IOException {
    SnapshotMetadata offered =
        new SnapshotMetadata(new UUID(9, 9), new LogPosition(1, 100), 0, MEMBERS, 5 * IMAGE);
    try (SnapshotStore.Receiver receipt = log.snapshots().receive(offered)) {
      receipt.write(new byte[IMAGE]);
    }
    publish(90);
    try (SnapshotStore.Receiver receipt = log.snapshots().receive(offered)) {
      assertThat(receipt.received()).isEqualTo(IMAGE);
    }
    SnapshotMetadata later = publish(110);
    assertThat(snapshots()).containsExactly(name(later));
  }

  @Test
  void opensAlthoughAnObsoleteSegmentCannotBeRemoved() throws IOException {
    compacted(publish(150));
    block(segment(1));
    log = fixture.open();
    log.append(entries(201, 300, 1), 200);
    log.sync();
    compacted(publish(300));
    LogPosition start = fixture.open().recovered().start();
    assertThat(start.index()).isBetween(280L, 300L);
    assertThat(fixture.directory.resolve(segment(1))).exists();
  }

  @Test
  void sn16_reportsMissingSegmentsThatNoSnapshotCovers() throws IOException {
    SnapshotMetadata early = publish(20);
    DirectoryImage withEarly = DirectoryImage.of(fixture.directory);
    SnapshotMetadata late = publish(150);
    DirectoryImage image = compacted(late);
    assertThat(corruption(image.without(name(late))).index()).isEqualTo(1);
    DirectoryImage replaced =
        image.without(name(late)).with(name(early), withEarly.files().get(name(early)));
    assertThat(corruption(replaced).index()).isEqualTo(21);
  }

  @Test
  void sn16_reportsSnapshotsWithoutALog() throws IOException {
    DirectoryImage image = compacted(publish(150));
    DirectoryImage none = image;
    for (String file : image.files().keySet()) {
      none = file.startsWith("wal/") ? none.without(file) : none;
    }
    assertThat(corruption(none).file()).endsWith(platformPath(segment(1)));
  }

  @Test
  void sn04_reportsATruncatedSnapshotInsteadOfUsingAnOlderOne() throws IOException {
    SnapshotMetadata early = publish(20);
    DirectoryImage withEarly = DirectoryImage.of(fixture.directory);
    SnapshotMetadata late = publish(150);
    fixture.close();
    // Both exist, as if the earlier one could not be removed.
    DirectoryImage both =
        DirectoryImage.of(fixture.directory).with(name(early), withEarly.files().get(name(early)));
    byte[] content = both.files().get(name(late));
    for (int length : new int[] {0, 1, 60, 80, 200, IMAGE, content.length - 1}) {
      CorruptDataException corruption =
          corruption(both.with(name(late), Arrays.copyOf(content, length)));
      assertThat(corruption.file()).endsWith(platformPath(name(late)));
    }
    byte[] longer = Arrays.copyOf(content, content.length + 1);
    assertThat(corruption(both.with(name(late), longer)).file()).endsWith(platformPath(name(late)));
    both.layOut(fixture.directory);
    assertThat(fixture.open().snapshots().latest()).isEqualTo(late);
    assertThat(DirectoryImage.of(fixture.directory).files()).doesNotContainKey(name(early));
  }

  /** After a power failure the replaced snapshot can be there again. */
  @Test
  void sn10_usesTheValidOneOfTwoSnapshotsOfOnePosition() throws IOException {
    SnapshotMetadata low = publish(150, new UUID(1, 1));
    DirectoryImage before = DirectoryImage.of(fixture.directory);
    SnapshotMetadata high = publish(150, new UUID(2, 2));
    DirectoryImage both = compacted(high).with(name(low), before.files().get(name(low)));
    for (SnapshotMetadata corrupt : List.of(low, high)) {
      SnapshotMetadata good = corrupt == low ? high : low;
      both.withFlippedBit(name(corrupt), (int) corrupt.bytes() / 2, random)
          .layOut(fixture.directory);
      log = fixture.open();
      assertThat(log.snapshots().latest()).isEqualTo(good);
      assertThat(log.snapshots().open(good).readAllBytes()).hasSize(IMAGE);
      assertThat(DirectoryImage.of(fixture.directory).files()).doesNotContainKey(name(corrupt));
      fixture.close();
    }
  }

  @Test
  void sn10_reportsCorruptionOfAllSnapshotsOfOnePosition() throws IOException {
    SnapshotMetadata early = publish(20);
    DirectoryImage withEarly = DirectoryImage.of(fixture.directory);
    SnapshotMetadata low = publish(150, new UUID(1, 1));
    DirectoryImage withLow = DirectoryImage.of(fixture.directory);
    SnapshotMetadata high = publish(150, new UUID(2, 2));
    int middle = (int) high.bytes() / 2;
    DirectoryImage all =
        compacted(high)
            .with(name(early), withEarly.files().get(name(early)))
            .with(name(low), withLow.files().get(name(low)))
            .withFlippedBit(name(low), middle, random)
            .withFlippedBit(name(high), middle, random);
    assertThat(corruption(all).file()).contains(platformPath("groups/1/snapshots/"));
  }

  @Test
  void sn04_findsAFlippedBitBeforeTheDataIsUsed() throws IOException {
    SnapshotMetadata snapshot = publish(150);
    DirectoryImage image = compacted(snapshot);
    int size = (int) snapshot.bytes();
    int header = size - 3 * BLOCK;
    for (int at = 0; at < header; at++) {
      assertThat(corruption(image.withFlippedBit(name(snapshot), at, random)).file())
          .endsWith(platformPath(name(snapshot)));
    }
    for (int i = 0; i < 50; i++) {
      int at = header + random.nextInt(size - header);
      image.withFlippedBit(name(snapshot), at, random).layOut(fixture.directory);
      assertThat(readUntilCorruption(snapshot)).isEqualTo((at - header) / BLOCK * BLOCK_DATA);
    }
  }

  @Test
  void sn10_reportsASnapshotThatDisappearsWhileTheLogIsOpen() throws IOException {
    SnapshotMetadata snapshot = publish(150);
    Path file = fixture.directory.resolve(name(snapshot));
    SnapshotStore store = log.snapshots();
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 100));
    assertThatThrownBy(() -> store.read(snapshot.id(), 90, 20))
        .isInstanceOf(CorruptDataException.class);
    Files.delete(file);
    assertThatThrownBy(() -> store.read(snapshot.id(), 0, 20))
        .isInstanceOf(CorruptDataException.class);
    assertThatThrownBy(() -> store.open(snapshot)).isInstanceOf(CorruptDataException.class);
  }

  /** Returns the number of bytes that are read before the corruption is reported. */
  private int readUntilCorruption(SnapshotMetadata snapshot) throws IOException {
    int[] given = new int[1];
    try (InputStream in = fixture.open().snapshots().open(snapshot)) {
      assertThatThrownBy(
              () -> {
                byte[] bytes = new byte[5000];
                for (int n = in.read(bytes); n >= 0; n = in.read(bytes)) {
                  given[0] += n;
                }
              })
          .isInstanceOf(CorruptDataException.class);
    }
    return given[0];
  }

  @Test
  void sn10_findsSwappedAndMissingBlocks() throws IOException {
    SnapshotMetadata snapshot = publish(150);
    DirectoryImage image = compacted(snapshot);
    byte[] content = image.files().get(name(snapshot));
    int first = content.length - 3 * BLOCK;
    byte[] swapped = content.clone();
    System.arraycopy(content, first, swapped, first + BLOCK, BLOCK);
    System.arraycopy(content, first + BLOCK, swapped, first, BLOCK);
    image.with(name(snapshot), swapped).layOut(fixture.directory);
    assertThat(readUntilCorruption(snapshot)).isZero();

    byte[] shorter = Arrays.copyOf(content, content.length - BLOCK);
    assertThat(corruption(image.with(name(snapshot), shorter)).offset()).isEqualTo(shorter.length);
    // The blocks are verified, too: this header matches the size of the file.
    SnapshotMetadata shorterOne =
        new SnapshotMetadata(snapshot.id(), snapshot.last(), 0, MEMBERS, shorter.length);
    header(StorageFixture.GROUP, shorterOne).get(shorter, 0, first);
    System.arraycopy(content, first + BLOCK, shorter, first, 2 * BLOCK);
    image.with(name(snapshot), shorter).layOut(fixture.directory);
    assertThat(readUntilCorruption(shorterOne)).isZero();
  }

  private static ByteBuffer header(String group, SnapshotMetadata snapshot) {
    return new SnapshotHeader(group, Instant.EPOCH, snapshot).encode();
  }

  @Test
  void reportsASnapshotWithTheNameOfAnotherOne() throws IOException {
    SnapshotMetadata snapshot = publish(150);
    DirectoryImage image = compacted(snapshot);
    SnapshotMetadata other =
        new SnapshotMetadata(new UUID(1, 1), new LogPosition(1, 151), 0, MEMBERS, 0);
    DirectoryImage renamed =
        image.without(name(snapshot)).with(name(other), image.files().get(name(snapshot)));
    assertThat(corruption(renamed).file()).endsWith(platformPath(name(other)));
  }

  @Test
  void st15_refusesASnapshotOfAnotherGroup() throws IOException {
    SnapshotMetadata snapshot = publish(150);
    DirectoryImage image = compacted(snapshot);
    byte[] content = image.files().get(name(snapshot)).clone();
    ByteBuffer header = header("another", snapshot); // the name has the same length
    header.get(content, 0, header.limit());
    image.with(name(snapshot), content).layOut(fixture.directory);
    assertThatThrownBy(() -> fixture.open())
        .isInstanceOf(StorageException.class)
        .isNotInstanceOf(CorruptDataException.class)
        .hasMessageContainingAll("another", StorageFixture.GROUP);
  }

  @Test
  void sn14_reportsASnapshotThatContradictsTheCommittedLog() throws IOException {
    log.append(entries(201, 201, 1), 160);
    log.sync();
    SnapshotMetadata snapshot = publish(150);
    fixture.close();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    LogStore other = new StorageFixture(parent.resolve("n2"), 1000).openInTerm100();
    LogPosition last = new LogPosition(2, 150);
    try (SnapshotStore.Writer out = other.snapshots().create(new UUID(2, 2), last, 0, MEMBERS)) {
      snapshot = out.publish();
    }
    other.close();
    byte[] content = DirectoryImage.of(parent.resolve("n2")).files().get(name(snapshot));
    assertThat(corruption(image.with(name(snapshot), content)).index()).isEqualTo(150);
  }

  @Test
  void sn12_readsEntriesOrReportsTheirRemovalDuringACompaction() throws Exception {
    publish(200);
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Integer> reads =
        CompletableFuture.supplyAsync(() -> {
          int count = 0;
          long first = 1;
          while (!done.get() || count == 0) {
            first = readFrom(first);
            count++;
          }
          return count;
        });
    for (long index = 1; index <= 200; index += 3) {
      log.compact(index);
    }
    done.set(true);
    assertThat(reads.get()).isPositive();
  }

  /** Reads from an index on. Returns the first remaining index. */
  private long readFrom(long first) {
    try {
      assertThat(log.read(first, 200, Long.MAX_VALUE))
          .isEqualTo(entries(1, 200, 1).subList((int) first - 1, 200));
      return first;
    } catch (IndexOutOfBoundsException e) {
      return Math.min(200, first + 1);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}

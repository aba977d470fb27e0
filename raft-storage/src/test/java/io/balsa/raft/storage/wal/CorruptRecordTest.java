package io.balsa.raft.storage.wal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.DirectoryImage;
import io.balsa.raft.storage.FastTempDir;
import io.balsa.raft.storage.QuietEnvironment;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A corrupt record stops at most its own group, and only if the group may need the record. */
class CorruptRecordTest {
  private static final QuietEnvironment QUIET = new QuietEnvironment(2000);
  private static final String REBUILD = "balsa groups rebuild";
  private static final String FIRST = "wal/" + WalFormat.fileName(1);
  private static final HardState VOTE = new HardState(2, new NodeId("n2"));

  @TempDir(factory = FastTempDir.class)
  Path directory;

  private SharedStorage openHost() throws IOException {
    SharedStorage host = SharedDirectoryStorage.open(directory, QUIET);
    host.claim(StorageFixture.IDENTITY.nodeId());
    return host;
  }

  private static LogStore open(SharedStorage host, String group) throws IOException {
    return host.group(group).open(group, StorageFixture.IDENTITY, QUIET);
  }

  private static Entry entry(long term, long index, String text) {
    return new Entry(term, index, EntryType.COMMAND, Arrays.copyOf(text.getBytes(ISO_8859_1), 100));
  }

  private static void append(LogStore log, long term, long index, String text) throws IOException {
    log.append(List.of(entry(term, index, text)), 0);
    log.sync();
  }

  private static void compact(LogStore log, long term, long index) throws IOException {
    Configuration members = Configuration.of(List.of(Member.parse("n1=host:1")));
    try (SnapshotStore.Writer image =
        log.snapshots().create(new UUID(1, index), new LogPosition(term, index), 0, members)) {
      image.publish();
    }
    log.compact(index);
  }

  /** Flips a bit of a text in the first segment, in place. */
  private void flip(String text) throws IOException {
    byte[] content = Files.readAllBytes(directory.resolve(FIRST));
    int at = new String(content, ISO_8859_1).indexOf(text);
    content[at] ^= 1;
    Files.write(directory.resolve(FIRST), Arrays.copyOf(content, at + 1), StandardOpenOption.WRITE);
  }

  private static void assertRefuses(SharedStorage host, String group) {
    assertThatThrownBy(() -> open(host, group))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining(REBUILD);
  }

  @Test
  void st02_aRecordThatTheCleanerFindsCorruptStopsOnlyItsGroup() throws IOException {
    List<DirectoryImage> images = new ArrayList<>();
    try (SharedStorage host = openHost()) {
      LogStore quiet = open(host, "quiet");
      LogStore corrupt = open(host, "corrupt");
      LogStore busy = open(host, "busy");
      append(quiet, 0, 1, "intact");
      append(corrupt, 0, 1, "flipped");
      flip("flipped");
      for (int index = 1; index <= 200; index++) {
        append(busy, 0, index, "");
        if (!corrupt
            .hasFailed()) { // the remaining records look like a complete log without entries
          corrupt.saveHardState(VOTE);
        }
        if (index % 50 == 0) {
          compact(busy, 0, index);
          images.add(DirectoryImage.of(directory));
        }
      }
      assertThat(directory.resolve(FIRST)).doesNotExist();
      assertThat(busy.usage().segments()).isLessThanOrEqualTo(SegmentCleaner.SLACK);
      assertThat(List.of(quiet, corrupt, busy))
          .filteredOn(LogStore::hasFailed)
          .containsOnly(corrupt);
      assertThatThrownBy(corrupt::usage).isInstanceOf(CorruptDataException.class);
      assertThatThrownBy(() -> corrupt.read(1, 1, 1)).isInstanceOf(CorruptDataException.class);
      assertThatThrownBy(() -> append(corrupt, 2, 2, "")).isInstanceOf(CorruptDataException.class);
      corrupt.close();
      assertRefuses(host, "corrupt");
    }
    for (DirectoryImage image : images) {
      image.layOut(directory);
      try (SharedStorage host = openHost()) {
        assertRefuses(host, "corrupt");
        assertThat(open(host, "quiet").read(1, 1, 1)).containsExactly(entry(0, 1, "intact"));
        host.delete("corrupt");
        assertThat(open(host, "corrupt").recovered().hardState()).isEqualTo(HardState.INITIAL);
      }
    }
  }

  /** The other records remain for an operator, because no other group needs their space. */
  @Test
  void st02_theCleanerKeepsTheLogOfASingleCorruptGroup() throws IOException {
    try (StorageFixture node = new StorageFixture(directory, 2000)) {
      LogStore log = node.open();
      append(log, 0, 1, "flipped");
      flip("flipped");
      for (int term = 1; term <= 150; term++) {
        log.saveHardState(new HardState(term, null));
      }
      ((WalLogStore) log).log.maintain();
      assertThat(log.hasFailed()).isTrue();
    }
    assertThat(directory.resolve(FIRST)).exists();
  }

  /** Each record with "obsolete" is covered by a snapshot; the term and the vote are repeated. */
  @Test
  void st02_aCorruptRecordThatNoGroupNeedsStopsNoGroup() throws IOException {
    try (SharedStorage host = openHost()) {
      append(open(host, "other"), 0, 1, "keeps the segment");
      LogStore log = open(host, "orders");
      append(log, 0, 1, "obsolete entry");
      log.saveHardState(new HardState(1, new NodeId("obsolete-vote")));
      append(log, 1, 2, "obsolete last entry");
      log.saveHardState(VOTE);
      append(log, 2, 3, "needed");
      compact(log, 1, 2);
    }
    DirectoryImage image = DirectoryImage.of(directory);
    for (String text : List.of("obsolete entry", "obsolete-vote", "obsolete last entry")) {
      image.layOut(directory);
      flip(text);
      for (int opening = 0; opening < 2; opening++) {
        try (SharedStorage host = openHost()) {
          LogStore log = open(host, "orders");
          assertThat(log.recovered().hardState()).isEqualTo(VOTE);
          assertThat(log.read(3, 3, 1)).containsExactly(entry(2, 3, "needed"));
        }
      }
    }
  }

  /** Votes, replaced entries and compactions follow each other in many orders. */
  @Test
  void st02_aGroupOpensOnlyWithItsWholeLogAndItsLatestVote() throws IOException {
    int opened = 0;
    for (int seed = 0; seed < 25; seed++) {
      DataDirectory.removeAll(directory.resolve("wal"));
      DataDirectory.removeAll(directory.resolve("groups"));
      writeHistory(new Random(seed));
      DirectoryImage image = DirectoryImage.of(directory);
      List<Object> expected = content();
      for (int offset : recordsOfSecondGroup()) {
        image.withFlippedBit(FIRST, offset, new Random(seed)).layOut(directory);
        try {
          assertThat(content()).as("seed %d, offset %d", seed, offset).isEqualTo(expected);
          opened++;
        } catch (CorruptDataException e) {
          assertThat(e).hasMessageContaining(REBUILD);
        }
      }
    }
    assertThat(opened).isPositive();
  }

  private void writeHistory(Random random) throws IOException {
    try (SharedStorage host = SharedDirectoryStorage.open(directory, new QuietEnvironment(8000))) {
      append(open(host, "other"), 0, 1, "keeps the segment");
      LogStore log = open(host, "orders");
      long term = 0;
      int covered = 0;
      List<Long> terms = new ArrayList<>();
      for (int step = 0; step < 12; step++) {
        int choice = random.nextInt(5);
        int uncovered = terms.size() - covered;
        if (choice == 0 && uncovered > 0) {
          covered += 1 + random.nextInt(uncovered);
          compact(log, terms.get(covered - 1), covered);
          continue;
        }
        if (choice <= 2) {
          log.saveHardState(new HardState(++term, new NodeId("n" + step)));
          terms.subList(terms.size() - random.nextInt(uncovered + 1), terms.size()).clear();
        }
        terms.add(term);
        append(log, term, terms.size(), "step " + step);
      }
      if (random.nextBoolean()) {
        log.saveHardState(new HardState(term + 1, new NodeId("last")));
      }
    }
  }

  private List<Integer> recordsOfSecondGroup() throws IOException {
    List<Integer> offsets = new ArrayList<>();
    try (SegmentReader reader = new SegmentReader(directory.resolve(FIRST), 1, 0)) {
      reader.goTo(WalFormat.SEGMENT_HEADER, reader.fileSize());
      for (; reader.next() && reader.header().type() != 0; reader.skip()) {
        if (reader.header().group() == 2 && !reader.header().isMark()) {
          offsets.add((int) reader.offset() + WalFormat.RECORD_HEADER);
        }
      }
    }
    return offsets;
  }

  /** Returns term, vote and the entries after the snapshot. */
  private List<Object> content() throws IOException {
    try (SharedStorage host = openHost()) {
      LogStore log = open(host, "orders");
      RecoveredLog found = log.recovered();
      List<Object> content = new ArrayList<>(List.of(found.hardState(), found.last()));
      long covered = log.snapshots().latest() == null ? 0 : log.snapshots().latest().index();
      if (covered < found.lastIndex()) {
        content.addAll(log.read(covered + 1, found.lastIndex(), Long.MAX_VALUE));
      }
      return content;
    }
  }

  /** The command that rebuilds a group needs a running host. */
  @Test
  void st02_aCorruptSegmentHeaderNeedsAnEmptyDirectory() throws IOException {
    try (SharedStorage host = openHost()) {
      append(open(host, "orders"), 0, 1, "");
    }
    flip("BALSAWL");
    try (SharedStorage host = SharedDirectoryStorage.open(directory, QUIET)) {
      assertThatThrownBy(() -> host.claim(StorageFixture.IDENTITY.nodeId()))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining("empty directory")
          .hasMessageNotContaining(REBUILD);
    }
  }
}

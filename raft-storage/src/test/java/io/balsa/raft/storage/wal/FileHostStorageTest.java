package io.balsa.raft.storage.wal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.DirectoryImage;
import io.balsa.raft.storage.FastTempDir;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.QuietEnvironment;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The groups of a host share a log, and do not affect each other. */
class FileHostStorageTest {
  private static final QuietEnvironment QUIET = new QuietEnvironment(2000);

  @TempDir(factory = FastTempDir.class)
  Path parent;

  private static long write(SharedStorage host, String group, int entries) throws IOException {
    try (NodeStorage storage = host.group(group)) {
      LogStore log = storage.open(group, StorageFixture.IDENTITY, QUIET);
      long last = log.recovered().lastIndex();
      if (entries > 0) {
        log.append(StorageFixture.entries(last + 1, last + entries, 0), 0);
        log.sync();
      }
      return last;
    }
  }

  @Test
  void keepsTheGroupsApart() throws IOException {
    try (SharedStorage host = SharedStorage.of(FileHostStorage.open(parent.resolve("h1")))) {
      assertThat(host.groups()).isEmpty();
      write(host, "orders", 3);
      write(host, "..", 5);
    }
    try (SharedStorage host = SharedStorage.of(FileHostStorage.open(parent.resolve("h1")))) {
      assertThat(host.groups()).containsExactly("..", "orders");
      assertThat(write(host, "orders", 0)).isEqualTo(3);
      assertThat(write(host, "..", 0)).isEqualTo(5);
    }
  }

  /** The monitor is held while the log is opened again, and the disk can hang meanwhile. */
  @Test
  void groupClosesWhileAnotherWaitsForTheDisk() throws IOException {
    try (SharedStorage host = SharedStorage.of(FileHostStorage.open(parent.resolve("h1")))) {
      NodeStorage storage = host.group("orders");
      storage.open("orders", StorageFixture.IDENTITY, QUIET);
      FutureTask<Void> closing =
          new FutureTask<>(() -> {
            storage.close();
            return null;
          });
      synchronized (host) {
        new Thread(closing).start();
        assertThat(closing).succeedsWithin(Duration.ofSeconds(30));
      }
    }
  }

  /** Records that are far apart need memory, although they are small. */
  @Test
  void oneOfManyGroupsNeedsASnapshotAfterManyScatteredRecords() throws IOException {
    try (SharedStorage host = SharedStorage.of(FileHostStorage.open(parent.resolve("h1")));
        NodeStorage first = host.group("quiet");
        NodeStorage second = host.group("busy")) {
      QuietEnvironment environment = new QuietEnvironment(16 << 20);
      LogStore quiet = first.open("quiet", StorageFixture.IDENTITY, environment);
      LogStore busy = second.open("busy", StorageFixture.IDENTITY, environment);
      for (int index = 1; index <= SharedLog.MIN_RUNS + 1; index++) {
        quiet.append(StorageFixture.entries(index, index, 0), 0);
        busy.append(List.of(new Entry(0, index, EntryType.COMMAND, new byte[GroupIndex.SPAN])), 0);
      }
      assertThat(quiet.usage().needsSnapshot()).as("one of two groups").isFalse();
      for (int i = 0; i < 1024; i++) {
        write(host, "g" + i, 0);
      }
      assertThat(quiet.usage().needsSnapshot()).isTrue();
      assertThat(quiet.usage().retainableBytes())
          .isBetween(quiet.usage().logBytes() / 2, quiet.usage().logBytes());
      Configuration members = Configuration.of(List.of(new Member(new NodeId("n1"), "n1:1")));
      try (SnapshotStore.Writer image =
          quiet.snapshots().create(new UUID(1, 1), new LogPosition(0, 1), 0, members)) {
        image.publish();
      }
      assertThat(quiet.usage().needsSnapshot()).as("after a snapshot").isFalse();
    }
  }

  @Test
  void deletesAClosedGroup() throws IOException {
    try (SharedStorage host = SharedStorage.of(FileHostStorage.open(parent.resolve("h1")))) {
      write(host, "orders", 3);
      write(host, "stock", 4);
      host.delete("orders");
      host.delete("orders");
      assertThat(host.groups()).containsExactly("stock");
      assertThat(write(host, "orders", 0)).isZero();
      assertThat(write(host, "stock", 0)).isEqualTo(4);
    }
  }

  @Test
  void refusesToDeleteAnOpenGroup() throws IOException {
    try (SharedStorage host = SharedStorage.of(FileHostStorage.open(parent.resolve("h1")))) {
      try (NodeStorage storage = host.group("orders")) {
        storage.open("orders", StorageFixture.IDENTITY, QUIET);
        assertThatThrownBy(() -> host.delete("orders"))
            .isInstanceOf(StorageException.class)
            .hasMessageContaining("open");
      }
      assertThat(host.groups()).containsExactly("orders");
    }
  }

  /** A reader skips the records of other groups by the lengths in their headers. */
  @Test
  void st02_readsPastARecordOfAnotherGroupThatBecomesCorrupt() throws IOException {
    try (SharedStorage host = SharedStorage.of(FileHostStorage.open(parent.resolve("h1")));
        NodeStorage first = host.group("orders");
        NodeStorage second = host.group("stock")) {
      LogStore orders = first.open("orders", StorageFixture.IDENTITY, QUIET);
      LogStore stock = second.open("stock", StorageFixture.IDENTITY, QUIET);
      String marker = "of stock";
      orders.append(StorageFixture.entries(1, 1, 0), 0);
      stock.append(List.of(new Entry(0, 1, EntryType.COMMAND, marker.getBytes(ISO_8859_1))), 0);
      orders.append(StorageFixture.entries(2, 2, 0), 0);
      orders.sync();
      Path file = parent.resolve("h1").resolve("wal").resolve(WalFormat.fileName(1));
      byte[] good = Files.readAllBytes(file);
      int header;
      try (SegmentReader reader = new SegmentReader(file, 1, 0)) {
        int data = new String(good, ISO_8859_1).indexOf(marker);
        reader.goTo(WalFormat.SEGMENT_HEADER, good.length);
        while (reader.next() && reader.nextOffset() <= data) {
          reader.skip();
        }
        header = (int) reader.offset();
      }
      for (int bit = 0; bit < 8 * WalFormat.RECORD_HEADER; bit++) {
        byte[] bad = Arrays.copyOf(good, header + WalFormat.RECORD_HEADER);
        bad[header + bit / 8] ^= (byte) (1 << (bit % 8));
        Files.write(file, bad, StandardOpenOption.WRITE);
        assertThat(orders.read(1, 2, Long.MAX_VALUE))
            .extracting(Entry::index)
            .containsExactly(1L, 2L);
        assertThatThrownBy(() -> stock.read(1, 1, Long.MAX_VALUE))
            .isInstanceOf(CorruptDataException.class);
      }
    }
  }

  /** Creates a log of several segments, in which group "idle" has written only at the beginning. */
  private DirectoryImage logOfThreeGroups() throws IOException {
    try (SharedStorage host = open()) {
      write(host, "idle", 4);
      for (int i = 0; i < 12; i++) {
        write(host, "orders", 5);
        write(host, "stock", 5);
      }
    }
    return DirectoryImage.of(parent.resolve("h1"));
  }

  private SharedStorage open() throws IOException {
    return SharedDirectoryStorage.open(parent.resolve("h1"), QUIET);
  }

  /** Returns the last index of a group, -1 if it cannot be opened. */
  private static long last(SharedStorage host, String group) throws IOException {
    try {
      return write(host, group, 0);
    } catch (CorruptDataException e) {
      return -1;
    }
  }

  @Test
  void st02_aCorruptRecordAffectsOnlyGroupsThatLoseData() throws IOException {
    DirectoryImage image = logOfThreeGroups();
    String first = "wal/" + WalFormat.fileName(1);
    Map<String, Integer> refusals = new HashMap<>();
    Random random = new Random(1);
    for (int offset = WalFormat.SEGMENT_HEADER; offset < 1900; offset += 13) {
      image.withFlippedBit(first, offset, random).layOut(parent.resolve("h1"));
      for (int opening = 0; opening < 2; opening++) { // the damage is remembered
        try (SharedStorage host = open()) {
          int affected = 0;
          for (String group : List.of("idle", "orders", "stock")) {
            long last = last(host, group);
            assertThat(last).isIn(-1L, group.equals("idle") ? 4L : 60L);
            affected += last < 0 ? 1 : 0;
            refusals.merge(group, last < 0 ? 1 : 0, Integer::sum);
          }
          assertThat(affected).as("corrupt at %d", offset).isLessThanOrEqualTo(1);
        }
      }
    }
    assertThat(refusals.values()).allMatch(count -> count > 0);
  }

  /** Each case has another proof that the idle group has lost no record. */
  @ParameterizedTest
  @ValueSource(strings = {"next record", "pause", "close"})
  void st02_aCorruptRecordAtTheEndDoesNotAffectIdleGroups(String proof) throws IOException {
    Path directory = parent.resolve("h1");
    String segment = "wal/" + WalFormat.fileName(1);
    DirectoryImage image;
    int corrupt;
    try (SharedStorage host = open();
        NodeStorage idle = host.group("idle")) {
      LogStore log = idle.open("idle", StorageFixture.IDENTITY, QUIET);
      log.append(StorageFixture.entries(1, 4, 0), 0);
      write(host, "orders", 1);
      corrupt = DirectoryImage.of(directory).endOfContent(segment) + 2 * WalFormat.MARK_RECORD;
      write(host, "orders", 3);
      write(host, "orders", proof.equals("next record") ? 1 : 0);
      for (int round = 0; round < (proof.equals("pause") ? 22 : 1); round++) {
        ((WalLogStore) log).log.maintain();
      }
      image = DirectoryImage.of(directory);
    }
    image = proof.equals("close") ? DirectoryImage.of(directory) : image;
    image.withFlippedBit(segment, corrupt, new Random(1)).layOut(directory);
    try (SharedStorage host = open()) {
      assertThat(last(host, "orders")).isEqualTo(-1);
      assertThat(last(host, "idle")).isEqualTo(4);
    }
  }

  @Test
  void st02_aCorruptManifestAtTheEndAffectsNoGroup() throws IOException {
    DirectoryImage image = logOfThreeGroups();
    String last = "wal/" + WalFormat.fileName(lastSegment(parent.resolve("h1")));
    int inList = image.endOfContent(last) - WalFormat.MARK_RECORD - 16;
    image.withFlippedBit(last, inList, new Random(1)).layOut(parent.resolve("h1"));
    try (SharedStorage host = open()) {
      assertThat(last(host, "idle")).isEqualTo(4);
      assertThat(last(host, "stock")).isEqualTo(60);
    }
  }

  /** The next record of one group explains only one of the two missing records. */
  @Test
  void st02_aGroupThatMayHaveLostItsLastRecordDoesNotStart() throws IOException {
    Path directory = parent.resolve("h1");
    String segment = "wal/" + WalFormat.fileName(1);
    DirectoryImage image;
    try (SharedStorage host = open();
        NodeStorage stock = host.group("stock")) {
      LogStore log = stock.open("stock", StorageFixture.IDENTITY, QUIET);
      write(host, "orders", 1);
      int begin = DirectoryImage.of(directory).endOfContent(segment) + WalFormat.MARK_RECORD;
      log.saveHardState(new HardState(1, new NodeId("n2")));
      write(host, "orders", 1);
      int end = DirectoryImage.of(directory).endOfContent(segment);
      write(host, "orders", 1);
      image = DirectoryImage.of(directory).withZeros(segment, begin, end);
    }
    image.layOut(directory);
    try (SharedStorage host = open()) {
      assertThat(last(host, "stock")).isEqualTo(-1);
    }
  }

  @Test
  void aDamagedGroupCanBeDeletedAndCreatedAgain() throws IOException {
    DirectoryImage image = logOfThreeGroups();
    int at = WalFormat.SEGMENT_HEADER + WalFormat.RECORD_HEADER + 1;
    image
        .withFlippedBit("wal/" + WalFormat.fileName(1), at, new Random(1))
        .layOut(parent.resolve("h1"));
    try (SharedStorage host = open()) {
      assertThat(last(host, "idle")).isEqualTo(-1);
      host.delete("idle");
      assertThat(write(host, "idle", 2)).isZero();
    }
    try (SharedStorage host = open()) {
      assertThat(last(host, "idle")).isEqualTo(2);
      assertThat(last(host, "orders")).isEqualTo(60);
    }
  }

  @Test
  void st02_remembersTheDamageAfterTheCorruptSegmentIsRemoved() throws IOException {
    String first = "wal/" + WalFormat.fileName(1);
    try (SharedStorage host = open()) {
      write(host, "idle", 4);
      write(host, "orders", 90);
    }
    int at = WalFormat.SEGMENT_HEADER + WalFormat.RECORD_HEADER + 1;
    DirectoryImage.of(parent.resolve("h1"))
        .withFlippedBit(first, at, new Random(1))
        .layOut(parent.resolve("h1"));
    try (SharedStorage host = open();
        NodeStorage storage = host.group("orders")) {
      LogStore log = storage.open("orders", StorageFixture.IDENTITY, QUIET);
      Configuration members = Configuration.of(List.of(Member.parse("n1=host:1")));
      try (SnapshotStore.Writer image =
          log.snapshots().create(new UUID(1, 1), new LogPosition(0, 90), 0, members)) {
        image.publish();
      }
      log.compact(90);
      assertThat(parent.resolve("h1").resolve(first)).doesNotExist();
    }
    try (SharedStorage host = open()) {
      assertThat(host.groups()).containsExactly("idle", "orders");
      assertThat(last(host, "idle")).isEqualTo(-1);
      assertThat(last(host, "orders")).isEqualTo(90);
    }
  }

  @Test
  void sn04_aCorruptSnapshotAffectsItsGroupOnly() throws IOException {
    DirectoryImage image = logOfThreeGroups();
    String snapshot = "groups/1/snapshots/" + "0".repeat(18) + "4-" + "0".repeat(18) + "1-";
    image.with(snapshot + new UUID(1, 1) + ".snap", new byte[100]).layOut(parent.resolve("h1"));
    try (SharedStorage host = open()) {
      assertThatThrownBy(() -> write(host, "idle", 0)).isInstanceOf(CorruptDataException.class);
      assertThat(last(host, "orders")).isEqualTo(60);
    }
  }

  @Test
  void aGroupCanBeDeletedAlsoIfAllGroupsAreCorrupt() throws IOException {
    DirectoryImage image = logOfThreeGroups();
    String file = "/snapshots/" + "0".repeat(18) + "4-" + "0".repeat(18) + "1-";
    for (int group = 1; group <= 3; group++) {
      image = image.with("groups/" + group + file + new UUID(1, 1) + ".snap", new byte[100]);
    }
    image.layOut(parent.resolve("h1"));
    try (SharedStorage host = open()) {
      assertThat(last(host, "idle")).isEqualTo(-1);
      host.delete("idle");
      assertThat(write(host, "idle", 0)).isZero();
    }
  }

  @Test
  void theOnlyGroupCanBeDeletedAlsoIfItIsCorrupt() throws IOException {
    try (SharedStorage host = open()) {
      write(host, "orders", 4);
    }
    String snapshot = "groups/1/snapshots/" + "0".repeat(18) + "4-" + "0".repeat(18) + "1-";
    DirectoryImage.of(parent.resolve("h1"))
        .with(snapshot + new UUID(1, 1) + ".snap", new byte[100])
        .layOut(parent.resolve("h1"));
    try (SharedStorage host = open()) {
      assertThat(host.groups()).containsExactly("orders");
      assertThat(write(host, "stock", 1)).isZero();
      host.delete("stock");
    }
    try (SharedStorage host = open()) {
      host.delete("orders");
      assertThat(write(host, "orders", 0)).isZero();
    }
  }

  /** Otherwise, an idle group would forget its entries, and keep its later term and vote. */
  @Test
  void st02_findsAMissingSegmentAlsoIfOtherRecordsAreCorrupt() throws IOException {
    logOfThreeGroups();
    try (SharedStorage host = open()) {
      try (NodeStorage idle = host.group("idle")) {
        LogStore log = idle.open("idle", StorageFixture.IDENTITY, QUIET);
        log.saveHardState(new HardState(1, null));
        log.sync();
      }
      for (int i = 0; i < 20; i++) {
        write(host, "orders", 5);
      }
    }
    DirectoryImage.of(parent.resolve("h1"))
        .withFlippedBit("wal/" + WalFormat.fileName(2), 1000, new Random(1))
        .without("wal/" + WalFormat.fileName(1))
        .layOut(parent.resolve("h1"));
    try (SharedStorage host = open()) {
      assertThatThrownBy(() -> write(host, "idle", 0)).isInstanceOf(CorruptDataException.class);
    }
  }

  /**
   * Each segment begins with a record and a manifest, which shows whether an earlier one is
   * missing.
   */
  @Test
  void st02_findsAMissingSegmentAlsoIfTheLatestManifestIsCorrupt() throws IOException {
    logOfThreeGroups();
    Path directory = parent.resolve("h1");
    String last;
    try (SharedStorage host = open()) {
      long number = 1 + lastSegment(directory);
      last = "wal/" + WalFormat.fileName(number);
      while (!Files.exists(directory.resolve(last))) {
        write(host, "orders", 1);
      }
      try (NodeStorage idle = host.group("idle")) {
        LogStore log = idle.open("idle", StorageFixture.IDENTITY, QUIET);
        log.saveHardState(new HardState(1, null));
        log.sync();
      }
      write(host, "orders", 1);
      write(host, "stock", 1);
    }
    DirectoryImage image = DirectoryImage.of(directory);
    ByteBuffer segment = ByteBuffer.wrap(image.files().get(last));
    int manifest =
        WalFormat.SEGMENT_HEADER
            + WalFormat.recordSize(segment.getInt(WalFormat.SEGMENT_HEADER + WalFormat.LENGTH));
    assertThat(segment.getInt(manifest + WalFormat.TYPE)).isEqualTo(GroupRecord.MANIFEST);
    refusesAllGroups(
        image
            .withFlippedBit(last, manifest + WalFormat.RECORD_HEADER, new Random(1))
            .without("wal/" + WalFormat.fileName(1)));
  }

  private static long lastSegment(Path directory) throws IOException {
    List<Long> segments = new DataDirectory(directory).segments();
    return segments.get(segments.size() - 1);
  }

  private void refusesAllGroups(DirectoryImage image) throws IOException {
    image.layOut(parent.resolve("h1"));
    try (SharedStorage host = open()) {
      assertThatThrownBy(host::groups).isInstanceOf(CorruptDataException.class);
    }
    assertThat(DirectoryImage.of(parent.resolve("h1")).files())
        .containsExactlyEntriesOf(image.files());
  }

  /** The only proof that the corrupt bytes were synced is after the incomplete write of a crash. */
  @Test
  void st02_keepsSyncedRecordsAfterCorruptionAndTwoPowerFailures() throws IOException {
    Path directory = parent.resolve("h1");
    String segment = "wal/" + WalFormat.fileName(1);
    int corrupt;
    try (SharedStorage host = open();
        NodeStorage orders = host.group("orders");
        NodeStorage stock = host.group("stock")) {
      LogStore first = orders.open("orders", StorageFixture.IDENTITY, QUIET);
      LogStore second = stock.open("stock", StorageFixture.IDENTITY, QUIET);
      first.append(StorageFixture.entries(1, 5, 0), 0);
      first.read(1, 5, 1000); // writes the entries
      corrupt = DirectoryImage.of(directory).endOfContent(segment) - 8;
      second.append(StorageFixture.entries(1, 5, 0), 0);
    }
    DirectoryImage image =
        DirectoryImage.of(directory).withFlippedBit(segment, corrupt, new Random(1));
    byte[] content = image.files().get(segment);
    int end = image.endOfContent(segment) - WalFormat.MARK_RECORD;
    RecordBuffer records = new RecordBuffer();
    int previous = ByteBuffer.wrap(content).getInt(end + WalFormat.PREVIOUS);
    records.begin(StorageFixture.OWNER.seed(1), previous);
    records.noteGroup(2);
    long lastRecord = ByteBuffer.wrap(content).getLong(end + WalFormat.NUMBER);
    records.mark(WalFormat.MARK, lastRecord, end);
    records.take().get(content, end + WalFormat.MARK_RECORD, WalFormat.MARK_RECORD);
    content[end] ^= 1;
    image.layOut(directory);
    try (SharedStorage host = open()) {
      assertThat(host.groups()).containsExactly("orders", "stock");
      image = DirectoryImage.of(directory); // as after a power failure
    }
    image.layOut(directory);
    try (SharedStorage host = open()) {
      assertThat(last(host, "stock")).isEqualTo(5);
      assertThat(last(host, "orders")).isEqualTo(-1);
    }
  }

  /** Otherwise, the group would begin again without its entries, and its snapshots would go. */
  @Test
  void st02_refusesALogWithoutTheCreationOfAGroup() throws IOException {
    Path directory = parent.resolve("h1");
    String segment = "wal/" + WalFormat.fileName(1);
    int begin;
    int end;
    DirectoryImage image;
    try (SharedStorage host = open();
        NodeStorage idle = host.group("idle")) {
      idle.open("idle", StorageFixture.IDENTITY, QUIET); // the log stays open, and has no manifest
      write(host, "orders", 5);
      begin = DirectoryImage.of(directory).endOfContent(segment);
      write(host, "young", 3);
      end = DirectoryImage.of(directory).endOfContent(segment);
      write(host, "orders", 5);
      image = DirectoryImage.of(directory).with("groups/3/snapshots/x", new byte[1]);
    }
    refusesAllGroups(image.withZeros(segment, begin, end));
    // The entries of the group remain, but not its name.
    refusesAllGroups(image.withFlippedBit(segment, begin + 40, new Random(1)));
  }

  /** With its old identity but without its vote, the node could vote twice in a term. */
  @Test
  void el03_doesNotCreateALostGroupAgainForARunningNode() throws IOException {
    Path directory = parent.resolve("h1");
    try (SharedStorage host = open();
        NodeStorage storage = host.group("young")) {
      write(host, "orders", 5);
      DirectoryImage older = DirectoryImage.of(directory);
      LogStore log = storage.open("young", StorageFixture.IDENTITY, QUIET);
      log.saveHardState(new HardState(1, new NodeId("n2")));
      log.close();
      older.layOut(directory);
      assertThatThrownBy(() -> storage.open("young", StorageFixture.IDENTITY, QUIET))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("group young has lost its data");
    }
  }

  /** Services ask for the groups before they start any. */
  @Test
  void hasNoGroupsAfterACrashDuringTheCreation() throws IOException {
    Path directory = parent.resolve("h1");
    try (SharedStorage host = open()) {
      write(host, "orders", 0);
    }
    String segment = "wal/" + WalFormat.fileName(1);
    DirectoryImage image = DirectoryImage.of(directory);
    int end = image.files().get(segment).length;
    image.withZeros(segment, WalFormat.SEGMENT_HEADER, end).layOut(directory);
    Files.delete(directory.resolve("groups"));
    try (SharedStorage host = open()) {
      assertThat(host.groups()).isEmpty();
      assertThat(write(host, "orders", 1)).isZero();
    }
  }

  /** An interrupt closes the file that the thread writes, which is the log of all groups. */
  @Test
  void anInterruptedThreadDoesNotStopOtherGroups() throws IOException {
    try (SharedStorage host = open();
        NodeStorage orders = host.group("orders")) {
      LogStore log = orders.open("orders", StorageFixture.IDENTITY, QUIET);
      Thread.currentThread().interrupt();
      write(host, "stock", 0);
      host.delete("stock");
      assertThat(Thread.interrupted()).isTrue();
      log.append(StorageFixture.entries(1, 2, 0), 0);
      log.sync();
    }
  }

  /** A service with one group can continue with a host that has several groups. */
  @Test
  void continuesTheDirectoryOfASingleNode() throws IOException {
    Path directory = parent.resolve("h1");
    try (StorageFixture node = new StorageFixture(directory, 2000)) {
      LogStore log = node.open();
      log.append(StorageFixture.entries(1, 3, 0), 0);
      log.sync();
    }
    try (SharedStorage host = open()) {
      assertThat(host.groups()).containsExactly(StorageFixture.GROUP);
      write(host, "orders", 2);
      assertThat(write(host, StorageFixture.GROUP, 1)).isEqualTo(3);
    }
    try (StorageFixture node = new StorageFixture(directory, 2000)) {
      assertThat(node.open().recovered().lastIndex()).isEqualTo(4);
    }
  }

  /** With its old identity but without its vote, the node could vote twice in a term. */
  @Test
  void el03_aDeletedGroupGetsAnotherIdentity() throws IOException {
    Path directory = parent.resolve("h1");
    try (StorageFixture node = new StorageFixture(directory, 2000)) {
      node.open();
    }
    try (SharedStorage host = open()) {
      host.delete(StorageFixture.GROUP);
    }
    Identity old = StorageFixture.IDENTITY;
    Identity fresh = new Identity(old.clusterId(), old.nodeId(), new UUID(7, 7));
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(directory))) {
      assertThat(storage.open(StorageFixture.GROUP, fresh, QUIET).identity()).isEqualTo(fresh);
    }
  }
}

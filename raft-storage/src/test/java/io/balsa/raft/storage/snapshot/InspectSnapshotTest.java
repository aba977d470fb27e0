package io.balsa.raft.storage.snapshot;

import static io.balsa.raft.storage.DirectoryImage.platformPath;
import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.DirectoryImage;
import io.balsa.raft.storage.FastTempDir;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.InspectRun;
import io.balsa.raft.storage.InspectRun.Result;
import io.balsa.raft.storage.QuietEnvironment;
import io.balsa.raft.storage.wal.StorageFixture;
import io.balsa.raft.storage.wal.WalFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Inspection of a compacted log and its snapshot. */
class InspectSnapshotTest {
  private static final UUID CLUSTER = new UUID(3, 4);
  private static final Configuration MEMBERS =
      Configurations.withClusterId(
          Configuration.of(
                  List.of(
                      Member.parse("n1=host1:7000").withIncarnation(new UUID(5, 6)),
                      Member.parse("n2=host2:7000")))
              .withLearner("n3=host3:7000"),
          CLUSTER);

  @TempDir(factory = FastTempDir.class)
  Path parent;

  private final Random random = new Random(17);
  private final InspectRun tool = new InspectRun();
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

  private SnapshotMetadata publish(LogPosition last) throws IOException {
    byte[] image = new byte[3 * SnapshotFormat.BLOCK];
    random.nextBytes(image);
    UUID id = new UUID(1, last.index());
    try (SnapshotStore.Writer file = log.snapshots().create(id, last, 7, MEMBERS)) {
      file.write(image);
      return file.publish();
    }
  }

  /** Compacts the log up to entry 150. */
  private SnapshotMetadata compact() throws IOException {
    SnapshotMetadata snapshot = publish(new LogPosition(1, 150));
    log.compact(150);
    fixture.close();
    return snapshot;
  }

  private static String name(SnapshotMetadata snapshot) {
    return "groups/1/snapshots/" + SnapshotFormat.fileName(snapshot, SnapshotFormat.SUFFIX);
  }

  private static String segment(long number) {
    return "wal/" + WalFormat.fileName(number);
  }

  private Result verify() throws IOException {
    return tool.verify(fixture.directory);
  }

  private Result log(long from, long to) throws IOException {
    return tool.log(fixture.directory, from, to);
  }

  private Result log() throws IOException {
    return log(1, Long.MAX_VALUE);
  }

  @Test
  void describesTheLatestSnapshot() throws IOException {
    SnapshotMetadata snapshot = compact();
    assertThat(verify()).isEqualTo(Result.VALID);
    assertThat(tool.output()).contains("cluster " + CLUSTER, "snapshot " + snapshot);
  }

  @Test
  void listsTheLogFromTheFirstRemainingEntry() throws IOException {
    compact();
    long first = fixture.open().recovered().start().index() + 1;
    fixture.close();
    for (long from : new long[] {1, first}) {
      assertThat(log(from, Long.MAX_VALUE)).isEqualTo(Result.VALID);
      assertThat(tool.entries()).isEqualTo(entries(first, 200, 1));
    }
    log(1, first - 1);
    assertThat(tool.entries()).isEmpty();
    log(1, first);
    assertThat(tool.entries()).hasSize(1);
    verify();
    assertThat(tool.output())
        .contains("first " + first + ", last 200@1, committed 150", "cluster " + CLUSTER);
  }

  /** The remaining segments of an interrupted removal are not part of the log. */
  @Test
  void keepsObsoleteSegments() throws IOException {
    fixture.close();
    DirectoryImage before = DirectoryImage.of(fixture.directory);
    log = fixture.open();
    compact();
    DirectoryImage between =
        DirectoryImage.of(fixture.directory).with(segment(1), before.files().get(segment(1)));
    between.layOut(fixture.directory);
    assertThat(verify()).isEqualTo(Result.VALID);
    assertThat(tool.output()).contains("last 200@1").doesNotContain("first 1,");
    assertThat(DirectoryImage.of(fixture.directory).files()).containsAllEntriesOf(between.files());
    log();
    assertThat(tool.entries()).hasSizeLessThan(100);
    fixture.open();
    assertThat(DirectoryImage.of(fixture.directory).files()).doesNotContainKey(segment(1));
  }

  @Test
  void showsALogThatTheNextStartReplacesByTheSnapshot() throws IOException {
    publish(new LogPosition(2, 300));
    fixture.close();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    assertThat(verify()).isEqualTo(Result.VALID);
    assertThat(tool.output()).contains("first 301, last 300@2, committed 300");
    assertThat(log()).isEqualTo(Result.VALID);
    assertThat(tool.entries()).isEmpty();
    assertThat(DirectoryImage.of(fixture.directory).files()).containsAllEntriesOf(image.files());
    assertThat(fixture.open().recovered().start()).isEqualTo(new LogPosition(2, 300));
  }

  @Test
  void sn04_findsAFlippedBitAnywhereInASnapshot() throws IOException {
    SnapshotMetadata snapshot = compact();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    for (int i = 0; i < 200; i++) {
      int at = i < 80 ? random.nextInt(150) : random.nextInt((int) snapshot.bytes());
      DirectoryImage changed = image.withFlippedBit(name(snapshot), at, random);
      changed.layOut(fixture.directory);
      Result code = verify();
      boolean newer = tool.error().contains("newer version");
      assertThat(code).as("at %d", at).isEqualTo(newer ? Result.UNREADABLE : Result.CORRUPT);
      assertThat(tool.output() + tool.error()).contains(platformPath(name(snapshot)));
      assertThat(DirectoryImage.of(fixture.directory).files())
          .containsAllEntriesOf(changed.files());
      reportsTheSameAsTheStartOfANode();
    }
  }

  /**
   * The start of a node reads no blocks. If it refuses the snapshot, the tool has reported the
   * same.
   */
  private void reportsTheSameAsTheStartOfANode() throws IOException {
    try {
      fixture.open();
      assertThat(tool.output()).as("the header is good").doesNotContain("snapshot null");
    } catch (CorruptDataException e) {
      assertThat(tool.output()).contains(e.getMessage(), "snapshot null");
    } finally {
      fixture.close();
    }
  }

  @Test
  void reportsASnapshotThatIsMissingOrOfAnotherGroup() throws IOException {
    SnapshotMetadata snapshot = compact();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    image.without(name(snapshot)).layOut(fixture.directory);
    assertThat(verify()).isEqualTo(Result.CORRUPT);
    assertThat(tool.output()).contains("no snapshot covers");

    Path elsewhere = parent.resolve("elsewhere");
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(elsewhere))) {
      log = storage.open("orders", StorageFixture.IDENTITY, new QuietEnvironment(1000));
      publish(snapshot.last());
    }
    byte[] content = DirectoryImage.of(elsewhere).files().get(name(snapshot));
    image.with(name(snapshot), content).layOut(fixture.directory);
    assertThat(verify()).isEqualTo(Result.CORRUPT);
    assertThat(tool.output()).contains("orders", "counter", platformPath(name(snapshot)));
  }

  @Test
  void reportsADirectoryThatHasOnlyASnapshot() throws IOException {
    SnapshotMetadata snapshot = compact();
    DirectoryImage alone = DirectoryImage.of(fixture.directory);
    for (String file : alone.files().keySet()) {
      alone = file.equals(name(snapshot)) ? alone : alone.without(file);
    }
    alone.layOut(fixture.directory);
    assertThat(verify()).isEqualTo(Result.CORRUPT);
    assertThat(tool.output()).contains("the segments of the log are missing");
  }

  @Test
  void keepsPartsOfReceivedSnapshots() throws IOException {
    compact();
    DirectoryImage image = DirectoryImage.of(fixture.directory);
    SnapshotMetadata other =
        new SnapshotMetadata(new UUID(1, 1), new LogPosition(1, 90), 0, MEMBERS, 500);
    DirectoryImage left =
        image
            .with("groups/1/snapshots/" + SnapshotFormat.IMAGE, new byte[10])
            .with("groups/1/snapshots/" + SnapshotFormat.fileName(other, ".part"), new byte[100]);
    left.layOut(fixture.directory);
    assertThat(verify()).isEqualTo(Result.VALID);
    assertThat(DirectoryImage.of(fixture.directory).files()).containsAllEntriesOf(left.files());
  }
}

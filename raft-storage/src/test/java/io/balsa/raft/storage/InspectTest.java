package io.balsa.raft.storage;

import static io.balsa.raft.storage.DirectoryImage.platformPath;
import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static io.balsa.raft.storage.wal.StorageFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.InspectRun.Result;
import io.balsa.raft.storage.internal.Inspection;
import io.balsa.raft.storage.wal.StorageFixture;
import io.balsa.raft.storage.wal.WalFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tool reports the same as the start of a node, and changes nothing. */
class InspectTest {
  private static final String SEGMENT_1 = "wal/" + WalFormat.fileName(1);
  private static final String SEGMENT_2 = "wal/" + WalFormat.fileName(2);
  private static final String SEGMENT_3 = "wal/" + WalFormat.fileName(3);

  private static final Configuration MEMBERS =
      Configurations.withClusterId(
          Configuration.of(List.of(Member.parse("n1=host:1"))), new UUID(3, 4));

  @TempDir(factory = FastTempDir.class)
  Path directory;

  private final Random random = new Random(11);
  private final InspectRun tool = new InspectRun();
  private final List<Entry> log = new ArrayList<>();
  private StorageFixture fixture;
  private DirectoryImage image;

  /** Three segments with entries that were replaced, a configuration, and several syncs. */
  @BeforeEach
  void createLog() throws IOException {
    fixture = new StorageFixture(directory.resolve("n"), 1200);
    LogStore store = fixture.openInTerm100();
    store.append(List.of(new Entry(1, 1, EntryType.CONFIGURATION, MEMBERS.toBytes())), 0);
    store.append(entries(2, 30, 1), 0);
    store.sync();
    store.append(entries(28, 40, 2), 27);
    store.append(entries(35, 60, 3), 27);
    store.sync();
    store.append(List.of(entry(61, 4, 100)), 45);
    store.sync();
    log.addAll(fixture.all());
    fixture.close();
    image = DirectoryImage.of(fixture.directory);
    assertThat(image.files()).containsKeys(SEGMENT_1, SEGMENT_2, SEGMENT_3);
  }

  @AfterEach
  void close() throws IOException {
    fixture.close();
  }

  @Test
  void describesAValidDirectory() throws IOException {
    assertThat(verify()).isEqualTo(Result.VALID);
    assertThat(tool.output())
        .contains("node n1, segments {1=1200, 2=1200, 3=1200}")
        .contains("group counter, cluster " + MEMBERS.clusterId())
        .contains("first 1, last 61@4, committed 45, " + new HardState(100, null));
    assertThat(tool.error()).isEmpty();
  }

  @Test
  void listsEntriesWithoutReplacedOnes() throws IOException {
    assertThat(log()).isEqualTo(Result.VALID);
    assertThat(tool.entries()).isEqualTo(log);
  }

  @Test
  void listsARangeOfTheLog() throws IOException {
    log(33, 36);
    assertThat(tool.entries()).isEqualTo(log.subList(32, 36));
    log(61, Long.MAX_VALUE);
    assertThat(tool.entries()).hasSize(1);
    assertThat(log(62, Long.MAX_VALUE)).isEqualTo(Result.VALID);
    assertThat(tool.entries()).isEmpty();
    log(1, 0);
    assertThat(tool.entries()).isEmpty();
  }

  @Test
  void keepsAnIncompleteWrite() throws IOException {
    int end = image.endOfContent(SEGMENT_3);
    byte[] torn = image.files().get(SEGMENT_3).clone();
    Arrays.fill(torn, end, end + 20, (byte) 7);
    image.with(SEGMENT_3, torn).layOut(fixture.directory);
    assertThat(verify()).isEqualTo(Result.VALID);
    assertThat(DirectoryImage.of(fixture.directory).files().get(SEGMENT_3)).isEqualTo(torn);
  }

  @Test
  void reportsCorruptionAndListsTheEntriesBeforeIt() throws IOException {
    image.withFlippedBit(SEGMENT_2, 700, random).layOut(fixture.directory);
    assertThat(log()).isEqualTo(Result.CORRUPT);
    assertThat(tool.output()).contains(platformPath(SEGMENT_2));
    assertThat(tool.entries()).isNotEmpty().hasSizeLessThan(log.size());
    assertThat(verify()).isEqualTo(Result.CORRUPT);
  }

  @Test
  void reportsMissingFiles() throws IOException {
    for (String missing : List.of(SEGMENT_1, SEGMENT_2)) {
      image.without(missing).layOut(fixture.directory);
      assertThat(verify()).as(missing).isEqualTo(Result.CORRUPT);
      assertThat(tool.output()).contains(missing);
    }
    image.without(SEGMENT_1).without(SEGMENT_2).without(SEGMENT_3).layOut(fixture.directory);
    assertThat(verify()).isEqualTo(Result.CORRUPT);
    assertThat(tool.output()).contains(platformPath(SEGMENT_1));
  }

  /** A flipped bit or zeros at any fixture. */
  @Test
  void reportsTheSameAsTheStartOfANodeAndChangesNothing() throws IOException {
    List<String> names = List.of(SEGMENT_1, SEGMENT_2, SEGMENT_3);
    int corrupt = 0;
    for (int i = 0; i < 300; i++) {
      String name = names.get(random.nextInt(names.size()));
      int offset = random.nextInt(image.endOfContent(name) - 8);
      DirectoryImage changed =
          random.nextInt(4) == 0
              ? image.withZeros(name, offset, image.files().get(name).length)
              : image.withFlippedBit(name, offset, random);
      changed.layOut(fixture.directory);
      Map<String, FileTime> before = times();
      Result result = verify();
      assertThat(times()).isEqualTo(before);
      assertThat(DirectoryImage.of(fixture.directory).files())
          .containsAllEntriesOf(changed.files());
      String change = name + " at " + offset + ": " + tool.output();
      assertThat(result).as(change).isEqualTo(start());
      corrupt += result.ordinal();
      fixture.close();
    }
    assertThat(corrupt).isBetween(100, 300);
  }

  /** Starts the storage of a node and returns the expected result of the tool. */
  private Result start() throws IOException {
    try {
      long last = fixture.open().recovered().lastIndex();
      assertThat(tool.output()).contains(", last " + last + "@");
      return Result.VALID;
    } catch (StorageException e) {
      if (e instanceof CorruptDataException corruption) {
        assertThat(tool.output()).contains(corruption.getMessage());
      }
      return Result.CORRUPT;
    }
  }

  private Map<String, FileTime> times() throws IOException {
    Map<String, FileTime> times = new TreeMap<>();
    try (Stream<Path> files = Files.walk(fixture.directory)) {
      for (Path file : files.toList()) {
        times.put(file.toString(), Files.getLastModifiedTime(file));
      }
    }
    return times;
  }

  @Test
  void refusesADirectoryThatIsOpenInThisProcessAndKeepsItsLock() throws IOException {
    fixture.open();
    assertThat(verify()).isEqualTo(Result.UNREADABLE);
    assertThat(tool.error()).contains("open in this process");
    assertThat(tool.output()).isEmpty();
    fixture.close();
    assertThat(verify()).isEqualTo(Result.VALID);
    fixture.open();
  }

  @Test
  void refusesADirectoryThatIsOpenInAnotherProcess() throws Exception {
    Process owner = startOwner();
    try {
      assertThat(owner.inputReader().readLine()).isEqualTo("open");
      assertThat(verify()).isEqualTo(Result.UNREADABLE);
      assertThat(tool.error())
          .contains(fixture.directory + " is open in another process")
          .contains("fuser " + fixture.directory.resolve("LOCK"));
    } finally {
      owner.destroyForcibly().waitFor();
    }
    assertThat(verify()).isEqualTo(Result.VALID);
  }

  private Process startOwner() throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    String directoryToOpen = fixture.directory.toString();
    return new ProcessBuilder(
            java, "-Xlog:disable", "-cp", classPath, Owner.class.getName(), directoryToOpen)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Opens a directory until the input ends. */
  static final class Owner {
    private Owner() {}

    public static void main(String[] args) throws IOException {
      try (StorageFixture fixture = new StorageFixture(Path.of(args[0]), 1200)) {
        fixture.open();
        System.out.println("open");
        assertThat(System.in.read()).isNegative();
      }
    }
  }

  @Test
  void preventsANodeFromOpeningTheDirectory() throws IOException {
    try (Inspection reading = Inspection.open(fixture.directory)) {
      assertThat(reading.problem()).isNull();
      assertThatThrownBy(fixture::open).isInstanceOf(StorageException.class);
    }
    fixture.open();
  }

  @Test
  void refusesOtherDirectories() throws IOException {
    fixture = new StorageFixture(Files.createDirectory(directory.resolve("empty")), 1200);
    assertThat(verify()).isEqualTo(Result.UNREADABLE);
    assertThat(fixture.directory).isEmptyDirectory();
    fixture = new StorageFixture(directory.resolve("nowhere"), 1200);
    assertThat(verify()).isEqualTo(Result.UNREADABLE);
    assertThat(fixture.directory).doesNotExist();
    assertThat(tool.error()).contains(fixture.directory.toString()).doesNotContain("\tat ");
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
}

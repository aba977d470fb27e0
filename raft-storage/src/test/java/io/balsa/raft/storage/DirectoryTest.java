package io.balsa.raft.storage;

import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.file.DirectoryLock;
import io.balsa.raft.storage.file.FileIo;
import io.balsa.raft.storage.wal.StorageFixture;
import io.balsa.raft.storage.wal.WalFormat;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ownership, locks and required files of a directory. */
class DirectoryTest {
  private static final QuietEnvironment QUIET = new QuietEnvironment(2000);
  private static final String SEGMENT = "wal/" + WalFormat.fileName(1);

  @TempDir(factory = FastTempDir.class)
  Path parent;

  private Path directory;
  private StorageFixture fixture;

  @BeforeEach
  void createFixture() {
    directory = parent.resolve("n1");
    fixture = new StorageFixture(directory, 2000);
  }

  @AfterEach
  void closeFixture() throws IOException {
    fixture.close();
  }

  private static NodeStorage storage(Path path) throws IOException {
    return NodeStorage.of(FileStorage.open(path));
  }

  /** Returns a storage with an open log. */
  private static NodeStorage opened(Path path) throws IOException {
    NodeStorage storage = storage(path);
    storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET);
    return storage;
  }

  private void fill() throws IOException {
    LogStore log = fixture.open();
    log.saveHardState(new HardState(5, new NodeId("n2")));
    log.append(entries(1, 30, 4), 0);
    log.sync();
    fixture.close();
  }

  private void refuses(String message) {
    assertThatThrownBy(() -> fixture.open())
        .isInstanceOf(StorageException.class)
        .hasMessageContaining(message);
  }

  /** A new disk, or an empty mount point, while the node was running. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "moves a directory with open files")
  void cm15_refusesAnotherDirectoryInThePlaceOfTheOriginal() throws IOException {
    fill();
    Path away = parent.resolve("away");
    try (NodeStorage storage = storage(directory)) {
      LogStore log = storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET);
      Identity owner = log.identity();
      log.close();
      Files.move(directory, away);
      Files.createDirectory(directory);
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> storage.open(StorageFixture.GROUP, owner, QUIET))
            .isInstanceOf(StorageException.class)
            .hasMessageContaining("is not the directory that this node has used so far");
        assertThat(directory).isEmptyDirectory();
      }
      Identity another = new Identity(owner.clusterId(), owner.nodeId(), UUID.randomUUID());
      try (NodeStorage other = storage(parent.resolve("other"))) {
        other.open(StorageFixture.GROUP, another, Environment.system());
      }
      Files.delete(directory);
      Files.move(parent.resolve("other"), directory);
      assertThatThrownBy(() -> storage.open(StorageFixture.GROUP, owner, QUIET))
          .hasMessageContaining("is not the directory that this node has used so far");
      Files.move(directory, parent.resolve("other"));
      Files.move(away, directory);
      assertThat(storage.open(StorageFixture.GROUP, owner, QUIET).recovered().lastIndex())
          .isEqualTo(30);
    }
  }

  /** A vote in another directory would be lost as soon as the original one is back. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "moves a directory with open files")
  void cm15_writesVotesIntoTheOriginalDirectoryOnly() throws IOException {
    Path away = parent.resolve("away");
    HardState vote = new HardState(7, StorageFixture.IDENTITY.nodeId());
    try (NodeStorage storage = storage(directory)) {
      LogStore log = storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET);
      Files.move(directory, away);
      Files.createDirectory(directory);
      log.saveHardState(vote);
      log.sync();
      assertThat(directory).isEmptyDirectory();
    }
    Files.delete(directory);
    Files.move(away, directory);
    assertThat(fixture.open().recovered().hardState()).isEqualTo(vote);
  }

  @Test
  void st15_refusesASecondStorageInThisProcess() throws Exception {
    fixture.open();
    assertThatThrownBy(() -> opened(directory))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("open in this process");
    // The refusal must not release the lock that other processes see.
    assertThat(lockFromAnotherProcess()).isEqualTo("refused");
    fixture.close();
    assertThat(lockFromAnotherProcess()).isEqualTo("opened");
    opened(directory).close();
  }

  @Test
  void st15_refusesADirectoryOpenInAnotherProcess() throws Exception {
    Process other = start("wait");
    try {
      assertThat(other.inputReader().readLine()).isEqualTo("opened");
      assertThatThrownBy(() -> opened(directory))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("another process");
    } finally {
      other.destroyForcibly();
      assertThat(other.waitFor(2, TimeUnit.MINUTES)).isTrue();
    }
    fixture.open();
  }

  private String lockFromAnotherProcess() throws Exception {
    Process other = start("once");
    String outcome = other.inputReader().readLine();
    assertThat(other.waitFor(2, TimeUnit.MINUTES)).isTrue();
    return outcome;
  }

  private Process start(String mode) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    return new ProcessBuilder(
            java,
            "-Xlog:disable",
            "-cp",
            classPath,
            Opener.class.getName(),
            directory.toString(),
            mode)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Opens a directory in a separate process. */
  static final class Opener {
    private Opener() {}

    public static void main(String[] args) throws IOException {
      try (NodeStorage storage = storage(Path.of(args[0]))) {
        storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET);
        System.out.println("opened");
        if (args[1].equals("wait")) {
          int end = System.in.read();
          System.out.println(end);
        }
      } catch (StorageException e) {
        System.out.println("refused");
      }
    }
  }

  /** Two applications in one process have two copies of this class and of its static fields. */
  @Test
  void st15_refusesASecondApplicationInThisProcessAndKeepsTheLock() throws Exception {
    fixture.open();
    List<URL> urls = new ArrayList<>();
    for (String part : System.getProperty("java.class.path").split(File.pathSeparator)) {
      urls.add(Path.of(part).toUri().toURL());
    }
    ClassLoader shared = ClassLoader.getPlatformClassLoader();
    try (URLClassLoader other = new URLClassLoader(urls.toArray(URL[]::new), shared)) {
      Method acquire =
          other.loadClass(DirectoryLock.class.getName()).getDeclaredMethod("acquire", Path.class);
      acquire.setAccessible(true);
      assertThatThrownBy(() -> acquire.invoke(null, directory))
          .cause()
          .hasMessageContaining("open in this process");
    }
    assertThat(lockFromAnotherProcess()).isEqualTo("refused");
  }

  @Test
  void st15_respectsALockOfTheOperatingSystem() throws IOException {
    Files.createDirectories(directory);
    try (var channel = FileIo.openOrCreate(directory.resolve("LOCK"))) {
      assertThat(channel.tryLock()).isNotNull();
      assertThatThrownBy(() -> opened(directory)).hasMessageContaining("open in this process");
    }
    opened(directory).close();
  }

  @Test
  void st15_locksNothingBeforeTheFirstOpening() throws Exception {
    NodeStorage unused = storage(directory);
    assertThat(directory).doesNotExist();
    opened(directory).close();
    unused.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET);
    assertThatThrownBy(() -> opened(directory)).hasMessageContaining("open in this process");
    unused.close();
    storage(directory).close();
  }

  @Test
  void st15_unlocksAfterAFailedFirstOpening() throws Exception {
    fill();
    DirectoryImage image = DirectoryImage.of(directory);
    image.without(SEGMENT).layOut(directory);
    NodeStorage failed = storage(directory);
    assertThatThrownBy(() -> failed.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET))
        .hasMessageContaining("the segments of the log are missing");
    image.layOut(directory);
    assertThat(lockFromAnotherProcess()).isEqualTo("opened");
    opened(directory).close();
    // A second attempt succeeds and keeps the lock.
    failed.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET);
    assertThat(lockFromAnotherProcess()).isEqualTo("refused");
    failed.close();
  }

  @Test
  void st15_staysLockedAfterAFailedLaterOpening() throws Exception {
    fill();
    DirectoryImage image = DirectoryImage.of(directory);
    try (NodeStorage storage = storage(directory)) {
      storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET).close();
      assertThat(lockFromAnotherProcess()).isEqualTo("refused");
      Path segment = fixture.segment(1);
      Files.move(segment, parent.resolve("aside"));
      assertThatThrownBy(() -> storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET))
          .hasMessageContaining(segment.toString());
      Files.move(parent.resolve("aside"), segment);
      assertThat(lockFromAnotherProcess()).isEqualTo("refused");
      storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET);
    }
    assertThat(DirectoryImage.of(directory).files()).containsOnlyKeys(image.files().keySet());
    assertThat(lockFromAnotherProcess()).isEqualTo("opened");
  }

  @Test
  void st15_refusesASecondOpenLog() throws IOException {
    try (NodeStorage storage = storage(directory)) {
      LogStore first = storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET);
      assertThatThrownBy(() -> storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining(directory.toString());
      first.close();
      assertThat(storage.open(StorageFixture.GROUP, StorageFixture.IDENTITY, QUIET)).isNotNull();
    }
  }

  @Test
  void st15_refusesAnotherNodeOrGroup() throws IOException {
    fill();
    UUID cluster = StorageFixture.IDENTITY.clusterId();
    NodeId node = StorageFixture.IDENTITY.nodeId();
    UUID incarnation = StorageFixture.IDENTITY.incarnation();
    try (NodeStorage storage = storage(directory)) {
      Identity otherNode = new Identity(cluster, new NodeId("n9"), incarnation);
      assertThatThrownBy(() -> storage.open(StorageFixture.GROUP, otherNode, QUIET))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("belongs to node n1, not to n9");
      assertThatThrownBy(() -> storage.open("orders", StorageFixture.IDENTITY, QUIET))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("belongs to group counter, not to orders");
    }
  }

  /** The log stores the id of the cluster, which is unknown when the directory is created. */
  @Test
  void takesTheIncarnationFromTheDirectoryAndTheClusterFromTheCaller() throws IOException {
    fill();
    NodeId node = StorageFixture.IDENTITY.nodeId();
    try (NodeStorage storage = storage(directory)) {
      Identity joined = new Identity(new UUID(9, 9), node, new UUID(7, 7));
      assertThat(storage.open(StorageFixture.GROUP, joined, QUIET).identity())
          .isEqualTo(new Identity(new UUID(9, 9), node, StorageFixture.IDENTITY.incarnation()));
    }
  }

  @Test
  void validatesGroupNames() throws IOException {
    try (NodeStorage storage = storage(directory)) {
      for (String name : new String[] {"", "a\nb", "x".repeat(256)}) {
        assertThatThrownBy(() -> storage.open(name, StorageFixture.IDENTITY, QUIET))
            .isInstanceOf(IllegalArgumentException.class);
      }
      storage.open("a=b ü", StorageFixture.IDENTITY, QUIET).close();
      storage.open("a=b ü", StorageFixture.IDENTITY, QUIET).close();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "data ",
        " data",
        "data\r",
        "~/data",
        "\"data\"",
        "file:data",
        "data # n1",
        "$(POD_NAME)/data",
        "n${ID}",
        "$HOME/data",
        "%APPDATA%/data",
        "{{id}}",
        "C:balsadata",
        "M\u00c3\u00bcller"
      })
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "most of these paths are invalid")
  void usesAMistakenPathOnlyIfItExists(String name) throws IOException {
    assumeThat(Charset.forName(System.getProperty("sun.jnu.encoding")).newEncoder().canEncode(name))
        .isTrue();
    Path path = parent.resolve(name);
    assertThatThrownBy(() -> opened(path))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("looks like a mistake");
    assertThat(parent).isEmptyDirectory();
    opened(Files.createDirectories(path)).close();
    opened(path.resolve("n2")).close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"my data/n1", "o'brien", "RUNNER~1", "job@2/n#1", "c$/a%2Fb%2Fc", "data (1)"})
  void createsADirectoryWithAnUnusualName(String name) throws IOException {
    opened(parent.resolve(name)).close();
    assertThat(parent.resolve(name)).isNotEmptyDirectory();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a link needs a privilege")
  void namesALinkToAMissingDirectory() throws IOException {
    Files.createSymbolicLink(directory, parent.resolve("volume"));
    assertThatThrownBy(() -> opened(directory.resolve("data")))
        .hasMessageContaining(directory + " is a link to a missing directory");
    Files.createDirectory(parent.resolve("volume"));
    opened(directory.resolve("data")).close();
  }

  @Test
  void refusesAFile() throws IOException {
    Files.createFile(directory);
    refuses(directory.toString());
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
  void refusesADirectoryThatIsNotWritable() {
    assertThatThrownBy(() -> opened(Path.of("/proc/self/balsa")))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("/proc/self/balsa");
  }

  @Test
  void acceptsAFileSystemThatCannotSyncDirectories() throws IOException {
    Path unsupported = Path.of("/sys/fs");
    assumeThat(unsupported).isDirectory();
    assertThat(FileIo.syncDirectory(unsupported)).isFalse();
    assertThat(FileIo.syncDirectory(parent)).isTrue();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
  void createsFilesForTheirOwnerOnly() throws IOException {
    fill();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        String expected = Files.isDirectory(file) ? "rwx------" : "rw-------";
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .as(file.toString())
            .isEqualTo(expected);
      }
    }
  }

  /** The log has the votes, also before its first entry. */
  @Test
  void el22_refusesADirectoryWithoutItsLog() throws IOException {
    fixture.open().saveHardState(new HardState(5, new NodeId("n2")));
    fixture.close();
    DirectoryImage image = DirectoryImage.of(directory);
    DirectoryImage withoutLog = image.without(SEGMENT);
    withoutLog.layOut(directory);
    refuses("the segments of the log are missing");
    assertThat(DirectoryImage.of(directory).files()).containsExactlyEntriesOf(withoutLog.files());
    Files.delete(directory.resolve("wal"));
    refuses("the segments of the log are missing");
  }

  @Test
  void st24_removesIncompleteFiles() throws IOException {
    fill();
    DirectoryImage image = DirectoryImage.of(directory);
    byte[] half = java.util.Arrays.copyOf(image.files().get(SEGMENT), 11);
    image.with("wal/spare.tmp", half).with("wal/empty.tmp", half).layOut(directory);
    assertThat(fixture.open().recovered().hardState())
        .isEqualTo(new HardState(5, new NodeId("n2")));
    fixture.close();
    assertThat(DirectoryImage.of(directory).files()).containsOnlyKeys(image.files().keySet());
  }

  @Test
  void st22_keepsOtherFiles() throws IOException {
    fill();
    Files.writeString(directory.resolve("wal/notes.txt"), "mine");
    Files.writeString(directory.resolve("other.tmp"), "mine");
    Path copy = Files.createDirectories(directory.resolve("groups/1.old")).resolve("notes.txt");
    Files.writeString(copy, "mine");
    Files.createDirectories(directory.resolve("groups/7/snapshots")); // of a deleted group
    fixture.open();
    assertThat(fixture.all()).isEqualTo(entries(1, 30, 4));
    fixture.close();
    assertThat(directory.resolve("wal/notes.txt")).hasContent("mine");
    assertThat(directory.resolve("other.tmp")).hasContent("mine");
    assertThat(copy).hasContent("mine");
    assertThat(directory.resolve("groups/7")).doesNotExist();
  }

  @Test
  void opensAfterEachCrashDuringTheCreation() throws IOException {
    fixture.open();
    fixture.close();
    DirectoryImage image = DirectoryImage.of(directory);
    DirectoryImage withoutGroups =
        image.withZeros(SEGMENT, WalFormat.SEGMENT_HEADER, image.files().get(SEGMENT).length);
    DirectoryImage unpublished =
        new DirectoryImage(Map.of("wal/empty.tmp", withoutGroups.files().get(SEGMENT)));
    for (DirectoryImage crashed :
        List.of(withoutGroups, unpublished, new DirectoryImage(Map.of()))) {
      Files.delete(directory.resolve("groups"));
      crashed.layOut(directory);
      assertThat(fixture.open().recovered().lastIndex()).isZero();
      fixture.close();
      assertThat(DirectoryImage.of(directory).files()).containsOnlyKeys(SEGMENT);
    }
  }

  @Test
  void keepsTheLatestHardState() throws IOException {
    for (int term = 1; term <= 10; term++) {
      HardState state = new HardState(term, term % 2 == 0 ? null : new NodeId("n" + term));
      fixture.open().saveHardState(state);
      assertThat(fixture.open().recovered().hardState()).isEqualTo(state);
    }
  }
}

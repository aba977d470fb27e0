package io.balsa.raft.tests.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.Backup;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.WithLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens the data directories and the backup of each release. Never change the file of a published
 * release. {@code -Dreleased.record=0.2.0} writes a file.
 */
class ReleasedDataTest {
  private static final Path RELEASES = Path.of("src/test/resources/releases");
  private static final String MEMBER = "n1=localhost:7001";

  /** Small log files keep the recorded data small. */
  private static final Environment SMALL =
      new ForwardingEnvironment(FastEnvironment.INSTANCE) {
        @Override
        public Limits limits() {
          return WithLimits.segmentBytes(super.limits(), 16 << 10);
        }
      };

  @TempDir Path directory;

  /** Joins its commands. Brackets enclose the part that came from a snapshot. */
  private static final class Text implements StateMachine {
    private String text = "";

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      text += new String(command, UTF_8);
      return text.getBytes(UTF_8);
    }

    @Override
    public SnapshotWriter snapshot() {
      byte[] image = text.getBytes(UTF_8);
      return out -> out.write(image);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      text = "[" + new String(snapshot.readAllBytes(), UTF_8) + "]";
    }
  }

  static List<Path> releases() throws IOException {
    try (Stream<Path> files = Files.list(RELEASES)) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void opensDataOfRelease(Path release) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(release)) {
      copy(zip.getPath("/"), directory);
    }
    assertOpens();
  }

  @Test
  void opensDataOfThisBuild() throws IOException {
    write();
    String version = System.getProperty("released.record");
    if (version != null) {
      Path file = RELEASES.resolve(version + ".zip");
      Files.deleteIfExists(file);
      try (FileSystem zip = FileSystems.newFileSystem(file, Map.of("create", "true"))) {
        copy(directory, zip.getPath("/"));
      }
    }
    assertOpens();
  }

  private void write() throws IOException {
    try (RaftNode<Text> node = node("node").members(MEMBER).start()) {
      fill(node, "a");
    }
    try (RaftHost<Text> host = host()) {
      fill(host.createGroup("orders", MEMBER), "o");
      fill(host.createGroup("users", MEMBER), "u");
      host.createGroup("deleted", MEMBER).ready().join();
      host.deleteGroup("deleted");
    }
    try (Stream<Path> snapshots = Files.list(directory.resolve("node/groups/1/snapshots"))) {
      Path snapshot = snapshots.filter(f -> f.toString().endsWith(".snap")).findAny().orElseThrow();
      try (InputStream bytes = Files.newInputStream(snapshot)) {
        Backup.write(directory.resolve("node.backup"), Backup.read(snapshot).snapshot(), bytes);
      }
    }
  }

  /** The command "s" is replayed only if its session is restored from the snapshot. */
  private static void fill(RaftNode<Text> node, String first) {
    node.ready().join();
    Session session = node.openSession(Duration.ofHours(1)).join();
    session.propose(first.getBytes(UTF_8)).join();
    node.snapshot().join();
    session.propose("s".getBytes(UTF_8)).join();
    node.proposeAtMostOnce("p".getBytes(UTF_8)).join();
  }

  private void assertOpens() throws IOException {
    try (RaftNode<Text> node = node("node").members(MEMBER).start()) {
      assertThat(append(node)).isEqualTo("[a]sp!");
    }
    try (RaftHost<Text> host = host()) {
      assertThat(host.groups()).containsOnlyKeys("orders", "users");
      assertThat(append(host.group("orders"))).isEqualTo("[o]sp!");
      assertThat(append(host.group("users"))).isEqualTo("[u]sp!");
    }
    Backup.read(directory.resolve("node.backup"))
        .restore(directory.resolve("restored"), Member.parse(MEMBER));
    try (RaftNode<Text> node = node("restored").members(MEMBER).start()) {
      assertThat(append(node)).isEqualTo("[a]!");
    }
  }

  private static String append(RaftNode<Text> node) {
    node.ready().join();
    return new String(node.propose("!".getBytes(UTF_8)).join(), UTF_8);
  }

  private RaftNode.Builder<Text> node(String name) throws IOException {
    return RaftNode.builder("n1", new Text())
        .storage(FileStorage.open(directory.resolve(name)))
        .transport(new MemoryNetwork().transport())
        .requestTimeout(Duration.ofMinutes(2))
        .environment(SMALL);
  }

  private RaftHost<Text> host() throws IOException {
    return RaftHost.builder("n1", group -> new Text())
        .storage(SharedDirectoryStorage.open(directory.resolve("host"), SMALL))
        .transport(new MemoryNetwork().transport())
        .configure(group -> group.requestTimeout(Duration.ofMinutes(2)))
        .environment(SMALL)
        .start();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path target = to.resolve(from.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          Files.copy(file, target);
        }
      }
    }
  }
}

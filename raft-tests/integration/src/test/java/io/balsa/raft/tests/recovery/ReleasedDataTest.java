package io.balsa.raft.tests.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationBytes;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.model.Member;
import io.balsa.raft.storage.Backup;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.released.ReleaseFiles;
import io.balsa.raft.tests.released.Sample;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.WithLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens the data directories and the backups of each release. The file of a {@link Sample} also has
 * the text that its release has read in it, which the present code must repeat.
 *
 * <p>{@code -Dreleased.record=0.2.0} writes the files of a new release, and never replaces a file.
 */
class ReleasedDataTest {
  private static final String SUFFIX = ".zip";
  private static final String EXPECTED = "expected.txt";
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
    return ReleaseFiles.withSuffix(SUFFIX);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void opensDataOfRelease(Path release) throws IOException {
    ReleaseFiles.extract(release, directory);
    assertOpens();
  }

  @Test
  void opensDataOfThisBuild() throws IOException {
    write();
    ReleaseFiles.recordIfAsked(directory, SUFFIX);
    assertOpens();
  }

  @ParameterizedTest
  @EnumSource
  void readsSampleAsItsReleaseDid(Sample sample) throws IOException {
    List<String> recorded = new ArrayList<>();
    for (Path release : ReleaseFiles.withSuffix(sample.suffix())) {
      Path copy = directory.resolve(release.getFileName());
      ReleaseFiles.extract(release, copy);
      List<String> expected = Files.readAllLines(copy.resolve(EXPECTED));
      assertSameLines(expected, sample.describe(copy), release);
      recorded.addAll(expected);
    }
    assertThat(missing(sample, recorded))
        .as("in no recorded file of %s: see docs/internals/releasing.md", sample)
        .isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void opensSampleOfThisBuild(Sample sample, @TempDir Path scratch) throws IOException {
    sample.write(directory, scratch.resolve("written"));
    ReleaseFiles.copy(directory, scratch.resolve("opened"));
    List<String> lines = sample.describe(scratch.resolve("opened"));
    assertThat(missing(sample, lines)).as("missing in %s", sample).isEmpty();
    Files.write(directory.resolve(EXPECTED), lines);
    ReleaseFiles.recordIfAsked(directory, sample.suffix());
  }

  @Test
  void filesOfReleasesAreCompleteAndUnchanged() throws IOException {
    ReleaseFiles.assertComplete(
        Stream.concat(Stream.of(SUFFIX), Stream.of(Sample.values()).map(Sample::suffix)).toList());
  }

  /** Returns the patterns for what this build can store, and the lines of a sample lack. */
  private static List<String> missing(Sample sample, List<String> lines) {
    List<String> parts = new ArrayList<>(List.of("final catalog: \\{Containers=.*", "restore"));
    if (sample == Sample.RECOVERED) {
      parts.add(".* NO_OP at 0: recovered from the loss of a majority");
    }
    if (sample == Sample.ENTRIES) {
      parts.add(".* CHECKPOINT at \\d+: \\p{XDigit}{64}"); // with contents
      parts.add("  -> CommandRejectedException NO_SUCH_KEY: no such key");
    }
    if (sample != Sample.BACKUP) {
      parts.add("  time .*, log format " + LogFormat.LATEST); // in a snapshot
      Stream.of(EntryType.values()).forEach(type -> parts.add("\\d+@\\d+ " + type + " at .*"));
      for (byte kind = 1; SessionEntry.isKnown(new byte[] {kind}); kind++) {
        parts.add(".* SESSION at \\d+: %02x.*".formatted(kind));
      }
      for (int type = 1; type <= CoordinationBytes.types(); type++) {
        parts.add("apply b2c49e1107d5a36f%02x.*".formatted(type));
      }
    }
    if (sample == Sample.ENTRIES || sample == Sample.LOG_STORAGE) {
      parts.add("  -> version .*, log format " + LogFormat.LATEST); // the activation
    }
    parts.removeIf(part -> lines.stream().anyMatch(Pattern.compile(part).asMatchPredicate()));
    return parts;
  }

  /** Reports only the first difference, because a sample has thousands of lines. */
  private static void assertSameLines(List<String> expected, List<String> actual, Path release) {
    for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
      assertThat(actual.get(i))
          .as("line %d of %s in %s", i + 1, EXPECTED, release)
          .isEqualTo(expected.get(i));
    }
    assertThat(actual.size()).as("lines for %s", release).isEqualTo(expected.size());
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
}

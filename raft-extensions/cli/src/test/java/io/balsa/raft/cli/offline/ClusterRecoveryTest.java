package io.balsa.raft.cli.offline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.cli.StoppedNode;
import io.balsa.raft.cli.output.FactPrinter;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.internal.InspectedGroup;
import io.balsa.raft.storage.internal.Inspection;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Recovery of a cluster from one node, after a confirmation only. */
class ClusterRecoveryTest {
  private static final UUID RANDOM = new UUID(5, 6);

  /** Has the upper half of the old id. */
  private static final UUID NEW = new UUID(3, 6);

  @TempDir Path parent;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private InputStream in = InputStream.nullInputStream();
  private Path directory;
  private String user;

  @BeforeEach
  void writeLog() throws IOException {
    directory = StoppedNode.write(parent.resolve("n1"), 40, 5);
    user = Files.getOwner(directory).getName();
  }

  private ClusterRecovery recovery(boolean json, Path... directories) {
    out.reset();
    err.reset();
    return new ClusterRecovery(
        List.of(directories),
        null,
        new FactPrinter(new PrintStream(out, true), json),
        new PrintStream(err, true),
        new ClusterRecovery.Context(in, user, Instant.parse("2026-03-04T05:06:07Z"), RANDOM));
  }

  private int take(Path taken) {
    return recovery(false, taken).take(taken, null, true);
  }

  private List<Entry> entries() throws IOException {
    List<Entry> entries = new ArrayList<>();
    try (Inspection inspection = Inspection.open(directory)) {
      InspectedGroup group = inspection.groups().get(0);
      group.visit(1, Long.MAX_VALUE, (entry, segment, offset) -> entries.add(entry));
    }
    return entries;
  }

  @Test
  void showsTheStateAndChangesNothing() throws IOException {
    assertThat(recovery(false, directory).compare()).isEqualTo(ClusterRecovery.SUCCESS);
    assertThat(out.toString(UTF_8).replace("\r", ""))
        .contains("node n1  group orders  incarnation " + StoppedNode.INCARNATION)
        .contains("  cluster " + StoppedNode.CLUSTER)
        .contains("lastIndex 40  lastTerm 5  committed 2  term 7  votedFor n2")
        .contains("role outgoing  node n3=host3:3\n", "role voter  node n4=host4:4\n")
        .contains("  --take " + directory + " --address host1:1");
    assertThat(entries()).hasSize(40);
  }

  @Test
  void jsonOutputHasNoOtherText() {
    in = new ByteArrayInputStream("n1\n".getBytes(UTF_8));
    assertThat(recovery(true, directory).compare()).isEqualTo(ClusterRecovery.SUCCESS);
    assertThat(out.toString(UTF_8).lines())
        .last()
        .isEqualTo("{\"line\":\"best\",\"path\":\"%s\"}".formatted(directory));
    assertThat(recovery(true, directory).take(directory, null, false))
        .isEqualTo(ClusterRecovery.SUCCESS);
    assertThat(out.toString(UTF_8).lines())
        .allMatch(line -> line.startsWith("{\"line\":") && line.endsWith("}"))
        .last()
        .asString()
        .startsWith("{\"line\":\"recovered\",\"node\":\"n1\",\"address\":\"host1:1\"");
    assertThat(err.toString(UTF_8)).contains("Type the id of the node (n1)", "Done. Start n1");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the directory can be on another drive")
  void acceptsRelativePaths() {
    Path relative = Path.of("").toAbsolutePath().relativize(directory);
    assertThat(recovery(false, relative, directory).compare()).isEqualTo(ClusterRecovery.SUCCESS);
    assertThat(out.toString(UTF_8).lines().filter(line -> line.startsWith("directory ")))
        .hasSize(1);
    assertThat(take(relative)).isEqualTo(ClusterRecovery.SUCCESS);
  }

  /** Section 3.6.1: the later term wins, however short the log is. */
  @Test
  void takesOnlyTheMostUpToDateLog() throws IOException {
    Path better = StoppedNode.write(parent.resolve("better"), 3, 6);
    assertThat(recovery(false, directory, better).compare()).isEqualTo(ClusterRecovery.SUCCESS);
    assertThat(out.toString(UTF_8)).contains(better + " has the most up-to-date log");
    assertThat(recovery(false, better, directory).take(directory, null, true))
        .isEqualTo(ClusterRecovery.REFUSED);
    assertThat(err.toString(UTF_8)).contains("--take " + better);
    assertThat(recovery(false, directory, better).take(better, null, true))
        .isEqualTo(ClusterRecovery.SUCCESS);
    assertThat(entries()).hasSize(40);
    assertThat(recovery(false, directory, better).compare()).isEqualTo(ClusterRecovery.REFUSED);
    assertThat(err.toString(UTF_8))
        .contains("different clusters", better.toString(), "it is complete: start this node");
  }

  /** The node would not start, and would ask for an empty directory. */
  @Test
  void refusesDivergedDirectoryUntilItsMarkIsDeleted() throws IOException {
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(directory))) {
      Identity identity =
          new Identity(StoppedNode.CLUSTER, new NodeId("n1"), StoppedNode.INCARNATION);
      storage.open("orders", identity, Environment.system()).markDiverged("on purpose");
    }
    assertThat(take(directory)).isEqualTo(ClusterRecovery.UNUSABLE);
    Files.delete(Path.of(err.toString(UTF_8).replaceAll("(?s).*delete (.*) and run.*", "$1")));
    assertThat(take(directory)).isEqualTo(ClusterRecovery.SUCCESS);
  }

  @Test
  void recordsUserAndTimeInTheLog() throws IOException {
    assertThat(take(directory)).isEqualTo(ClusterRecovery.SUCCESS);
    assertThat(entries()).hasSize(42);
    assertThat(new String(entries().get(41).data(), UTF_8))
        .isEqualTo(
            """
            recovered from the loss of a majority
            at 2026-03-04T05:06:07Z
            by %s
            node n1 %s
            log 40@5 term 7 committed 2
            new cluster %s
            before:
            %s\
            """
                .formatted(user, StoppedNode.INCARNATION, NEW, StoppedNode.MEMBERS));
  }

  /** The node could not read files of another user. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
  void refusesAnotherUserThanTheOwner() throws IOException {
    String owner = user;
    user = "another";
    assertThat(recovery(false, directory).compare()).isEqualTo(ClusterRecovery.SUCCESS);
    assertThat(take(directory)).isEqualTo(ClusterRecovery.UNUSABLE);
    assertThat(err.toString(UTF_8)).contains("another", owner);
    assertThat(entries()).hasSize(40);
  }

  @Test
  void usesTheGivenAddress() {
    assertThat(recovery(false, directory).take(directory, "other:9", true))
        .isEqualTo(ClusterRecovery.SUCCESS);
    assertThat(recovery(false, directory).compare()).isEqualTo(ClusterRecovery.SUCCESS);
    assertThat(out.toString(UTF_8)).contains("node n1=other:9", "cluster " + NEW);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> recovery(false, directory).take(directory, "nowhere", true));
  }

  @Test
  void requiresAnAddressForANodeThatIsNotAMember() throws IOException {
    Path removed = StoppedNode.write(parent.resolve("removed"), 2, 1, "voter n2=host2:2\n");
    assertThat(take(removed)).isEqualTo(ClusterRecovery.REFUSED);
    assertThat(err.toString(UTF_8)).contains("--address");
    assertThat(recovery(false, removed).take(removed, "host1:1", true))
        .isEqualTo(ClusterRecovery.SUCCESS);
  }

  @Test
  void requiresTheIdOfTheNodeAsConfirmation() throws IOException {
    for (String answer : List.of("", "\n", "y\n", "n2\n", "n1 n2\n")) {
      in = new ByteArrayInputStream(answer.getBytes(UTF_8));
      assertThat(recovery(false, directory).take(directory, null, false))
          .as(answer)
          .isEqualTo(ClusterRecovery.NOT_CONFIRMED);
      assertThat(err.toString(UTF_8)).contains("n1");
      assertThat(entries()).hasSize(40);
    }
  }

  @Test
  void showsTheOtherDirectoriesIfOneIsUnusable() {
    Path nowhere = parent.resolve("nowhere");
    assertThat(recovery(false, nowhere, directory).compare()).isEqualTo(ClusterRecovery.UNUSABLE);
    assertThat(err.toString(UTF_8)).startsWith(nowhere + " is not a data directory");
    assertThat(out.toString(UTF_8))
        .contains(directory + " has the most up-to-date log of the readable directories.");
    assertThat(take(nowhere)).isEqualTo(ClusterRecovery.UNUSABLE);
    assertThat(nowhere).doesNotExist();
  }
}

package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.FileStorage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The output of {@code balsa log}. */
class LogCommandsTest {
  @TempDir Path parent;
  private Path directory;
  private String err;

  @BeforeEach
  void writeLog() throws IOException {
    directory = StoppedNode.write(parent.resolve("n1"), 5, 6);
  }

  private List<String> balsa(int exitCode, String... args) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    assertThat(Balsa.run(new PrintStream(out), new PrintStream(errors), args)).isEqualTo(exitCode);
    err = errors.toString(UTF_8);
    return out.toString(UTF_8).lines().toList();
  }

  @Test
  void describesADirectory() {
    assertThat(balsa(0, "log", "verify", directory.toString()))
        .containsExactly(
            "directory  path " + directory + "  node n1",
            "segment    number 1  bytes 67108864",
            "group      name orders  incarnation %s  cluster %s"
                .formatted(StoppedNode.INCARNATION, StoppedNode.CLUSTER),
            "log        firstIndex 1  lastIndex 5  lastTerm 6  committed 2  term 7  votedFor n2",
            "result     status valid");
  }

  @Test
  void listsEntriesWithTheirDataOnRequestOnly() {
    assertThat(balsa(0, "log", "show", directory.toString(), "--from", "4", "--to", "5"))
        .hasSize(3)
        .first()
        .asString()
        .startsWith("entry      index 4  term 1  type COMMAND  bytes 1  segment 1  offset ");
    assertThat(balsa(0, "log", "show", directory.toString(), "--from", "5", "--payload", "--json"))
        .hasSize(2)
        .first()
        .asString()
        .startsWith("{\"line\":\"entry\",\"index\":5,\"term\":6,\"type\":\"COMMAND\",\"bytes\":1,")
        .endsWith(",\"payload\":\"\\\\x05\"}");
  }

  @Test
  @Tag("slow")
  void printsUtf8WithoutALocale() throws Exception {
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(directory))) {
      Identity identity =
          new Identity(StoppedNode.CLUSTER, new NodeId("n1"), StoppedNode.INCARNATION);
      LogStore log = storage.open("orders", identity, Environment.system());
      log.append(List.of(new Entry(6, 6, EntryType.COMMAND, "Köln 東京".getBytes(UTF_8))), 2);
      log.sync();
    }
    ProcessBuilder command =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Balsa.class.getName(),
            "log",
            "show",
            directory.toString(),
            "--payload");
    command.environment().put("LC_ALL", "C");
    Process tool = command.redirectErrorStream(true).start();
    assertThat(new String(tool.getInputStream().readAllBytes(), UTF_8)).contains("Köln 東京");
    assertThat(tool.waitFor()).isZero();
  }

  @Test
  void refusesAnUnknownGroup() {
    assertThat(balsa(3, "log", "verify", directory.toString(), "--group", "stock")).isEmpty();
    assertThat(err).contains("no group stock", "orders");
  }

  @Test
  void refusesADirectoryWithoutALog() {
    assertThat(balsa(3, "log", "verify", parent.toString())).isEmpty();
    assertThat(err).contains(parent + " is not a data directory");
  }
}

package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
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

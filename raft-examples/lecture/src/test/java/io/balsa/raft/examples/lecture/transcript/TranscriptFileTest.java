package io.balsa.raft.examples.lecture.transcript;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.examples.lecture.simulation.Journal.Explanation;
import io.balsa.raft.examples.lecture.simulation.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class TranscriptFileTest {
  private static final Path TRANSCRIPTS = Path.of("../../raft-core/src/test/resources/transcripts");

  /** A result of the command "status". */
  private static final Pattern STATUS =
      Pattern.compile("(?<node>n\\d+)  (?<state>down|\\S+ term=.* leader=.*)");

  static List<Path> transcripts() throws IOException {
    try (Stream<Path> files = Files.list(TRANSCRIPTS)) {
      return files.sorted().toList();
    }
  }

  /**
   * The state that the page derives is the state that the nodes had. The exceptions are nodes that
   * crashed between two commands of the same block, because the block does not show the time of the
   * crash.
   */
  @ParameterizedTest
  @MethodSource("transcripts")
  void showsEachTranscript(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file);
    Run<Recording> run = TranscriptFile.open(file.toString(), Files.readString(file)).at(1);
    Set<String> crashed = new HashSet<>();
    for (int number = 2; number <= lines.size(); number++) {
      String line = lines.get(number - 1);
      Matcher status = STATUS.matcher(line);
      if (line.isBlank()) {
        crashed.clear();
      } else if (line.startsWith("crash ")) {
        crashed.add(line.substring("crash ".length()));
      } else if (status.matches() && !crashed.contains(status.group("node"))) {
        assertThat(run.protocol().status(status.group("node")))
            .as("%s before line %d", status.group("node"), number)
            .isEqualTo(status.group("state").replaceAll(" leader=\\S+", ""));
      }
      run.advance();
    }
  }

  @Test
  void beginsAtTheFirstDifference() {
    String file =
        """
        cluster n1 n2
        timeout n1
        ----
        n1  follower ⇨ pre-candidate term=0: heard no leader since it started
        ≠ n1  follower ⇨ candidate term=1: heard no leader since it started
        n1→n2 PreVote 1 last=0@0
        """;

    Run<Recording> run = TranscriptFile.open("a.txt", file);

    assertThat(run.now()).isEqualTo(5);
    assertThat(run.protocol().status("n1")).startsWith("pre-candidate term=0");
    assertThat(run.journal().explanations())
        .last()
        .isEqualTo(
            new Explanation(
                5,
                "",
                "n1  follower ⇨ candidate term=1: heard no leader since it started",
                "expected",
                false));
  }

  @ParameterizedTest
  @CsvSource({
    "'', no line begins with the command",
    "some text, no line begins with the command",
    "'cluster n1\n----\nn2  commit 1', line 3 has an unknown notation: n2  commit 1",
    "'cluster n1\n----\nn1  jumps', line 3 has an unknown notation: n1  jumps",
    "'cluster n1\n----\nn1  append', line 3 has an unknown notation: n1  append",
    "'cluster n1\n----\nn1', line 3 has an unknown notation: n1",
  })
  void refusesOtherFiles(String file, String problem) {
    assertThatThrownBy(() -> TranscriptFile.open("a.txt", file.replace("\\n", "\n")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(problem);
  }
}

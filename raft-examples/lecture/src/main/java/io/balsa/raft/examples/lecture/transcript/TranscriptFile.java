package io.balsa.raft.examples.lecture.transcript;

import io.balsa.raft.examples.lecture.simulation.Course;
import io.balsa.raft.examples.lecture.simulation.Run;
import io.balsa.raft.examples.lecture.simulation.Scenario;
import java.util.List;

/** Opens the transcript of a test as a run. */
public final class TranscriptFile {
  /** Begins the line that a failed test expected instead of the line before it. */
  static final String EXPECTED = "≠ ";

  private TranscriptFile() {}

  /**
   * Returns the run at the first unexpected line. Without such a line, returns its first decision.
   *
   * @param name the name of the file
   * @param text the content of the file
   * @throws IllegalArgumentException if the file is not a transcript
   */
  public static Run<Recording> open(String name, String text) {
    List<String> lines = List.of(text.split("\r?\n"));
    if (lines.stream().noneMatch(line -> line.startsWith("cluster "))) {
      throw new IllegalArgumentException("no line begins with the command \"cluster\"");
    }
    String difference =
        lines.stream().filter(line -> line.startsWith(EXPECTED)).findFirst().orElse(null);
    int start = lines.indexOf(difference == null ? "----" : difference) + 1;
    Scenario<Recording> scenario =
        new Scenario<>(
            "file",
            name,
            "",
            world -> new Recording(world, lines),
            recording -> true,
            List.of(),
            difference == null
                ? "This transcript has only expected decisions. Each step is a line of the file."
                : "Line " + start + " shows the decision that the test expected at this point.");
    Run<Recording> run =
        new Course<>("transcript", "Transcript", "term", (w, n) -> null, List.of(scenario))
            .play("file");
    while (!run.protocol().isOver()) {
      run.advance();
    }
    return run.at(start);
  }
}

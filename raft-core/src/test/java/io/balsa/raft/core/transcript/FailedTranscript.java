package io.balsa.raft.core.transcript;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes the run of a failed test to a file that the page "See consensus" can show. */
final class FailedTranscript {
  /** Begins the expected line, which follows the first line that differs from it. */
  private static final String EXPECTED = "≠ ";

  private FailedTranscript() {}

  /** Writes the run to {@code target/transcripts}, and returns a description for the developer. */
  static String write(String name, String expected) {
    Path file = Path.of("target", "transcripts", name + ".txt").toAbsolutePath();
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, compare(Transcript.playInSteps(expected), expected));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "To watch this run, open See consensus (docs/internals/lecture.md) and drop this file on the"
        + " page: "
        + file;
  }

  /** Adds the expected line after the first decision that differs from the expected file. */
  static String compare(String actual, String expected) {
    List<String> lines = new ArrayList<>(actual.lines().toList());
    List<Integer> places = decisions(lines);
    List<String> expectedLines = expected.lines().toList();
    List<Integer> expectedPlaces = decisions(expectedLines);
    for (int i = 0; i < Math.max(places.size(), expectedPlaces.size()); i++) {
      String line = i < places.size() ? lines.get(places.get(i)) : "";
      String expectedLine =
          i < expectedPlaces.size()
              ? expectedLines.get(expectedPlaces.get(i))
              : "(no more decisions)";
      if (!line.equals(expectedLine)) {
        lines.add(i < places.size() ? places.get(i) + 1 : lines.size(), EXPECTED + expectedLine);
        break;
      }
    }
    return String.join("\n", lines) + "\n";
  }

  /** Returns the places of the lines between "----" and the next empty line. */
  private static List<Integer> decisions(List<String> lines) {
    List<Integer> places = new ArrayList<>();
    boolean isDecision = false;
    for (int i = 0; i < lines.size(); i++) {
      isDecision &= !lines.get(i).isBlank();
      if (isDecision) {
        places.add(i);
      }
      isDecision |= lines.get(i).equals("----");
    }
    return places;
  }
}

package io.balsa.raft.core.transcript;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FailedTranscriptTest {

  @Test
  void marksTheFirstDifference() {
    String expected =
        """
        # Two nodes.
        cluster n1 n2 leader=n1
        propose n1 a
        deliver
        status
        ----
        n1  append 2@1
        n1→n2 AppendEntries 1 previous=1@1 entries=2 commit=1 round=3
        ▸ a is 2@1
        n2  append 3@1
        n2→n1 AppendEntriesAccepted 1 match=3 round=3
        """;

    assertThat(FailedTranscript.compare(Transcript.playInSteps(expected), expected))
        .isEqualTo(
            """
            # Two nodes.
            cluster n1 n2 leader=n1
            ----

            propose n1 a
            ----
            n1  append 2@1
            n1→n2 AppendEntries 1 previous=1@1 entries=2 commit=1 round=3
            ▸ a is 2@1

            deliver
            ----
            n2  append 2@1
            ≠ n2  append 3@1
            n2→n1 AppendEntriesAccepted 1 match=2 round=3

            status
            ----
            n1  leader term=1 vote=n1 leader=n1 commit=1 log=1 1
            n2  follower term=1 vote=n1 leader=n1 commit=1 log=1 1
            """);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("io.balsa.raft.core.transcript.TranscriptTest#transcripts")
  void marksNothingWithoutDifference(String name) throws IOException {
    String expected = Files.readString(TranscriptTest.DIRECTORY.resolve(name + ".txt"));

    assertThat(FailedTranscript.compare(Transcript.playInSteps(expected), expected))
        .doesNotContain("≠", "✘");
  }

  @Test
  void endsWithTheErrorOfACommand() {
    String expected = "cluster n1 n2 leader=n1\npropose n1 a\nstop n1\n----\nn1  append 2@1\n";

    assertThat(FailedTranscript.compare(Transcript.playInSteps(expected), expected))
        .endsWith("stop n1\n----\n✘ no command stop\n");
  }
}

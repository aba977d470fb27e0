package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.examples.demo.Demonstration.GuaranteeViolatedException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class FinalCheckTest {
  private static final IncrementLoad.Counts START = new IncrementLoad.Counts(0, 0, 0, 0, 0);

  @Test
  void acceptsTheNumberOfAcknowledgedIncrements() throws Exception {
    IncrementLoad.Counts counts = START.withResult(1, 1).withResult(2, 2);
    assertThat(output(new FinalCheck(0, counts, threeTimes(2), threeTimes(2))))
        .contains("equal to the acknowledged increments.");
  }

  @Test
  void acceptsExecutedIncrementOfUnknownOutcome() throws Exception {
    IncrementLoad.Counts counts =
        START.withResult(1, 1).withUnknown().withUnknown().withResult(3, 2);
    assertThat(counts.resolved()).isEqualTo(1);
    assertThat(output(new FinalCheck(0, counts, threeTimes(3), threeTimes(3))))
        .contains("increments plus 1 of unknown outcome.");
  }

  @Test
  void acceptsUnknownIncrementShownByTheLastRead() throws Exception {
    IncrementLoad.Counts counts = START.withResult(1, 1).withUnknown();
    assertThat(output(new FinalCheck(0, counts, threeTimes(2), threeTimes(2))))
        .contains("increments plus 1 of unknown outcome.");
  }

  @Test
  void rejectsDifferentValues() {
    IncrementLoad.Counts counts = START.withResult(1, 1).withResult(2, 2);
    assertViolation(new FinalCheck(0, counts, threeTimes(1), threeTimes(1)), "the value 1");
    assertViolation(new FinalCheck(0, counts, threeTimes(3), threeTimes(3)), "the value 3");
    assertViolation(new FinalCheck(0, counts, List.of(2L, 2L, 1L), threeTimes(2)), "[2, 2, 1]");
    assertViolation(new FinalCheck(0, counts, threeTimes(2), List.of(2L, 3L, 2L)), "[2, 3, 2]");
  }

  @Test
  void rejectsResultOutOfOrder() {
    IncrementLoad.Counts counts = START.withResult(1, 1).withResult(2, 2).withUnknown();
    assertThat(counts.isPossible(3, 2)).isFalse();
    assertThat(counts.isPossible(3, 3)).isTrue();
    assertThat(counts.isPossible(3, 4)).isTrue();
    assertThat(counts.isPossible(3, 5)).isFalse();
  }

  /** For example, the leader receives it late, because the network is slow. */
  @Test
  void acceptsUnknownIncrementThatIsExecutedAfterALaterOne() {
    IncrementLoad.Counts counts = START.withResult(1, 1).withUnknown().withResult(2, 2);
    assertThat(counts.isPossible(3, 4)).isTrue();
    assertThat(counts.isPossible(3, 5)).isFalse();
    assertThat(counts.withResult(4, 3).isPossible(5, 6)).isFalse();
  }

  private static List<Long> threeTimes(long value) {
    return List.of(value, value, value);
  }

  private static String output(FinalCheck check) throws GuaranteeViolatedException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    check.run(new ProgressPrinter(new PrintStream(out, true, StandardCharsets.UTF_8)));
    return out.toString(StandardCharsets.UTF_8);
  }

  private static void assertViolation(FinalCheck check, String fact) {
    assertThatThrownBy(() -> output(check))
        .isInstanceOf(GuaranteeViolatedException.class)
        .hasMessageContaining(fact);
  }
}

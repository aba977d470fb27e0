package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextDifferenceTest {
  @Test
  void keepsShortTexts() {
    assertThat(TextDifference.of("[1, 2]", "[1, 3]")).isEqualTo("[1, 2]");
    assertThat(TextDifference.of("[1]", "[1]")).isEqualTo("[1]");
    assertThat(TextDifference.of("", "[1]")).isEmpty();
  }

  @Test
  void shortensLongTextsToTheDifference() {
    String same = "a".repeat(1_000);
    assertThat(TextDifference.of(same + "b" + same, same + "c" + same))
        .isEqualTo("…" + "a".repeat(60) + "b" + "a".repeat(139) + "…");
    assertThat(TextDifference.of(same, same + "c")).isEqualTo("…" + "a".repeat(60));
  }
}

package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StalenessTest {
  /** A remote client can send only one limit. */
  @Test
  void refusesTwoLimits() {
    assertThatThrownBy(() -> new Staleness(Duration.ofSeconds(1), 5))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("both maxAge");
  }
}

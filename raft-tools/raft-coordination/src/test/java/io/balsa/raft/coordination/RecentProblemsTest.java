package io.balsa.raft.coordination;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentProblemsTest {
  @Test
  void frequentProblemHidesNoOther() {
    RecentProblems problems = new RecentProblems();
    problems.add("rare", 0);
    problems.add("frequent", SECONDS.toNanos(4));
    assertThat(problems.describe(SECONDS.toNanos(4))).isEqualTo("frequent; rare");
    assertThat(problems.describe(SECONDS.toNanos(6))).isEqualTo("frequent");
    assertThat(problems.describe(SECONDS.toNanos(9))).isEmpty();
  }
}

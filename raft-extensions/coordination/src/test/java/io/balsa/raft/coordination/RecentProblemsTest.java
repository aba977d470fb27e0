package io.balsa.raft.coordination;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RecentProblemsTest {
  @Test
  void countsTheProblemsThatItDoesNotName() {
    RecentProblems problems = new RecentProblems();
    List.of("a", "b", "c", "d", "e").forEach(problem -> problems.add(problem, 0));
    assertThat(problems.describe(0)).isEqualTo("a; b; c; the log names 2 more of this process");
  }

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

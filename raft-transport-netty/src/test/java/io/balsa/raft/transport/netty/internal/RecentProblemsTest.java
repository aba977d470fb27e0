package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Problem;
import org.junit.jupiter.api.Test;

class RecentProblemsTest {
  private long now;
  private final RecentProblems problems = new RecentProblems(() -> now);

  @Test
  void conditionEndsSomeTimeAfterItsLatestReport() {
    problems.report(Condition.AUTHORIZER, "first");
    problems.report(Condition.CONNECTIONS, "first");
    now++;
    problems.report(Condition.CONNECTIONS, "second");
    now = RecentProblems.MEMORY.toNanos();
    assertThat(problems.current()).containsExactly(new Problem(Condition.CONNECTIONS, "second"));
    now++;
    assertThat(problems.current()).isEmpty();
  }
}

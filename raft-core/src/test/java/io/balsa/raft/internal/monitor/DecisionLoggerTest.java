package io.balsa.raft.internal.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.raft.core.Decision;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecisionLoggerTest {
  private static final NodeId LEADER = new NodeId("n2");

  private final EventRecorder events = TestSettings.events();
  private final DecisionLogger log = new DecisionLogger(events, TestSettings.measurements());

  private void change(Role from, Role to, NodeId leader) {
    log.write(new Decision.RoleChanged(from, to, 5, "test"), leader);
  }

  private List<String> texts() {
    return events.latest().stream().map(NodeEvent::text).toList();
  }

  @Test
  void recordsFirstOfRepeatedCandidacies() {
    change(Role.FOLLOWER, Role.PRE_CANDIDATE, null);
    for (int i = 0; i < 10; i++) {
      change(Role.PRE_CANDIDATE, Role.PRE_CANDIDATE, null);
      change(Role.PRE_CANDIDATE, Role.FOLLOWER, null);
      change(Role.FOLLOWER, Role.PRE_CANDIDATE, null);
    }
    assertThat(texts()).containsExactly("became pre-candidate in term 5: test");
  }

  @Test
  void recordsNextCandidacyAfterLeaderWasKnown() {
    change(Role.FOLLOWER, Role.PRE_CANDIDATE, null);
    change(Role.PRE_CANDIDATE, Role.FOLLOWER, LEADER);
    change(Role.FOLLOWER, Role.PRE_CANDIDATE, null);
    assertThat(texts()).hasSize(3);
  }

  /** A leadership may begin and end in one poll of the event loop. */
  @Test
  void recordsShortLeadership() {
    change(Role.FOLLOWER, Role.CANDIDATE, null);
    change(Role.CANDIDATE, Role.LEADER, null);
    change(Role.LEADER, Role.FOLLOWER, null);
    assertThat(texts())
        .containsExactly(
            "became candidate in term 5: test",
            "became leader in term 5: test",
            "became follower in term 5: test");
  }

  /** A pre-vote precedes each other candidacy. */
  @Test
  void recognizesLeadershipTransfer() {
    change(Role.FOLLOWER, Role.CANDIDATE, null);
    assertThat(events.latest().get(0).kind()).isEqualTo(NodeEvent.Kind.TRANSFER);
  }

  @Test
  void recordsTermOfEachDecision() {
    log.write(new Decision.RoleChanged(Role.PRE_CANDIDATE, Role.CANDIDATE, 6, "test"), null);
    log.write(new Decision.Voted(LEADER, false, "this node has a leader"), null);
    assertThat(events.latest())
        .extracting(NodeEvent::kind, NodeEvent::term, NodeEvent::text)
        .containsExactly(
            tuple(NodeEvent.Kind.ROLE, 6L, "became candidate in term 6: test"),
            tuple(NodeEvent.Kind.VOTE, 6L, "refused to vote for node n2: this node has a leader"));
  }
}

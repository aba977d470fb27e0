package io.balsa.raft.cli.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.value.NodeEventRecord;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeEvent.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins after n2 has transferred its leadership of term 2 to n3. */
class EventCauseTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final String TRANSFER = "n2, the leader of term 2, transferred the leadership";

  private final Map<NodeId, List<NodeEvent>> events = new TreeMap<>();
  private final Map<NodeId, String> missing = new TreeMap<>();
  private long second;
  private NodeEvent lossOfN2;

  @BeforeEach
  void transfer() {
    allFind(N2, 2);
    add(N3, Kind.TRANSFER, 3, null);
    add(N2, Kind.ROLE, 3, null);
    lossOfN2 = add(N1, Kind.LEADER, 3, null);
    allFind(N3, 3);
  }

  private void allFind(NodeId leader, long term) {
    List.of(N1, N2, N3).forEach(node -> add(node, Kind.LEADER, term, leader));
  }

  private NodeEvent add(NodeId node, Kind kind, long term, NodeId leader) {
    NodeEvent event =
        new NodeEventRecord(Instant.ofEpochSecond(++second), kind, false, term, leader, 0, 0, "");
    events.computeIfAbsent(node, key -> new ArrayList<>()).add(event);
    return event;
  }

  private String causeOnN1(NodeEvent event) {
    return EventCause.explain(new ClusterHistory(Map.of(), events, missing), N1, event).answer();
  }

  @Test
  void lossOfLeaderBelongsToTheNextElection() {
    missing.put(N3, "connection refused");
    NodeEvent loss = add(N1, Kind.LEADER, 3, null);
    assertThat(causeOnN1(loss))
        .isEqualTo(
            "The events show no leader after n3, the leader of term 3."
                + " At present, n3 does not respond: connection refused.");

    add(N1, Kind.LEADER, 4, N1);
    assertThat(causeOnN1(loss))
        .isEqualTo(
            "n1 became the leader in term 4, because it lost n3, the leader of term 3."
                + " n3 does not respond now: connection refused.");
    assertThat(causeOnN1(lossOfN2)).contains(TRANSFER);
  }

  @Test
  void leaderThatWasFoundAgainHasNothingToDoWithLaterElection() {
    NodeEvent loss = add(N1, Kind.LEADER, 3, null);
    add(N1, Kind.LEADER, 3, N3);
    allFind(N2, 4);
    assertThat(causeOnN1(loss))
        .isEqualTo("n1 had no contact with n3, the leader of term 3, and then found it again.");
  }

  @Test
  void transferThatTheWinnerHasForgottenIsNoNetworkFault() {
    events.remove(N3);
    add(N3, Kind.START, 3, null);
    add(N3, Kind.ROLE, 3, null);
    assertThat(causeOnN1(lossOfN2))
        .contains("It is unknown whether that was a leadership transfer or a failure")
        .doesNotContain("because it lost", "network");
  }

  @Test
  void laterDeathOfTheFormerLeaderIsNoCause() {
    missing.put(N2, "connection refused");
    assertThat(causeOnN1(lossOfN2)).contains(TRANSFER).doesNotContain("does not respond");
  }

  @Test
  void leaderThatWinsAgainHasNotLostItself() {
    add(N3, Kind.START, 3, null);
    allFind(N3, 4);
    assertThat(causeOnN1(events.get(N1).get(events.get(N1).size() - 1)))
        .startsWith("n3 became the leader in term 4, after it had led term 3. The process of n3");
  }
}

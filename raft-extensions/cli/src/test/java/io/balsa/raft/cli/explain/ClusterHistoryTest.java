package io.balsa.raft.cli.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.explain.Explanation.Evidence;
import io.balsa.raft.internal.value.NodeEventRecord;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.status.NodeEvent.Kind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which problems of a node explain a slow request or the loss of a leader. */
class ClusterHistoryTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeEvent SLOW_DISK = event(0, Kind.STORAGE, true, "the disk is slow");

  /** Records an event of the leader n1 in term 2. */
  private static NodeEvent event(long second, Kind kind, boolean isProblem, String text) {
    return new NodeEventRecord(Instant.ofEpochSecond(second), kind, isProblem, 2, N1, 0, 0, text);
  }

  private static List<String> problemsAroundRequest(long second, NodeEvent... earlier) {
    ClusterHistory history =
        new ClusterHistory(Map.of(), Map.of(N1, List.of(earlier), N2, List.of()), Map.of());
    NodeEvent request = event(second, Kind.SLOW_REQUEST, true, "the command took 4203 ms");
    return SlowRequest.explain(history, N2, request).evidence().stream()
        .skip(1) // the request
        .map(Evidence::text)
        .toList();
  }

  @Test
  void diskThatBecameSlowLongBeforeIsStillSlow() {
    assertThat(problemsAroundRequest(600, SLOW_DISK)).containsExactly("the disk is slow");
  }

  @Test
  void problemThatEndedBeforeExplainsNothing() {
    NodeEvent end = event(300, Kind.STORAGE, false, "the disk works normally again");
    assertThat(problemsAroundRequest(600, SLOW_DISK, end)).isEmpty();
    assertThat(problemsAroundRequest(301, SLOW_DISK, end)).containsExactly("the disk is slow");
    NodeEvent restart = event(300, Kind.START, false, "started in term 2");
    assertThat(problemsAroundRequest(600, SLOW_DISK, restart)).isEmpty();
  }

  @Test
  void namesTheLatestOfSeveralPauses() {
    NodeEvent first = event(597, Kind.PAUSE, false, "paused for 600 ms");
    NodeEvent second = event(598, Kind.PAUSE, false, "paused for 700 ms");
    assertThat(problemsAroundRequest(600, first, second)).containsExactly("paused for 700 ms");
    assertThat(problemsAroundRequest(700, first, second)).isEmpty();
  }

  @Test
  void leaderWithSlowDiskIsReplacedLater() {
    NodeEvent elected = event(-60, Kind.ROLE, false, "became leader in term 2");
    NodeEvent end =
        new NodeEventRecord(at(600), Kind.ROLE, false, 3, null, 0, 0, "became follower");
    NodeEvent next = new NodeEventRecord(at(600), Kind.ROLE, false, 3, null, 0, 0, "became leader");
    NodeEvent known =
        new NodeEventRecord(at(600), Kind.LEADER, false, 3, N2, 0, 0, "the leader is n2");
    NodeEvent last =
        new NodeEventRecord(at(700), Kind.ROLE, false, 3, null, 0, 0, "became follower");
    ClusterHistory history =
        new ClusterHistory(
            Map.of(),
            Map.of(N1, List.of(elected, SLOW_DISK, end), N2, List.of(next, known, last)),
            Map.of());
    Explanation change = LeaderChange.explain(history, 3);
    assertThat(change.answer()).contains("n1 reported: the disk is slow");
    assertThat(change.evidence())
        .extracting(Evidence::text)
        .containsExactly("the disk is slow", "became follower", "became leader");
  }

  @Test
  void pauseThatTheLeaderSurvivedDoesNotExplainItsCrash() {
    Explanation change = replacementAfterCrash(event(5, Kind.PAUSE, false, "paused for 700 ms"));
    assertThat(change.answer())
        .endsWith("the leader of term 2. n1 does not respond now: connection refused.");
    assertThat(change.evidence()).isEmpty();
  }

  @Test
  void diskOfACrashedLeaderWasStillSlow() {
    assertThat(replacementAfterCrash(SLOW_DISK).answer())
        .endsWith("n1 reported: the disk is slow. n1 does not respond now: connection refused.");
  }

  private static Explanation replacementAfterCrash(NodeEvent last) {
    NodeEvent elected = event(-60, Kind.ROLE, false, "became leader in term 2");
    NodeEvent known =
        new NodeEventRecord(at(65), Kind.LEADER, false, 3, N2, 0, 0, "the leader is n2");
    ClusterHistory history =
        new ClusterHistory(
            Map.of(),
            Map.of(N1, List.of(elected, last), N2, List.of(known)),
            Map.of(N1, "connection refused"));
    return LeaderChange.explain(history, 3);
  }

  /** The other node was paused, and reports that on its own clock, which is an hour ahead. */
  @Test
  void healthyLeaderLosesItsQuorum() {
    assertThat(replacementAfterPause(Kind.ROLE))
        .endsWith("n1 lost its office. n2 reported: paused for 9000 ms.");
  }

  @Test
  void pauseOfAnotherNodeIsNoReasonForATransfer() {
    assertThat(replacementAfterPause(Kind.TRANSFER)).endsWith("n1 lost its office.");
  }

  private static String replacementAfterPause(Kind candidacy) {
    NodeEvent elected = event(0, Kind.ROLE, false, "became leader in term 2");
    NodeEvent end = new NodeEventRecord(at(60), Kind.ROLE, false, 2, null, 0, 0, "lost its office");
    NodeEvent pause = event(3_670, Kind.PAUSE, false, "paused for 9000 ms");
    NodeEvent next =
        new NodeEventRecord(at(3_671), candidacy, false, 3, null, 0, 0, "became candidate");
    NodeEvent known =
        new NodeEventRecord(at(3_672), Kind.LEADER, false, 3, N2, 0, 0, "the leader is n2");
    ClusterHistory history =
        new ClusterHistory(
            Map.of(), Map.of(N1, List.of(elected, end), N2, List.of(pause, next, known)), Map.of());
    return LeaderChange.explain(history, 3).answer();
  }

  private static Instant at(long second) {
    return Instant.ofEpochSecond(second);
  }
}

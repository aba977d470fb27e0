package io.balsa.raft.examples.lecture.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.lecture.simulation.Guide;
import io.balsa.raft.examples.lecture.simulation.Journal.Explanation;
import io.balsa.raft.examples.lecture.simulation.Run;
import io.balsa.raft.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every scenario runs to its end, and ends in the state that its texts describe. */
class RaftScenariosTest {
  private static Run<RaftCluster> runToEnd(String scenario) {
    Run<RaftCluster> run = RaftCourse.create().play(scenario);
    assertThat(Guide.play(List.of(run))).as(run.link()).isNotNull();
    return run;
  }

  @ParameterizedTest
  @CsvSource({
    "story, '', 5, Ada",
    "election, n3, 5, ''",
    "split-vote, '', 5, ''",
    "commit, '', 5, x=3 y=5 z=7",
    "up-to-date, n2, 3, a=1 c=2",
    "repair, n1, 7, a=3 d=5 e=7 f=10",
    "earlier-term, n5, 5, a=1 c=2",
    "new-leader, '', 3, x=1 y=2",
    "partition, '', 5, x=2",
    "joint, '', 4, ''",
    "snapshot, n1, 3, x=3 y=2 z=4",
  })
  void endsInTheExpectedState(String scenario, String leader, int nodes, String variables) {
    RaftCluster cluster = runToEnd(scenario).protocol();

    assertThat(cluster.servers()).hasSize(nodes);
    if (!leader.isEmpty()) {
      assertThat(cluster.leader().id()).isEqualTo(new NodeId(leader));
    }
    assertThat(cluster.servers().values())
        .filteredOn(server -> server.raft() != null)
        .allSatisfy(server -> assertThat(server.variables()).hasToString(variables))
        .extracting(server -> server.raft().last())
        .containsOnly(cluster.leader().raft().last());
  }

  /** The entry of term 2 was on a majority, but no node ever executed it. */
  @Test
  void earlierTermIsNotCommittedByCounting() {
    assertThat(runToEnd("earlier-term").journal().explanations())
        .extracting(Explanation::text)
        .noneMatch(text -> text.contains("executes b=2"))
        .anyMatch(text -> text.contains("deletes its entries from index 2"));
  }

  /** The leader needs one rejection to find the last entry that both logs have. */
  @Test
  void rejectionSkipsWholeTerms() {
    assertThat(runToEnd("repair").journal().explanations())
        .extracting(Explanation::text)
        .containsOnlyOnce("n1 sends entry 4 to n7 next, because both logs may be equal before it.")
        .filteredOn(text -> text.startsWith("n7 rejects"))
        .hasSize(1);
  }

  @Test
  void longerLogOfEarlierTermLoses() {
    assertThat(runToEnd("up-to-date").journal().explanations())
        .filteredOn(e -> !e.isDetail())
        .extracting(Explanation::text)
        .contains(
            "n2 would not vote for n3, because n2 has a more up-to-date log"
                + " (last entry: term 3 against 2).");
  }

  @Test
  void isolatedLeaderCommitsNothing() {
    assertThat(runToEnd("partition").journal().explanations())
        .extracting(Explanation::text)
        .noneMatch(text -> text.contains("executes x=1"))
        .anyMatch(text -> text.startsWith("n1 steps down"));
  }

  @Test
  void onlyNodeOfTheMinorityAnswersWithOldValue() {
    assertThat(runToEnd("reads").journal().explanations())
        .extracting(Explanation::text)
        .filteredOn(text -> text.contains("its present state"))
        .containsExactly("n2 responds to the client with its present state: x=1.");
  }

  /** In joint consensus, a commit names both majorities. */
  @Test
  void jointConsensusNamesBothMajorities() {
    assertThat(runToEnd("joint").journal().explanations())
        .extracting(Explanation::text)
        .filteredOn(text -> text.contains("old members"))
        .isNotEmpty()
        .allMatch(
            text -> text.matches(".*: \\d of \\d old members, and on .*: \\d of \\d new members."));
  }

  @Test
  void laggingFollowerGetsTheSnapshot() {
    assertThat(runToEnd("snapshot").journal().explanations())
        .extracting(Explanation::text)
        .anyMatch(text -> text.startsWith("n3 replaces its log by the snapshot"));
  }
}

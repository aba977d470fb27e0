package io.balsa.raft.examples.lecture.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.lecture.simulation.Course;
import io.balsa.raft.examples.lecture.simulation.Guide;
import io.balsa.raft.examples.lecture.simulation.Journal.Explanation;
import io.balsa.raft.examples.lecture.simulation.Run;
import io.balsa.raft.examples.paxos.MultiPaxosServer;
import io.balsa.raft.examples.paxos.Server;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every scenario runs to its end, and ends in the state that its texts describe. */
class PaxosCoursesTest {
  private static <P extends PaxosProtocol<?>> Run<P> runToEnd(Course<P> course, String scenario) {
    Run<P> run = course.play(scenario);
    assertThat(Guide.play(List.of(run))).as(run.link()).isNotNull();
    return run;
  }

  private static List<List<String>> logs(PaxosProtocol<?> protocol) {
    return protocol.nodes.stream()
        .filter(node -> node.isRunning)
        .<Server<?>>map(node -> node.server)
        .map(Server::log)
        .distinct()
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "two-phases, x=1",
    "two-values, x=3",
    "decided-value, x=1",
    "minority, x=3",
    "duel, x=3"
  })
  void paxosScenarioEndsWithOneValue(String scenario, String value) {
    Run<Paxos> run = runToEnd(PaxosCourses.paxos(), scenario);
    assertThat(logs(run.protocol())).containsExactly(List.of(value));
  }

  @Test
  void duelRejectsLateProposal() {
    assertThat(runToEnd(PaxosCourses.paxos(), "duel").journal().explanations())
        .extracting(Explanation::text)
        .anyMatch(text -> text.contains(" ignores number "));
  }

  @ParameterizedTest
  @CsvSource({"stable-leader, x=1 y=2 z=3", "new-leader, x=1 y=2 no-op w=4"})
  void multiPaxosScenarioEndsWithEqualLogs(String scenario, String log) {
    Run<MultiPaxos> run = runToEnd(PaxosCourses.multiPaxos(), scenario);
    assertThat(logs(run.protocol())).containsExactly(List.of(log.split(" ")));
  }

  /** The new leader proposes no value for slot 1, which it knows to be decided. */
  @Test
  void showsAgreementOnTheLastSlot() {
    assertThat(runToEnd(PaxosCourses.multiPaxos(), "new-leader").view())
        .contains("\"text\":\"accepted w=4\"");
  }

  @Test
  void clientGetsDecision() {
    Run<MultiPaxos> run = runToEnd(PaxosCourses.multiPaxos(), "stable-leader");
    run.act("write w=4");
    advance(run, 100);
    assertThat(run.view()).contains("\"text\":\"w=4 is decided\"");
  }

  /** Random timers end every duel, also with lost messages. */
  @Test
  void serversDecideWithoutScenario() {
    for (int seed = 1; seed <= 50; seed++) {
      Run<Paxos> paxos = PaxosCourses.paxos().explore(5, seed);
      Run<MultiPaxos> multiPaxos = PaxosCourses.multiPaxos().explore(5, seed);
      paxos.act("loss 10");
      multiPaxos.act("loss 10");
      advance(paxos, 3000);
      advance(multiPaxos, 3000);
      multiPaxos.act("loss 0");
      advance(multiPaxos, 1000);
      multiPaxos.act("write x=1");
      advance(multiPaxos, 1000);
      assertThat(logs(paxos.protocol()))
          .as("seed %d", seed)
          .hasSize(1)
          .isNotEqualTo(List.of(List.of()));
      assertThat(logs(multiPaxos.protocol())).as("seed %d", seed).containsExactly(List.of("x=1"));
    }
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void formerLeaderGivesUpAfterPartition(boolean getsCommand) {
    for (int seed = 1; seed <= 20; seed++) {
      Run<MultiPaxos> run = withLeader(seed);
      String former = run.protocol().leader().toString();
      run.act("separate " + former + " n1,n2,n3,n4,n5");
      if (getsCommand) {
        run.act("write lost=1");
      }
      advance(run, 1000);
      act(run, "mendall");
      assertThat(roles(run)).as(run.link()).containsOnlyOnce("leader").doesNotContain("phase 1");
      act(run, "write x=1");
      assertThat(logs(run.protocol())).as(run.link()).hasSize(1).allMatch(l -> l.contains("x=1"));
    }
  }

  @Test
  void restartedLeaderCatchesUp() {
    for (int seed = 1; seed <= 20; seed++) {
      Run<MultiPaxos> run = withLeader(seed);
      PaxosProtocol<MultiPaxosServer>.Node former = run.protocol().leader();
      act(run, "stop " + former);
      act(run, "write x=1");
      act(run, "start " + former);
      assertThat(logs(run.protocol())).as(run.link()).containsExactly(List.of("x=1"));
      assertThat(run.protocol().accepted(former.server)).containsOnlyKeys(1);
      assertThat(roles(run)).as(run.link()).containsOnlyOnce("leader").doesNotContain("phase 1");
    }
  }

  private static Run<MultiPaxos> withLeader(int seed) {
    Run<MultiPaxos> run = PaxosCourses.multiPaxos().explore(5, seed);
    advance(run, 1000);
    return run;
  }

  private static List<String> roles(Run<MultiPaxos> run) {
    return run.protocol().nodes.stream().map(node -> run.protocol().role(node.server)).toList();
  }

  private static void act(Run<?> run, String action) {
    run.act(action);
    advance(run, 1000);
  }

  private static void advance(Run<?> run, int milliseconds) {
    for (int i = 0; i < milliseconds; i++) {
      run.advance();
    }
  }
}

package io.balsa.raft.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.value.GroupSummaryRecord;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.GroupSummary;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Condition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HostsViewTest {
  private static final Configuration MEMBERS =
      Configurations.withClusterId(
          Configuration.of(Stream.of("h1=h1:1", "h2=h2:1", "h3=h3:1").map(Member::parse).toList()),
          new UUID(1, 1));
  private static final NodeStatus.Health OK = new NodeStatus.Health(NodeStatus.State.OK, "");

  /** The groups of the hosts that respond, by address. */
  private final Map<String, List<GroupSummary>> running = new HashMap<>();

  HostsViewTest() {
    Stream.of("h1", "h2", "h3").forEach(host -> run(host, OK, true, MEMBERS));
  }

  private void run(String host, NodeStatus.Health health, boolean isReady, Configuration members) {
    running.put(
        host + ":1",
        List.of(
            new GroupSummaryRecord(
                "g",
                new NodeId(host),
                host.equals("h1") ? Role.LEADER : Role.FOLLOWER,
                isReady ? new NodeId("h1") : null,
                false,
                health,
                new NodeStatus.Check(isReady, "a reason"),
                new NodeStatus.Check(true, ""),
                members.members().size(),
                members)));
  }

  /** During the wait for a host that does not respond, h2 fails. */
  private CompletableFuture<List<GroupSummary>> groupsAt(String address) {
    if (!running.containsKey(address)) {
      running.remove("h2:1");
      return CompletableFuture.failedFuture(new NotExecutedException(address + " is silent"));
    }
    return CompletableFuture.completedFuture(running.get(address));
  }

  private HostsView read(String... hosts) {
    return HostsView.read(Stream.of(hosts).map(host -> host + ":1").toList(), this::groupsAt);
  }

  private void assertVoterMissing(HostsView view) {
    assertThat(view.isHealthy()).isFalse();
    assertThat(view.problems())
        .singleElement()
        .matches(problem -> problem.conditions().equals(List.of(Condition.VOTER_MISSING)));
  }

  @Test
  void ignoresResponsesFromBeforeTheWaitForASilentHost() {
    NodeId h1 = new NodeId("h1");
    assertThat(read("h1", "h2", "h3").canStop(h1).ok()).isTrue();
    assertThat(read("h1", "h2", "h3", "h4").canStop(h1).reason())
        .contains("only 2", "h2:1 is silent");
  }

  @Test
  void hostWithoutItsGroupIsAMissingVoter() {
    running.put("h3:1", List.of());
    HostsView view = read("h1", "h2", "h3");
    assertVoterMissing(view);
    assertThat(view.hosts()).map(HostView::name).containsExactly("h1", "h2", "h3");
  }

  @Test
  void rejoiningMemberThatIsNotReadyIsAMissingVoter() {
    Configuration rejoining = Configurations.rejoining(MEMBERS, new NodeId("h3"), new UUID(2, 2));
    Stream.of("h1", "h2").forEach(host -> run(host, OK, true, rejoining));
    run("h3", OK, false, Configuration.NONE); // without a cluster id, it is no second cluster
    assertVoterMissing(read("h1", "h2", "h3"));
  }

  @Test
  void leaderReportsAVoterThatWasNotAsked() {
    assertThat(read("h1", "h2").isHealthy()).isTrue();
    NodeStatus.Problem missing = new NodeStatus.Problem(Condition.VOTER_MISSING, "h3");
    run("h1", new NodeStatus.Health(NodeStatus.State.OK, "", List.of(missing)), true, MEMBERS);
    assertVoterMissing(read("h1", "h2"));
  }

  @Test
  void replicaOfARemovedHostIsOnlyAWarning() {
    run("h4", OK, false, MEMBERS.without("h3").without("h2"));
    HostsView view = read("h1", "h2", "h3", "h4");
    assertThat(view.isHealthy()).isTrue();
    assertThat(view.warnings()).singleElement().asString().contains("groups rebuild g h4");
  }
}

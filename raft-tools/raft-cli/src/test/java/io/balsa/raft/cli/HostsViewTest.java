package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.GroupSummary;
import io.balsa.raft.NodeStatus;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class HostsViewTest {
  private final Set<String> running = new HashSet<>(Set.of("h1", "h2", "h3"));

  /** The host h4 has no vote and does not respond. During the wait for it, h2 fails. */
  private List<GroupSummary> groupsAt(String host) {
    if (!running.contains(host)) {
      running.remove("h2");
      throw new CompletionException(new NotExecutedException(host + " is silent"));
    }
    NodeStatus.Check yes = new NodeStatus.Check(true, "");
    return List.of(
        new GroupSummary(
            "g",
            new NodeId(host),
            Role.FOLLOWER,
            null,
            false,
            new NodeStatus.Health(NodeStatus.State.OK, ""),
            yes,
            yes,
            1,
            Configuration.of(
                List.of(
                    Member.parse("h1=h1:1"), Member.parse("h2=h2:1"), Member.parse("h3=h3:1")))));
  }

  private NodeStatus.Check canStopH1(String... hosts) {
    return HostsView.read(List.of(hosts), this::groupsAt).canStop(new NodeId("h1"));
  }

  @Test
  void ignoresResponsesFromBeforeTheWaitForASilentHost() {
    assertThat(canStopH1("h1", "h2", "h3").ok()).isTrue();
    assertThat(canStopH1("h1", "h2", "h3", "h4").reason()).contains("only 2", "h2 is silent");
  }
}

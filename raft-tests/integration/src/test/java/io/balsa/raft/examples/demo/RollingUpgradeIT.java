package io.balsa.raft.examples.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.examples.common.NodeOptions;
import io.balsa.raft.examples.common.Outcome;
import io.balsa.raft.examples.kv.KeyValueCommand;
import io.balsa.raft.examples.kv.KeyValueHttp;
import io.balsa.raft.examples.kv.KeyValueModel;
import io.balsa.raft.examples.kv.KeyValueNode;
import io.balsa.raft.examples.kv.KeyValueResult;
import io.balsa.raft.examples.kv.KeyValueStore;
import io.balsa.raft.examples.kv.KeyValueStore.Versioned;
import io.balsa.raft.testkit.history.Linearizability;
import io.balsa.raft.testkit.history.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Upgrades the processes of a key-value store from version 1 to version 2, which knows a new
 * command: append.
 */
class RollingUpgradeIT {
  private static final int SOME = 100;
  private static final String PREFIX = "k";

  /** Version 1 of the store. Contrary to the documentation, it responds to unknown commands. */
  private static final class FirstStore extends KeyValueStore {
    @Override
    public KeyValueResult execute(CommandContext context, KeyValueCommand command) {
      return command instanceof KeyValueCommand.Append
          ? new KeyValueResult(KeyValueResult.Result.CONFLICT, KeyValueCommand.ABSENT)
          : super.execute(context, command);
    }
  }

  /** Runs a node with version 1 of the store. */
  @Command(name = "first-kv-node")
  static class FirstNode implements Callable<Integer> {
    @Mixin private NodeOptions options;
    private final int version;

    FirstNode() {
      this(1);
    }

    private FirstNode(int version) {
      this.version = version;
    }

    public static void main(String[] args) {
      NodeOptions.execute(new FirstNode(), args);
    }

    @Override
    public Integer call() throws IOException {
      KeyValueStore store = new FirstStore();
      return options.run(store, version, KeyValueHttp::keyCount, KeyValueHttp::new);
    }
  }

  /** Runs a node with version 3 of the store, which was built without the changes of version 2. */
  @Command(name = "wrong-kv-node")
  static final class WrongNode extends FirstNode {
    WrongNode() {
      super(3);
    }

    public static void main(String[] args) {
      NodeOptions.execute(new WrongNode(), args);
    }
  }

  @TempDir private Path directory;

  private static String[] addresses(Cluster cluster) {
    return cluster.nodes().stream().map(n -> n.config().raftAddress()).toArray(String[]::new);
  }

  private static RemoteStore store(Cluster cluster, NodeProcess node) {
    return new RemoteStore(cluster.remote(node, RemoteNode.TIMEOUT));
  }

  private static Outcome<KeyValueResult> append(Cluster cluster, NodeProcess node)
      throws InterruptedException {
    return store(cluster, node).append("appended", node.id().getBytes(UTF_8));
  }

  /** Returns the keys of the clients with their values and versions, read through a node. */
  private static List<String> state(Cluster cluster, NodeProcess node) throws InterruptedException {
    List<String> state = new ArrayList<>();
    for (int key = 0; key < KeyValueClients.KEYS; key++) {
      Outcome<Optional<Versioned>> read = store(cluster, node).get(PREFIX + key);
      assertThat(read).isInstanceOf(Outcome.Executed.class);
      ((Outcome.Executed<Optional<Versioned>>) read)
          .value()
          .ifPresent(found -> state.add(found.version() + new String(found.value(), UTF_8)));
    }
    return state;
  }

  @Test
  void clientsWriteDuringUpgradeAndWrongReleaseIsDetected() throws Exception {
    try (Cluster cluster =
        TestClusters.configure(FirstNode.class, directory, "--election-timeout", "500")) {
      cluster.start();
      KeyValueClients clients = KeyValueClients.start(cluster, addresses(cluster), PREFIX, 1);
      try (clients) {
        clients.awaitMore(SOME);
        NodeProcess leader = cluster.node(cluster.awaitLeader().id());
        List<NodeProcess> leaderLast = new ArrayList<>(cluster.nodes());
        leaderLast.remove(leader);
        leaderLast.add(leader);
        for (NodeProcess node : leaderLast) {
          assertAppendIsRefused(cluster);
          cluster.awaitCaughtUp(restart(cluster, node, KeyValueNode.class));
          clients.awaitMore(SOME);
        }
        for (NodeProcess node : cluster.nodes()) {
          Await.until(
              "version 2 on " + node.id(), () -> append(cluster, node) instanceof Outcome.Executed);
        }
        clients.awaitMore(SOME);
      }
      Verdict<KeyValueModel.Request, String> verdict =
          Linearizability.check(new KeyValueModel(), clients.history());
      assertThat(verdict.isLinearizable()).as(verdict.toString()).isTrue();
      assertThat(clients.problems()).isEmpty();
      List<String> state = state(cluster, cluster.nodes().get(0));
      for (NodeProcess node : cluster.nodes()) {
        assertThat(state(cluster, node)).as(node.id()).isEqualTo(state);
      }
      assertDivergenceIsDetected(cluster);
    }
  }

  /** While there is no leader, a node may refuse the command for this reason. */
  private static void assertAppendIsRefused(Cluster cluster) throws Exception {
    for (NodeProcess node : cluster.nodes()) {
      Await.until(
          node.id() + " to require version 2",
          () -> {
            Outcome<KeyValueResult> outcome = append(cluster, node);
            assertThat(outcome).isNotInstanceOf(Outcome.Executed.class);
            return outcome.toString().contains("version 2");
          });
    }
  }

  /** Restarts a node. Clients do not use it meanwhile, as behind a load balancer. */
  private static NodeProcess restart(Cluster cluster, NodeProcess node, Class<?> program)
      throws Exception {
    cluster.nodes().remove(node);
    node.close();
    NodeProcess next = node.withProgram(program);
    cluster.start(next);
    next.awaitReady();
    cluster.nodes().add(next);
    return next;
  }

  private static void assertDivergenceIsDetected(Cluster cluster) throws Exception {
    NodeProcess wrong = restart(cluster, cluster.nodes().get(0), WrongNode.class);
    Await.until(
        "a replica that differs from the majority",
        () -> cluster.report(wrong).health().startsWith("DIVERGED: "));
    Await.until(
        "its log reports the commands",
        () -> Files.readString(wrong.config().logFile()).contains("digest()"));
    assertThat(store(cluster, wrong).get("a")).isInstanceOf(Outcome.NotExecuted.class);
    for (NodeProcess node : cluster.nodes()) {
      if (node != wrong) {
        Await.until(
            "a command through " + node.id(),
            () -> append(cluster, node) instanceof Outcome.Executed);
      }
    }
  }
}

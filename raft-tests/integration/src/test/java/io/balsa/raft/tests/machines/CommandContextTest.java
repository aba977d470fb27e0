package io.balsa.raft.tests.machines;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.internal.value.CommandContextRecord;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The context of a command is the same on all replicas, also after a change of the leader. */
class CommandContextTest {
  private final Path dir = TestStorage.newDisk();

  private static final class Recorder extends TestCluster.Counter {
    final List<CommandContext> contexts = new CopyOnWriteArrayList<>();

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      contexts.add(context);
      return super.apply(context, command);
    }
  }

  @Test
  void replicasSeeSameContexts() throws Exception {
    try (TestCluster cluster = new TestCluster(dir, 3)) {
      for (String id : List.of("n1", "n2", "n3")) {
        cluster.start(id, new Recorder());
      }
      String first = cluster.leader();
      long session = proposeInSession(cluster.node(first));
      proposeUntilTimePasses(cluster, first);
      List<CommandContext> before = contexts(cluster, first);
      cluster.stop(first);

      String second = cluster.leader();
      proposeUntilTimePasses(cluster, second);
      cluster.start(first, new Recorder());

      List<CommandContext> expected = contexts(cluster, second);
      assertThat(expected).startsWith(before.toArray(new CommandContext[0]));
      assertThat(expected.get(0).session()).isEqualTo(session);
      assertThat(expected.get(1).session()).isZero();
      assertThat(expected).isSortedAccordingTo(Comparator.comparing(CommandContext::logTime));
      for (String id : List.of("n1", "n2", "n3")) {
        Await.until(
            id + " has applied all commands",
            () -> contexts(cluster, id).size() == expected.size());
        assertThat(contexts(cluster, id)).isEqualTo(expected);
      }
    }
  }

  private static long proposeInSession(RaftNode<?> node) {
    try (Session session = node.openSession(Duration.ofMinutes(1)).join()) {
      session.propose(TestCluster.bytes(1)).join();
      return session.id();
    }
  }

  private static void proposeUntilTimePasses(TestCluster cluster, String leader) {
    cluster.node(leader).proposeAtMostOnce(TestCluster.bytes(1)).join();
    Duration begin = last(cluster, leader).logTime();
    Await.until(
        "log time passes",
        () -> {
          cluster.node(leader).proposeAtMostOnce(TestCluster.bytes(1)).join();
          return last(cluster, leader).logTime().compareTo(begin) > 0;
        });
  }

  private static CommandContext last(TestCluster cluster, String id) {
    List<CommandContext> contexts = contexts(cluster, id);
    return contexts.get(contexts.size() - 1);
  }

  /** Returns the contexts without the timers and the topics, which belong to a node. */
  private static List<CommandContext> contexts(TestCluster cluster, String id) {
    return ((Recorder) cluster.counters.get(id))
        .contexts.stream()
            .<CommandContext>map(c ->
                new CommandContextRecord(
                    c.index(), c.logTime(), c.session(), c.version(), null, null, null))
            .toList();
  }
}

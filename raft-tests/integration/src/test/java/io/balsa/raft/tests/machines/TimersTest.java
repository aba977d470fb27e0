package io.balsa.raft.tests.machines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Timers of state machines, and ends of sessions, in three nodes. */
class TimersTest {
  private static final List<String> MEMBERS = List.of("n1=memory:1", "n2=memory:2", "n3=memory:3");

  private final Path dir = TestStorage.newDisk();

  /**
   * Appends each command to a journal. A command {@code set NAME MILLIS} schedules the command
   * {@code NAME fired}; {@code cancel NAME} removes it.
   */
  private static final class Journal implements StateMachine {
    private final List<String> lines = new ArrayList<>();
    private long lastBatch;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      String text = new String(command, UTF_8);
      String[] words = text.split(" ");
      if (words[0].equals("set")) {
        Duration due = context.logTime().plusMillis(Long.parseLong(words[2]));
        context.timers().schedule(words[1], due, (words[1] + " fired").getBytes(UTF_8));
      } else if (words[0].equals("cancel")) {
        context.timers().cancel(words[1]);
      } else {
        lines.add(text + " at " + context.index());
      }
      return null;
    }

    @Override
    public void sessionsEnded(CommandContext context, List<Long> sessions) {
      lines.add("ended " + sessions + " at " + context.index());
    }

    @Override
    public void batchApplied(long lastIndex) {
      lastBatch = lastIndex;
    }

    @Override
    public SnapshotWriter snapshot() {
      String image = String.join("\n", lines);
      return out -> out.write(image.getBytes(UTF_8));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      lines.clear();
      lines.addAll(new String(snapshot.readAllBytes(), UTF_8).lines().toList());
    }
  }

  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<String, RaftNode<Journal>> nodes = new TreeMap<>();

  private RaftNode<Journal> start(String id) throws IOException {
    RaftNode<Journal> node =
        RaftNode.builder(id, new Journal())
            .members(MEMBERS)
            .storage(TestStorage.open(dir.resolve(id), 1 << 20))
            .transport(network.transport())
            .electionTimeout(TestCluster.ELECTION_TIMEOUT)
            .environment(FastEnvironment.INSTANCE)
            .start();
    nodes.put(id, node);
    return node;
  }

  private RaftNode<Journal> startAll() throws IOException {
    for (String id : List.of("n1", "n2", "n3")) {
      start(id);
    }
    return nodes.get("n1");
  }

  @AfterEach
  void close() {
    nodes.values().forEach(RaftNode::close);
  }

  private static void propose(RaftNode<?> node, String command) {
    node.propose(command.getBytes(UTF_8)).join();
  }

  private static List<String> lines(RaftNode<Journal> node) {
    return node.read(journal -> List.copyOf(journal.lines)).join();
  }

  private static void awaitLine(RaftNode<Journal> node, String begin) {
    Await.until(begin, () -> lines(node).stream().anyMatch(line -> line.startsWith(begin)));
  }

  private void assertAllEqual() {
    List<String> expected = lines(nodes.get("n1"));
    nodes.forEach((id, node) -> assertThat(lines(node)).as(id).isEqualTo(expected));
  }

  @Test
  void firesInOrderOnAllReplicas() throws Exception {
    RaftNode<Journal> node = startAll();
    propose(node, "set late 400");
    propose(node, "set early 100");
    propose(node, "set cancelled 50");
    propose(node, "cancel cancelled");
    propose(node, "set moved 10000000");
    propose(node, "set moved -5"); // fires at once
    awaitLine(node, "late fired");
    assertThat(lines(node).stream().map(line -> line.split(" ")[0]))
        .containsExactly("moved", "early", "late");
    assertAllEqual();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void longNameOfTheFirstCommandStopsNoNodeAndSurvivesASnapshot(int size) {
    List<String> members = SingleThreadCluster.THREE.subList(0, size);
    try (SingleThreadCluster cluster = new SingleThreadCluster(members)) {
      String name = "k".repeat(70_000);
      members.forEach(id -> cluster.start(id, new Journal()));
      RaftNode<Journal> first = cluster.node("n1");
      cluster.result(first.proposeAtMostOnce(("set " + name + " 2000").getBytes(UTF_8)));
      cluster.result(first.snapshot());
      RaftNode<Journal> second = cluster.start("n1", new Journal());
      cluster.settle();
      assertThat(cluster.<List<String>>result(second.read(journal -> List.copyOf(journal.lines))))
          .anyMatch(line -> line.startsWith(name + " fired"));
    }
  }

  @Test
  void firesAfterSnapshotRestartAndChangeOfLeader() throws Exception {
    startAll().ready().join();
    propose(nodes.get("n1"), "set alarm 1500");
    for (RaftNode<Journal> node : nodes.values()) {
      node.snapshot().join();
    }
    String leader = nodes.get("n1").status().leader().value();
    nodes.values().forEach(RaftNode::close);
    start(leader);
    startAllBut(leader);
    awaitLine(nodes.get("n2"), "alarm fired");
    propose(nodes.get("n3"), "end");
    assertThat(lines(nodes.get("n3"))).hasSize(2);
    assertAllEqual();
  }

  private void startAllBut(String started) throws IOException {
    for (String id : List.of("n1", "n2", "n3")) {
      if (!id.equals(started)) {
        start(id);
      }
    }
  }

  @Test
  void reportsClosedAndExpiredSessions() throws Exception {
    RaftNode<Journal> node = startAll();
    Session closed = node.openSession(Duration.ofMinutes(1)).join();
    closed.close();
    awaitLine(node, "ended [" + closed.id() + "]");
    RaftNode<Journal> owner = nodes.get("n3");
    Session abandoned = owner.openSession(Duration.ofSeconds(1)).join();
    network.cut("n3", "n1");
    network.cut("n3", "n2");
    awaitLine(node, "ended [" + abandoned.id() + "]");
    network.heal();
    assertAllEqual();
  }

  @Test
  void reportsEndsOfBatches() throws Exception {
    RaftNode<Journal> node = startAll();
    propose(node, "first");
    Await.until("the end of a batch", () -> node.read(journal -> journal.lastBatch).join() > 0);
    Session session = node.openSession(Duration.ofMinutes(1)).join();
    session.close();
    Await.until(
        "the end of a batch with the end of a session",
        () -> node.read(journal -> journal.lastBatch).join() > session.id());
  }
}

package io.balsa.raft.examples.loop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Effects;
import io.balsa.raft.core.Message;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three loops on one thread, in a network that reorders messages. Each run is the same. */
class OwnLoopTest {
  private static final Configuration MEMBERS =
      Configuration.of(Stream.of("a=a:1", "b=b:1", "c=c:1").map(Member::parse).toList());

  private record Packet(Node from, NodeId to, Message message) {}

  private final Random random = new Random(1);
  private final List<Packet> packets = new ArrayList<>();
  private final List<Node> nodes = MEMBERS.voters().stream().map(m -> new Node(m.id())).toList();

  private final class Node extends MemoryLog {
    final NodeId id;
    final List<String> state = new ArrayList<>();
    OwnLoop loop;
    boolean isCutOff;
    boolean losesEntries;
    boolean crashesAtNextWrite;

    Node(NodeId id) {
      this.id = id;
    }

    void restart() {
      state.clear();
      crashesAtNextWrite = false;
      loop =
          new OwnLoop(
              id,
              MEMBERS,
              this,
              (to, message) -> packets.add(new Packet(this, to, message)),
              command -> state.add(new String(command, UTF_8)),
              random::nextInt);
    }

    @Override
    void write(Effects.Save save) {
      if (crashesAtNextWrite) {
        throw new UncheckedIOException(new IOException("power cut"));
      }
      super.write(save);
    }

    void run(List<Packet> arrived) {
      for (Packet packet : arrived) {
        if (packet.to.equals(id) && !isLost(packet)) {
          loop.receive(packet.from.id, packet.message);
        }
      }
      loop.tick();
      try {
        loop.flush();
      } catch (UncheckedIOException powerCut) {
        loop = null;
      }
    }

    boolean isLost(Packet packet) {
      boolean hasEntries =
          packet.message instanceof Message.AppendEntries m && !m.entries().isEmpty();
      return isCutOff || packet.from.isCutOff || (losesEntries && hasEntries);
    }

    CompletableFuture<Boolean> propose(String command) {
      return loop.propose(command.getBytes(UTF_8));
    }
  }

  /** Runs for ten election timeouts. */
  private void settle() {
    for (int tick = 0; tick < 500; tick++) {
      List<Packet> arrived = new ArrayList<>(packets);
      packets.clear();
      Collections.shuffle(arrived, random);
      nodes.stream().filter(node -> node.loop != null).forEach(node -> node.run(arrived));
    }
  }

  private Node leader() {
    List<Node> leaders = nodes.stream().filter(n -> n.loop != null && n.loop.isLeader()).toList();
    assertThat(leaders).hasSize(1);
    return leaders.get(0);
  }

  private List<Node> followers() {
    return nodes.stream().filter(node -> node != leader()).toList();
  }

  private void commit(String command) {
    CompletableFuture<Boolean> applied = leader().propose(command);
    settle();
    assertThat(applied).isCompletedWithValue(true);
  }

  private void assertAllHave(String... commands) {
    assertThat(nodes).allSatisfy(node -> assertThat(node.state).containsExactly(commands));
  }

  @BeforeEach
  void elect() {
    nodes.forEach(Node::restart);
    settle();
  }

  @Test
  void replicatesTheCommandsOfTheLeader() {
    assertThat(followers().get(0).propose("refused")).isCompletedWithValue(false);
    commit("x");
    commit("y");
    assertAllHave("x", "y");
  }

  @Test
  void readOnAFollowerWaitsForEarlierCommands() {
    Node follower = followers().get(0);
    follower.losesEntries = true;
    commit("x");
    CompletableFuture<Boolean> read = follower.loop.readBarrier();
    settle();
    assertThat(read).isNotDone();
    follower.losesEntries = false;
    settle();
    assertThat(read).isCompletedWithValue(true);
    assertAllHave("x");
  }

  @Test
  void newLeaderReplacesTheUncommittedEntriesOfTheOldOne() {
    commit("x");
    Node old = leader();
    old.isCutOff = true;
    CompletableFuture<Boolean> lost = old.propose("lost");
    CompletableFuture<Boolean> read = old.loop.readBarrier();
    settle();
    commit("y");
    assertThat(read).isCompletedWithValue(false);
    old.isCutOff = false;
    settle();
    assertThat(lost).isCompletedWithValue(false);
    assertAllHave("x", "y");
  }

  @Test
  void restartsFromTheLogs() {
    for (String command : List.of("x", "y", "z")) {
      commit(command);
      elect();
    }
    assertAllHave("x", "y", "z");
  }

  @Test
  void commitsNothingThatIsNotDurableOnAMajority() {
    List<Node> followers = followers();
    followers.forEach(follower -> follower.crashesAtNextWrite = true);
    CompletableFuture<Boolean> applied = leader().propose("x");
    settle();
    assertThat(applied).isNotDone();
    followers.get(0).restart();
    settle();
    assertThat(applied).isCompletedWithValue(true);
  }
}

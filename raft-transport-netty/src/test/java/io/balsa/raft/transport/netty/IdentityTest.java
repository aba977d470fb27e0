package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.HandshakeIdentity;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Decisions on connections that show on the wire only. The contract tests of transports cover the
 * rest.
 */
class IdentityTest {
  private static final UUID INCARNATION = new UUID(5, 5);

  private static Hello hello(String from, TestNode to, boolean hasLog) {
    Identity identity = new Identity(TestNode.CLUSTER, new NodeId(from), INCARNATION);
    HandshakeIdentity sender = new HandshakeIdentity(identity, hasLog);
    return BadInput.hello(1, Hello.PEER, to.id().value(), 1, TestNode.GROUP, sender);
  }

  private static Welcome answer(TestNode host, Hello hello) throws IOException {
    try (RawConnection caller = RawConnection.with(host)) {
      caller.say(RawConnection.greeting(hello));
      return caller.answer();
    }
  }

  /** CM-15: the refused node can tell its operator the reason. */
  @Test
  void cm15_refusalNamesBothIncarnations() throws IOException {
    try (TestNode host = TestNode.named("n1")) {
      UUID known = new UUID(6, 6);
      host.link.setPeers(List.of(new Member(new NodeId("n2"), "127.0.0.1:1", known)));
      Hello[] hello = {hello("n2", host, false)};
      TestNode.until(() -> refusal(host, hello[0]) == Refusal.OTHER_INCARNATION);
      Welcome answer = answer(host, hello[0]);
      assertThat(answer.sender()).isEqualTo(new HandshakeIdentity(host.identity, true));
      assertThat(answer.reason()).contains("n2", INCARNATION.toString(), known.toString());
      assertThat(host.inbox.met)
          .contains(new RecordingReceiver.Met(new NodeId("n2"), INCARNATION, false));
    }
  }

  /** CM-15: a second node with the same id and an empty directory does not replace the first. */
  @Test
  void cm15_refusesSecondIncarnationOfConnectedNode() throws IOException {
    try (TestNode host = TestNode.named("n1");
        TestNode n2 = TestNode.named("n2")) {
      TestNode.connect(host, n2);
      RecordingReceiver.Met second = new RecordingReceiver.Met(n2.id(), INCARNATION, false);
      Hello hello = hello("n2", host, false);
      Welcome answer = answer(host, hello);
      assertThat(answer.refusal()).isEqualTo(Refusal.OTHER_INCARNATION);
      assertThat(answer.reason()).contains("a node n2 with another data directory");
      assertThat(host.inbox.met).doesNotContain(second);
      n2.stop();
      host.inbox.nextLoss();
      TestNode.until(
          () -> {
            refusal(host, hello);
            return host.inbox.met.contains(second);
          });
    }
  }

  /** CM-15: the members' list has the address of a second node with the same id. */
  @Test
  void cm15_usesOneIncarnationForBothDirections() throws IOException {
    try (TestNode host = TestNode.named("n1");
        TestNode n2 = TestNode.named("n2");
        TestNode second = TestNode.named("n2")) {
      n2.link.setPeers(List.of(host.member()));
      n2.awaitRouteTo(host.id());
      host.link.setPeers(List.of(second.member()));
      TestNode.until(
          () -> {
            second.link.send(host.id(), TestNode.heartbeat(2));
            return !host.inbox.packets.isEmpty()
                || host.link.unreachablePeers().stream()
                    .anyMatch(peer -> peer.reason().contains("another data directory"));
          });
      assertThat(host.inbox.packets).isEmpty();
    }
  }

  /** CM-15: the second node with the same id connects while this node is connected to the first. */
  @Test
  void cm15_refusesSecondIncarnationOfOutboundConnection() throws IOException {
    try (TestNode host = TestNode.named("n1");
        TestNode n2 = TestNode.named("n2")) {
      host.link.setPeers(List.of(n2.member()));
      host.awaitRouteTo(n2.id());
      assertThat(refusal(host, hello("n2", host, true))).isEqualTo(Refusal.OTHER_INCARNATION);
    }
  }

  private static Refusal refusal(TestNode host, Hello hello) {
    try {
      return answer(host, hello).refusal();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** CM-18: the refusal has no identity, and the receiver is not told of the node. */
  @Test
  void cm18_revealsNothingToOtherClusters() throws IOException {
    try (TestNode host = TestNode.named("n1");
        TestNode there = TestNode.named("n3")) {
      Welcome otherNode = answer(host, hello("n2", there, true));
      assertThat(otherNode.refusal()).isEqualTo(Refusal.OTHER_NODE);
      assertThat(otherNode.sender()).isNull();
      Identity elsewhere = new Identity(new UUID(8, 8), host.id(), host.identity.incarnation());
      host.link.introduce(elsewhere, true);
      Welcome otherCluster = answer(host, hello("n2", host, true));
      assertThat(otherCluster.refusal()).isEqualTo(Refusal.OTHER_CLUSTER);
      assertThat(otherCluster.sender()).isNull();
      assertThat(host.inbox.met).isEmpty();
    }
  }

  /** No cluster exists yet, so the ids of two clusters would mislead. */
  @Test
  void refusalNamesDifferentListsOfMembers() throws IOException {
    try (TestNode n1 = TestNode.named("n1");
        TestNode n2 = TestNode.named("n2")) {
      n1.link.introduce(n1.identity, false);
      n2.link.introduce(new Identity(new UUID(8, 8), n2.id(), n2.identity.incarnation()), false);
      n1.link.setPeers(List.of(n1.member(), n2.member(), new Member(new NodeId("n3"), "host:3")));
      n2.link.setPeers(List.of(n1.member(), n2.member()));
      String two = "n1=" + n1.address() + ", n2=" + n2.address();
      TestNode.until(
          () ->
              n2.link.unreachablePeers().stream()
                  .anyMatch(
                      peer ->
                          peer.reason().contains("node n1 has [" + two + ", n3=host:3]")
                              && peer.reason().contains("node n2 has [" + two + "]")));
    }
  }

  /** A node with a log may be a member that this node does not know yet. */
  @Test
  void acceptsUnknownNodesOnlyWithALog() throws IOException {
    try (TestNode host = TestNode.named("n1")) {
      assertThat(refusal(host, hello("n2", host, false))).isEqualTo(Refusal.UNKNOWN_NODE);
      assertThat(refusal(host, hello("n2", host, true))).isEqualTo(Refusal.NONE);
    }
  }

  @Test
  void rejectsInvalidAddresses() throws IOException {
    try (TestNode a = TestNode.named("n1")) {
      assertThatThrownBy(() -> a.transport.join("x", a.identity, "host", true, a.inbox))
          .isInstanceOf(IllegalArgumentException.class);
      Identity other = new Identity(TestNode.CLUSTER, new NodeId("n2"), INCARNATION);
      assertThatThrownBy(() -> a.link.introduce(other, true))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("node n1 cannot change its id to n2");
    }
  }
}

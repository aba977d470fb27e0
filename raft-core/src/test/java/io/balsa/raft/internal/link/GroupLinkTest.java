package io.balsa.raft.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Processes with one group, on a network that delivers each packet at once. */
class GroupLinkTest {
  private static final UUID CLUSTER = new UUID(0, 7);
  private static final UUID OTHER_CLUSTER = new UUID(0, 8);
  private static final long TICK = Duration.ofMillis(80).toNanos();

  private final List<Node> nodes = new ArrayList<>();
  private final Node a = new Node("a", 1);
  private long now;
  private Predicate<Packet.HostedGroups> isLost = packet -> false;

  /** A process, its node, and what the link has reported to the node. */
  private final class Node implements Link.Receiver, PacketTransport {
    final ProcessId process;
    final UUID incarnation;
    final HostLink host;
    final GroupLink link;
    final Map<ProcessId, Node> connected = new HashMap<>();
    final List<UUID> identified = new ArrayList<>();
    final List<NodeId> lost = new ArrayList<>();
    final List<Packet> received = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    Collection<Member> addresses = List.of();
    boolean isCongested;

    Node(String id, long directory) {
      this(id, directory, CLUSTER, true, null);
    }

    Node(String id, long directory, UUID cluster, boolean hasLog, UUID invitedBy) {
      nodes.add(this);
      process = new ProcessId(new NodeId(id), nodes.size());
      incarnation = new UUID(0, directory);
      host = new HostLink(id(), this, new TestEnvironment(), Duration.ofSeconds(1), null);
      Identity identity = new Identity(cluster, id(), incarnation);
      link = host.register("g", identity, null, hasLog, invitedBy, this);
    }

    NodeId id() {
      return process.node();
    }

    Member any() {
      return new Member(id(), id() + ":1");
    }

    Member pinned() {
      return any().withIncarnation(incarnation);
    }

    Node knows(Member... peers) {
      link.setPeers(List.of(peers));
      return this;
    }

    boolean reaches(Node other) {
      other.received.clear();
      return link.send(other.id(), new Packet.Quiesce(true)) && !other.received.isEmpty();
    }

    @Override
    public void received(NodeId from, Packet packet) {
      received.add(packet);
    }

    @Override
    public void peerIdentified(NodeId node, UUID announced, boolean hasLog) {
      identified.add(announced);
    }

    @Override
    public void disconnected(NodeId peer) {
      lost.add(peer);
    }

    @Override
    public void refused(String reason) {
      warnings.add(reason);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void stopped(String reason) {}

    @Override
    public void clientRequested(String client, ClientRequest r, Consumer<ClientResponse> reply) {}

    @Override
    public void start(ProcessId self, String scope, PacketTransport.Receiver receiver) {}

    @Override
    public void setPeers(Collection<Member> peers) {
      addresses = peers;
    }

    @Override
    public boolean send(ProcessId to, long channel, Packet packet) {
      Node other = isCongested ? null : connected.get(to);
      if (other != null && !(packet instanceof Packet.HostedGroups m && isLost.test(m))) {
        other.host.received(process, channel, packet);
      }
      return other != null;
    }

    @Override
    public void close() {}
  }

  private final class TestEnvironment implements Environment {
    @Override
    public Runner runner(String name, long periodNanos) {
      throw new UnsupportedOperationException("a link has no thread");
    }

    @Override
    public long nanoTime() {
      return now;
    }

    @Override
    public RandomGenerator random() {
      return () -> 5;
    }

    @Override
    public Limits limits() {
      return Limits.forHeap(1 << 30);
    }
  }

  private static void connect(Node one, Node other) {
    one.connected.put(other.process, other);
    one.host.connected(other.process); // its first packet is lost
    other.connected.put(one.process, one);
    other.host.connected(one.process);
  }

  private static void disconnect(Node one, Node other) {
    one.connected.remove(other.process);
    other.connected.remove(one.process);
    one.host.disconnected(other.process);
    other.host.disconnected(one.process);
  }

  private void runFor(int seconds) {
    for (long end = now + Duration.ofSeconds(seconds).toNanos(); now < end; now += TICK) {
      nodes.forEach(node -> node.host.resendIdentities(now));
    }
  }

  private static boolean exchange(Node one, Node other) {
    boolean there = one.reaches(other);
    assertThat(other.reaches(one)).as("the way back").isEqualTo(there);
    return there;
  }

  private Node memberBesideA() {
    Node b = new Node("b", 2).knows(a.pinned());
    connect(a.knows(b.pinned()), b);
    assertThat(exchange(a, b)).as("without a tick").isTrue();
    return b;
  }

  // ---- identities

  @Test
  void cm15_reportsAnUnexpectedIncarnationAndAcceptsItWhenTheConfigurationDoes() {
    Node b = new Node("b", 3, OTHER_CLUSTER, false, null).knows(a.any());
    connect(a.knows(b.any().withIncarnation(new UUID(0, 2))), b);
    assertThat(exchange(a, b)).isFalse();
    assertThat(a.identified).contains(b.incarnation);

    b.identified.clear();
    a.knows(b.pinned());
    assertThat(exchange(a, b)).isTrue();
    assertThat(b.identified).as("the acceptance is an event").containsExactly(a.incarnation);
  }

  @Test
  void cm15_refusesANodeWhenItsIncarnationBecomesWrong() {
    Node b = memberBesideA();
    a.knows(b.any().withIncarnation(new UUID(0, 3)));
    assertThat(exchange(a, b)).isFalse();
    assertThat(a.lost).containsExactly(b.id());
  }

  /** The unknown node may be a leader with a later configuration. */
  @Test
  void cm08_acceptsAnUnknownNodeOnlyIfItHasTheLogOfTheCluster() {
    Node withLog = new Node("b", 2).knows(a.any());
    Node without = new Node("c", 3, CLUSTER, false, null).knows(a.any());
    connect(a, withLog);
    connect(a, without);
    assertThat(exchange(a, withLog)).isTrue();
    assertThat(exchange(a, without)).isFalse();
  }

  @Test
  void cm18_nodeOfAnotherClusterIsIgnoredAndDisplacesNoMember() {
    Node foreign = new Node("b", 9, OTHER_CLUSTER, true, null).knows(a.any());
    connect(a.knows(foreign.any()), foreign);
    assertThat(exchange(a, foreign)).isFalse();
    assertThat(a.identified).isEmpty();

    Node b = memberBesideA();
    runFor(3);
    disconnect(a, foreign);
    assertThat(exchange(a, b)).isTrue();
    assertThat(a.lost).isEmpty();
  }

  @Test
  void cm17_nodesWithoutLogsNeedTheSameSettings() {
    Node one = new Node("b", 2, CLUSTER, false, null);
    Node same = new Node("c", 3, CLUSTER, false, null).knows(one.any());
    Node other = new Node("d", 4, OTHER_CLUSTER, false, null).knows(one.any());
    connect(one, same);
    connect(one, other);
    one.knows(same.any(), other.any());
    assertThat(one.identified).as("the bootstrap counts them").containsOnly(same.incarnation);
    assertThat(exchange(one, same)).isTrue();
    assertThat(exchange(one, other)).isFalse();
  }

  /** The entries of two clusters would mix in its log. */
  @Test
  void invitedNodeAcceptsOnlyTheClusterThatHasInvitedIt() {
    Node invited = new Node("b", 2, new UUID(0, 0), false, CLUSTER);
    Node foreign = new Node("c", 3, OTHER_CLUSTER, true, null).knows(invited.any());
    connect(a.knows(invited.any()), invited);
    connect(foreign, invited);
    assertThat(exchange(a, invited)).isTrue();
    assertThat(exchange(foreign, invited)).isFalse();
    assertThat(invited.identified).containsOnly(a.incarnation);
  }

  /** A deleted node may have sent it, before the group was created again. */
  @Test
  void cm14_ignoresAnIdentityForAnEarlierNode() {
    Node b = memberBesideA();
    Packet.HostedGroup late =
        new Packet.HostedGroup(
            "g", CLUSTER, new UUID(0, 8), false, new UUID(0, 9), Packet.Standing.UNKNOWN, 0);
    b.host.received(a.process, 0, new Packet.HostedGroups(List.of(late), false));
    assertThat(b.identified).containsOnly(a.incarnation);
    assertThat(exchange(a, b)).isTrue();
  }

  // ---- two processes with one directory

  @Test
  void copyOfADirectoryTakesNoPartEvenWhereTheOriginalIsNotConnected() {
    Node original = memberBesideA();
    Node c = new Node("c", 3).knows(original.pinned());
    Node copy = new Node("b", 2).knows(a.pinned(), c.pinned());
    connect(copy, a);
    connect(copy, c);
    runFor(30);
    assertThat(exchange(a, original)).isTrue();
    assertThat(exchange(c, copy)).isFalse();

    disconnect(a, original);
    runFor(8);
    assertThat(copy.reaches(a)).as("during a short interruption").isFalse();
    runFor(5);
    assertThat(exchange(a, copy)).isTrue();
    assertThat(exchange(c, copy)).isTrue();
  }

  @Test
  void originalDisplacesACopyThatHasConnectedFirst() {
    Node original = new Node("b", 2).knows(a.pinned());
    Node copy = new Node("b", 2).knows(a.pinned());
    connect(a.knows(original.pinned()), copy);
    connect(a, original);
    assertThat(exchange(a, original)).isTrue();
    assertThat(exchange(a, copy)).isFalse();
  }

  @Test
  void restartedProcessTakesPartWhenTheConnectionOfTheDeadOneEnds() {
    Node dead = memberBesideA();
    dead.isCongested = true;
    Node restarted = new Node("b", 2).knows(a.pinned());
    connect(a, restarted);
    runFor(5);
    disconnect(a, dead);
    assertThat(exchange(a, restarted)).isTrue();
    runFor(30);
    assertThat(a.warnings).isEmpty();
  }

  /** The directory of the second process is a copy, or another one. */
  @ParameterizedTest
  @ValueSource(longs = {2, 9})
  void warnsEachMinuteWhileTwoProcessesClaimOneId(long directory) {
    Node original = memberBesideA();
    connect(new Node("b", directory).knows(a.pinned()), a);

    runFor(30);
    assertThat(a.warnings).hasSize(1);
    runFor(60);
    assertThat(a.warnings).hasSize(2);
    assertThat(exchange(a, original)).isTrue();
  }

  @Test
  void cm15_reportsANodeThatAnnouncedItselfWhileThisOneCountedAsADuplicate() {
    Node dead = memberBesideA();
    dead.isCongested = true;
    Node c = new Node("c", 3).knows(dead.pinned());
    Node restarted = new Node("b", 2).knows(a.pinned(), c.any());
    connect(a, restarted);
    connect(c, restarted);
    assertThat(restarted.identified).doesNotContain(c.incarnation);

    runFor(2);
    disconnect(a, dead);

    assertThat(exchange(c, restarted)).isTrue();
    assertThat(restarted.identified).contains(c.incarnation);
  }

  // ---- losses

  /** Otherwise, requests that were forwarded to the other node would wait until their deadline. */
  @Test
  void bothNodesLearnOfASilenceThatOnlyOneHasNoticed() {
    Node b = memberBesideA();
    isLost = packet -> true;
    for (int i = 0; i < 3 * HostLink.TICKS; i++) {
      b.host.tick(now);
    }
    isLost = packet -> false;
    runFor(3);
    assertThat(exchange(a, b)).isTrue();
    assertThat(a.lost).containsExactly(b.id());
    assertThat(b.lost).containsExactly(a.id());
  }

  @Test
  void acceptanceIsRepeatedIfItWasLost() {
    isLost = packet -> packet.groups().stream().anyMatch(node -> node.accepted() != null);
    Node b = new Node("b", 2).knows(a.pinned());
    connect(a.knows(b.pinned()), b);
    assertThat(b.link.unreachablePeers()).hasSize(1);

    isLost = packet -> false;
    runFor(2);
    assertThat(a.link.unreachablePeers()).isEmpty();
    assertThat(b.link.unreachablePeers()).isEmpty();
  }

  /** Quiescent followers wake only by this report. */
  @Test
  void closedNodeIsReportedAlsoAfterACongestion() {
    Node b = memberBesideA();
    a.isCongested = true;
    a.link.close("test");
    runFor(1);
    assertThat(b.lost).isEmpty();
    a.isCongested = false;
    runFor(1);
    assertThat(b.lost).containsExactly(a.id());
  }

  @Test
  void packetForAClosedNodeRepeatsItsLostReport() {
    Node b = memberBesideA();
    isLost = packet -> true;
    a.host.disconnected(b.process); // only this side notices
    a.host.connected(b.process);
    a.link.close("test");
    isLost = packet -> false;
    assertThat(b.link.isOpen(a.id())).isTrue();

    assertThat(b.reaches(a)).isFalse();

    assertThat(b.lost).containsExactly(a.id());
  }

  /** Otherwise, a leader would never invite this host again. */
  @Test
  void closedNodeIsReportedAgainIfItsIdentityArrivesAfterAReconnection() {
    Node b = memberBesideA();
    Packet.HostedGroup late = b.link.remotes.get(a.id()).announced;
    a.link.close("test");
    disconnect(a, b);
    connect(a, b);
    b.host.received(a.process, 0, new Packet.HostedGroups(List.of(late), false));

    assertThat(b.reaches(a)).isFalse();

    assertThat(b.link.isOpen(a.id())).isFalse();
  }

  @Test
  void successorAnnouncesItselfIfALateIdentityOfTheClosedNodeHasDisplacedIt() {
    Node b = memberBesideA().knows(a.any());
    Packet.HostedGroup late = b.link.remotes.get(a.id()).announced;
    a.link.close("test");
    Identity next = new Identity(CLUSTER, a.id(), new UUID(0, 9));
    a.host.register("g", next, null, true, null, a).setPeers(List.of(b.pinned()));
    runFor(2);
    isLost = packet -> true;
    b.host.received(a.process, 0, new Packet.HostedGroups(List.of(late), false));
    isLost = packet -> false;

    assertThat(b.reaches(a)).isFalse();

    assertThat(b.reaches(a)).isTrue();
  }

  @Test
  void transportGetsEachAddressUntilItsLastGroupIsClosed() {
    Node b = memberBesideA();
    Member mistaken = new Member(b.id(), "b:9");
    Link other =
        a.host.register("other", new Identity(CLUSTER, a.id(), CLUSTER), null, true, null, a);
    other.setPeers(List.of(mistaken));
    assertThat(a.addresses).containsExactlyInAnyOrder(b.any(), mistaken);

    other.setPeers(List.of(b.any()));
    a.link.close("test");
    assertThat(a.addresses).containsExactly(b.any());
    other.close("test");
    assertThat(a.addresses).isEmpty();
  }

  /** Hosts come and go while a group exists. */
  @Test
  void forgetsAFormerMemberWhoseProcessIsGone() {
    Node b = memberBesideA();
    disconnect(a, b);
    assertThat(a.knows().link.remotes).as("it may return").containsKey(b.id());
    now += GroupLink.FORGET_AFTER.toNanos();
    assertThat(a.knows().link.remotes).isEmpty();
  }
}

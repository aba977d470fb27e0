package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Environment;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Limits;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Runner;
import io.balsa.raft.spi.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two hosts with two common groups, and a network that delivers each packet at once. */
class SharedLinkTest {
  private static final UUID CLUSTER = new UUID(0, 7);
  private static final long TICK = Duration.ofMillis(80).toNanos();

  private final Map<NodeId, HostLink> hosts = new HashMap<>();
  private final Node a = new Node("a", 1);
  private final Node b = new Node("b", 2);
  private long now;
  private Collection<Member> latestPeers;

  /** Whether b misses the next packet that says that a accepts b. */
  private boolean losesAcceptance;

  /** A host, its node of the group "g", and what the host has reported to its nodes. */
  private final class Node implements Transport.Receiver {
    final NodeId id;
    final UUID incarnation;
    final HostLink host;
    final List<NodeId> identified = new ArrayList<>();
    final List<UUID> incarnations = new ArrayList<>();
    final List<NodeId> lost = new ArrayList<>();
    final List<Packet> received = new ArrayList<>();
    Transport.Link link;

    Node(String name, long number) {
      id = new NodeId(name);
      incarnation = new UUID(0, number);
      host = new HostLink(id, new DirectTransport(id), new TestEnvironment(), List::of);
      hosts.put(id, host);
    }

    Transport.Link join(String group, UUID own) throws IOException {
      Identity identity = new Identity(CLUSTER, id, own);
      return host.join(group, identity, id + ":1", true, this);
    }

    Member member() {
      return new Member(id, id + ":1", incarnation);
    }

    @Override
    public void received(NodeId from, Packet packet) {
      received.add(packet);
    }

    @Override
    public void peerIdentified(NodeId node, UUID presented, boolean hasLog) {
      identified.add(node);
      incarnations.add(presented);
    }

    @Override
    public void disconnected(NodeId peer) {
      lost.add(peer);
    }
  }

  private final class DirectTransport implements Transport {
    private final NodeId self;

    DirectTransport(NodeId self) {
      this.self = self;
    }

    @Override
    public Link join(
        String group, Identity identity, String address, boolean hasLog, Receiver receiver) {
      return new DirectLink(self);
    }

    @Override
    public void close() {}
  }

  private final class DirectLink implements Transport.Link {
    private final NodeId self;

    DirectLink(NodeId self) {
      this.self = self;
    }

    @Override
    public boolean send(NodeId to, Packet packet) {
      boolean isLost = packet instanceof Packet.HostedGroups m && isLost(to, m);
      if (!isLost) {
        hosts.get(to).received(self, packet);
      }
      return true;
    }

    @Override
    public boolean send(long channel, NodeId to, Packet packet) {
      hosts.get(to).received(channel, self, packet);
      return true;
    }

    @Override
    public void introduce(Identity identity, boolean hasLog) {}

    @Override
    public void setPeers(Collection<Member> peers) {
      latestPeers = peers;
    }

    @Override
    public void close() {}
  }

  private boolean isLost(NodeId to, Packet.HostedGroups packet) {
    boolean isLost =
        losesAcceptance
            && to.equals(b.id)
            && packet.groups().stream().anyMatch(each -> b.incarnation.equals(each.accepted()));
    losesAcceptance &= !isLost;
    return isLost;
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

  @BeforeEach
  void join() throws IOException {
    a.link = a.join("g", a.incarnation);
    b.link = b.join("g", b.incarnation);
    // The other group keeps the hosts connected.
    a.join("other", new UUID(1, 1)).setPeers(List.of(b.member().withIncarnation(null)));
    b.join("other", new UUID(1, 2)).setPeers(List.of(a.member().withIncarnation(null)));
  }

  private void runForThreeSeconds() {
    run(Duration.ofSeconds(3).toNanos());
  }

  private void run(long nanos) {
    for (long end = now + nanos; now < end; now += TICK) {
      a.host.tick(now);
      b.host.tick(now);
    }
  }

  private boolean reachesB() {
    b.received.clear();
    return a.link.send(b.id, new Packet.Rest(true)) && !b.received.isEmpty();
  }

  /** The leader must be able to add the node again. */
  @Test
  void removedNodeIsReachableAfterConnectionThatOnlyItLost() {
    a.link.setPeers(List.of(b.member()));
    runForThreeSeconds();
    assertThat(reachesB()).isTrue();
    b.host.disconnected(a.id);
    assertThat(reachesB()).isFalse();
    runForThreeSeconds();
    assertThat(reachesB()).isTrue();
  }

  /** The restarted host knows no groups of the leader, because the log does not contain them. */
  @Test
  void removedNodeIsReachableAfterRestartThatTheLeaderHasNotNoticed() throws IOException {
    a.host.peerIdentified(b.id, new UUID(3, 1), true);
    a.link.setPeers(List.of(b.member()));
    runForThreeSeconds();
    Node restarted = new Node("b", 2);
    restarted.join("g", b.incarnation);
    a.host.peerIdentified(b.id, new UUID(3, 2), true);
    a.host.tick(now);
    a.host.tick(now + TICK);
    assertThat(a.link.send(b.id, new Packet.Rest(true))).isTrue();
    assertThat(restarted.received).hasSize(1);
  }

  @Test
  void nodeIsReachableSoonAfterConnectionThatOnlyItLost() {
    a.link.setPeers(List.of(b.member()));
    b.link.setPeers(List.of(a.member()));
    runForThreeSeconds();
    b.host.disconnected(a.id);
    assertThat(reachesB()).isFalse();
    run(2 * TICK);
    assertThat(reachesB()).isTrue();
  }

  /** Otherwise, requests that were forwarded to the other node would wait until their deadline. */
  @Test
  void bothNodesLearnOfALossThatOnlyOneHostHasNoticed() {
    a.link.setPeers(List.of(b.member()));
    b.link.setPeers(List.of(a.member()));
    runForThreeSeconds();
    assertThat(a.lost).isEmpty();
    b.host.disconnected(a.id);
    runForThreeSeconds();
    assertThat(a.lost).as("in both groups").containsExactly(b.id, b.id);
    assertThat(b.lost).containsExactly(a.id, a.id);
  }

  @Test
  void acceptanceIsRepeatedIfItWasLost() {
    losesAcceptance = true;
    a.link.setPeers(List.of(b.member()));
    b.link.setPeers(List.of(a.member()));
    runForThreeSeconds();
    assertThat(losesAcceptance).isFalse();
    assertThat(b.link.unreachablePeers()).isEmpty();
  }

  /**
   * A deleted node may have sent it, before the group was created again. The new group would start
   * with the deleted node, and never have a leader.
   */
  @Test
  void ignoresIdentityForAnEarlierNodeOfTheGroup() {
    UUID deleted = new UUID(0, 8);
    Packet.HostedGroup late = new Packet.HostedGroup("g", CLUSTER, deleted, false, new UUID(0, 9));
    b.host.received(a.id, new Packet.HostedGroups(List.of(late)));
    assertThat(b.incarnations).containsOnly(a.incarnation);
  }

  /** The event wakes a leader at rest, which then sends the missing entries. */
  @Test
  void acceptanceByPeerIsAnEvent() {
    a.link.setPeers(List.of(b.member()));
    b.link.setPeers(List.of(a.member().withIncarnation(new UUID(0, 3))));
    runForThreeSeconds();
    assertThat(reachesB()).isFalse();
    b.link.setPeers(List.of(a.member()));
    a.identified.clear();
    b.host.tick(now);
    assertThat(reachesB()).isTrue();
    assertThat(a.identified).containsExactly(b.id);
  }

  /** Hosts come and go while a group exists. */
  @Test
  void forgetsFormerMemberWhoseHostIsGone() {
    SharedLink link = (SharedLink) a.link;
    link.setPeers(List.of(b.member()));
    b.link.setPeers(List.of(a.member()));
    runForThreeSeconds();
    a.host.disconnected(b.id);
    link.setPeers(List.of());
    assertThat(link.remotes).as("it may return").containsKey(b.id);
    now += SharedLink.MEMORY.toNanos();
    link.setPeers(List.of());
    assertThat(link.remotes).isEmpty();
  }

  @Test
  void triesEachAddressOfAHostThatIsNotReached() throws IOException {
    new Node("b", 3); // has no groups, so it is silent
    Transport.Link mistaken = a.join("mistaken", new UUID(2, 2));
    mistaken.setPeers(List.of(b.member()));
    mistaken.setPeers(List.of(new Member(b.id, "b:9", null)));
    assertThat(latestPeers).extracting(Member::address).containsExactly("b:9");
    assertThat(nextAddress()).isEqualTo("b:1");
    assertThat(nextAddress()).isEqualTo("b:9");
    mistaken.close();
    assertThat(nextAddress()).isEqualTo("b:1");
    assertThat(nextAddress()).isEqualTo("b:1");
  }

  @Test
  void keepsTheAddressOfAConnectedHost() throws IOException {
    Transport.Link stale = a.join("stale", new UUID(2, 2));
    stale.setPeers(List.of(new Member(b.id, "b:9", null)));
    stale.setPeers(List.of(new Member(b.id, "b:9", null)));
    for (int i = 0; i < HostLink.ADDRESS_TICKS; i++) {
      b.host.tick(now += TICK);
      a.host.tick(now);
    }
    assertThat(latestPeers).extracting(Member::address).doesNotContain("b:9");
  }

  /** Lets time pass in which b is silent. */
  private String nextAddress() {
    for (int i = 0; i < HostLink.ADDRESS_TICKS; i++) {
      a.host.tick(now += TICK);
    }
    return latestPeers.iterator().next().address();
  }
}

package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Environment;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Packet;
import io.balsa.raft.spi.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HostLinkTest {
  private static final NodeId SELF = new NodeId("h1");

  /** Its link waits until its thread has reported an event, like that of a real transport. */
  private static class BusyTransport implements Transport {
    List<Member> peers = List.of();
    boolean hasRoom;
    final List<Packet.HostedGroup> sent = new ArrayList<>();

    @Override
    public Link join(
        String group, Identity identity, String address, boolean hasLog, Receiver receiver) {
      return new Link() {
        @Override
        public void introduce(Identity next, boolean nextHasLog) {}

        @Override
        public void setPeers(Collection<Member> next) {
          peers = List.copyOf(next);
        }

        @Override
        public boolean send(NodeId to, Packet packet) {
          if (hasRoom) {
            sent.addAll(((Packet.HostedGroups) packet).groups());
          }
          return hasRoom;
        }

        @Override
        public void close() {
          closed();
          assertThat(CompletableFuture.runAsync(() -> receiver.disconnected(new NodeId("h2"))))
              .succeedsWithin(Duration.ofMinutes(1));
        }
      };
    }

    void closed() {}

    @Override
    public void close() {}
  }

  private static class IdleGroup implements Transport.Receiver {
    @Override
    public void received(NodeId from, Packet packet) {}

    @Override
    public void peerIdentified(NodeId node, UUID incarnation, boolean hasLog) {}

    @Override
    public void disconnected(NodeId peer) {}
  }

  @Test
  void closesWhileTheTransportReportsAnEvent() throws Exception {
    HostLink host = new HostLink(SELF, new BusyTransport(), Environment.system(), List::of);
    Identity node = new Identity(new UUID(1, 1), SELF, new UUID(2, 2));
    host.join("group", node, "h1:7000", true, host);
    host.close();
  }

  private static Transport.Link joinBesideOtherHost(HostLink host, String name) throws Exception {
    UUID cluster = new UUID(1, 1);
    Identity own = new Identity(cluster, SELF, new UUID(2, name.hashCode()));
    Transport.Link group = host.join(name, own, "h1:7000", true, new IdleGroup());
    group.setPeers(List.of(Member.parse("h2=h2:7000")));
    var other = new Packet.HostedGroup(name, cluster, new UUID(3, 4), true, own.incarnation());
    host.received(new NodeId("h2"), new Packet.HostedGroups(List.of(other)));
    return group;
  }

  /** Otherwise, it would connect to a retired host for ever. */
  @Test
  void forgetsASilentHostAfterItsLastGroup() throws Exception {
    BusyTransport transport = new BusyTransport();
    HostLink host = new HostLink(SELF, transport, Environment.system(), List::of);
    Transport.Link first = joinBesideOtherHost(host, "first");
    Transport.Link second = joinBesideOtherHost(host, "second");

    first.close();
    passTime(host);
    assertThat(transport.peers).hasSize(1);
    second.close();
    passTime(host);
    assertThat(transport.peers).isEmpty();
  }

  /** The other host may have missed the loss of the connection, and its followers rest on. */
  @Test
  void reportsAClosedGroupOnceAlsoAfterASilenceAndACongestion() throws Exception {
    BusyTransport transport = new BusyTransport();
    HostLink host = new HostLink(SELF, transport, Environment.system(), List::of);
    Transport.Link first = joinBesideOtherHost(host, "first");
    joinBesideOtherHost(host, "second");
    host.disconnected(new NodeId("h2"));

    first.close();
    host.tick(0);
    transport.hasRoom = true;
    passTime(host);
    assertThat(transport.sent)
        .containsOnlyOnce(new Packet.HostedGroup("first", null, null, false, null));
  }

  @Test
  void doesNotCallAGroupMissingBecauseItsConnectionWasLost() throws Exception {
    HostLink host = new HostLink(SELF, new BusyTransport(), Environment.system(), List::of);
    Transport.Link group = joinBesideOtherHost(host, "first");
    host.disconnected(new NodeId("h2"));

    assertThat(group.unreachablePeers().get(0).reason()).contains("has not announced group first");
  }

  private static void passTime(HostLink host) {
    for (int i = 0; i < HostLink.ADDRESS_TICKS; i++) {
      host.tick(0);
    }
  }

  @Test
  void fewGroupsDownloadAtOnceAndNoneStopsTheOthers() {
    DownloadTurns turns = new DownloadTurns();
    for (int i = 0; i < 100; i++) {
      assertThat(turns.tryBegin("small" + i, 100, 0)).isTrue();
    }
    assertThat(turns.tryBegin("large", DownloadTurns.LIMIT, 0)).isTrue();

    assertThat(turns.tryBegin("next", DownloadTurns.LIMIT, 0)).isFalse();
    turns.end("large");
    assertThat(turns.tryBegin("next", DownloadTurns.LIMIT, 0)).isTrue();
    assertThat(turns.tryBegin("last", 1, DownloadTurns.TURN_NANOS - 1)).isFalse();
    assertThat(turns.tryBegin("last", 1, DownloadTurns.TURN_NANOS)).isTrue();
  }

  /** The group can be started again at once, and the host must then close its new node. */
  @Test
  void hostForgetsANodeBeforeTheNextOneCanJoin() throws Exception {
    List<String> order = new ArrayList<>();
    Transport transport =
        new BusyTransport() {
          @Override
          void closed() {
            order.add("left the group");
          }
        };
    HostLink host = new HostLink(SELF, transport, Environment.system(), List::of);
    GroupTransport group = new GroupTransport(host, null, () -> order.add("forgot the node"));
    Identity node = new Identity(new UUID(1, 1), SELF, new UUID(2, 2));
    group.join("group", node, "h1:7000", true, host);
    group.close();
    assertThat(order).startsWith("forgot the node", "left the group");
  }
}

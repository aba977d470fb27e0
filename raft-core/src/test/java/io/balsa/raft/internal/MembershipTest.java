package io.balsa.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Raft;
import io.balsa.raft.core.RaftOptions;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.fakes.KeptPackets;
import io.balsa.raft.internal.fakes.NoSnapshots;
import io.balsa.raft.internal.fakes.NoStore;
import io.balsa.raft.internal.monitor.EventRecorder;
import io.balsa.raft.internal.settings.NodeSettings;
import io.balsa.raft.internal.settings.TestSettings;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.SnapshotStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MembershipTest {
  private static final NodeId SELF = new NodeId("n1");
  private static final NodeId OTHER = new NodeId("n2");
  private static final UUID FORMER = new UUID(2, 1);
  private static final UUID PRESENT = new UUID(2, 2);

  private static final HardState HARD_STATE = new HardState(1, null);
  private static final LogPosition FIRST = new LogPosition(1, 1);

  private static final Configuration MEMBERS =
      Configuration.of(List.of(member(SELF, new UUID(1, 1)), member(OTHER, FORMER)));

  private static final UUID CLUSTER = NodeSettings.clusterId("default", MEMBERS, 0);

  private static final List<Entry> LOG =
      List.of(new Entry(1, 1, EntryType.CONFIGURATION, MEMBERS.toBytes()));

  private static final class Store extends NoStore {
    @Override
    public Identity identity() {
      return new Identity(CLUSTER, SELF, new UUID(1, 1));
    }

    @Override
    public RecoveredLog recovered() {
      return new RecoveredLog(HARD_STATE, LogPosition.ZERO, List.of(FIRST), 1, LOG, 1);
    }

    @Override
    public SnapshotStore snapshots() {
      return new NoSnapshots() {
        @Override
        public SnapshotMetadata latest() {
          return null;
        }
      };
    }
  }

  private final Raft raft = raft(MEMBERS, LOG);
  private final List<UUID> introduced = new ArrayList<>();
  private Collection<Member> peers;
  private Membership membership;

  private static Raft raft(Configuration members, List<Entry> log) {
    return raft(members, log, 1);
  }

  private static Raft raft(Configuration members, List<Entry> log, long commitIndex) {
    return new Raft(
        SELF,
        null,
        RaftOptions.defaults(),
        members,
        null,
        new RecoveredLog(HARD_STATE, LogPosition.ZERO, List.of(FIRST), 1, log, commitIndex),
        bound -> 0,
        null);
  }

  private static Member member(NodeId id, UUID incarnation) {
    return new Member(id, id.value() + ":1").withIncarnation(incarnation);
  }

  @BeforeEach
  void start() {
    KeptPackets link =
        new KeptPackets() {
          @Override
          public void setCluster(UUID cluster) {
            introduced.add(cluster);
          }

          @Override
          public void setPeers(Collection<Member> all) {
            peers = all;
          }
        };
    membership = new Membership(TestSettings.of(MEMBERS), TestSettings.events(), new Store(), link);
    membership.update(raft, 0);
    assertThat(peers).containsExactly(member(OTHER, FORMER));
  }

  /** If all nodes start at new addresses, they never learn that the entry is committed. */
  @Test
  void warnsIfOtherNodesConnectToAnotherAddress() {
    EventRecorder events = TestSettings.events();
    Configuration other = Configuration.of(List.of(new Member(SELF, "n1:2")));
    List<Entry> log = List.of(new Entry(1, 1, EntryType.CONFIGURATION, other.toBytes()));
    new Membership(TestSettings.of(MEMBERS), events, new Store(), new KeptPackets())
        .update(raft(other, log, 0), 0);
    assertThat(events.latest().toString())
        .contains("connect to this node at n1:2, but it was started with the address n1:1");
  }

  @Test
  void warnsIfTheNodeWouldStartASecondClusterAfterALostDisk() {
    EventRecorder events = TestSettings.events();
    Configuration alone = Configuration.of(List.of(new Member(SELF, "n1:1")));
    List<Entry> log = List.of(new Entry(1, 1, EntryType.CONFIGURATION, MEMBERS.toBytes()));
    new Membership(TestSettings.of(alone), events, new Store(), new KeptPackets())
        .update(raft(MEMBERS, log, 0), 0);
    assertThat(events.latest().toString()).contains("a second cluster");
  }

  /** Otherwise, a node that can never lead would look healthy. */
  @Test
  void reportsRolesOfLaterRelease() {
    assertThat(membership.hasUnknownRoles()).isFalse();
    byte[] later = (MEMBERS + "witness n3=n3:1\n").getBytes(StandardCharsets.UTF_8);
    Configuration configuration = Configuration.fromBytes(later);
    membership.update(
        raft(configuration, List.of(new Entry(1, 1, EntryType.CONFIGURATION, later))), 1);
    assertThat(membership.hasUnknownRoles()).isTrue();
  }

  /** The member may be the leader, and this node may lack the entry that added it again. */
  @Test
  void cm15_acceptsNewIncarnationOfMemberWithLog() {
    membership.onPeerIdentified(OTHER, PRESENT, true);
    membership.update(raft, 1);
    assertThat(peers).containsExactly(member(OTHER, null));
  }

  /**
   * The log of a cluster without a majority, followed by the configuration of the recovered
   * cluster.
   */
  @Test
  void cm16_adoptsIdOfRecoveredCluster() {
    assertThat(membership.clusterId()).isEqualTo(CLUSTER);
    UUID next = new UUID(8, 8);
    Configuration recovered = Configurations.withClusterId(MEMBERS, next);
    Entry entry = new Entry(1, 1, EntryType.CONFIGURATION, recovered.toBytes());
    membership.update(raft(recovered, List.of(entry)), 1);
    assertThat(membership.clusterId()).isEqualTo(next);
    assertThat(introduced).containsExactly(next);
  }

  @Test
  void cm15_refusesMemberThatLostItsDisk() {
    membership.onPeerIdentified(OTHER, PRESENT, false);
    membership.update(raft, 1);
    assertThat(peers).containsExactly(member(OTHER, FORMER));
  }

  @Test
  void disconnectsFormerMemberAfterTenElectionTimeouts() {
    Configuration alone = Configuration.of(List.of(member(SELF, new UUID(1, 1))));
    Raft changed = raft(alone, List.of(new Entry(1, 1, EntryType.CONFIGURATION, alone.toBytes())));
    long end = 7 + 10L * RaftOptions.defaults().electionTicks();
    membership.update(changed, 7);
    membership.update(changed, end - 1);
    assertThat(peers).containsExactly(member(OTHER, FORMER));
    membership.update(changed, end);
    assertThat(peers).isEmpty();
  }

  @Test
  void remembersFewNodesThatAreNoMembers() {
    int remembered = 0;
    while (membership.onPeerIdentified(new NodeId("x" + remembered), PRESENT, false)) {
      remembered++;
      assertThat(remembered).isLessThan(1000);
    }
    assertThat(remembered).isPositive();
    assertThat(membership.onPeerIdentified(OTHER, FORMER, true)).isTrue();
  }
}

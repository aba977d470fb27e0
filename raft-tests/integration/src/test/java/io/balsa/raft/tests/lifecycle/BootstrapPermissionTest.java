package io.balsa.raft.tests.lifecycle;

import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.status.NodeStatus.State.WAITING;
import static io.balsa.raft.tests.support.Rows.command;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static io.balsa.raft.tests.support.SingleThreadCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Transport;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.model.Member;
import io.balsa.raft.status.NodeEvent;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Empty nodes that other machines can reach create a cluster only with a valid date. */
class BootstrapPermissionTest {
  /** The wall clock of the nodes starts at midnight of this day, in UTC. */
  private static final LocalDate TODAY = LocalDate.EPOCH;

  private static final LocalDate EXPIRED = TODAY.minusDays(1);

  private SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  @AfterEach
  void close() {
    cluster.close();
  }

  private Transport reachableTransport() {
    return new ForwardingTransport(cluster.network.transport()) {
      @Override
      public boolean isLocal(Collection<Member> members) {
        return false;
      }
    };
  }

  private RaftNode<Rows> startWithoutDate(String id) {
    return cluster.start(id, new Rows(), node -> node.transport(reachableTransport()));
  }

  private RaftNode<Rows> start(String id, LocalDate lastDay) {
    return cluster.start(
        id, new Rows(), node -> node.transport(reachableTransport()).bootstrapUntil(lastDay));
  }

  private void bootstrapWithOneRow() {
    THREE.forEach(id -> start(id, TODAY));
    addRow("n1");
    cluster.settle();
  }

  private void addRow(String id) {
    cluster.result(cluster.node(id).ready());
    cluster.result(cluster.node(id).propose(command("row")));
  }

  private long count(String id) {
    cluster.result(cluster.node(id).ready());
    return cluster.result(cluster.<Rows>node(id).read(Rows::count));
  }

  @ParameterizedTest
  @CsvSource({"3, n1", "3, n2", "3, n3", "5, n1", "5, n3", "5, n5"})
  void membersThatStartFarApartNeedOneElectionAndNoElectionTimeout(int voters, String permitted) {
    List<String> ids = List.of("n1", "n2", "n3", "n4", "n5").subList(0, voters);
    cluster.list(ids);
    for (String id : ids) {
      cluster.runFor(Duration.ofMillis(2700));
      start(id, id.equals(permitted) ? TODAY : EXPIRED);
    }
    cluster.runFor(Duration.ofMillis(900));
    assertThat(ids).allSatisfy(id -> assertThat(cluster.node(id).ready()).isCompleted());
    assertThat(cluster.node(permitted).status().term()).isEqualTo(2);
  }

  @Test
  void emptyNodesWaitAndSayWhereTheyLooked() {
    THREE.forEach(this::startWithoutDate);
    cluster.settle();
    assertThat(cluster.states()).containsOnly(WAITING);

    RaftNode<Rows> node = cluster.node("n1");
    String[] directoryFirst = {cluster.directory("n1").toString(), "bootstrapUntil", "1970-01-02"};
    assertThat(cluster.health("n1").problem()).containsSubsequence(directoryFirst);
    assertThat(node.events())
        .anySatisfy(event -> assertThat(event.text()).containsSubsequence(directoryFirst));
    assertThatThrownBy(() -> cluster.result(node.propose(command("row"))))
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContainingAll(directoryFirst);
    assertThatThrownBy(() -> cluster.result(node.read(Rows::count)))
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContainingAll(directoryFirst);
    assertThat(node.events())
        .filteredOn(event -> event.kind() == NodeEvent.Kind.NO_RESULT)
        .anySatisfy(event -> assertThat(event.text()).containsSubsequence(directoryFirst));
  }

  @Test
  void expiredDateCountsOnALocalNetworkToo() {
    THREE.forEach(id -> cluster.start(id, new Rows(), node -> node.bootstrapUntil(EXPIRED)));
    cluster.settle();
    assertThat(cluster.states()).containsOnly(WAITING);
    assertThat(cluster.health("n1").problem()).contains(EXPIRED.toString());
  }

  @ParameterizedTest
  @CsvSource({"PT23H59M59S, true", "PT24H, false"})
  void dayIsInclusiveAndCheckedAtTheStart(Duration startTime, boolean bootstraps) {
    cluster.pause(startTime);
    start("n1", TODAY);
    cluster.settle(); // into the next day
    start("n2", TODAY);
    start("n3", TODAY);
    cluster.settle();
    assertThat(cluster.states()).containsOnly(bootstraps ? OK : WAITING);
  }

  @Test
  void largestDateNeverExpires() {
    THREE.forEach(id -> start(id, LocalDate.MAX));
    assertThat(count("n1")).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void oneMemberThatRestartsWithADateIsEnough(String permitted) {
    THREE.forEach(this::startWithoutDate);
    cluster.settle();
    start(permitted, TODAY);
    addRow("n1");
    assertThat(THREE).allMatch(id -> count(id) == 1);
  }

  /**
   * Restarts a node after each change of a term or role between the first entry and the first
   * leader. Once that entry is on its disk, even the permitted node no longer needs its date.
   */
  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void restartBeforeTheFirstElectionNeedsNoDate(String restarted) {
    boolean hadLeader = false;
    for (int step = 0; !hadLeader; step++) {
      cluster.close();
      cluster = new SingleThreadCluster(THREE);
      RaftNode<Rows> permitted = start("n1", TODAY);
      startWithoutDate("n2");
      startWithoutDate("n3");
      cluster.runUntil(() -> permitted.status().configuration().clusterId() != null);
      for (int i = 0; i < step; i++) {
        List<String> before = termsAndRoles();
        cluster.runUntil(() -> !termsAndRoles().equals(before));
      }
      hadLeader = permitted.status().leader() != null;

      start(restarted, EXPIRED);
      addRow("n2");
      assertThat(THREE).as("restart after %d steps", step).allMatch(id -> count(id) == 1);
    }
  }

  private List<String> termsAndRoles() {
    return THREE.stream()
        .map(id -> cluster.node(id).status())
        .map(status -> status.term() + " " + status.role())
        .toList();
  }

  @Test
  void restartsAndALostDiskNeedNoDate() {
    bootstrapWithOneRow();
    cluster.close();
    THREE.forEach(id -> start(id, EXPIRED));
    addRow("n1");
    cluster.settle();
    cluster.loseDirectory("n1");
    start("n1", EXPIRED);
    assertThat(count("n1")).isEqualTo(2);
    cluster.runUntil(() -> isVoter("n1"));
  }

  private boolean isVoter(String id) {
    return cluster.node(id).status().configuration().isVoter(cluster.node(id).status().id());
  }

  @Test
  void addingAndReplacingNodesNeedNoDate() {
    bootstrapWithOneRow();
    cluster.close();
    cluster.list(List.of("n1", "n2", "n3", "n4", "n5"));
    List.of("n1", "n2", "n3", "n4", "n5").forEach(id -> start(id, EXPIRED));
    cluster.makeLeader("n1");
    cluster.result(cluster.node("n1").changeConfiguration(c -> c.withVoter(member("n4"))));
    cluster.result(
        cluster.node("n1").changeConfiguration(c -> c.without("n3").withVoter(member("n5"))));
    assertThat(List.of("n4", "n5")).allMatch(id -> count(id) == 1 && isVoter(id));
  }

  @Test
  void nodeThatStillListsOnlyItselfRejoinsAfterLosingItsDisk() {
    cluster.list(List.of("n1"));
    start("n1", TODAY);
    addRow("n1");
    cluster.list(THREE);
    for (String id : List.of("n2", "n3")) {
      start(id, EXPIRED);
      cluster.result(cluster.node("n1").changeConfiguration(c -> c.withVoter(member(id))));
    }
    cluster.settle();

    cluster.loseDirectory("n1");
    cluster.list(List.of("n1"));
    start("n1", EXPIRED);
    assertThat(count("n1")).isOne();
    cluster.runUntil(() -> isVoter("n1"));
  }

  @Test
  void wrongPathOnAllNodesCreatesNoCluster() {
    bootstrapWithOneRow();
    cluster.pause(Duration.ofDays(1));
    THREE.forEach(cluster::loseDirectory);
    THREE.forEach(id -> start(id, TODAY));
    cluster.settle();
    assertThat(cluster.states()).containsOnly(WAITING);
  }

  @ParameterizedTest
  @CsvSource({"1970-02-01, true", "1970-02-02, false", "1971-01-02, false", "9999-12-31, true"})
  void dateFarAheadIsATypingError(LocalDate lastDay, boolean bootstraps) {
    THREE.forEach(id -> start(id, lastDay));
    cluster.settle();
    assertThat(cluster.states()).containsOnly(bootstraps ? OK : WAITING);
    assertThat(cluster.health("n1").problem().contains("more than 31 days ahead"))
        .isNotEqualTo(bootstraps);
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:1, true",
    "127.0.0.2:1, true",
    "[::1]:1, true",
    "host2:1, false",
    "192.0.2.1:1, false"
  })
  void loopbackNeedsNoDateOnlyIfAllMembersAreThere(String other, boolean isLocal)
      throws IOException {
    try (PacketTransport transport = PacketTransport.of(NettyTransport.insecure("localhost:0"))) {
      List<Member> members = List.of(Member.parse("n1=localhost:2"), Member.parse("n2=" + other));
      assertThat(transport.isLocal(members)).isEqualTo(isLocal);
    }
  }

  private RaftHost.Builder<Rows> host(Path directory) throws IOException {
    return RaftHost.builder("h1", group -> new Rows())
        .storage(FileHostStorage.open(directory))
        .transport(reachableTransport());
  }

  @Test
  void onlyAHostWithoutDataNeedsADate() throws Exception {
    Path directory = TestStorage.newDisk().resolve("h1");
    List<String> members = List.of(member("h1"));
    try (RaftHost<Rows> host = host(directory).start()) {
      assertThatThrownBy(() -> host.createGroup("orders", members))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContainingAll("has no data", "restart this host with bootstrapUntil");
      assertThat(host.groups()).isEmpty();
    }
    try (RaftHost<Rows> host = host(directory).bootstrapUntil(LocalDate.MAX).start()) {
      Await.result(host.createGroup("orders", members).ready());
    }
    try (RaftHost<Rows> host = host(directory).bootstrapUntil(EXPIRED).start()) {
      Await.result(host.createGroup("orders", members).ready());
      host.deleteGroup("orders");
      Await.result(host.createGroup("users", members).ready());
    }
  }

  @Test
  void newNameGivesAHostOnAWrongPathNoData() throws Exception {
    Path wrongPath = TestStorage.newDisk().resolve("h1");
    List<String> members = List.of(member("h1"));
    for (String tenant : List.of("ann", "bob")) {
      try (RaftHost<Rows> host = host(wrongPath).bootstrapUntil(EXPIRED).start()) {
        assertThatThrownBy(() -> host.createGroup("orders", members))
            .hasMessageContaining("has no data");
        assertThatThrownBy(() -> host.createGroupWithNewName(tenant, members))
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContaining("has no data");
      }
    }
  }

  @Test
  void newNameNeedsNoDateOnAHostWithData() throws Exception {
    Path directory = TestStorage.newDisk().resolve("h1");
    List<String> members = List.of(member("h1"));
    try (RaftHost<Rows> host = host(directory).bootstrapUntil(LocalDate.MAX).start()) {
      Await.result(host.createGroupWithNewName("ann", members).ready());
    }
    try (RaftHost<Rows> host = host(directory).bootstrapUntil(EXPIRED).start()) {
      Await.result(host.createGroupWithNewName("bob", members).ready());
    }
  }
}

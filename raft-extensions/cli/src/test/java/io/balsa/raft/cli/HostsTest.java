package io.balsa.raft.cli;

import static io.balsa.raft.cli.LocalHosts.await;
import static io.balsa.raft.cli.output.ExitCode.NO;
import static io.balsa.raft.cli.output.ExitCode.NOT_EXECUTED;
import static io.balsa.raft.cli.output.ExitCode.OK;
import static io.balsa.raft.cli.output.ExitCode.USAGE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for hosts. At first, three hosts run the groups bills and orders. */
@Tag("slow")
class HostsTest {
  private LocalHosts hosts;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    hosts = new LocalHosts(directory);
    hosts.start("h1", "h2", "h3");
    hosts.create("bills", "h1", "h2", "h3");
    hosts.create("orders", "h1", "h2", "h3");
    awaitHealth();
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  /** Also waits until the last founding member votes. */
  private void awaitHealth() {
    hosts.balsa(OK, "status --wait=60");
    for (String group : hosts.host("h2").groups().keySet()) {
      await(
          () -> members("h2", group).isSimple() && members("h2", group).learners().isEmpty(),
          group);
    }
  }

  private Configuration members(String host, String group) {
    return hosts.host(host).group(group).status().configuration();
  }

  private void assertHasData(String host, String group) {
    await(() -> hosts.host(host).group(group) != null, group + " on " + host);
    assertThat(hosts.host(host).group(group).read(state -> state.value()).join())
        .isEqualTo(group.getBytes(UTF_8));
  }

  private void awaitDeletion(String host, String group) {
    await(() -> hosts.host(host).group(group) == null, group + " on " + host);
  }

  private static List<JsonObject> json(String lines) {
    return lines.lines().map(line -> JsonParser.parseString(line).getAsJsonObject()).toList();
  }

  @Test
  void noCommandChoosesOneOfSeveralGroups() throws IOException {
    hosts.create("default", "h1", "h2", "h3");
    assertThat(hosts.balsa(OK, "status --wait=60"))
        .containsPattern("h2 +3 ")
        .doesNotContain("orders");
    for (String command :
        List.of("members", "leader", "snapshot", "version hold", "explain --term=1")) {
      assertThat(hosts.balsa(USAGE, command)).contains("--group", "bills", "orders");
    }
    hosts.balsa(OK, "members --group=default");
    assertThat(hosts.balsa(NOT_EXECUTED, "status --group=order")).contains("--group");

    hosts.balsa(OK, "groups delete default --yes");
    hosts.balsa(OK, "groups delete bills --yes");
    assertThat(hosts.balsa(OK, "status --wait=60")).contains("COMMITTED");
    assertThat(hosts.balsa(OK, "members")).contains("h3");
  }

  private LoadBalancer balancerOf(String... ids) throws IOException {
    return new LoadBalancer(Stream.of(ids).map(hosts::address).toList());
  }

  @Test
  void snapshotReachesEachNodeBehindALoadBalancer() throws IOException {
    RaftNode<?> bills = hosts.host("h1").group("bills");
    bills.propose(new byte[1]).join();
    long index = bills.token().index();

    try (LoadBalancer balancer = balancerOf("h1", "h2", "h3")) {
      hosts.balsa(OK, "snapshot --group=bills --nodes=" + balancer.address());
    }

    for (String host : List.of("h1", "h2", "h3")) {
      await(() -> hosts.host(host).group("bills").status().snapshotIndex() >= index, host);
    }
  }

  /** Only h1 runs a second group, and only the second connection leads to h1. */
  @Test
  void canStopSeesAllGroupsOfAHostBehindALoadBalancer() throws IOException {
    hosts.balsa(OK, "groups delete bills --yes");
    hosts.create("single", "h1");
    hosts.balsa(OK, "can-stop h1 --group=orders --wait=60");

    try (LoadBalancer balancer = balancerOf("h2", "h1", "h3")) {
      assertThat(hosts.balsa(NO, "can-stop h1 --nodes=" + balancer.address())).contains("single");
    }
  }

  @Test
  void noCommandTakesAnEmptyHostForTheNamedOne() throws IOException {
    hosts.start("h4");
    String wrong = " --nodes=h1=" + hosts.address("h4");

    hosts.balsa(NO, "can-stop h1" + wrong);
    hosts.balsa(NOT_EXECUTED, "groups delete bills --yes" + wrong);
  }

  @Test
  void listsGroups() {
    assertThat(hosts.awaitBalsa(OK, "groups list", "OK"))
        .containsPattern("orders +\\S+ +h1,h2,h3 ");
    assertThat(json(hosts.balsa(OK, "groups list --json")))
        .map(group -> group.get("name").getAsString())
        .containsExactly("bills", "orders");
    hosts.stop("h3");
    hosts.awaitBalsa(NO, "groups list", "VOTER_MISSING", hosts.address("h3"));
  }

  @Test
  void statusReportsAMissingVoter() throws IOException {
    hosts.stop("h3");
    String others = hosts.nodes("h1", "h2");
    assertThat(hosts.awaitBalsa(NO, "status" + others, "VOTER_MISSING"))
        .doesNotContain("All groups work");
    hosts.awaitBalsa(NO, "status --json" + others, "\"conditions\":[\"VOTER_MISSING\"]");
    hosts.awaitBalsa(
        NO, "status --json --group=bills" + others, "\"conditions\":[\"VOTER_MISSING\"]");
    hosts.start("h3");
    awaitHealth();
  }

  @Test
  void statusNamesOnlySomeGroupsWithAProblem() throws IOException {
    for (int i = 0; i < 5; i++) {
      hosts.refused.add("h3/new-" + i);
      List<String> members = List.of(hosts.member("h1"), hosts.member("h2"), hosts.member("h3"));
      hosts.host("h1").createGroupWithNewName("new-" + i, members).ready().join();
    }
    assertThat(hosts.awaitBalsa(NO, "status", "new-0 on h3", "2 more on h3"))
        .doesNotContain("new-4 on h3");
    assertThat(hosts.balsa(NO, "status --json")).contains("new-4");
  }

  @Test
  void hostCanStopIfAllItsGroupsKeepAMajority() throws IOException {
    hosts.balsa(OK, "can-stop --wait=60");
    hosts.balsa(OK, "can-stop h2 --wait=60");
    hosts.create("alone", "h2");
    hosts.balsa(NO, "can-stop h2");
    hosts.balsa(OK, "can-stop h1 --wait=60");
    hosts.balsa(USAGE, "can-stop h4");
    hosts.stop("h3");
    hosts.balsa(NO, "can-stop h1");
  }

  @Test
  void hostCannotStopIfAMemberWasNotAsked() throws IOException {
    hosts.balsa(OK, "can-stop h1 --wait=60");
    String twice =
        hosts.nodes("h1", "h2") + "," + hosts.address("h2").replace("127.0.0.1", "localhost");
    hosts.awaitBalsa(NO, "can-stop h1" + twice, "only 2");
    assertThat(hosts.balsa(OK, "status --wait=60" + twice)).containsPattern("warning: .*h3");

    hosts.balsa(OK, "groups delete bills --yes");
    hosts.balsa(OK, "can-stop h2 --wait=60" + hosts.nodes("h1"));
    hosts.create("alone", "h2");
    hosts.balsa(NO, "can-stop h2" + hosts.nodes("h1"));
  }

  @Test
  void hostCanStopWhileALearnerIsDown() throws IOException {
    hosts.start("h4");
    hosts.balsa(OK, "members add " + hosts.member("h4") + " --learner --group=orders");
    hosts.stop("h4");
    hosts.balsa(OK, "can-stop h1 --wait=60");
    hosts.balsa(NO, "can-stop h4");
  }

  @Test
  void movedGroupStaysAwayAfterRestartsOfItsOldHosts() throws IOException {
    hosts.start("h4", "h5", "h6");
    for (int i = 1; i <= 3; i++) {
      hosts.balsa(OK, "groups move orders h" + i + " " + hosts.member("h" + (i + 3)));
    }
    for (String old : List.of("h1", "h2", "h3")) {
      awaitDeletion(old, "orders");
      hosts.balsa(OK, "can-stop --wait=60 " + old);
      hosts.stop(old);
      hosts.start(old);
      assertThat(hosts.host(old).groups()).containsOnlyKeys("bills");
    }
    assertThat(hosts.balsa(OK, "status --wait=60")).doesNotContain("warning");
    assertHasData("h6", "orders");
  }

  @Test
  void moveKeepsRoleAndPriority() throws IOException {
    hosts.start("h4");
    hosts.create("alone", "h1");
    hosts.balsa(OK, "members add " + hosts.member("h2") + " --learner --group=alone");
    hosts.balsa(OK, "members priority h1 7 --group=alone");
    hosts.balsa(OK, "groups move alone h2 " + hosts.member("h3"));
    hosts.balsa(OK, "groups move alone h1 " + hosts.member("h4"));
    hosts.balsa(OK, "groups move alone h1 " + hosts.member("h4")); // a repetition changes nothing
    Configuration moved = members("h4", "alone");
    assertThat(moved.voters())
        .singleElement()
        .matches(m -> m.id().value().equals("h4") && m.priority() == 7);
    assertThat(moved.learners()).singleElement().matches(m -> m.id().value().equals("h3"));
    assertHasData("h4", "alone");
  }

  @Test
  void moveRefusesMistakes() throws IOException {
    hosts.create("alone", "h1");
    hosts.balsa(USAGE, "groups move alone h1 h2=127.0.0.1:1");
    hosts.balsa(USAGE, "groups move order h1 h4=127.0.0.1:1");
    hosts.balsa(USAGE, "groups move orders h9 h4=127.0.0.1:1");
    hosts.balsa(USAGE, "groups move orders h1 h1=127.0.0.1:1");
    hosts.balsa(USAGE, "groups move orders h1 " + hosts.member("h2"));
    hosts.balsa(USAGE, "hosts replace h9 h4=127.0.0.1:1");
    hosts.balsa(USAGE, "hosts replace h1 h4=127.0.0.1:1 --group=orders");
    assertThat(members("h1", "orders").voters()).hasSize(3);
  }

  @Test
  void replacesAHostThatIsDownAndCanBeRepeated() throws IOException {
    hosts.refused.add("h4/bills");
    hosts.start("h4");
    hosts.stop("h1");
    String replace = "hosts replace h1 " + hosts.member("h4") + " --json";
    List<JsonObject> lines = json(hosts.balsa(NO, replace));
    assertThat(lines.get(lines.size() - 1).getAsJsonObject("failed").keySet()).contains("bills");
    hosts.refused.clear();
    hosts.awaitBalsa(OK, replace);
    hosts.balsa(OK, replace);
    for (String group : List.of("bills", "orders")) {
      assertHasData("h4", group);
      await(() -> members("h4", group).member(new NodeId("h1")) == null, group);
    }
    hosts.balsa(OK, "status --wait=60" + hosts.nodes("h2", "h3", "h4"));
  }

  /** The new host has taken over the role of the creator. */
  @Test
  void secondCreationBlocksNeitherBackupNorReplacement(@TempDir Path backups) throws IOException {
    hosts.stop("h1");
    hosts.start("h4");
    RaftNode<?> second =
        hosts
            .host("h4")
            .createGroup("orders", hosts.member("h2"), hosts.member("h3"), hosts.member("h4"));
    await(second.ready()::isCompletedExceptionally, "the second creation gives way");
    String running = hosts.nodes("h2", "h3", "h4");
    hosts.awaitBalsa(OK, "backup --group=orders " + backups.resolve("orders") + running);

    hosts.awaitBalsa(OK, "hosts replace h1 " + hosts.member("h4") + running);
    assertHasData("h4", "orders");
  }

  @Test
  void replacementFailsIfAnotherHostWasNotAsked() throws IOException {
    hosts.start("h4");
    hosts.balsa(NO, "hosts replace h1 " + hosts.member("h4") + hosts.nodes("h1", "h2"));
  }

  @Test
  void replacementEndsEarlyIfTheNewHostIsDown() throws IOException {
    for (int i = 0; i < 2 * MoveQueue.PARALLEL; i++) {
      hosts.create("alone-" + i, "h1");
    }
    List<JsonObject> lines = json(hosts.balsa(NO, "hosts replace h1 h4=127.0.0.1:1 --json"));
    assertThat(lines).filteredOn(line -> line.has("error")).hasSizeLessThan(2 * MoveQueue.PARALLEL);
    assertThat(lines.get(lines.size() - 1).getAsJsonObject("failed").keySet())
        .isEqualTo(hosts.host("h1").groups().keySet());
  }

  @Test
  void deletesAGroupAfterAConfirmation() throws IOException {
    hosts.balsa(NOT_EXECUTED, "groups delete orders", "bills\n");
    hosts.balsa(NOT_EXECUTED, "groups delete orders", "");
    assertHasData("h1", "orders");
    hosts.stop("h3");
    assertThat(hosts.balsa(NO, "groups delete orders", "orders\n")).contains("h3");
    assertThat(hosts.host("h1").groups()).containsOnlyKeys("bills");
    assertThat(hosts.host("h2").groups()).containsOnlyKeys("bills");
    hosts.start("h3");
    hosts.balsa(OK, "groups delete orders --yes");
    assertThat(hosts.host("h3").groups()).containsOnlyKeys("bills");
  }

  @Test
  void deletionRemovesFailedReplicasAndFreesTheNameOnFormerHosts() throws IOException {
    hosts.start("h4");
    hosts.awaitBalsa(OK, "groups move orders h1 " + hosts.member("h4"));
    awaitDeletion("h1", "orders");
    hosts.refused.add("h3/orders");
    hosts.stop("h3");
    hosts.start("h3");
    hosts.balsa(OK, "groups delete orders --yes");
    hosts.refused.clear();
    hosts.create("orders", "h1", "h3");
    assertHasData("h3", "orders");
  }

  @Test
  void deletionOfAClusterThatIsGoneKeepsTheTracesOfTheOtherOne() throws IOException {
    hosts.start("h4");
    hosts.awaitBalsa(OK, "groups move orders h1 " + hosts.member("h4"));
    awaitDeletion("h1", "orders");
    assertThat(hosts.balsa(OK, "groups delete orders --yes --cluster " + new UUID(1, 1)))
        .doesNotContain("free");
    assertThatThrownBy(() -> hosts.create("orders", "h1"))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void twoClustersWithOneNameAreAProblem() throws IOException {
    hosts.start("h4");
    hosts.create("orders", "h4");
    for (String command :
        List.of(
            "status", "status --json", "status --group=orders", "status --group=orders --json")) {
      assertThat(hosts.balsa(NO, command))
          .contains("TWO_CLUSTERS")
          .doesNotContain("All groups work");
    }
    hosts.balsa(OK, "groups delete bills --yes");
    assertThat(hosts.balsa(NO, "status")).contains("TWO_CLUSTERS");
    hosts.balsa(NOT_EXECUTED, "groups delete orders --yes");
    hosts.balsa(NOT_EXECUTED, "groups rebuild orders h4 --yes");
    hosts.balsa(NOT_EXECUTED, "groups move orders h1 h5=127.0.0.1:1");

    String delete = "groups delete orders --yes --cluster " + members("h4", "orders").clusterId();
    hosts.balsa(OK, delete);
    hosts.balsa(OK, delete + hosts.nodes("h1", "h2")); // a repetition spares the other cluster
    hosts.balsa(OK, "status --wait=60");
    assertHasData("h1", "orders");
  }

  @Test
  void rebuildsAReplicaOnlyIfTheOthersHaveAMajority() throws IOException {
    hosts.balsa(OK, "members priority h1 1 --group=orders"); // a leader is never rebuilt
    hosts.refused.add("h3/orders");
    hosts.stop("h3");
    hosts.start("h3"); // like a corrupt replica, this one does not start
    hosts.balsa(USAGE, "groups rebuild orders h9");
    hosts.balsa(NOT_EXECUTED, "groups rebuild orders h3" + hosts.nodes("h1", "h3"));
    hosts.balsa(NOT_EXECUTED, "groups rebuild orders h2");
    Object before = members("h1", "orders").member(new NodeId("h3")).incarnation();
    hosts.refused.clear();
    hosts.awaitBalsa(OK, "groups rebuild orders h3");
    assertThat(members("h3", "orders").voters())
        .hasSize(3)
        .noneMatch(m -> before.equals(m.incarnation()));
    assertHasData("h3", "orders");
  }

  /** The replica on h4 knows only h5, which never returns. */
  @Test
  void deletesAReplicaOfAFormerClusterAfterAConfirmation() throws IOException {
    hosts.start("h4", "h5");
    hosts.create("orders", "h4", "h5");
    hosts.stop("h5");
    await(() -> hosts.host("h4").group("orders").status().leader() == null, "the leader resigns");
    hosts.balsa(NOT_EXECUTED, "groups rebuild orders h4", "");
    assertThat(hosts.host("h4").groups()).containsOnlyKeys("orders");
    hosts.balsa(OK, "groups rebuild orders h4", "orders\n");
    assertThat(hosts.host("h4").groups()).isEmpty();
    assertHasData("h1", "orders");
  }

  @Test
  void explainsTheGroupsWithALeaderChange() {
    String leader = hosts.host("h1").group("orders").status().leader().value();
    hosts.awaitBalsa(OK, "leader transfer --group=orders " + (leader.equals("h2") ? "h3" : "h2"));
    List<JsonObject> lines = json(hosts.awaitBalsa(OK, "explain --json", "\"answer\""));
    assertThat(lines.get(0).getAsJsonArray("hosts")).hasSize(3);
    assertThat(lines)
        .filteredOn(line -> line.has("answer"))
        .map(line -> line.get("group").getAsString())
        .contains("orders");
  }
}

package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.State.FAILED;
import static io.balsa.raft.status.NodeStatus.State.HALTED;
import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.tests.support.Bank.BAD;
import static io.balsa.raft.tests.support.Bank.PLAIN;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.tests.support.Bank;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command is skipped only if nobody has seen its effect, and then nobody ever does. */
class SkipRulesTest {
  private static final boolean BUGGY = false;
  private static final boolean FIXED = true;

  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  /** The nodes that get no entry of type SKIP, and none after it. */
  private final Set<String> uninformed = new TreeSet<>();

  private boolean snapshotsFail;

  @AfterEach
  void close() {
    cluster.close();
  }

  private void start(String id, boolean isFixed) {
    Bank bank =
        new Bank(isFixed) {
          @Override
          public SnapshotWriter snapshot() {
            if (snapshotsFail) {
              throw new IllegalStateException("no snapshot today");
            }
            return super.snapshot();
          }
        };
    ForwardingTransport transport =
        new ForwardingTransport(cluster.network.transport()) {
          @Override
          public boolean send(ProcessId to, long channel, Packet packet) {
            boolean isCut = uninformed.contains(to.node().value());
            return super.send(to, channel, isCut ? withoutSkip(packet) : packet);
          }
        };
    cluster.start(id, bank, node -> node.transport(transport));
  }

  private static Packet withoutSkip(Packet packet) {
    if (packet instanceof Packet.Raft raft && raft.message() instanceof Message.AppendEntries m) {
      List<Entry> before = m.entries().stream().takeWhile(e -> e.type() != EntryType.SKIP).toList();
      return new Packet.Raft(m.withEntries(before));
    }
    return packet;
  }

  private void start(boolean n1, boolean n2, boolean n3) {
    start("n1", n1);
    start("n2", n2);
    start("n3", n3);
    cluster.makeLeader("n1");
    cluster.result(node("n1").propose(PLAIN));
  }

  private RaftNode<Bank> node(String id) {
    return cluster.node(id);
  }

  private CompletableFuture<byte[]> sendBad() {
    return node("n1").proposeAtMostOnce(BAD);
  }

  private String accounts(String id) {
    return cluster.result(node(id).read(Bank::accounts));
  }

  private CompletableFuture<String> localAccounts(String id) {
    return node(id).staleRead(Staleness.any(), Bank::accounts).thenApply(StaleRead::value);
  }

  private void assertFixKeepsTheCommand() {
    cluster.settle();
    assertThat(cluster.states()).containsOnly(HALTED);
    start("n1", FIXED);
    start("n2", FIXED);
    assertThat(accounts("n1")).isEqualTo("-2/2");
  }

  @Test
  void memberThatWasDownLetsTheOthersSkip() {
    start(BUGGY, BUGGY, BUGGY);
    cluster.stop("n3");
    cluster.runFor(Duration.ofSeconds(1));
    CompletableFuture<byte[]> bad = node("n1").propose(BAD);
    cluster.runFor(Duration.ofSeconds(4));
    assertThat(cluster.states()).containsOnly(HALTED);
    assertThat(node("n2").status().live().ok()).isTrue();
    assertThat(node("n2").status().ready().ok()).isFalse();
    assertThat(node("n2").status().safeToStop().reason()).contains("a command has thrown");
    assertThatThrownBy(() -> cluster.result(localAccounts("n2")))
        .isInstanceOf(NotExecutedException.class)
        .hasMessageContaining("the transfer has no note");
    start("n3", BUGGY);
    assertThatThrownBy(() -> cluster.result(bad)).isInstanceOf(CommandFailedException.class);
    THREE.forEach(id -> assertThat(accounts(id)).isEqualTo("-1/1"));
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
  }

  @Test
  void memberWithTheFixServesWhileTheOthersHalt() {
    start(BUGGY, BUGGY, FIXED);
    var unused = sendBad();
    cluster.settle();
    assertThat(cluster.states()).containsExactly(HALTED, HALTED, OK);
    assertThat(cluster.leader()).isEqualTo("n3");
    assertThat(accounts("n3")).isEqualTo("-2/2");
    assertThat(node("n1").status().safeToStop().ok()).isTrue();
    assertThat(node("n3").status().safeToStop().ok()).isFalse();
  }

  @Test
  void commandOfAnEarlierLeaderStays() {
    start(FIXED, BUGGY, BUGGY);
    cluster.result(sendBad());
    cluster.stop("n1");
    cluster.stop("n2"); // so that no process remembers a lost connection
    cluster.stop("n3");
    THREE.forEach(id -> start(id, BUGGY));
    assertFixKeepsTheCommand();
  }

  @Test
  void commandThatAFollowerHasExecutedStays() {
    start(BUGGY, BUGGY, FIXED);
    var unused = sendBad();
    cluster.runFor(Duration.ofMillis(200));
    assertThat(cluster.result(localAccounts("n3"))).isEqualTo("-2/2");
    start("n3", BUGGY);
    assertFixKeepsTheCommand();
  }

  @Test
  void commandThatARemovedMemberHasExecutedStays() {
    start(BUGGY, BUGGY, FIXED);
    var unused = sendBad();
    cluster.runFor(Duration.ofMillis(200));
    assertThat(cluster.result(localAccounts("n3"))).isEqualTo("-2/2");
    cluster.result(node("n1").changeConfiguration(members -> members.without("n3")));
    cluster.runFor(Duration.ofSeconds(1));
    cluster.stop("n3");
    assertFixKeepsTheCommand();
  }

  @Test
  void memberThatRestartsWithTheFixAfterItsReportNeverShowsTheCommand() {
    start(BUGGY, BUGGY, BUGGY);
    uninformed.addAll(List.of("n2", "n3"));
    CompletableFuture<byte[]> bad = sendBad();
    cluster.runFor(Duration.ofMillis(200));
    start("n3", FIXED);
    cluster.runFor(Duration.ofMillis(500));
    assertThat(cluster.result(localAccounts("n3"))).isEqualTo("0/0");
    CompletableFuture<String> read = node("n3").read(Bank::accounts);
    cluster.runFor(Duration.ofMillis(100));
    uninformed.clear();
    assertThatThrownBy(() -> cluster.result(bad)).isInstanceOf(CommandFailedException.class);
    assertThat(cluster.result(read)).isEqualTo("-1/1");
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
  }

  @Test
  void markStaysUntilASnapshotContainsTheSkip() {
    start(BUGGY, BUGGY, BUGGY);
    snapshotsFail = true;
    assertThatThrownBy(() -> cluster.result(sendBad())).isInstanceOf(CommandFailedException.class);
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(marks()).isEqualTo(3);
    snapshotsFail = false;
    cluster.runUntil(() -> marks() == 0);
    cluster.close();
    start("n1", FIXED);
    cluster.runUntilIdle();
    assertThat(cluster.result(localAccounts("n1"))).as("without a leader").isEqualTo("-1/1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void memberThatReplaysItsWholeLogNeverExecutesTheCommand(boolean hasMark) throws IOException {
    cluster.retainsLogByDefault = true;
    start(BUGGY, BUGGY, BUGGY);
    snapshotsFail = hasMark;
    assertThatThrownBy(() -> cluster.result(sendBad())).isInstanceOf(CommandFailedException.class);
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(marks()).isEqualTo(hasMark ? 3 : 0);
    cluster.stop("n3");
    try (Stream<Path> files = Files.list(cluster.directory("n3").resolve("groups/1/snapshots"))) {
      for (Path snapshot : files.toList()) {
        Files.delete(snapshot);
      }
    }
    List<String> states = new ArrayList<>();
    cluster.start(
        "n3",
        new Bank(FIXED) {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            byte[] result = super.apply(context, command);
            states.add(accounts());
            return result;
          }
        });
    assertThat(accounts("n3")).isEqualTo("-1/1");
    assertThat(states).containsExactly("-1/1");
  }

  private long marks() {
    return THREE.stream()
        .filter(id -> Files.exists(cluster.directory(id).resolve("groups/1/halted")))
        .count();
  }

  @Test
  void newMemberWithTheFixNeverShowsTheCommand() {
    start(BUGGY, BUGGY, BUGGY);
    snapshotsFail = true;
    assertThatThrownBy(() -> cluster.result(sendBad())).isInstanceOf(CommandFailedException.class);
    uninformed.add("n4");
    Bank bank = new Bank(FIXED);
    cluster.start("n4", bank);
    CompletableFuture<Void> added =
        node("n1").changeConfiguration(c -> c.withLearner(SingleThreadCluster.member("n4")));
    cluster.runUntil(() -> bank.accounts().equals("-2/2"));
    CompletableFuture<String> read = localAccounts("n4");
    assertThatThrownBy(() -> cluster.result(node("n4").snapshot()))
        .isInstanceOf(NotExecutedException.class);
    cluster.runFor(Duration.ofMillis(200));
    uninformed.clear();
    cluster.result(added);
    assertThat(cluster.result(read)).isEqualTo("-1/1");
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fixOrOptionBringsEveryNodeBackIfNoSkipComes(boolean usesOption) {
    start(BUGGY, BUGGY, BUGGY);
    cluster.stop("n3");
    var unused = sendBad();
    cluster.runFor(Duration.ofMillis(200));
    long index = node("n1").status().appliedIndex() + 1;
    start("n2", BUGGY);
    CompletableFuture<Void> ready = node("n2").ready();
    assertThatThrownBy(() -> cluster.result(ready))
        .hasMessageContaining("-Dbalsa.skip=default:" + index);
    for (String id : THREE) {
      cluster.start(id, new Bank(!usesOption), n -> n.skip(usesOption ? "default:" + index : ""));
    }
    THREE.forEach(id -> assertThat(accounts(id)).isEqualTo(usesOption ? "-1/1" : "-2/2"));
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
    assertThat(marks()).isZero();
  }

  @Test
  void nodeWithALocalFaultFails() {
    start(FIXED, FIXED, BUGGY);
    cluster.result(sendBad());
    cluster.settle();
    assertThat(cluster.states()).containsExactly(OK, OK, FAILED);
    start("n3", FIXED);
    assertThat(accounts("n3")).isEqualTo("-2/2");
  }
}

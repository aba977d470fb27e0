package io.balsa.raft.tests.machines;

import static io.balsa.raft.internal.protocol.ClientRequest.Propose.MAX_PENDING;
import static io.balsa.raft.status.NodeStatus.Condition.COMMAND_SKIPPED;
import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.tests.support.Bank.BAD;
import static io.balsa.raft.tests.support.Bank.PLAIN;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cli.Balsa;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.Bank;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers that keep sending commands that throw do not take the cluster from the others. */
class RetriedCommandsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration ROLLBACK = Duration.ofMillis(200);
  private static final byte[] TAKE_NEXT = "take next".getBytes(UTF_8);

  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  @AfterEach
  void close() {
    cluster.close();
  }

  private void deploy(Function<String, StateMachine> release) {
    THREE.forEach(id -> cluster.start(id, release.apply(id)));
    cluster.makeLeader("n1");
  }

  private void deploySlowRollbacks() {
    deploy(id ->
        new Bank(false) {
          @Override
          public void restore(InputStream snapshot) throws IOException {
            super.restore(snapshot);
            cluster.pause(id.equals("n1") ? ROLLBACK : Duration.ZERO);
          }
        });
  }

  private RaftNode<Bank> node(String id) {
    return cluster.node(id);
  }

  private long rollbacks() {
    return node("n1").metrics().skippedCommands();
  }

  private void assertUndone(CompletableFuture<byte[]> request) {
    assertThatThrownBy(() -> cluster.result(request))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("the state machine threw");
  }

  private void assertRefused(CompletableFuture<byte[]> request) {
    assertThatThrownBy(() -> cluster.result(request))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageStartingWith("an equal command");
  }

  // ---- equal commands

  @ParameterizedTest
  @ValueSource(ints = {3, 700_000})
  void retryIsRefusedOnEachNodeAndByTheNextLeader(int size) {
    deploy(id -> new Bank(false));
    byte[] bad = Arrays.copyOf(BAD, size);
    assertUndone(node("n1").propose(bad));
    THREE.forEach(id -> assertRefused(node(id).propose(bad)));
    cluster.makeLeader("n2");
    assertRefused(cluster.result(node("n3").openSession(Duration.ofMinutes(1))).propose(bad));
    assertThat(rollbacks()).isOne();
    assertThat(cluster.result(node("n3").propose(PLAIN))).asString().isEqualTo("-1/1");
  }

  @Test
  void retryWithoutASessionEntersNoLog() {
    deploy(id -> new Bank(false));
    assertUndone(node("n1").proposeAtMostOnce(BAD));
    cluster.runUntilIdle();
    long last = node("n1").status().lastIndex();
    List<CompletableFuture<byte[]>> retries =
        THREE.stream().map(id -> node(id).proposeAtMostOnce(BAD)).toList();
    retries.forEach(this::assertRefused);
    assertThat(node("n1").status().lastIndex()).isEqualTo(last);
  }

  @Test
  void commandsBehindRetriesNeedNoTimeAndNoFurtherEntries() {
    deploy(id -> new Bank(false));
    cluster.result(node("n2").propose(PLAIN));
    assertUndone(node("n1").propose(BAD));
    for (int round = 0; round < 2; round++) {
      long last = node("n1").status().lastIndex();
      List<CompletableFuture<byte[]>> sent = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        sent.add(node("n2").propose(i % 2 == 0 ? BAD : PLAIN));
      }
      cluster.runFor(Duration.ofMillis(20));
      assertThat(sent).allMatch(CompletableFuture::isDone);
      assertThat(sent).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(20);
      if (round > 0) { // by now, n2 itself knows of the refusal
        assertThat(node("n1").status().lastIndex() - last).isBetween(20L, 21L);
      }
    }
  }

  @Test
  void retriesThatWaitInTheQueueOfASessionLeaveNoGaps() {
    deploy(id -> new Bank(false));
    cluster.result(node("n2").propose(PLAIN));
    assertUndone(node("n1").propose(BAD));
    long last = node("n1").status().lastIndex();
    List<CompletableFuture<byte[]>> good = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      var unused = node("n2").propose(BAD);
      good.add(node("n2").propose(PLAIN));
    }
    good.forEach(cluster::result);
    // Only those of the first window are sent twice.
    assertThat(node("n1").status().lastIndex() - last).isLessThan(3_000 + MAX_PENDING);
  }

  @Test
  void equalCommandsInFlightCostOneRollback() {
    deploy(id -> new Bank(false));
    List<CompletableFuture<byte[]>> sent = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      sent.add(node(THREE.get(i % 3)).propose(BAD));
    }
    for (CompletableFuture<byte[]> request : sent) {
      assertThatThrownBy(() -> cluster.result(request)).isInstanceOf(CommandFailedException.class);
    }
    assertThat(rollbacks()).isOne();
  }

  @Test
  void refusalDoublesWithEachUndoAndIsForgottenInTheEnd() {
    deploy(id -> new Bank(false));
    List<Integer> undoneAt = new ArrayList<>();
    for (int second = 0; second < 50; second++) {
      long before = rollbacks();
      var unused = node("n2").proposeAtMostOnce(BAD);
      cluster.runFor(SECOND);
      if (rollbacks() > before) {
        undoneAt.add(second);
      }
    }
    assertThat(undoneAt).hasSize(4);
    assertThat(undoneAt.getLast()).isBetween(5 + 10 + 20, 38);
    for (int minute = 0; minute < 4; minute++) {
      cluster.runFor(Duration.ofMinutes(1));
    }
    THREE.forEach(id -> assertThat(cluster.health(id).has(COMMAND_SKIPPED)).isFalse());
  }

  /** Its command {@link #TAKE_NEXT} throws only while the state is odd. */
  private static final class Jobs extends Bank {
    Jobs() {
      super(false);
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return Arrays.equals(command, TAKE_NEXT)
          ? to % 2 == 1 ? super.apply(context, BAD) : accounts().getBytes(UTF_8)
          : super.apply(context, command);
    }
  }

  @Test
  void commandThatThrowsInOneStateIsRefusedOnlyBrieflyEachTime() {
    deploy(id -> new Jobs());
    for (int time = 0; time < 3; time++) {
      cluster.result(node("n1").propose(PLAIN));
      assertUndone(node("n2").propose(TAKE_NEXT));
      cluster.result(node("n1").propose(PLAIN)); // repairs the state
      assertRefused(node("n3").propose(TAKE_NEXT));
      cluster.runFor(Duration.ofSeconds(6));
      THREE.forEach(id -> cluster.result(node(id).propose(TAKE_NEXT)));
    }
  }

  @Test
  void commandWhoseResponseWasLostGetsItsResultAlthoughAnEqualOneHasThrown() {
    deploy(id -> new Jobs());
    Session session = cluster.result(node("n3").openSession(Duration.ofMinutes(1)));
    cluster.runFor(SECOND);
    cluster.network.cutOneWay("n1", "n3");
    CompletableFuture<byte[]> taken = session.propose(TAKE_NEXT);
    cluster.runFor(Duration.ofMillis(20));
    cluster.network.heal();
    cluster.result(node("n1").propose(PLAIN));
    assertUndone(node("n2").propose(TAKE_NEXT));
    assertThat(taken).as("its session has yet to repeat it").isNotDone();
    assertThat(cluster.result(taken)).asString().isEqualTo("0/0");
    assertRefused(node("n1").proposeAtMostOnce(TAKE_NEXT)); // so it did not wait the refusal out
  }

  @Test
  void commandThatThrowsOnlyOnTheLeaderIsNotRefused() {
    deploy(id -> new Bank(!id.equals("n1")));
    var unused = node("n1").proposeAtMostOnce(BAD);
    cluster.settle();
    cluster.stop("n1");
    cluster.makeLeader("n2");
    assertThat(cluster.result(node("n3").propose(BAD))).asString().isEqualTo("-2/2");
    assertThat(cluster.health("n2").has(COMMAND_SKIPPED)).isFalse();
  }

  // ---- the rollout of the fix

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void refusalOutlastsTheRestartOfAMember(String restarted) {
    deploy(id -> new Bank(false));
    assertUndone(node("n3").propose(BAD));
    cluster.settle(); // the first refusal is over
    assertThat(node(restarted).status().safeToStop().ok()).isTrue();
    assertThat(node(restarted).status().safeToStop().reason()).contains("Warning: a command");
    cluster.stop(restarted);
    cluster.runFor(SECOND);
    for (int i = 0; i < 80; i++) {
      if (i == 70) {
        cluster.start(restarted, new Bank(true));
      }
      assertRefused(node("n3").propose(BAD));
      cluster.result(node("n3").propose(PLAIN));
      cluster.runFor(Duration.ofSeconds(3));
    }
    assertThat(cluster.states()).containsOnly(OK);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restartedNodesLeadWithoutLettingARetryPass(boolean isFixed) {
    deploy(id -> new Bank(false));
    assertUndone(node("n1").propose(BAD));
    String previous = "n2";
    for (String id : List.of("n3", "n1", "n2")) {
      cluster.makeLeader(previous);
      cluster.runUntil(() -> node(id).status().safeToStop().ok());
      assertThat(node(id).status().safeToStop().reason()).contains("Warning: a command");
      cluster.stop(id);
      for (int second = 0; second < 20; second++) {
        if (second == 15) {
          cluster.start(id, new Bank(isFixed));
        }
        assertRefused(node(previous).proposeAtMostOnce(BAD));
        cluster.result(node(previous).propose(PLAIN));
        cluster.runFor(SECOND);
      }
      assertThat(cluster.states()).containsOnly(OK);
      previous = id;
    }
    cluster.runFor(Duration.ofSeconds(40));
    if (isFixed) {
      cluster.result(node("n1").propose(BAD));
    } else {
      assertUndone(node("n1").propose(BAD));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a,b"})
  void remoteCallerIsRefusedAndTheToolWarns(String groups, @TempDir Path directory)
      throws Exception {
    List<NettyTransport> transports = new ArrayList<>();
    List<String> members = new ArrayList<>();
    for (String id : THREE) {
      transports.add(NettyTransport.insecure("localhost:0"));
      members.add(id + "=" + transports.getLast().address());
    }
    String[] addresses = transports.stream().map(NettyTransport::address).toArray(String[]::new);
    List<RaftHost<Bank>> hosts = new ArrayList<>();
    try (RaftClient first = RaftClient.builder(addresses).insecure().open();
        RaftClient second = RaftClient.builder(addresses).insecure().open()) {
      for (String id : THREE) {
        hosts.add(
            RaftHost.builder(id, group -> new Bank(false))
                .storage(FileHostStorage.open(directory.resolve(id)))
                .transport(transports.get(hosts.size()))
                .start());
      }
      for (String group : groups.split(",", -1)) {
        Await.result(hosts.getFirst().createGroup(group, members).ready());
      }
      String[] canStop = {"can-stop", "n1", "--wait=60", "--nodes=" + String.join(",", addresses)};
      assertThat(balsa(canStop)).startsWith("yes").doesNotContain("Warning");
      Await.result(first.group("a").propose(PLAIN));
      for (RaftClient client : List.of(first, second)) {
        Throwable failure = Await.result(client.group("a").propose(BAD).handle((r, e) -> e));
        assertThat(failure)
            .isInstanceOf(CommandFailedException.class)
            .hasMessageContaining(client == first ? "NullPointerException" : "an equal command");
      }
      assertThat(Await.result(second.group("a").propose(PLAIN))).asString().isEqualTo("-2/2");
      Await.result(hosts.getFirst().group("a").read(Bank::accounts));
      assertThat(balsa(canStop)).startsWith("yes").contains("Warning: a command");
    } finally {
      hosts.forEach(RaftHost::close);
    }
  }

  private static String balsa(String... arguments) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    Balsa.run(out, out, arguments);
    return bytes.toString(UTF_8);
  }

  // ---- commands that differ

  /** Sends another bad command whenever the previous one has failed. */
  private void sendBadCommands(IntFunction<CompletableFuture<?>> sender, int number) {
    var unused =
        sender
            .apply(number)
            .whenComplete((result, failure) -> {
              if (number < 1000 && failure instanceof CommandFailedException) {
                sendBadCommands(sender, number + 1);
              }
            });
  }

  private static byte[] bad(int number) {
    return ("bad" + number).getBytes(UTF_8);
  }

  @Test
  void sessionWithGoodCommandsIsNeverHeldBack() {
    deploySlowRollbacks();
    THREE.forEach(id -> cluster.result(node(id).propose(PLAIN)));
    for (int i = 0; i < 30; i++) {
      RaftNode<Bank> node = node(THREE.get(i % 3));
      for (int burst = 0; burst < 3; burst++) {
        assertUndone(node.propose(bad(3 * i + burst)));
      }
      cluster.result(node.propose(PLAIN));
    }
    assertThat(node("n1").metrics().rejectedRequests()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"one session", "each node", "new sessions"})
  void callerWithOnlyBadCommandsGetsAThirdOfTheTime(String way) {
    deploySlowRollbacks();
    Session good = cluster.result(node("n2").openSession(Duration.ofMinutes(5)));
    cluster.result(good.propose(PLAIN));
    sendBadCommands(
        number ->
            switch (way) {
              case "one session" -> node("n2").propose(bad(number));
              case "each node" -> node(THREE.get(number % 3)).propose(bad(number));
              default -> inNewSession(bad(number));
            },
        0);
    cluster.runFor(Duration.ofSeconds(30));
    assertThat(rollbacks()).isBetween(20L, 56L); // 30 s / (3 * 0.2 s), and the first ones
    long before = rollbacks();
    cluster.result(good.propose(PLAIN));
    assertThat(rollbacks() - before).as("another session does not wait").isLessThan(2);
  }

  private CompletableFuture<byte[]> inNewSession(byte[] command) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    var unused =
        node("n2")
            .openSession(Duration.ofMinutes(1))
            .thenAccept(session -> {
              var sent =
                  session
                      .propose(command)
                      .whenComplete((bytes, failure) -> {
                        session.close();
                        result.completeExceptionally(failure);
                      });
            });
    return result;
  }
}

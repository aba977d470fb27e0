package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.State.FAILED;
import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.tests.support.Bank.BAD;
import static io.balsa.raft.tests.support.Bank.PLAIN;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.Bank;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that throws on every member fails only its caller. */
class CommandThatThrowsTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  @AfterEach
  void close() {
    cluster.close();
  }

  private void deploy(Supplier<StateMachine> release) {
    cluster.close();
    THREE.forEach(id -> cluster.start(id, release.get()));
    cluster.makeLeader("n1");
  }

  private RaftNode<Bank> node(String id) {
    return cluster.node(id);
  }

  private void assertAccounts(String expected) {
    THREE.forEach(
        id -> assertThat(cluster.result(node(id).read(Bank::accounts))).isEqualTo(expected));
  }

  private void assertUndone(CompletableFuture<byte[]> request) {
    assertThatThrownBy(() -> cluster.result(request))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("NullPointerException: the transfer has no note");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void onlyItsCallerFails(String id) {
    deploy(() -> new Bank(false));
    assertUndone(node(id).propose(BAD));
    assertUndone(node(id).proposeAtMostOnce("bad too".getBytes(UTF_8)));
    List<CompletableFuture<byte[]>> sent = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      sent.add(node(THREE.get(i % 3)).propose(i % 20 == 7 ? ("bad" + i).getBytes(UTF_8) : PLAIN));
    }
    for (int i = 0; i < 60; i++) {
      if (i % 20 == 7) {
        assertUndone(sent.get(i));
      } else {
        cluster.result(sent.get(i));
      }
    }
    assertAccounts("-57/57");
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
    deploy(() -> new Bank(true));
    assertAccounts("-57/57");
  }

  @Test
  void eachNodeReportsTheBug() {
    deploy(() -> new Bank(false));
    assertUndone(node("n2").propose(BAD));
    cluster.settle();
    for (String id : THREE) {
      assertThat(node(id).metrics().skippedCommands()).isOne();
      assertThat(cluster.health(id).has(NodeStatus.Condition.COMMAND_SKIPPED)).isTrue();
      assertThat(cluster.health(id).problem()).as("only a warning").isEmpty();
      assertThat(node(id).events())
          .filteredOn(event -> event.text().contains("threw an exception at index"))
          .hasSize(1);
    }
  }

  @Test
  void exceptionThatQuotesALargeCommandLeavesRoomForTheAdvice() {
    deploy(() ->
        new Bank(false) {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            throw new AssertionError("x".repeat(5_000));
          }
        });
    var unused = node("n1").propose(BAD);
    cluster.runUntil(() -> cluster.health("n1").state() == NodeStatus.State.FAILED);
    assertThat(cluster.health("n1").problem()).contains("-Dbalsa.skip=").hasSizeLessThan(1_000);
  }

  @Test
  void rollbackTakesASnapshotOfWhichTheEventLoopDoesNotKnowYet() {
    Queue<Runnable> whenPublished = new ArrayDeque<>();
    deploy(() ->
        new Bank(false) {
          @Override
          public SnapshotWriter snapshot() {
            SnapshotWriter image = super.snapshot();
            return new SnapshotWriter() {
              @Override
              public void writeTo(OutputStream out) throws IOException {
                image.writeTo(out);
              }

              @Override
              public void close() {
                if (!whenPublished.isEmpty()) {
                  whenPublished.remove().run();
                }
              }
            };
          }
        });
    cluster.result(node("n1").propose(PLAIN));
    cluster.settle();
    whenPublished.add(() -> assertUndone(node("n1").propose(BAD)));
    cluster.result(node("n2").snapshot());
    assertThat(node("n1").metrics().skippedCommands()).isOne();
    assertAccounts("-1/1");
  }

  @Test
  void laterCommandWithoutASessionCanBeRepeated() {
    deploy(() -> new Bank(false));
    CompletableFuture<byte[]> bad = node("n1").proposeAtMostOnce(BAD);
    CompletableFuture<byte[]> later = node("n1").proposeAtMostOnce(PLAIN);
    assertUndone(bad);
    assertThatThrownBy(() -> cluster.result(later))
        .isInstanceOfSatisfying(
            NotExecutedException.class, e -> assertThat(e.isPermanent()).isFalse());
    assertAccounts("0/0");
  }

  @Test
  void replayUsesTheVersionOfEachCommand() {
    Supplier<StateMachine> release =
        () ->
            new Bank(false) {
              @Override
              public byte[] apply(CommandContext context, byte[] command) {
                to += 100L * (context.version() - 1);
                return super.apply(context, command);
              }
            };
    deploy(release);
    cluster.result(node("n1").propose(PLAIN));
    THREE.forEach(id -> cluster.start(id, release.get(), node -> node.version(2)));
    cluster.makeLeader("n1");
    cluster.settle();
    cluster.result(node("n1").propose(PLAIN));
    assertUndone(node("n1").propose(BAD));
    assertAccounts("-2/102");
  }

  // ---- the check of the rollback

  /** Its digest covers only what it has restored or executed since. */
  private static class MergingNotes extends Bank {
    final Set<String> notes = new TreeSet<>();

    MergingNotes() {
      super(false);
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      notes.add(new String(command, UTF_8));
      return super.apply(context, command);
    }

    @Override
    public SnapshotWriter snapshot() {
      SnapshotWriter accounts = super.snapshot();
      byte[] text = String.join(",", notes).getBytes(UTF_8);
      return out -> {
        accounts.writeTo(out);
        out.write(text);
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      super.restore(snapshot);
      notes.addAll(List.of(new String(snapshot.readAllBytes(), UTF_8).split(",")));
      notes.remove("");
    }
  }

  private void assertOnlyARestartHelps(Supplier<StateMachine> release) {
    deploy(release);
    cluster.result(node("n1").propose(PLAIN));
    cluster.settle();
    var unused = node("n1").propose(BAD);
    cluster.settle();
    assertThat(cluster.states()).contains(FAILED).doesNotContain(OK);
    deploy(release);
    assertAccounts("-1/1");
    cluster.settle();
    assertThat(cluster.states()).containsOnly(OK);
  }

  @Test
  void restoreThatLeavesALargerStateFailsTheNode() {
    assertOnlyARestartHelps(MergingNotes::new);
  }

  @Test
  void restoreThatLeavesAnotherDigestFailsTheNode() {
    assertOnlyARestartHelps(() ->
        new Bank(false) {
          @Override
          public void restore(InputStream snapshot) throws IOException {
            long before = from;
            super.restore(snapshot);
            from += before;
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replayThatDiffersFailsTheNode(boolean throwsAgain) {
    assertOnlyARestartHelps(() ->
        new Bank(false) {
          private int calls; // not in the snapshot

          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            boolean isReplay = calls++ > 1;
            to += isReplay ? 1 : 0;
            return super.apply(context, isReplay && throwsAgain ? BAD : command);
          }
        });
  }

  // ---- everything else stops the node

  private void assertAllFail() {
    var unused = node("n1").propose(BAD);
    cluster.settle();
    assertThat(cluster.states()).containsOnly(FAILED);
  }

  private static class WithoutDigest extends Bank {
    WithoutDigest() {
      super(false);
    }

    @Override
    public long digest() {
      return NO_DIGEST;
    }
  }

  @Test
  void stateWithoutADigestFails() {
    deploy(WithoutDigest::new);
    assertAllFail();
  }

  @Test
  void nodeThatHasServedABarrierFails() {
    deploy(() -> new Bank(false));
    THREE.forEach(id -> cluster.result(node(id).readBarrier()));
    assertAllFail();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void errorOrTimerFails(boolean isTimer) {
    deploy(() ->
        new Bank(false) {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            if (!isTimer) {
              throw new AssertionError("no exception");
            } else if (context.session() == 0) {
              return super.apply(context, command);
            }
            context.timers().schedule("later", context.logTime().plusSeconds(1), command);
            return null;
          }
        });
    assertAllFail();
  }

  // ---- with threads and sockets

  @Test
  void remoteClientOfAHostFailsOnlyInItsGroup(@TempDir Path directory) throws Exception {
    NettyTransport transport = NettyTransport.insecure("localhost:0");
    try (RaftHost<Bank> host =
            RaftHost.builder("h1", group -> new Bank(false))
                .storage(FileHostStorage.open(directory))
                .transport(transport)
                .start();
        RaftClient client = RaftClient.builder(transport.address()).insecure().open()) {
      for (String group : List.of("a", "b")) {
        Await.result(host.createGroup(group, "h1=" + transport.address()).ready());
      }
      Throwable failure = Await.result(client.group("a").propose(BAD).handle((r, e) -> e));
      assertThat(failure).isInstanceOf(CommandFailedException.class);
      assertThat(Await.result(client.group("a").propose(PLAIN))).asString().isEqualTo("-1/1");
      assertThat(host.group("b").metrics().skippedCommands()).isZero();
    }
  }
}

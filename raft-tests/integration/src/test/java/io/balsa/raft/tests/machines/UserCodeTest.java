package io.balsa.raft.tests.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.Staleness;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Callbacks, queries and state machines that block or leave something behind harm no node. */
class UserCodeTest {
  private final Path dir = TestStorage.newDisk();

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return Await.result(future);
  }

  /**
   * Proposes a command, and attaches a callback before the command can complete. Otherwise the
   * callback might run on the thread of the test.
   */
  private static <T> CompletableFuture<T> propose(RaftNode<?> node, Function<byte[], T> callback) {
    CountDownLatch attached = new CountDownLatch(1);
    node.staleRead(
        Staleness.any(),
        machine -> {
          awaitUninterrupted(attached);
          return 0;
        });
    CompletableFuture<T> result = node.propose(TestCluster.bytes(1)).thenApply(callback);
    attached.countDown();
    return result;
  }

  private static Void await(CountDownLatch latch) {
    awaitUninterrupted(latch);
    return null;
  }

  /** Blocks the first command until it is released. */
  private static final class Blocking extends Counter {
    final CountDownLatch released = new CountDownLatch(1);

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      boolean interrupted = false;
      while (released.getCount() > 0) {
        try {
          released.await();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
      return super.apply(context, command);
    }
  }

  @Test
  void aCallbackMayWaitForAnotherRequest() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      RaftNode<Counter> leader = cluster.node(cluster.leader());
      CompletableFuture<Long> read =
          propose(leader, response -> leader.read(Counter::value).join());
      assertThat(get(read)).isEqualTo(1);
      assertThat(TestCluster.number(get(leader.propose(TestCluster.bytes(1))))).isEqualTo(2);
    }
  }

  @Test
  void callbacksThatBlockDelayNoOtherRequest() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 1)) {
      RaftNode<?> node = cluster.node(cluster.leader());
      CountDownLatch released = new CountDownLatch(1);
      List<CompletableFuture<Void>> blocked = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        blocked.add(propose(node, response -> await(released)));
      }
      assertThat(TestCluster.number(get(node.propose(TestCluster.bytes(1))))).isEqualTo(21);
      assertThat(blocked).noneMatch(CompletableFuture::isDone);
      Await.until(
          "the status names the thread",
          () -> node.status().health().problem().contains("callbacks-"));
      released.countDown();
      for (CompletableFuture<Void> each : blocked) {
        get(each);
      }
    }
  }

  @Test
  void callbacksThatBlockDelayNoOtherRequestOfAFailedNode() throws Exception {
    CountDownLatch attached = new CountDownLatch(1);
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    Counter broken =
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            awaitUninterrupted(attached);
            throw new IllegalStateException("test");
          }
        };
    try (TestCluster cluster = new TestCluster(dir, 1)) {
      RaftNode<?> node = cluster.start("n1", broken);
      get(node.ready());
      CompletableFuture<Void> blocked =
          node.propose(TestCluster.bytes(1))
              .handle((response, failure) -> {
                begun.countDown();
                return await(released);
              });
      attached.countDown();
      awaitUninterrupted(begun);
      Await.until(
          "the node has failed", () -> node.status().health().state() == NodeStatus.State.FAILED);
      CompletableFuture<Throwable> failure =
          node.propose(TestCluster.bytes(1)).handle((response, why) -> why);
      assertThat(get(failure)).isInstanceOf(ClosedException.class);
      released.countDown();
      get(blocked);
    }
  }

  @Tag("slow")
  @Test
  void callbacksThatBlockDelayTheEndOfTheirNodeForSomeSecondsOnly() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    TestCluster cluster = TestCluster.started(dir, 1);
    RaftNode<?> node = cluster.node(cluster.leader());
    for (int i = 0; i < 5; i++) {
      propose(node, response -> await(released));
    }
    assertThat(TestCluster.number(get(node.propose(TestCluster.bytes(1))))).isEqualTo(6);
    cluster.close(); // returns although the callbacks still block
    released.countDown();
  }

  private static void awaitUninterrupted(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void anExecutorThatRunsTasksOnTheCallingThreadBlocksNoNode() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (RaftNode<?> node =
        RaftNode.builder("n1", new Counter())
            .members("n1=memory:1")
            .storage(FileStorage.open(dir.resolve("n1")))
            .transport(new MemoryNetwork().transport())
            .electionTimeout(TestCluster.ELECTION_TIMEOUT)
            .environment(FastEnvironment.INSTANCE)
            .callbackExecutor(Runnable::run)
            .start()) {
      get(node.ready());
      propose(node, response -> await(released));
      assertThat(TestCluster.number(get(node.propose(TestCluster.bytes(1))))).isEqualTo(2);
      released.countDown();
    }
  }

  @Test
  void aQueryThatWaitsForItsOwnNodeFailsAtOnce() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 1)) {
      RaftNode<?> node = cluster.node(cluster.leader());
      CompletableFuture<Integer> read = node.read(machine -> node.read(same -> 1).join());
      assertThatThrownBy(() -> get(read))
          .hasCauseInstanceOf(IllegalStateException.class)
          .hasMessageContaining("thenCompose");
      CompletableFuture<Integer> derived =
          node.read(machine -> node.read(same -> 1).thenApply(x -> x).join());
      assertThatThrownBy(() -> get(derived)).hasCauseInstanceOf(IllegalStateException.class);
    }
  }

  /** A state machine that writes to a file would fail for good with the interrupt flag set. */
  @Test
  void nothingThatUserCodeLeavesOnAThreadReachesTheNextCall() throws Exception {
    List<String> seen = new ArrayList<>();
    ClassLoader own = getClass().getClassLoader();
    Counter counter =
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            look("apply");
            leave();
            return super.apply(context, command);
          }

          @Override
          public SnapshotWriter snapshot() {
            look("snapshot");
            leave();
            SnapshotWriter writer = super.snapshot();
            return out -> {
              writer.writeTo(out);
              leave();
            };
          }

          private void look(String call) {
            if (Thread.currentThread().isInterrupted()) {
              seen.add(call + " was interrupted");
            }
            if (Thread.currentThread().getContextClassLoader() != own) {
              seen.add(call + " had another class loader");
            }
          }
        };
    try (TestCluster cluster = new TestCluster(dir, 1)) {
      RaftNode<?> node = cluster.start("n1", counter);
      for (int i = 0; i < 20; i++) {
        get(
            propose(
                node,
                response -> {
                  leave();
                  return 0;
                }));
        get(
            node.read(machine -> {
              leave();
              return 1;
            }));
        assertThat(get(node.snapshot())).isPositive();
      }
      assertThat(node.status().health().state()).isEqualTo(NodeStatus.State.OK);
    }
    assertThat(seen).isEmpty();
  }

  /** A writer with a stream of its own around {@code out} usually closes both. */
  @Test
  void aStateMachineMayCloseTheStreamOfItsSnapshot() throws Exception {
    Counter counter =
        new Counter() {
          @Override
          public SnapshotWriter snapshot() {
            SnapshotWriter writer = super.snapshot();
            return out -> {
              try (out) {
                writer.writeTo(out);
              }
            };
          }
        };
    try (TestCluster cluster = new TestCluster(dir, 1)) {
      RaftNode<?> node = cluster.start("n1", counter);
      get(node.propose(TestCluster.bytes(1)));
      assertThat(get(node.snapshot())).isPositive();
    }
  }

  private static void leave() {
    Thread.currentThread().interrupt();
    Thread.currentThread().setContextClassLoader(null);
  }

  @Test
  void theThreadsOfANodeInheritNothingFromTheCallerOfStart() throws Exception {
    InheritableThreadLocal<String> local = new InheritableThreadLocal<>();
    local.set("of the caller");
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(null);
    try (TestCluster cluster = TestCluster.started(dir, 1)) {
      RaftNode<?> node = cluster.node(cluster.leader());
      CompletableFuture<String> query = node.read(machine -> local.get());
      assertThat(get(query)).isNull();
      CompletableFuture<ClassLoader> loader =
          node.read(machine -> Thread.currentThread().getContextClassLoader());
      assertThat(get(loader)).isNotNull();
      CompletableFuture<String> inherited = propose(node, response -> local.get());
      assertThat(get(inherited)).isNull();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
      local.remove();
    }
  }

  @Test
  void aStateMachineThatBlocksIsNamedAndLeadershipCanBeTransferred() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      cluster.stop(leader);
      Blocking blocking = new Blocking();
      RaftNode<?> blocked = cluster.start(leader, blocking);
      try {
        String next = cluster.leader();
        cluster.node(next).propose(TestCluster.bytes(1));
        Await.until(
            "the status names the call",
            () -> blocked.status().health().state() == NodeStatus.State.BLOCKED);
        assertThat(blocked.status().health().problem()).contains("apply at index");
        String target =
            Stream.of("n1", "n2", "n3")
                .filter(id -> !id.equals(next) && !id.equals(leader))
                .findFirst()
                .orElseThrow();
        get(blocked.transferLeadership(target));
      } finally {
        blocking.released.countDown();
      }
      Await.until(
          "the state machine has returned",
          () -> blocked.status().health().state() == NodeStatus.State.OK);
    }
  }

  /** Otherwise, one wrong query would stop the whole cluster. */
  @Test
  void aLeaderWhoseStateMachineBlocksLeavesTheLeadership() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String leader = cluster.leader();
      List<String> others = cluster.followers();
      cluster.node(leader).read(machine -> await(released));
      String next = cluster.leaderAmong(others.toArray(new String[0]));
      assertThat(cluster.add(next, 1)).isEqualTo(1);
      released.countDown();
      assertThat(cluster.read(leader)).isEqualTo(1);
    }
  }
}

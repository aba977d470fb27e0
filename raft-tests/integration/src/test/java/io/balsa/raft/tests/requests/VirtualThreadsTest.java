package io.balsa.raft.tests.requests;

import static io.balsa.raft.tests.support.ServedCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.ClusterLock;
import io.balsa.raft.coordination.ClusterMap;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.coordination.Grant;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.ServedCluster;
import io.balsa.raft.tests.support.ServedCluster.Tally;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Virtual threads start, call and close nodes with files and sockets, and their clients.
 *
 * <p>Each scenario runs on a virtual thread itself, and ends the waits of the other threads. So
 * with a single carrier, it cannot finish if one of those waits keeps the carrier.
 */
class VirtualThreadsTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final int THREADS = 60;

  @TempDir Path dir;

  enum Scenario {
    REQUESTS(VirtualThreadsTest::eachCommandIsExecutedOnce),
    WAITING_REQUESTS(VirtualThreadsTest::waitingRequestsLetOtherThreadsRun),
    INTERRUPTED_REQUESTS(VirtualThreadsTest::interruptEndsGetButNotJoin),
    CLOSE(VirtualThreadsTest::closeEndsRequestsAndPreservesInterrupt),
    LOCK(VirtualThreadsTest::lockHasOneHolder),
    LOCK_OWNER(VirtualThreadsTest::lockBelongsToThreadAndNotToCarrier),
    INTERRUPTED_LOCK(VirtualThreadsTest::interruptedThreadLeavesQueue),
    CLOSED_LOCK(VirtualThreadsTest::closeEndsHolderAndWaiter);

    @SuppressWarnings("ImmutableEnumChecker") // a reference to a static method
    private final Steps steps;

    Scenario(Steps steps) {
      this.steps = steps;
    }

    void run(Path dir) throws Exception {
      Call.start(
              () -> {
                steps.run(dir);
                return true;
              })
          .result();
    }
  }

  private interface Steps {
    void run(Path dir) throws Exception;
  }

  @ParameterizedTest
  @EnumSource
  void withDefaultCarriers(Scenario scenario) throws Exception {
    scenario.run(dir);
  }

  @Test
  void withSingleCarrier() throws Exception {
    Path output = dir.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.virtualThreadScheduler.parallelism=1",
                "-Djdk.virtualThreadScheduler.maxPoolSize=1",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-cp",
                System.getProperty("java.class.path"),
                AllScenarios.class.getName(),
                dir.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  static final class AllScenarios {
    public static void main(String[] args) {
      try {
        for (Scenario scenario : Scenario.values()) {
          System.out.println(scenario);
          scenario.run(Path.of(args[0], scenario.name()));
        }
      } catch (Exception e) {
        e.printStackTrace();
        System.exit(1); // the nodes of a scenario that hangs would keep the JVM alive
      }
    }
  }

  private static void eachCommandIsExecutedOnce(Path dir) throws Exception {
    try (ServedCluster cluster = started(dir, 3);
        RaftClient client = cluster.client().requestTimeout(LONG).open();
        Session ofNode = node(cluster, 0).openSession(LONG).join();
        Session ofClient = client.openSession(LONG).join()) {
      List<Function<byte[], CompletableFuture<byte[]>>> senders =
          List.of(
              node(cluster, 1)::propose,
              node(cluster, 2)::propose,
              ofNode::propose,
              client::propose,
              ofClient::propose);
      List<Call<byte[]>> calls = new ArrayList<>();
      for (var sender : senders) {
        for (int i = 0; i < THREADS; i++) {
          byte[] command = bytes(calls.size());
          boolean joins = i % 2 == 0;
          calls.add(
              Call.start(() -> joins ? sender.apply(command).join() : sender.apply(command).get()));
        }
      }
      for (Call<byte[]> call : calls) {
        assertThat(call.result()).isEqualTo(bytes(1));
      }
      assertThat(client.read(new byte[0]).join()).isEqualTo(tally(calls.size()));
    }
  }

  private static void waitingRequestsLetOtherThreadsRun(Path dir) throws Exception {
    try (ServedCluster cluster = started(dir, 1);
        RaftClient client = cluster.client().requestTimeout(LONG).open()) {
      List<Call<byte[]>> calls = new ArrayList<>();
      for (CompletableFuture<byte[]> read : readsOfFirstCommand(cluster, client)) {
        calls.add(Call.waiting(read::join));
        calls.add(Call.waiting(read::get));
        calls.add(Call.waiting(() -> read.thenApply(result -> result).get(1, TimeUnit.HOURS)));
      }
      client.propose(bytes(7)).join();
      for (Call<byte[]> call : calls) {
        assertThat(call.result()).isEqualTo(tally(1));
      }
    }
  }

  private static void interruptEndsGetButNotJoin(Path dir) throws Exception {
    try (ServedCluster cluster = started(dir, 1);
        RaftClient client = cluster.client().requestTimeout(LONG).open()) {
      List<Call<Boolean>> joins = new ArrayList<>();
      for (CompletableFuture<byte[]> read : readsOfFirstCommand(cluster, client)) {
        Call<byte[]> get = Call.waiting(read::get);
        get.thread.interrupt();
        assertThatThrownBy(get::result).hasCauseInstanceOf(InterruptedException.class);

        Call<Boolean> join = Call.waiting(() -> read.join() != null && Thread.interrupted());
        join.thread.interrupt();
        joins.add(join);
      }
      // An interrupted virtual thread closes each socket or channel on which it blocks.
      Thread.currentThread().interrupt();
      node(cluster, 0).propose(bytes(1)).join();
      client.propose(bytes(2)).join();
      assertThat(Thread.interrupted()).isTrue();

      for (Call<Boolean> join : joins) {
        assertThat(join.result()).as("the interrupt status after join").isTrue();
      }
      assertThat(client.read(new byte[0]).join()).isEqualTo(tally(2));
    }
  }

  private static void closeEndsRequestsAndPreservesInterrupt(Path dir) throws Exception {
    try (ServedCluster cluster = started(dir, 1);
        RaftClient client = cluster.client().requestTimeout(LONG).open()) {
      Session session = node(cluster, 0).openSession(LONG).join();
      session.propose(bytes(1)).join();
      List<Call<byte[]>> reads =
          List.of(
              Call.waiting(node(cluster, 0).readWhen(Tally.TOPIC, bytes(2))::join),
              Call.waiting(client.readWhen(Tally.TOPIC, bytes(2))::join));

      for (AutoCloseable resource : List.of(session, client, cluster.node(0))) {
        closeTwiceWhileInterrupted(resource);
      }
      for (Call<byte[]> read : reads) {
        assertThatThrownBy(read::result).cause().hasCauseInstanceOf(ClosedException.class);
      }

      cluster.start(0); // needs the directory and the port
      assertThat(node(cluster, 0).read(new byte[0]).join()).isEqualTo(tally(1));
    }
  }

  private static void lockHasOneHolder(Path dir) throws Exception {
    try (Locks locks = Locks.start(dir)) {
      locks.local.map("m").put("count", "0").join();
      List<Call<Long>> calls = new ArrayList<>();
      for (int i = 0; i < THREADS; i++) {
        Coordination process = i % 2 == 0 ? locks.local : locks.remote;
        ClusterMap map = process.map("m");
        calls.add(
            Call.start(() -> {
              try (Grant _ = process.lock("a").acquire()) {
                int count = Integer.parseInt(map.get("count").join().value());
                return map.put("count", String.valueOf(count + 1)).get();
              }
            }));
      }
      for (Call<Long> call : calls) {
        call.result();
      }
      assertThat(locks.local.map("m").get("count").join().value()).isEqualTo("" + THREADS);
    }
  }

  private static void lockBelongsToThreadAndNotToCarrier(Path dir) throws Exception {
    try (Locks locks = Locks.start(dir)) {
      Lock lock = locks.local.lock("a").asLock();
      lock.lock();
      assertThat(Call.start(lock::tryLock).result()).isFalse();
      Call<Boolean> next =
          Call.start(() -> {
            lock.lock();
            lock.unlock();
            return true;
          });
      locks.awaitWaiters(1);

      assertThat(lock.tryLock()).as("the owner enters again").isTrue();
      lock.unlock();
      lock.unlock();
      assertThat(next.result()).isTrue();
    }
  }

  private static void interruptedThreadLeavesQueue(Path dir) throws Exception {
    try (Locks locks = Locks.start(dir);
        Grant held = locks.local.lock("a").acquire()) {
      for (Coordination process : List.of(locks.local, locks.remote)) {
        Call<Grant> waiter = Call.start(process.lock("a")::acquire);
        locks.awaitWaiters(1);
        waiter.thread.interrupt();
        assertThatThrownBy(waiter::result).hasCauseInstanceOf(InterruptedException.class);
        locks.awaitWaiters(0);
      }
      closeTwiceWhileInterrupted(held);
      locks.remote.lock("a").acquire().close();
    }
  }

  private static void closeEndsHolderAndWaiter(Path dir) throws Exception {
    try (Locks locks = Locks.start(dir)) {
      ClusterLock lock = locks.remote.lock("a");
      CountDownLatch isHeld = new CountDownLatch(1);
      CountDownLatch isInterrupted = new CountDownLatch(1);
      Call<Boolean> holder =
          Call.start(() ->
              lock.tryRun(_ -> {
                isHeld.countDown();
                try {
                  new CountDownLatch(1).await();
                } catch (InterruptedException _) {
                  isInterrupted.countDown();
                }
              }));
      isHeld.await();
      Call<Grant> waiter = Call.start(lock::acquire);
      locks.awaitWaiters(1);

      closeTwiceWhileInterrupted(locks.remote);
      assertThatThrownBy(waiter::result).hasCauseInstanceOf(ClosedException.class);
      Await.until("the holder has ended", holder.task::isDone);
      assertThat(isInterrupted.getCount()).isZero();
      locks.local.lock("a").acquire().close();
    }
  }

  /** Closes a resource on two virtual threads at the same time. */
  private static void closeTwiceWhileInterrupted(AutoCloseable resource) throws Exception {
    Callable<Boolean> close =
        () -> {
          Thread.currentThread().interrupt();
          resource.close();
          return Thread.interrupted();
        };
    for (Call<Boolean> call : List.of(Call.start(close), Call.start(close))) {
      assertThat(call.result()).as("the interrupt status after closing %s", resource).isTrue();
    }
  }

  private static ServedCluster started(Path dir, int size) throws IOException {
    ServedCluster cluster = new ServedCluster(dir, size);
    cluster.startAll();
    return cluster;
  }

  private static RaftNode<?> node(ServedCluster cluster, int index) {
    return cluster.node(index).withTimeout(LONG);
  }

  private static List<CompletableFuture<byte[]>> readsOfFirstCommand(
      ServedCluster cluster, RaftClient client) {
    return List.of(
        node(cluster, 0).readWhen(Tally.TOPIC, bytes(1)), client.readWhen(Tally.TOPIC, bytes(1)));
  }

  /** Returns what a {@link Tally} reports when it has executed each of its commands once. */
  private static byte[] tally(long commands) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(commands).putLong(1).array();
  }

  /** A call on a virtual thread of its own. */
  private record Call<T>(Thread thread, FutureTask<T> task) {
    static <T> Call<T> start(Callable<T> callable) {
      FutureTask<T> task = new FutureTask<>(callable);
      return new Call<>(Thread.startVirtualThread(task), task);
    }

    /** Starts a call, and returns when it waits. */
    static <T> Call<T> waiting(Callable<T> callable) {
      Call<T> call = start(callable);
      Await.until(
          "the thread waits",
          () ->
              call.thread.getState() == Thread.State.WAITING
                  || call.thread.getState() == Thread.State.TIMED_WAITING);
      return call;
    }

    T result() throws Exception {
      return task.get(Await.LONG.toSeconds(), TimeUnit.SECONDS);
    }
  }

  /** A node, with the coordination of its own process and that of a client. */
  private record Locks(
      RaftNode<CoordinationState> node, RaftClient client, Coordination local, Coordination remote)
      implements AutoCloseable {
    static Locks start(Path dir) throws IOException {
      String address = "127.0.0.1:" + FreePorts.find(1).getFirst();
      RaftNode<CoordinationState> node =
          RaftNode.builder("n1", new CoordinationState())
              .members("n1=" + address)
              .storage(FileStorage.open(dir))
              .transport(NettyTransport.insecure(address))
              .start();
      node.ready().join();
      RaftClient client = RaftClient.builder(address).insecure().requestTimeout(LONG).open();
      return new Locks(
          node, client, Coordination.of(node.withTimeout(LONG)), Coordination.connect(client));
    }

    void awaitWaiters(int count) {
      Await.until(
          count + " callers wait for the lock",
          () -> local.locks("").join().getFirst().waiters() == count);
    }

    @Override
    public void close() {
      remote.close();
      local.close();
      client.close();
      node.close();
    }
  }
}

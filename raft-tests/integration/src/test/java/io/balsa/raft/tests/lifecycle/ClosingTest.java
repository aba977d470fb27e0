package io.balsa.raft.tests.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.Storage;
import io.balsa.raft.Transport;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.ForwardingRunner;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Closes nodes at unfavorable moments. */
@Tag("slow")
class ClosingTest {
  private final Path dir = TestStorage.newDisk();

  private static RaftNode.Builder<?> node(Storage storage, Transport transport) {
    return node(new Counter(), storage, transport);
  }

  private static RaftNode.Builder<?> node(Counter counter, Storage storage, Transport transport) {
    return RaftNode.builder("n1", counter)
        .members("n1=memory:1")
        .storage(storage)
        .transport(transport)
        .electionTimeout(TestCluster.ELECTION_TIMEOUT);
  }

  private static RaftNode<?> started(RaftNode.Builder<?> builder) throws IOException {
    RaftNode<?> node = builder.start();
    Await.until(
        "it has its first snapshot and its log format", () -> node.status().appliedIndex() >= 3);
    return node;
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(2, TimeUnit.MINUTES)).isTrue();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * Lets the disk hang until it responds. Returns a latch that opens when a thread waits for it.
   */
  private static CountDownLatch stall(SimulatedDisk disk, CountDownLatch responses) {
    CountDownLatch hangs = new CountDownLatch(1);
    disk.beforeForce(() -> {
      hangs.countDown();
      await(responses);
    });
    return hangs;
  }

  /** Starts a node that gives up on its thread with this role, as if it were late to stop. */
  private static RaftNode<?> startedNotWaitingFor(String role, RaftNode.Builder<?> builder)
      throws IOException {
    List<String> threads = new CopyOnWriteArrayList<>();
    Environment environment =
        ForwardingEnvironment.withRunners((name, real) -> {
          threads.add(name);
          return name.endsWith(role) ? notWaitedFor(real) : real;
        });
    RaftNode<?> node = started(builder.environment(environment));
    assertThat(threads).anyMatch(name -> name.endsWith(role));
    return node;
  }

  private static Runner notWaitedFor(Runner real) {
    return new ForwardingRunner(real) {
      @Override
      public void stop() {
        new Thread(super::stop).start();
      }
    };
  }

  @Test
  void rt04_stalledDiskBlocksOnlyItsDirectory() throws Exception {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    Path place = disk.root().resolve("n1");
    MemoryNetwork network = new MemoryNetwork();
    RaftNode<?> node =
        startedNotWaitingFor("-log", node(FileStorage.open(place), network.transport()));
    CountDownLatch responses = new CountDownLatch(1);
    CountDownLatch hangs = stall(disk, responses);
    CompletableFuture<byte[]> proposal = node.propose(TestCluster.bytes(1));
    await(hangs);
    Await.result(CompletableFuture.runAsync(node::close));
    Await.until("the command has ended", proposal::isDone);
    started(node(TestStorage.inMemory(), network.transport())).close();
    assertThat(starts(place)).isFalse();
    responses.countDown();
    Await.until("the directory is free", () -> starts(place));
  }

  /** The groups of a host share the thread that writes the log. */
  @Test
  void rt04_groupAndHostCloseAlthoughTheirDiskIsStalled() throws Exception {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    RaftHost<Counter> host = host(disk);
    RaftNode<?> writing = created(host, "g1");
    RaftNode<?> waiting = created(host, "g2");
    CountDownLatch responses = new CountDownLatch(1);
    CountDownLatch hangs = stall(disk, responses);
    writing.propose(TestCluster.bytes(1));
    await(hangs);
    CompletableFuture<byte[]> proposal = waiting.propose(TestCluster.bytes(1));
    try {
      CompletableFuture.runAsync(waiting::close).get(1, TimeUnit.MINUTES);
      Await.until("the command has ended", proposal::isDone);
      CompletableFuture.runAsync(host::close).get(1, TimeUnit.MINUTES);
    } finally {
      responses.countDown();
      host.close();
    }
  }

  @Test
  void rt04_idleHostClosesAlthoughItsDiskIsStalled() throws Exception {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    RaftHost<Counter> host = host(disk);
    created(host, "g1");
    CountDownLatch responses = new CountDownLatch(1);
    stall(disk, responses);
    try {
      CompletableFuture.runAsync(host::close).get(1, TimeUnit.MINUTES);
    } finally {
      responses.countDown();
    }
  }

  private static RaftNode<?> created(RaftHost<Counter> host, String group) throws Exception {
    RaftNode<?> node = host.createGroup(group, "n1=memory:1");
    Await.result(node.ready());
    return node;
  }

  private static RaftHost<Counter> host(SimulatedDisk disk) throws IOException {
    return RaftHost.builder("n1", group -> new Counter())
        .storage(FileHostStorage.open(disk.root().resolve("n1")))
        .transport(new MemoryNetwork().transport())
        .electionTimeout(TestCluster.ELECTION_TIMEOUT)
        .start();
  }

  private static boolean starts(Path place) {
    try {
      node(FileStorage.open(place), new MemoryNetwork().transport()).start().close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void cl05_closingEndsRunningSnapshot() throws Exception {
    CountDownLatch writing = new CountDownLatch(1);
    Counter endless =
        new Counter() {
          @Override
          public SnapshotWriter snapshot() {
            if (value() == 0) {
              return super.snapshot(); // the first one
            }
            return out -> {
              while (true) {
                out.write(1);
                writing.countDown();
              }
            };
          }
        };
    TestCluster cluster = new TestCluster(dir, 1);
    RaftNode<?> node = cluster.start("n1", endless);
    cluster.add("n1", 1);
    CompletableFuture<Long> snapshot = node.snapshot();
    await(writing);
    node.close();
    assertThatThrownBy(() -> Await.result(snapshot)).hasCauseInstanceOf(ClosedException.class);
  }

  @Test
  void rt04_secondCloseWaitsForFirst() throws Exception {
    CountDownLatch closing = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    Transport slow =
        new ForwardingTransport(new MemoryNetwork().transport()) {
          @Override
          public void close() throws IOException {
            closing.countDown();
            await(go);
            super.close();
          }
        };
    RaftNode<?> node = node(TestStorage.inMemory(), slow).start();
    Thread first = new Thread(node::close);
    first.start();
    await(closing);
    Thread second = new Thread(node::close);
    second.start();
    Await.until("the second call waits or has returned", () -> hasSettled(second));
    assertThat(second.isAlive()).isTrue();
    go.countDown();
    first.join();
    second.join();
  }

  /** Closing waits for the running command, so one of the two must not wait. */
  @Test
  void rt04_closeFromCallbackDoesNotWaitForOtherClose() throws Exception {
    AtomicReference<RaftNode<?>> node = new AtomicReference<>();
    Thread closer = new Thread(() -> node.get().close());
    Counter closing =
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            closer.start();
            Await.until("it waits", () -> closer.getState() == Thread.State.TIMED_WAITING);
            node.get().close();
            return super.apply(context, command);
          }
        };
    TestCluster cluster = new TestCluster(dir, 1);
    node.set(cluster.start("n1", closing));
    assertThat(cluster.add("n1", 1)).isEqualTo(1);
    closer.join();
  }

  /** Like a service with a synchronized stop() that is also called after a failed request. */
  @Test
  void rt04_callbackMayWaitForThreadThatClosesNode() throws Exception {
    CountDownLatch applying = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    Counter blocked =
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            applying.countDown();
            await(go);
            return super.apply(context, command);
          }
        };
    RaftNode<?> node =
        startedNotWaitingFor(
            "-apply", node(blocked, TestStorage.inMemory(), new MemoryNetwork().transport()));
    Object service = new Object();
    Thread other =
        new Thread(() -> {
          synchronized (service) {
            node.close();
          }
        });
    node.propose(TestCluster.bytes(1));
    await(applying);
    CompletableFuture<Void> failed =
        node.propose(TestCluster.bytes(2))
            .handle((response, failure) -> {
              other.start();
              Await.until("it waits", () -> hasSettled(other));
              synchronized (service) {
                return null;
              }
            });
    Await.result(CompletableFuture.runAsync(node::close));
    Await.result(failed);
    go.countDown();
    other.join();
  }

  private static boolean hasSettled(Thread thread) {
    return thread.getState() == Thread.State.WAITING || !thread.isAlive();
  }
}

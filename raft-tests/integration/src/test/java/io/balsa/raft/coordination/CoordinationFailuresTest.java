package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.HangingFileChannel;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.FastEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The effects of failures, as docs/guides/coordination.md lists them. Other tests kill and suspend
 * real processes.
 */
@Tag("slow")
class CoordinationFailuresTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
  private static final Duration SHORT = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofMinutes(1);

  /** A service whose commands block while the latch is closed. */
  private static final class Service implements StateMachine {
    private final CountDownLatch latch = new CountDownLatch(1);

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      try {
        latch.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      return new byte[0];
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftNode<?>> nodes = new ArrayList<>();
  private final List<CoordinationState> states = new ArrayList<>();
  private final List<Service> services = new ArrayList<>();
  private final List<Coordination> processes = new ArrayList<>();

  /** The positions of the leader and of the followers. */
  private int leader;

  private int one;
  private int other;

  @BeforeEach
  void start() throws IOException {
    for (int i = 0; i < 3; i++) {
      CoordinationState state = new CoordinationState();
      Service service = new Service();
      states.add(state);
      services.add(service);
      nodes.add(
          RaftNode.builder("n" + i, service)
              .decorate(state::combinedWith)
              .members("n0=memory:1", "n1=memory:2", "n2=memory:3")
              .storage(TestStorage.inMemory())
              .transport(network.transport())
              .electionTimeout(ELECTION_TIMEOUT)
              .environment(FastEnvironment.INSTANCE)
              .retainedLog(0)
              .start());
    }
    nodes.forEach(node -> node.ready().join());
    NodeId id = nodes.get(0).status().leader();
    leader = Integer.parseInt(id.value().substring(1));
    one = (leader + 1) % 3;
    other = (leader + 2) % 3;
  }

  @AfterEach
  void close() {
    services.forEach(service -> service.latch.countDown());
    processes.forEach(Coordination::close);
    nodes.forEach(RaftNode::close);
  }

  private Coordination process(int node, Duration sessionTimeout) {
    CoordinationState state = states.get(node);
    processes.add(new Coordination(new NodeAccess(nodes.get(node), any -> state), sessionTimeout));
    return processes.get(processes.size() - 1);
  }

  @Test
  void taskThatIgnoresTheLossOfItsLockIsAProblemOfItsNode() {
    RaftNode<?> node = nodes.get(one);
    Grant.Task ignores =
        grant -> {
          grant.setTimeLimit(Duration.ofMillis(1));
          Await.until(
              "the node reports the task",
              () -> {
                Thread.interrupted();
                return node.status().health().has(Condition.TASK_FAILED);
              });
        };
    assertThatThrownBy(() -> process(one, LONG).lock("a").run(ignores))
        .isInstanceOf(GrantLostException.class);
    Await.until("the node is healthy again", () -> node.status().health().problem().isEmpty());
  }

  @Test
  void taskOnAHangingDiskIsAProblemOfItsNodeAfterItsLoss() {
    HangingFileChannel file = new HangingFileChannel();
    CompletableFuture<Grant> elected = new CompletableFuture<>();
    process(one, LONG)
        .election("a")
        .whenElected(grant -> {
          elected.complete(grant);
          file.read();
        });
    file.reading.join();
    CompletableFuture<Void> nextAction = new CompletableFuture<>();
    elected.join().onLost(() -> nextAction.complete(null));
    elected.join().setTimeLimit(Duration.ofMillis(1));
    file.interrupted.join();
    nextAction.join();
    Await.until(
        "the node reports the task",
        () -> nodes.get(one).status().health().has(Condition.TASK_FAILED));
    assertThat(file.repaired.complete(null)).as("the disk was still hanging").isTrue();
  }

  @Test
  void electionOfATaskOnAHangingDiskPassesOnLongAfterTheClose() {
    HangingFileChannel file = new HangingFileChannel();
    Coordination closed = process(one, SHORT);
    closed.election("a").whenElected(grant -> file.read());
    file.reading.join();
    CompletableFuture<Grant> next = new CompletableFuture<>();
    process(other, LONG).election("a").whenElected(next::complete);
    closed.close();
    file.interrupted.join();
    assertThat(states.get(leader).locks().list("election/", 0)).allMatch(LockInfo::released);
    next.join();
    assertThat(file.repaired.complete(null)).as("the disk was still hanging").isTrue();
  }

  private void isolate(int node) {
    network.cut("n" + node, "n" + (node + 1) % 3);
    network.cut("n" + node, "n" + (node + 2) % 3);
  }

  /** Waits until a lock has the expected number of claims on a node. */
  private void awaitClaims(int node, String lock, int count) throws Exception {
    nodes.get(node).withTimeout(LONG).read(service -> null).get();
    Await.until("the lock has " + count + " claims", () -> claims(node, lock) == count);
  }

  private int claims(int node, String lock) {
    ClaimQueue queue = states.get(node).locks().locks().get(lock);
    return queue == null ? 0 : queue.size();
  }

  @Test
  void holderKeepsItsLockWhenTheLeaderFails() throws Exception {
    Coordination ann = process(one, LONG);
    Coordination bob = process(other, LONG);
    Grant grant = ann.lock("a").acquire();
    isolate(leader);
    bob.lock("b").acquire();
    assertThat(grant.isValid()).isTrue();
    assertThat(bob.lock("a").tryAcquire()).isNull();
  }

  @Test
  void locksAreFreeAtOnceAfterAnOrderlyStop() throws Exception {
    Coordination ann = process(one, LONG);
    Grant grant = ann.lock("a").acquire();
    grant.onLost(grant::close);
    ann.close();
    nodes.get(one).close();
    assertThat(process(other, LONG).lock("a").tryAcquire()).isNotNull();
  }

  @Test
  void isolatedHolderLosesItsLockBeforeAnotherProcessGetsIt() throws Exception {
    Coordination ann = process(one, SHORT);
    Grant lost = ann.lock("a").acquire();
    ConcurrentLinkedQueue<String> events = new ConcurrentLinkedQueue<>();
    lost.onLost(() -> events.add("lost"));
    CompletableFuture<Grant> next = process(other, LONG).lock("a").acquireAsync();
    isolate(one);
    Grant grant = next.get();
    events.add("next");
    assertThat(events).containsExactly("lost", "next");
    assertThat(lost.isValid()).isFalse();
    assertThat(grant.token()).isGreaterThan(lost.token());
    network.heal();
    grant.close();
    assertThat(ann.lock("a").acquire().token()).isGreaterThan(grant.token());
    assertThat(lost.isValid()).as("after the connection has returned").isFalse();
  }

  @Test
  void withoutMajorityTheHolderLosesItsLockAndTheNextProcessWaits() throws Exception {
    Grant lost = process(one, SHORT).lock("a").acquire();
    CompletableFuture<Void> loss = new CompletableFuture<>();
    lost.onLost(() -> loss.complete(null));
    CompletableFuture<Grant> next = process(other, LONG).lock("a").acquireAsync();
    awaitClaims(other, "lock/a", 2);
    isolate(leader);
    isolate(one);
    loss.get(1, TimeUnit.MINUTES);
    assertThat(next).isNotDone();
    network.heal();
    assertThat(next.get(1, TimeUnit.MINUTES).token()).isGreaterThan(lost.token());
  }

  /** The leader executes the command, but its response does not arrive. */
  @Test
  void lockIsFreeAfterAnAcquisitionWithUnknownOutcome() throws Exception {
    Coordination ann = process(one, LONG);
    ann.lock("other").acquire();
    network.cutOneWay("n" + leader, "n" + one);
    CompletableFuture<Grant> request = ann.lock("a").acquireAsync();
    awaitClaims(leader, "lock/a", 1);
    request.cancel(false);
    isolate(one); // breaks the connection, so the node sends the command again
    network.heal();
    assertThat(process(other, LONG).lock("a").acquire()).isNotNull();
    assertThat(claims(other, "lock/other")).as("locks of the same session").isEqualTo(1);
  }

  /** The process would not learn that it has got the lock. */
  @Test
  void claimLeavesTheQueueWhileTheStateMachineOfItsNodeBlocks() throws Exception {
    services.get(leader).latch.countDown();
    services.get(other).latch.countDown();
    Coordination bob = process(other, LONG);
    Grant first = bob.lock("a").acquire();
    Coordination ann = process(one, SHORT);
    Grant kept = ann.lock("kept").acquire();
    CompletableFuture<Grant> waiting = ann.lock("a").acquireAsync();
    awaitClaims(leader, "lock/a", 2);
    nodes.get(other).proposeAtMostOnce(new byte[0]).join(); // blocks the node of ann
    first.close();
    bob.lock("a").acquire().close();
    assertThat(kept.isValid()).isTrue();
    assertThat(waiting).isNotDone();
    services.get(one).latch.countDown();
    assertThat(waiting.get().isValid()).isTrue();
  }

  /** The watch misses no removal, although the node installs a snapshot without the changes. */
  @Test
  void watchContinuesAfterTheNodeHasInstalledSnapshot() throws Exception {
    BlockingQueue<Map<String, MapEntry>> calls = new LinkedBlockingQueue<>();
    ClusterMap map = process(other, LONG).map("m");
    map.update().put("changed", "1").put("removed", "1").put("same", "1").execute().join();
    process(one, LONG).map("m").watch(calls::add);
    assertThat(calls.poll(1, TimeUnit.MINUTES)).containsOnlyKeys("changed", "removed", "same");
    isolate(one);
    map.remove("removed").join();
    long version = map.put("changed", "2").join();
    nodes.get(leader).snapshot().join();
    nodes.get(other).snapshot().join();
    network.heal();
    assertThat(calls.poll(1, TimeUnit.MINUTES))
        .hasSize(2)
        .containsEntry("changed", new MapEntry("2", version))
        .containsEntry("removed", null);
    map.put("last", "1").join();
    assertThat(calls.poll(1, TimeUnit.MINUTES)).containsOnlyKeys("last");
  }
}

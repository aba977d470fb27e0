package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.coordination.CoordinationCommand.Acquire;
import io.balsa.raft.internal.support.ReplaceableSession;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The writes of a process and its releases keep their order in a cluster, in simulated time. */
class LateWriteTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(SingleThreadCluster.THREE);
  private Coordination ann;
  private Coordination bob;

  @BeforeEach
  void start() {
    for (String id : SingleThreadCluster.THREE) {
      cluster.start(id, new CoordinationState(), n -> n.requestTimeout(Duration.ofMinutes(1)));
    }
    cluster.makeLeader("n1");
    bob = new SimulatedAccess(cluster.node("n1")).open();
    ann = new SimulatedAccess(cluster.node("n3")).open();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void writeOfACutOffHolderNeverLands() {
    Grant first = cluster.result(ann.lock("a").acquireAsync());
    cluster.network.cut("n3", "n1");
    cluster.network.cut("n3", "n2");
    assertThat(first.isValid()).isTrue();
    CompletableFuture<Long> put = ann.map("m").put("k", "ann");
    CompletableFuture<Long> add = ann.counter("c").add(1);
    cluster.result(bob.lock("a").acquireAsync());
    cluster.result(bob.map("m").put("k", "bob"));
    cluster.network.heal();
    cluster.runUntil(() -> put.isDone() && add.isDone());
    assertThat(cluster.result(bob.map("m").get("k")).value()).isEqualTo("bob");
    assertThat(cluster.result(bob.counter("c").get())).isZero();
  }

  @Test
  void nextHolderSeesAllEarlierWrites() {
    Grant first = cluster.result(ann.lock("a").acquireAsync());
    CompletableFuture<Grant> second = bob.lock("a").acquireAsync();
    CompletableFuture<Long> last = null;
    for (int i = 0; i < 200; i++) {
      last = ann.map("m").put("k" + i, "");
    }
    first.closeInBackground();
    assertThat(cluster.result(last)).isLessThan(cluster.result(second).token());
  }

  @Test
  void releaseWaitsForWritesThatWaitForTheImplicitSession() {
    CompletableFuture<Grant> first = ann.lock("a").acquireAsync();
    cluster.runUntil(() -> first.isDone() || ann.map("m").put("k", "without the lock").isDone());
    CompletableFuture<Grant> second = bob.lock("a").acquireAsync();
    CompletableFuture<Long> write = ann.map("m").put("k", "under the lock");
    first.join().closeInBackground();
    assertThat(cluster.result(write)).isLessThan(cluster.result(second).token());
  }

  @Test
  void writesKeepTheirOrderWithAnyLifetime() {
    for (Lifetime lifetime : new Lifetime[] {Lifetime.UNLIMITED, Lifetime.ofProcess()}) {
      Lifetime other = lifetime.isOfProcess() ? Lifetime.UNLIMITED : Lifetime.ofProcess();
      CompletableFuture<Long> earlier = null;
      for (int i = 0; i < 200; i++) {
        earlier = ann.map("m").put("k", "starting", lifetime);
      }
      CompletableFuture<Long> later = ann.map("m").put("k", "running", other);
      assertThat(cluster.result(earlier)).isLessThan(cluster.result(later));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeOfAHolderEndsWithinItsOwnTimeout(boolean endsWithProcess) {
    RaftNode<CoordinationState> node = cluster.node("n3");
    SimulatedAccess access = new SimulatedAccess(node.withTimeout(Duration.ofMillis(500)));
    Coordination hasty = access.open();
    Grant grant = cluster.result(hasty.lock("a").acquireAsync());
    cluster.network.cut("n3", "n1");
    cluster.network.cut("n3", "n2");
    Lifetime lifetime = endsWithProcess ? Lifetime.ofProcess() : Lifetime.UNLIMITED;
    CompletableFuture<Long> put = hasty.map("m").put("k", "v", lifetime);
    cluster.runFor(Duration.ofMillis(400));
    assertThat(put).isNotDone();
    cluster.runFor(Duration.ofMillis(200));
    access.advance(Duration.ofMillis(600));
    assertThat(put).isCompletedExceptionally();
    cluster.network.heal();
    cluster.settle();
    assertThat(grant.isValid()).as("a timeout costs no lock").isTrue();
    assertThat(cluster.result(hasty.counter("c").add(1))).isOne();
  }

  /** So a write of the old session with an unknown outcome cannot land after later ones. */
  @Test
  void successorEndsItsSessionInTheCluster() {
    RaftNode<CoordinationState> node = cluster.node("n3");
    Session old = cluster.result(node.openSession(Duration.ofHours(1)));
    cluster.result(new Acquire("lock/a", 1, true).send(old::propose));
    assertThat(cluster.result(node.read(CoordinationState::lockCount))).isEqualTo(1);
    assertThat(cluster.result(((ReplaceableSession) old).openSuccessor()).isOpen()).isTrue();
    assertThat(cluster.result(node.read(CoordinationState::lockCount))).isZero();
  }
}

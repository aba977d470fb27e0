package io.balsa.raft.coordination;

import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.status.NodeStatus.State;
import io.balsa.raft.tests.support.Bank;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.io.InputStream;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The first command of an application throws, beside locks that are in use. */
class LocksDuringRollbackTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  @AfterEach
  void close() {
    cluster.close();
  }

  private Grant startAndLock(Supplier<Bank> release) {
    THREE.forEach(id -> cluster.start(id, new CoordinationState().combinedWith(release.get())));
    cluster.makeLeader("n1");
    Coordination process = new SimulatedAccess(cluster.node("n2")).open();
    Grant grant = cluster.result(process.lock("printer").acquireAsync());
    THREE.forEach(id -> cluster.result(cluster.node(id).snapshot()));
    return grant;
  }

  private void assertAllFail() {
    var unused = cluster.node("n1").propose(Bank.BAD);
    cluster.settle();
    assertThat(cluster.states()).contains(State.FAILED).doesNotContain(State.OK);
  }

  @Test
  void lockSurvives() {
    Grant grant = startAndLock(() -> new Bank(false));
    assertThatThrownBy(() -> cluster.result(cluster.node("n2").propose(Bank.BAD)))
        .isInstanceOf(CommandFailedException.class);
    cluster.settle();
    assertThat(grant.isValid()).isTrue();
    assertThat(cluster.result(cluster.node("n3").propose(Bank.PLAIN))).asString().isEqualTo("-1/1");
  }

  @Test
  void digestOfTheLocksIsNotEnough() {
    startAndLock(() ->
        new Bank(false) {
          @Override
          public long digest() {
            return NO_DIGEST;
          }
        });
    assertAllFail();
  }

  @Test
  void restoreOfTheUnusedApplicationIsChecked() {
    startAndLock(() ->
        new Bank(false) {
          @Override
          public void restore(InputStream snapshot) {}
        });
    assertAllFail();
  }
}

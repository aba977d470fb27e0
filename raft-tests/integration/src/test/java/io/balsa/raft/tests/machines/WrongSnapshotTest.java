package io.balsa.raft.tests.machines;

import static io.balsa.raft.status.NodeStatus.State.DIVERGED;
import static io.balsa.raft.status.NodeStatus.State.OK;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the runbooks "Wrong snapshots" and "Wrong digest". */
class WrongSnapshotTest {
  @AutoClose private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);

  /** The nodes share one thread here, so the test says which commands overtake a writer. */
  private int depositsDuringSnapshot;

  private static class Account implements StateMachine {
    int balance;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      balance++;
      return null;
    }

    @Override
    public long digest() {
      return balance;
    }

    @Override
    public SnapshotWriter snapshot() {
      int copy = balance;
      return out -> out.write(copy);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      balance = snapshot.read();
    }
  }

  private class ShallowAccount extends Account {
    @Override
    public SnapshotWriter snapshot() {
      return out -> out.write(balance + depositsDuringSnapshot);
    }
  }

  /** A deposit does not update the running sum. */
  private static class ForgetfulAccount extends Account {
    private long sum;

    @Override
    public long digest() {
      return sum;
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      super.restore(snapshot);
      sum = balance;
    }
  }

  private static class AccountWithoutDigest extends Account {
    @Override
    public long digest() {
      return NO_DIGEST;
    }
  }

  private void depositTen() {
    for (int i = 0; i < 10; i++) {
      cluster.result(cluster.node("n2").propose(new byte[1]));
    }
    cluster.settle();
  }

  private void restart(String id, Account release) {
    cluster.start(id, release);
    cluster.settle();
  }

  @Test
  void runbookKeepsTheRightState() {
    THREE.forEach(id -> cluster.start(id, new ShallowAccount()));
    depositTen();
    depositsDuringSnapshot = 10;
    THREE.forEach(id -> cluster.result(cluster.node(id).snapshot()));
    depositTen();
    restart("n1", new ShallowAccount());
    assertThat(cluster.states()).containsExactly(DIVERGED, OK, OK);
    assertThat(cluster.health("n1").problem())
        .containsSubsequence("digest()", "Do not restart", "runbooks.md");

    depositsDuringSnapshot = 0; // the writes have stopped
    List.of("n2", "n3").forEach(id -> cluster.result(cluster.node(id).snapshot()));
    cluster.loseDirectory("n1");
    restart("n1", new ShallowAccount());
    deploy(THREE, Account::new);

    assertBalance(20);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "3, false", "3, true"})
  void runbookReplacesAWrongSum(int restarted, boolean writesMeanwhile) {
    THREE.forEach(id -> cluster.start(id, new ForgetfulAccount()));
    depositTen();
    THREE.forEach(id -> cluster.result(cluster.node(id).snapshot()));
    if (writesMeanwhile) {
      depositTen();
    }
    List<String> diverged = THREE.subList(0, restarted);
    diverged.forEach(id -> restart(id, new ForgetfulAccount()));
    assertThat(cluster.health("n1").problem()).contains("digest()", "A node has diverged");
    restart("n1", new Account());
    assertThat(cluster.health("n1").state()).as("with the fix alone").isEqualTo(DIVERGED);

    diverged.forEach(id -> restart(id, new AccountWithoutDigest()));
    deploy(THREE.subList(restarted, THREE.size()), AccountWithoutDigest::new);
    THREE.forEach(id -> cluster.result(cluster.node(id).snapshot()));
    if (writesMeanwhile) {
      depositTen();
    }
    deploy(THREE, Account::new);

    depositTen();
    assertBalance(writesMeanwhile ? 40 : 20);
  }

  private void deploy(List<String> ids, Supplier<Account> release) {
    for (String id : ids) {
      cluster.runUntil(() -> cluster.node(id).status().safeToStop().ok());
      restart(id, release.get());
    }
  }

  private void assertBalance(int expected) {
    assertThat(cluster.states()).containsOnly(OK);
    for (String id : THREE) {
      int balance = cluster.result(cluster.<Account>node(id).read(account -> account.balance));
      assertThat(balance).isEqualTo(expected);
    }
  }
}

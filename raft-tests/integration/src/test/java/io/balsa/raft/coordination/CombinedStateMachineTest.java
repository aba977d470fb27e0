package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationCommand.Acquire;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.StateMachineDriver;
import io.balsa.raft.testkit.internal.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks beside the state machine of a service. */
class CombinedStateMachineTest {
  /** Accepts a command only from the holder of a lock. The command is the token. */
  private static class Orders implements StateMachine {
    private final CoordinationState locks;
    private long accepted;

    Orders(CoordinationState locks) {
      this.locks = locks;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      long token = ByteBuffer.wrap(command).getLong();
      accepted = locks.isHeld("order", token) ? token : accepted;
      return bytes(accepted);
    }

    @Override
    public SnapshotWriter snapshot() {
      byte[] image = bytes(accepted);
      return out -> out.write(image);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      accepted = ByteBuffer.wrap(snapshot.readAllBytes()).getLong();
    }
  }

  private static byte[] bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private static long send(Session session, long token) {
    return ByteBuffer.wrap(session.propose(bytes(token)).join()).getLong();
  }

  private static long acquire(Session session) {
    Acquire command = new Acquire("lock/order", 1, true);
    return CoordinationCommand.CODEC.send(command, session::propose).join().value();
  }

  @Test
  void serviceRefusesCommandsOfEarlierHolders() throws IOException {
    CoordinationState locks = new CoordinationState();
    StateMachine both = locks.combinedWith(new Orders(locks));
    StateMachineDriver<StateMachine> driver = new StateMachineDriver<>(both);
    Session ann = driver.openSession();
    Session bob = driver.openSession();
    long first = acquire(ann);
    long waiting = acquire(bob);
    assertThat(send(ann, first)).isEqualTo(first);
    assertThat(send(bob, waiting)).as("of a waiting process").isEqualTo(first);

    ByteArrayOutputStream image = new ByteArrayOutputStream();
    both.snapshot().writeTo(image);
    ann.close();
    long second = locks.locks().awaitToken("lock/order", waiting);
    assertThat(send(ann = driver.openSession(), first)).as("accepted before").isEqualTo(first);
    assertThat(send(bob, second)).isEqualTo(second);
    assertThat(send(ann, first)).as("of an earlier holder").isEqualTo(second);

    both.restore(new ByteArrayInputStream(image.toByteArray()));
    assertThat(send(bob, second)).isEqualTo(first);
    assertThat(locks.isHeld("order", first)).isTrue();
  }

  @Test
  void closesTheWriterOfTheService() throws IOException {
    CoordinationState locks = new CoordinationState();
    AtomicInteger closes = new AtomicInteger();
    StateMachine both =
        locks.combinedWith(
            new Orders(locks) {
              @Override
              public SnapshotWriter snapshot() {
                return new SnapshotWriter() {
                  @Override
                  public void writeTo(OutputStream out) {}

                  @Override
                  public void close() {
                    closes.incrementAndGet();
                  }
                };
              }
            });
    acquire(new StateMachineDriver<>(both).openSession());
    both.snapshot().close();
    assertThat(closes).hasValue(1);
  }

  @Test
  void clientLearnsThatTheClusterHasNoLocks() {
    StateMachineDriver<StateMachine> service =
        new StateMachineDriver<>(new Orders(new CoordinationState()));
    assertThatThrownBy(() -> acquire(service.openSession()))
        .hasMessageContaining("the nodes of this cluster have no CoordinationState");
  }

  /** In a rolling upgrade, a node without the module can get a snapshot of one with it. */
  @Test
  void unusedModuleLeavesSnapshotAndDigestAsTheyAre() throws IOException {
    CoordinationState locks = new CoordinationState();
    Orders orders = new Orders(locks);
    StateMachine both = locks.combinedWith(orders);
    both.restore(new ByteArrayInputStream(bytes(7)));
    assertThat(orders.accepted).isEqualTo(7);
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    both.snapshot().writeTo(image);
    assertThat(image.toByteArray()).isEqualTo(bytes(7));
    assertThat(both.digest()).isEqualTo(orders.digest());

    acquire(new StateMachineDriver<>(both).openSession());
    assertThat(both.digest()).as("a later release can add one").isEqualTo(StateMachine.NO_DIGEST);
    both.restore(new ByteArrayInputStream(image.toByteArray()));
    assertThat(locks.lockCount()).as("locks that were released before the snapshot").isZero();
  }

  @Test
  void oneNodeServesBoth() throws Exception {
    CoordinationState locks = new CoordinationState();
    try (RaftNode<Orders> node = startBeside(locks);
        Coordination coordination = Coordination.of(node, locks);
        Grant grant = coordination.lock("order").acquire()) {
      node.proposeAtMostOnce(bytes(grant.token())).join();
      assertThat(node.read(orders -> orders.accepted).join()).isEqualTo(grant.token());
      assertThat(coordination.counter("c").add(2).join()).isEqualTo(2);
      assertThat(coordination.counter("c").get().join()).isEqualTo(2);
    }
  }

  @Test
  void skippedEndOfASessionReleasesItsLocks(@TempDir Path directory) throws Exception {
    String skip = "";
    for (int start = 0; start < 2; start++) {
      CoordinationState locks = new CoordinationState();
      long[] failedAt = {0};
      Orders failing =
          new Orders(locks) {
            @Override
            public void sessionsEnded(CommandContext context, List<Long> sessions) {
              failedAt[0] = context.index();
              throw new IllegalStateException("a defect of the service");
            }
          };
      try (RaftNode<Orders> node =
          RaftNode.builder("n1", failing)
              .decorate(locks::combinedWith)
              .skip(skip)
              .members("n1=memory:1")
              .storage(TestStorage.open(directory, 1 << 16))
              .transport(new MemoryNetwork().transport())
              .start()) {
        if (start == 0) {
          Session session = node.openSession(Duration.ofMinutes(1)).join();
          send(session, acquire(session));
          session.close();
          Await.until(
              "the node fails", () -> node.status().health().state() == NodeStatus.State.FAILED);
          skip = "default:" + failedAt[0];
        } else {
          assertThat(node.read(orders -> locks.lockCount()).join()).isZero();
        }
      }
    }
  }

  /** The state machine of the service would get the commands for locks. */
  @Test
  void refusesNodesWithoutTheState() throws Exception {
    CoordinationState locks = new CoordinationState();
    try (RaftNode<Orders> node =
        RaftNode.builder("n1", new Orders(locks))
            .members("n1=memory:1")
            .storage(TestStorage.inMemory())
            .transport(new MemoryNetwork().transport())
            .start()) {
      assertThatThrownBy(() -> Coordination.of(node, locks))
          .hasMessageContaining("decorate(state::combinedWith)");
    }
  }

  /** For example, the state belongs to another shard. Locks and watches would wait for ever. */
  @Test
  void refusesTheStateOfAnotherNode() throws Exception {
    CoordinationState locks = new CoordinationState();
    CoordinationState otherLocks = new CoordinationState();
    try (RaftNode<Orders> node = startBeside(locks);
        RaftNode<Orders> other = startBeside(otherLocks)) {
      assertThatThrownBy(() -> Coordination.of(node, otherLocks))
          .hasMessageContaining("does not have this CoordinationState");
      Coordination.of(other.withTimeout(Duration.ofMinutes(1)), otherLocks).close();
    }
  }

  /** The new node would apply its log a second time, and diverge. */
  @Test
  void refusesTheStateOfAnEarlierNode() throws Exception {
    CoordinationState locks = new CoordinationState();
    try (RaftNode<Orders> node = startBeside(locks);
        Coordination coordination = Coordination.of(node, locks)) {
      coordination.counter("c").add(1).join();
    }
    assertThatThrownBy(() -> locks.combinedWith(new Orders(locks)))
        .hasMessageContaining("a new one");
  }

  private static RaftNode<Orders> startBeside(CoordinationState locks) throws IOException {
    return RaftNode.builder("n1", new Orders(locks))
        .decorate(locks::combinedWith)
        .members("n1=memory:1")
        .storage(TestStorage.inMemory())
        .transport(new MemoryNetwork().transport())
        .start();
  }

  @Test
  void refusesServicesWithStateOnDisk() {
    CoordinationState locks = new CoordinationState();
    Orders onDisk =
        new Orders(locks) {
          @Override
          public long appliedIndex() {
            return 0;
          }
        };
    assertThatThrownBy(() -> locks.combinedWith(onDisk)).hasMessageContaining("another group");
  }
}

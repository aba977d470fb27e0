package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationCommand.Acquire;
import io.balsa.raft.coordination.CoordinationCommand.Add;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.StateMachineDriver;
import io.balsa.raft.testkit.internal.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A release of a service adds or removes the coordination, or its own state machine. */
class CoordinationUpgradeTest {
  private static final byte[] ORDER = {1};

  enum Release {
    LOCKS,
    SERVICE,
    BOTH
  }

  /** Counts orders and ended sessions. Like many state machines, it restores any bytes. */
  private static final class Orders implements StateMachine {
    private int count;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return new byte[] {(byte) ++count};
    }

    @Override
    public void sessionsEnded(CommandContext context, List<Long> sessions) {
      count += sessions.size();
    }

    @Override
    public long digest() {
      return count;
    }

    @Override
    public SnapshotWriter snapshot() {
      byte[] image = new byte[count];
      return out -> out.write(image);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      count = snapshot.readAllBytes().length;
    }
  }

  @TempDir Path directory;

  private RaftNode<StateMachine> start(Release release) throws IOException {
    CoordinationState locks = new CoordinationState();
    RaftNode.Builder<StateMachine> builder =
        RaftNode.builder("n1", release == Release.LOCKS ? locks : new Orders());
    if (release == Release.BOTH) {
      builder.decorate(locks::combinedWith);
    }
    return builder
        .members("n1=memory:1")
        .storage(TestStorage.open(directory, 1 << 16))
        .transport(new MemoryNetwork().transport())
        .start();
  }

  /** Executes a command of each given part, and expects that it is the n-th one. */
  private static void use(RaftNode<?> node, Release parts, int number) {
    if (parts != Release.SERVICE) {
      assertThat(new Add("invoice", 1).send(node::propose).join().value()).isEqualTo(number);
    }
    if (parts != Release.LOCKS) {
      assertThat(node.propose(ORDER).join()).containsExactly(number);
    }
  }

  private void useAndTakeSnapshot(Release release, Release parts) throws IOException {
    try (RaftNode<?> node = start(release)) {
      use(node, parts, 1);
      node.snapshot().join();
    }
  }

  /** The last two cases also occur in a rolling upgrade, if an old node lags behind. */
  @ParameterizedTest
  @CsvSource({
    "LOCKS, LOCKS, BOTH",
    "SERVICE, SERVICE, BOTH",
    "BOTH, LOCKS, LOCKS",
    "BOTH, SERVICE, SERVICE"
  })
  void releaseWithAllUsedPartsKeepsTheData(Release first, Release used, Release next)
      throws IOException {
    useAndTakeSnapshot(first, used);
    try (RaftNode<?> node = start(next)) {
      use(node, used, 2);
    }
    try (RaftNode<?> node = start(Release.BOTH)) {
      use(node, used, 3);
      use(node, used == Release.LOCKS ? Release.SERVICE : Release.LOCKS, 1);
    }
  }

  @ParameterizedTest
  @CsvSource({"BOTH, LOCKS", "BOTH, SERVICE", "LOCKS, SERVICE", "SERVICE, LOCKS"})
  void releaseWithoutAUsedPartRefusesTheSnapshot(Release first, Release next) throws IOException {
    useAndTakeSnapshot(first, first);
    try (RaftNode<?> node = start(next)) {
      assertThatThrownBy(() -> node.ready().join()).hasMessageContaining("decorate(");
    }
    try (RaftNode<?> node = start(first)) {
      use(node, first, 2);
    }
  }

  /** Otherwise, this node would lose a command that nodes with the next release execute. */
  @Test
  void coordinationAloneStopsAtACommandOfAServiceInItsLog() throws IOException {
    try (RaftNode<?> node = start(Release.BOTH)) {
      use(node, Release.BOTH, 1);
    }
    try (RaftNode<?> node = start(Release.LOCKS)) {
      Await.until(
          "the node is outdated",
          () -> node.status().health().state() == NodeStatus.State.OUTDATED);
    }
    try (RaftNode<?> node = start(Release.BOTH)) {
      use(node, Release.BOTH, 2);
    }
  }

  @Test
  void unusedPartDoesNotChangeTheDigest() {
    StateMachine alone = new CoordinationState();
    StateMachine both = new CoordinationState().combinedWith(new Orders());
    assertThat(both.digest()).isEqualTo(new Orders().digest());
    assertThat(alone.digest()).isEqualTo(StateMachine.NO_DIGEST);
    Session first = acquire(alone);
    Session second = acquire(both);
    assertThat(both.digest()).isEqualTo(alone.digest()).isNotEqualTo(StateMachine.NO_DIGEST);
    first.close();
    second.close();
    assertThat(alone.digest()).isEqualTo(StateMachine.NO_DIGEST);
  }

  /** The new release replays the checkpoints of the coordination alone. */
  @Test
  void initialDigestOfANewServiceIsNotCompared() {
    Orders orders = new Orders();
    orders.count = 7;
    StateMachine both = new CoordinationState().combinedWith(orders);
    assertThat(both.digest()).as("for the bootstrap").isEqualTo(7);
    StateMachine alone = new CoordinationState();
    acquire(alone);
    acquire(both);
    assertThat(both.digest()).isEqualTo(alone.digest());
    new StateMachineDriver<>(both).propose(ORDER);
    assertThat(both.digest()).isNotIn(alone.digest(), StateMachine.NO_DIGEST);
  }

  private static Session acquire(StateMachine machine) {
    Session session = new StateMachineDriver<>(machine).openSession();
    new Acquire("lock/order", 1, true).send(session::propose).join();
    return session;
  }

  /** In a rolling upgrade, a new node that lags behind can get the snapshot of an old one. */
  @Test
  void runningServiceKeepsItsInitialStateWithASnapshotOfTheCoordinationAlone() throws IOException {
    StateMachine alone = new CoordinationState();
    acquire(alone);
    Orders orders = new Orders();
    StateMachine both = new CoordinationState().combinedWith(orders);
    acquire(both).close();
    both.restore(image(alone));
    assertThat(orders.count).isZero();
    assertThat(both.digest()).isEqualTo(alone.digest());

    new StateMachineDriver<>(both).propose(ORDER);
    assertThatThrownBy(() -> both.restore(image(alone))).isInstanceOf(IOException.class);
  }

  @Test
  void snapshotContainsTheInitialStateOfTheService() throws IOException {
    Orders initial = new Orders();
    initial.count = 7;
    Orders restored = new Orders();
    new CoordinationState()
        .combinedWith(restored)
        .restore(image(new CoordinationState().combinedWith(initial)));
    assertThat(restored.count).isEqualTo(7);
  }

  private static InputStream image(StateMachine machine) throws IOException {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    machine.snapshot().writeTo(image);
    return new ByteArrayInputStream(image.toByteArray());
  }
}

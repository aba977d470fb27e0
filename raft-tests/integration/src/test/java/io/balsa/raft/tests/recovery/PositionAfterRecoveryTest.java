package io.balsa.raft.tests.recovery;

import static io.balsa.raft.tests.support.Rows.command;
import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StorageException;
import io.balsa.raft.UnknownCommandException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.storage.internal.InspectedGroup;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.disk.CrashStates;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.tests.support.Bank;
import io.balsa.raft.tests.support.Rows;
import io.balsa.raft.tests.support.SingleThreadCluster;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A recovered cluster repeats no index or term of the lost nodes. Fencing tokens and the versions
 * of map entries are indexes.
 */
@NullMarked
class PositionAfterRecoveryTest {
  private static final UUID NEW = new UUID(1, 1);
  private static final int SEGMENT_BYTES = 1 << 20;

  /** Above all indexes and terms that a cluster reaches by itself in these tests. */
  private static final long FAR = 10_000;

  private final SingleThreadCluster cluster = new SingleThreadCluster(THREE);
  private final SingleThreadEnvironment scheduler = new SingleThreadEnvironment();

  @AfterEach
  void close() {
    cluster.close();
  }

  private void addRow(String id) {
    cluster.result(cluster.node(id).propose(command("row")));
  }

  /** Leaves n1 with two rows, and returns the status of a lost node, which had gone on. */
  private NodeStatus loseMajority(Rows survivor, boolean hasSnapshot) {
    cluster.start("n1", survivor);
    cluster.start("n2", new Rows());
    cluster.start("n3", new Rows());
    cluster.makeLeader("n1");
    addRow("n1");
    if (hasSnapshot) {
      cluster.result(cluster.node("n1").snapshot());
    }
    addRow("n1");
    cluster.stop("n1");
    for (int i = 0; i < 10; i++) {
      String leader = i % 2 == 0 ? "n2" : "n3";
      cluster.makeLeader(leader);
      addRow(leader);
    }
    NodeStatus lost = cluster.node("n3").status();
    cluster.loseDirectory("n2");
    cluster.loseDirectory("n3");
    return lost;
  }

  private void recover() throws IOException {
    StoppedDirectory.recover(cluster.directory("n1"), "n1:1", NEW);
  }

  private void assertContinuesAbove(NodeStatus lost, Rows survivor, long rows) {
    RaftNode<Rows> node = cluster.start("n1", survivor);
    addRow("n1");
    assertThat(survivor.table.rows).isEqualTo(rows);
    assertThat(survivor.table.index).isGreaterThan(lost.lastIndex());
    assertThat(node.status().term()).isGreaterThan(lost.term());
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void indexesAndTermsRise(boolean isOnDisk, boolean hasSnapshot) throws IOException {
    Rows.Table disk = new Rows.Table();
    Supplier<Rows> machine = () -> isOnDisk ? Rows.on(disk) : new Rows();
    NodeStatus lost = loseMajority(machine.get(), hasSnapshot);
    recover();

    assertContinuesAbove(lost, machine.get(), 3);
    long snapshot = cluster.node("n1").status().snapshotIndex();
    assertContinuesAbove(lost, machine.get(), 4);
    assertThat(cluster.node("n1").status().snapshotIndex()).as("only once").isEqualTo(snapshot);

    RaftNode<Rows> joiner = cluster.start("n2", isOnDisk ? Rows.on(new Rows.Table()) : new Rows());
    cluster.result(cluster.node("n1").changeConfiguration(c -> c.withVoter("n2=n2:1")));
    assertThat(cluster.result(joiner.read(Rows::count))).isEqualTo(4);
  }

  @Test
  void secondRecoveryRisesAboveTheFirst() throws IOException {
    loseMajority(new Rows(), false);
    recover();
    cluster.start("n1", new Rows());
    addRow("n1");
    NodeStatus first = cluster.node("n1").status();
    cluster.stop("n1");

    StoppedDirectory.recover(cluster.directory("n1"), "n1:1", new UUID(1, 2));

    assertThat(cluster.start("n1", new Rows()).status().lastIndex())
        .isGreaterThan(first.lastIndex() + FAR);
  }

  @Test
  void risesIfACrashOfTheToolHasLostItsReport() throws IOException {
    NodeStatus lost = loseMajority(new Rows(), false);
    InspectedGroup group = StoppedDirectory.inspect(cluster.directory("n1"));
    long term = group.log().hardState().term() + 1;
    byte[] members = group.alone("n1:1", NEW).toBytes();
    Entry entry = new Entry(term, group.log().lastIndex() + 1, EntryType.CONFIGURATION, members);
    Identity identity = new Identity(NEW, group.node(), group.incarnation());
    try (NodeStorage storage = TestStorage.open(cluster.directory("n1"), SEGMENT_BYTES);
        LogStore store = storage.open(group.name(), identity, scheduler)) {
      store.saveHardState(new HardState(term, null));
      store.append(List.of(entry), 0);
      store.sync();
    }

    assertContinuesAbove(lost, new Rows(), 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failingCommandStopsTheStartUntilItIsSkipped(boolean isUnknown) throws IOException {
    NodeStatus lost = loseMajority(new Rows(), false);
    recover();
    Rows failing =
        new Rows() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            table.index = context.index();
            throw isUnknown ? new UnknownCommandException("bug") : new IllegalStateException("bug");
          }
        };

    assertThatThrownBy(() -> cluster.start("n1", failing))
        .cause()
        .isInstanceOf(StorageException.class)
        .hasMessageContainingAll("bug", "-Dbalsa.skip=default:" + failing.table.index);

    Rows rows = new Rows();
    cluster.start("n1", rows, node -> node.skip("default:" + failing.table.index));
    addRow("n1");
    assertThat(rows.table.rows).isEqualTo(2);
    assertThat(rows.table.index).isGreaterThan(lost.lastIndex());
  }

  @Test
  void failingSnapshotStopsTheStartAndKeepsTheLog() throws IOException {
    NodeStatus lost = loseMajority(new Rows(), false);
    recover();
    Rows failing =
        new Rows() {
          @Override
          public SnapshotWriter snapshot() {
            return out -> {
              throw new IOException("no space");
            };
          }
        };

    assertThatThrownBy(() -> cluster.start("n1", failing)).hasMessageContaining("no space");

    assertContinuesAbove(lost, new Rows(), 3);
  }

  /** Starts a host whose group "lost" has the given state machine. */
  private RaftHost<Rows> startHost(SimulatedDisk disk, Rows machine) throws IOException {
    return RaftHost.builder("h1", group -> group.equals("lost") ? machine : new Rows())
        .storage(SharedDirectoryStorage.open(disk.root().resolve("data"), scheduler))
        .transport(new MemoryNetwork().transport())
        .environment(scheduler)
        .start();
  }

  private <T> T result(CompletableFuture<T> request) {
    scheduler.runUntil(request::isDone);
    return request.join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void groupOfAHostRisesAfterACrashAtAnyPoint(boolean isOnDisk) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    Path directory = disk.root().resolve("data");
    try (RaftHost<Rows> host = startHost(disk, new Rows())) {
      result(host.createGroup("lost", "h1=h1:1").propose(command("row")));
      result(host.createGroup("other", "h1=h1:1").propose(command("row")));
    }
    assertThat(StoppedDirectory.inspect(directory).name()).isEqualTo("lost");
    StoppedDirectory.recover(directory, "h1:1", NEW);
    Rows.Table table = new Rows.Table();
    CrashStates<String> states = CrashStates.of(disk, "rises");
    startHost(disk, isOnDisk ? Rows.on(table) : new Rows()).close();

    int count =
        states.forEach(
            state -> assertRises(state.disk(), isOnDisk ? Rows.on(copy(table)) : new Rows()));

    assertThat(count).isGreaterThan(20);
  }

  private static Rows.Table copy(Rows.Table table) {
    Rows.Table copy = new Rows.Table();
    copy.rows = table.rows;
    copy.index = table.index;
    return copy;
  }

  private void assertRises(SimulatedDisk crashed, Rows machine) throws IOException {
    try (RaftHost<Rows> host = startHost(crashed, machine)) {
      RaftNode<Rows> recovered = host.createGroup("lost", "h1=h1:1");
      result(recovered.propose(command("row")));
      assertThat(result(recovered.read(Rows::count))).isEqualTo(2);
      assertThat(machine.table.index).isGreaterThan(FAR);
      assertThat(recovered.status().term()).isGreaterThan(FAR);
      RaftNode<Rows> other = host.createGroup("other", "h1=h1:1");
      assertThat(result(other.read(Rows::count))).isEqualTo(1);
      assertThat(other.status().lastIndex()).isLessThan(FAR);
    }
  }

  @Test
  void replayLeavesOutACommandThatWasUndone() throws IOException {
    Bank withoutLaterSnapshot =
        new Bank(false) {
          @Override
          public SnapshotWriter snapshot() {
            return to == 0
                ? super.snapshot()
                : out -> {
                  throw new IOException("the disk is full");
                };
          }
        };
    cluster.list(List.of("n1"));
    RaftNode<Bank> node = cluster.start("n1", withoutLaterSnapshot);
    cluster.result(node.propose(Bank.PLAIN));
    assertThatThrownBy(() -> cluster.result(node.propose(Bank.BAD)))
        .isInstanceOf(CommandFailedException.class);
    cluster.stop("n1");
    recover();

    assertThat(cluster.result(cluster.start("n1", new Bank(true)).read(Bank::accounts)))
        .isEqualTo("-1/1");
  }
}

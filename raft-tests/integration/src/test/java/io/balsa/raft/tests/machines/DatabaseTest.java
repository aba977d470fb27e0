package io.balsa.raft.tests.machines;

import static io.balsa.raft.tests.support.SingleThreadCluster.THREE;
import static io.balsa.raft.tests.support.SingleThreadCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A large state on disk: its checkpoints, its copies, its log, and reads on other threads. */
class DatabaseTest {
  private static final int IMAGE_BYTES = 50_000;
  private static final byte[] ROW = new byte[1000];
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration UNUSED = ELECTION_TIMEOUT.multipliedBy(65);

  /** Commits a transaction for each batch. The same object serves after a restart. */
  private static final class Database implements StateMachine {
    long rows;
    long committedRows;
    long index;
    boolean isInMemory;
    boolean canFlush = true;
    boolean failsToWrite;
    boolean failsToClose;
    Runnable onCapture = () -> {};
    Runnable onRestoreStep = () -> {};
    int captures;
    int closes;
    int restores;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      rows++;
      return null;
    }

    @Override
    public void batchApplied(long lastIndex) {
      committedRows = rows;
      index = lastIndex;
    }

    @Override
    public long appliedIndex() {
      return isInMemory ? IN_MEMORY : canFlush ? index : 0;
    }

    @Override
    public SnapshotWriter snapshot() {
      captures++;
      onCapture.run();
      long capturedRows = rows;
      long capturedIndex = index;
      return new SnapshotWriter() {
        @Override
        public void writeTo(OutputStream image) throws IOException {
          if (failsToWrite) {
            throw new IOException("the checkpoint is unreadable");
          }
          DataOutputStream out = new DataOutputStream(image);
          out.writeLong(capturedRows);
          out.writeLong(capturedIndex);
          out.write(new byte[IMAGE_BYTES]);
        }

        @Override
        public void close() throws IOException {
          closes++;
          if (failsToClose) {
            throw new IOException("the checkpoint is in use");
          }
        }
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      restores++;
      DataInputStream in = new DataInputStream(snapshot);
      rows = in.readLong();
      committedRows = rows;
      index = in.readLong();
      while (in.readNBytes(IMAGE_BYTES / 10).length > 0) {
        onRestoreStep.run();
      }
    }
  }

  private final Map<String, Database> databases = new TreeMap<>();
  private SingleThreadCluster cluster = new SingleThreadCluster(List.of("n1"));

  @AfterEach
  void eachWriterWasClosedOnce() {
    cluster.close();
    databases.forEach((id, db) -> assertThat(db.closes).as(id).isEqualTo(db.captures));
  }

  private Database database(String id) {
    return databases.computeIfAbsent(id, none -> new Database());
  }

  private RaftNode<Database> start(String id) {
    return start(id, builder -> builder);
  }

  private RaftNode<Database> start(String id, UnaryOperator<RaftNode.Builder<Database>> options) {
    return cluster.start(id, database(id), options);
  }

  private void add(String id) {
    cluster.result(cluster.node("n1").ready());
    start(id);
    cluster.result(cluster.node("n1").changeConfiguration(c -> c.withVoter(member(id))));
  }

  private void write(int rows) {
    for (int i = 0; i < rows; i++) {
      cluster.result(cluster.node("n1").propose(ROW));
    }
  }

  private long rows(String id) {
    return cluster.result(cluster.<Database>node(id).read(database -> database.rows));
  }

  private long copies(String id) {
    try (Stream<Path> files = Files.walk(cluster.directory(id))) {
      return files.filter(f -> f.toString().endsWith(".snap") && size(f) > IMAGE_BYTES).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // ---- slow and simultaneous snapshots

  private void startThree(UnaryOperator<RaftNode.Builder<Database>> options) {
    cluster = new SingleThreadCluster(THREE);
    THREE.forEach(id -> start(id, options));
    cluster.makeLeader("n1");
    write(1);
    cluster.settle();
  }

  @Test
  void newMemberOfAStateInMemoryCostsNoCapture() {
    List.of("n1", "n2", "n3", "n4").forEach(id -> database(id).isInMemory = true);
    startThree(builder -> builder);
    add("n4");
    assertThat(rows("n4")).isEqualTo(1);
    assertThat(THREE).map(id -> database(id).captures).as("the first snapshots").containsOnly(1);
  }

  @Test
  void newMemberCostsOneSlowCaptureAndNoElection() {
    startThree(builder -> builder);
    THREE.forEach(id -> database(id).onCapture = () -> cluster.runFor(Duration.ofSeconds(5)));
    long term = cluster.node("n1").status().term();
    add("n4");
    assertThat(rows("n4")).isEqualTo(1);
    assertThat(THREE).map(id -> database(id).captures).containsExactly(1, 0, 0);
    assertThat(cluster.node("n1").status().term()).isEqualTo(term);
  }

  @Test
  void leaderLeavesIfItsCaptureForANewMemberHangs() {
    startThree(builder -> builder);
    database("n1").onCapture = () -> cluster.runFor(Duration.ofSeconds(35));
    start("n4");
    cluster.node("n1").changeConfiguration(c -> c.withVoter(member("n4")));
    cluster.runUntil(() -> database("n1").captures > 0);
    assertThat(cluster.leader()).isNotEqualTo("n1");
  }

  @ParameterizedTest
  @CsvSource({"1, false", "3, true"})
  void restoreIsBlockedOnlyIfItStopsReading(int secondsPerRead, boolean isBlocked) {
    List<NodeStatus.Condition> reported = new ArrayList<>();
    database("n2").onRestoreStep =
        () -> {
          cluster.runFor(Duration.ofSeconds(secondsPerRead));
          reported.addAll(cluster.health("n2").conditions());
        };
    start("n1");
    write(1);
    start("n2");
    cluster.node("n1").changeConfiguration(c -> c.withLearner(member("n2")));
    cluster.runUntil(() -> database("n2").restores > 0);
    assertThat(reported.contains(NodeStatus.Condition.APPLY_BLOCKED)).isEqualTo(isBlocked);
  }

  @Test
  void replicasTakeTheirSnapshotsAtDifferentTimes() {
    List<Long> capturedRows = new ArrayList<>();
    for (String id : THREE) {
      database(id).isInMemory = true;
      database(id).onCapture = () -> capturedRows.add(database(id).rows);
    }
    startThree(builder -> builder.snapshotThreshold(200 * ROW.length));
    write(1000);
    assertThat(capturedRows).hasSizeGreaterThanOrEqualTo(15);
    long occasions = capturedRows.stream().map(rows -> rows / 5).distinct().count();
    assertThat(occasions).isGreaterThan(capturedRows.size() * 2 / 3);
  }

  // ---- copies

  @ParameterizedTest
  @CsvSource({"2, false", "2, true"})
  void copiesOfATransferAreRemoved(int commands, boolean restartsBefore) {
    database("n1").rows = 1000;
    start("n1");
    write(commands);
    add("n2");
    assertThat(List.of(copies("n1"), copies("n2"))).containsOnly(1L);
    if (restartsBefore) {
      List.of("n1", "n2").forEach(this::start);
    }
    cluster.runFor(UNUSED);
    assertThat(List.of(copies("n1"), copies("n2"))).containsOnly(0L);

    List.of("n1", "n2").forEach(this::start);
    add("n3");
    THREE.forEach(id -> assertThat(rows(id)).as(id).isEqualTo(1000 + commands));
    assertThat(cluster.states()).containsOnly(NodeStatus.State.OK);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void copyReplacesADatabaseThatIsLostBeforeTheFirstCommand(boolean takesSnapshot) {
    database("n1").rows = 1000;
    start("n1");
    add("n2");
    if (takesSnapshot) {
      cluster.result(cluster.node("n2").snapshot());
    }
    cluster.runFor(UNUSED);
    cluster.stop("n2");
    database("n2").rows = 0;
    start("n2");
    assertThat(rows("n2")).isEqualTo(1000);
  }

  @Test
  void initialCopyIsRemovedAfterACommandAndARestart() {
    start("n1");
    add("n2");
    write(1);
    assertThat(rows("n2")).isOne();
    cluster.stop("n2");
    start("n2");
    cluster.runFor(UNUSED);
    assertThat(copies("n2")).isZero();
  }

  @Test
  void copyStaysUntilTheRestoredStateIsDurable() {
    start("n1");
    write(1);
    database("n2").canFlush = false;
    add("n2");
    cluster.runFor(UNUSED);
    assertThat(copies("n2")).isOne();
    database("n2").canFlush = true;
    cluster.runUntil(() -> copies("n2") == 0);
  }

  @Test
  void nextJoinerUsesTheSameCopy() {
    start("n1");
    add("n2");
    cluster.runFor(UNUSED.dividedBy(2));
    add("n3");
    assertThat(database("n1").captures + database("n2").captures).isOne();
  }

  @Test
  void stateInMemoryKeepsItsSnapshot() {
    database("n1").isInMemory = true;
    RaftNode<Database> node = start("n1");
    write(1);
    cluster.result(node.snapshot());
    cluster.runFor(UNUSED);
    assertThat(copies("n1")).isOne();
    assertThat(database("n1").captures).as("with the first one").isEqualTo(2);
  }

  // ---- writers

  private RaftNode<Database> startInMemory(UnaryOperator<RaftNode.Builder<Database>> options) {
    database("n1").isInMemory = true;
    RaftNode<Database> node = start("n1", options);
    write(1);
    assertThat(database("n1").closes).as("the first snapshot").isOne();
    database("n1").captures = 0;
    database("n1").closes = 0;
    return node;
  }

  @Test
  void closesAWriterThatFails() {
    RaftNode<Database> node = startInMemory(builder -> builder);
    database("n1").failsToWrite = true;
    assertThatThrownBy(() -> cluster.result(node.snapshot()))
        .isInstanceOf(NotExecutedException.class);
    assertThat(database("n1").closes).isOne();
  }

  @Test
  void failureToCloseIsReportedAndKeepsTheSnapshot() {
    RaftNode<Database> node = startInMemory(builder -> builder);
    database("n1").failsToClose = true;
    assertThat(cluster.result(node.snapshot())).isPositive();
    assertThat(node.events()).anyMatch(event -> event.text().contains("checkpoint is in use"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closesAWriterAtShutdown(boolean isWithinCapture) {
    RaftNode<Database> node = startInMemory(builder -> builder);
    database("n1").onCapture = isWithinCapture ? node::close : () -> {};
    node.snapshot();
    cluster.runUntil(() -> database("n1").captures == 1);
    node.close();
    assertThat(database("n1").closes).isOne();
  }

  @Test
  void closesAWriterWhoseStorageHasFailedMeanwhile() {
    RaftNode<Database> node = startInMemory(builder -> builder);
    database("n1").onCapture =
        () -> {
          move(cluster.directory("n1"), "unmounted");
          cluster.runUntil(() -> cluster.health("n1").state() == NodeStatus.State.STORAGE_FAILED);
        };
    node.snapshot();
    cluster.runUntil(() -> database("n1").closes == 1);
  }

  private static void move(Path directory, String name) {
    try {
      Files.move(directory, directory.resolveSibling(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // ---- the log

  @ParameterizedTest
  @CsvSource({", 100, 0", "0, 100, 1", "110000, 100, 0", "110000, 200, 1"})
  void followerGetsTheRetainedLogInsteadOfTheState(Long retained, int missed, int restores) {
    UnaryOperator<RaftNode.Builder<Database>> options =
        builder ->
            (retained == null ? builder : builder.retainedLog(retained)).snapshotThreshold(10_000);
    cluster = new SingleThreadCluster(THREE);
    THREE.forEach(id -> start(id, options));
    cluster.makeLeader("n1");
    write(150);
    assertThat(rows("n3")).isEqualTo(150);
    cluster.stop("n3");
    write(missed);
    NodeStatus leader = cluster.node("n1").status();
    assertThat(leader.snapshotIndex()).isGreaterThan(leader.lastIndex() - 20);
    start("n3", options);
    assertThat(rows("n3")).isEqualTo(150 + missed);
    assertThat(database("n3").restores).isEqualTo(restores);
  }

  @Test
  void refusesSizesOutOfRange() {
    RaftNode.Builder<Database> builder = RaftNode.builder("n1", new Database());
    assertThatIllegalArgumentException().isThrownBy(() -> builder.snapshotThreshold(0));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.retainedLog(-1));
  }

  // ---- the barrier

  @Test
  void barrierWaitsForTheCommandsOfOtherNodes() {
    cluster = new SingleThreadCluster(THREE);
    THREE.forEach(this::start);
    cluster.makeLeader("n1");
    cluster.settle();
    cluster.network.cut("n3", "n1");
    cluster.network.cut("n3", "n2");
    write(1);
    CompletableFuture<Long> seen =
        cluster.node("n3").readBarrier().thenApply(none -> database("n3").committedRows);
    cluster.runFor(ELECTION_TIMEOUT.multipliedBy(3));
    assertThat(seen).isNotDone();
    cluster.network.heal();
    assertThat(cluster.result(seen)).isOne();
  }
}

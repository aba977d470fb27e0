package io.balsa.raft.tests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftListener;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.PacketTransport;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.internal.support.TaskListener;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.PlayedNetwork;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The only node of a group of a host, which quiesces while it has no requests. */
class QuiescentGroupTest {
  private static final ProcessId OTHER_HOST = new ProcessId(new NodeId("h2"), 1);
  private static final int MIB = 1 << 20;

  private final SingleThreadEnvironment scheduler = new SingleThreadEnvironment();
  private final Alarm alarm = new Alarm();
  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final Path directory = disk.root().resolve("h1");
  private Runnable onClock = () -> {};
  private Duration wallClockOffset = Duration.ZERO;
  private Runnable onWait = () -> {};

  /** Lets the test do something whenever the host reads the clock. */
  private final Environment watchedClock =
      new ForwardingEnvironment(scheduler) {
        @Override
        public long nanoTime() {
          onClock.run();
          return super.nanoTime();
        }

        @Override
        public void await(CompletableFuture<?> future, Duration limit) {
          onWait.run();
          super.await(future, limit);
        }

        @Override
        public int processors() {
          return 1;
        }

        @Override
        public Instant wallClock() {
          return super.wallClock().plus(wallClockOffset);
        }
      };

  private PlayedNetwork network;
  private RaftHost<Alarm> host;
  private RaftNode<Alarm> node;

  /** Each command contains the seconds until its timer. The state has some mebibytes. */
  private static final class Alarm implements StateMachine {
    private boolean hasFired;
    private boolean isDiskFull;

    @Override
    public byte[] query(byte[] query) {
      return null;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (command.length == 0) {
        hasFired = true;
      } else {
        long seconds = ByteBuffer.wrap(command).getLong();
        context.timers().schedule("alarm", context.logTime().plusSeconds(seconds), new byte[0]);
      }
      return null;
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {
        if (isDiskFull) {
          throw new IOException("No space left on device");
        }
        out.write(new byte[6 * MIB]);
      };
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  @BeforeEach
  void start() throws IOException {
    network = new PlayedNetwork();
    host =
        RaftHost.builder("h1", group -> group.equals("g") ? alarm : new Alarm())
            .storage(TestStorage.openHost(directory, 1 << 20))
            .transport(network)
            .environment(watchedClock)
            .start();
    node = host.createGroup("g", "h1=h1:1");
    scheduler.runUntil(() -> node.ready().isDone());
  }

  @AfterEach
  void close() {
    host.close();
  }

  private void runFor(long seconds) {
    long end = scheduler.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    scheduler.runUntil(() -> scheduler.nanoTime() >= end);
  }

  /** For example, an operator has freed space. The node could not start again. */
  @Test
  void replacesASnapshotThatWasDeleted() throws IOException {
    scheduler.runUntil(node.snapshot()::isDone);
    runFor(10);
    Files.delete(snapshotFiles().get(0));
    node.read(state -> 0); // a quiescent node looks at its files when it wakes
    runFor(10);
    assertThat(snapshotFiles()).hasSize(1);
    assertThat(node.events()).filteredOn(e -> e.text().contains("file is missing")).hasSize(1);
  }

  private List<Path> snapshotFiles() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".snap")).toList();
    }
  }

  /** Loses the connection to another host, whose node does not belong to the group. */
  private void loseOtherHost() {
    Packet.HostedGroup identity =
        new Packet.HostedGroup(
            "g", new UUID(1, 1), new UUID(2, 2), true, null, Packet.Standing.UNKNOWN, 0);
    PacketTransport.Receiver hosts = network.receiver;
    hosts.connected(OTHER_HOST);
    hosts.received(OTHER_HOST, 0, new Packet.HostedGroups(List.of(identity), false));
    hosts.disconnected(OTHER_HOST);
  }

  @Test
  void timerFiresInTimeAlthoughAnotherHostWasLost() {
    node.propose(ByteBuffer.allocate(Long.BYTES).putLong(60).array());
    runFor(43);
    assertThat(node.isQuiescent()).isTrue();
    loseOtherHost();
    runFor(12);
    assertThat(node.isQuiescent()).as("the loss of the other host does not matter").isTrue();
    assertThat(alarm.hasFired).isFalse();
    runFor(10);
    assertThat(alarm.hasFired).isTrue();
  }

  /** Otherwise, the status would name the problem for minutes after its end. */
  @Test
  void doesNotQuiesceWhileSnapshotsFail() {
    alarm.isDiskFull = true;
    node.propose(new byte[0]);
    node.snapshot();
    runFor(40);
    assertThat(node.isQuiescent()).isFalse();
    assertThat(node.status().health().problem()).contains("No space left on device");
    alarm.isDiskFull = false;
    runFor(40);
    assertThat(node.isQuiescent()).isTrue();
    assertThat(node.status().health().problem()).isEmpty();
  }

  @Test
  void failedSnapshotIsNoProblemAfterTheStorageHasRecovered() {
    alarm.isDiskFull = true;
    node.propose(new byte[0]);
    node.snapshot();
    runFor(1);
    disk.failForce(1);
    node.propose(new byte[0]);
    scheduler.runUntil(() -> node.status().health().state() == NodeStatus.State.STORAGE_FAILED);
    alarm.isDiskFull = false;
    runFor(20);
    assertThat(node.status().health().problem()).isEmpty();
  }

  /** No single sync is slow enough to be a problem. */
  @Test
  void namesADiskWhoseSyncsStaySlow() {
    disk.beforeForce(() -> {
      long end = scheduler.nanoTime() + Duration.ofMillis(300).toNanos();
      scheduler.runUntil(() -> scheduler.nanoTime() >= end);
    });
    Runnable write = () -> scheduler.runUntil(node.propose(new byte[0])::isDone);
    Collections.nCopies(5, write).forEach(Runnable::run);
    assertThat(node.status().health().problem()).isEmpty();
    Collections.nCopies(5, write).forEach(Runnable::run);
    disk.beforeForce(() -> {});
    runFor(1);
    assertThat(node.status().health().conditions()).containsExactly(Condition.DISK);
    runFor(70); // a group with this problem is quiescent for a minute
    assertThat(node.status().health().problem()).isEmpty();
  }

  /** A slow write precedes the failure, and is forgotten after ten election timeouts. */
  @Test
  void reportsNoRecoveryOfTheDiskWhileTheStorageFails() {
    disk.beforeForce(() -> {
      disk.beforeForce(() -> {});
      runFor(1);
      disk.setReadOnly(true);
    });
    node.propose(new byte[0]);
    runFor(20);
    assertThat(node.status().health().state()).isEqualTo(NodeStatus.State.STORAGE_FAILED);
    assertThat(node.events().toString()).contains("disk is slow").doesNotContain("works normally");

    disk.setReadOnly(false);
    runFor(3);
    assertThat(node.events().toString()).contains("works normally");
  }

  /** Otherwise, the node would lose its next write, for example a vote. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noticesThatTheWriteOfAnotherGroupHasFailed(boolean isQuiescent) throws IOException {
    RaftNode<Alarm> other = host.createGroup("other", "h1=h1:1");
    scheduler.runUntil(
        () -> isQuiescent ? other.isQuiescent() && node.isQuiescent() : other.ready().isDone());

    disk.setReadOnly(true);
    other.propose(new byte[0]);
    assertThat(node.isQuiescent()).isEqualTo(isQuiescent);
    runFor(isQuiescent ? 3 : 1);
    assertThat(node.status().health().state()).isEqualTo(NodeStatus.State.STORAGE_FAILED);

    disk.setReadOnly(false);
    scheduler.runUntil(node::isQuiescent);
    CompletableFuture<byte[]> first = node.propose(new byte[0]);
    scheduler.runUntil(first::isDone);
    assertThat(first).isCompleted();
  }

  @Test
  void failsIfAListenerHasNoThread() {
    scheduler.runUntil(node::isQuiescent);
    node.addListener(
        new RaftListener() {
          @Override
          public void leadershipGained(long term) {
            throw new OutOfMemoryError("unable to create native thread");
          }
        });
    runFor(3);
    assertThat(node.status().health().state()).isEqualTo(NodeStatus.State.FAILED);
  }

  @Test
  void executesACommandOfTheLargestSize() {
    CompletableFuture<byte[]> result = node.propose(new byte[node.maxCommandBytes()]);
    scheduler.runUntil(result::isDone);
    assertThat(result).isCompleted();
  }

  @Test
  void timerFiresInTimeAlthoughTheWallClockWentBack() {
    node.propose(ByteBuffer.allocate(Long.BYTES).putLong(60).array());
    runFor(20);
    wallClockOffset = Duration.ofMinutes(-1);
    runFor(39);
    assertThat(alarm.hasFired).isFalse();
    runFor(4);
    assertThat(alarm.hasFired).isTrue();
  }

  @Test
  void namesATaskThatHasFailed() {
    scheduler.runUntil(node::isQuiescent);
    AtomicBoolean hasFailed = new AtomicBoolean();
    node.addListener(
        new TaskListener() {
          @Override
          public boolean isStopping() {
            return hasFailed.get();
          }

          @Override
          public String problem() {
            return hasFailed.get() ? "the task has failed" : "";
          }
        });
    runFor(20);
    hasFailed.set(true);
    runFor(5);
    assertThat(node.status().health().problem()).contains("the task has failed", "still runs");
  }

  /** For example, the node has no file descriptor for the connection of the leader. */
  @Test
  void waitingNodeShowsTheWarningOfTheTransport() throws IOException {
    RaftNode<Alarm> waiting = host.createGroup("new", "h1=h1:1", "h2=h2:1");
    network.problems = List.of(new Problem(Condition.CONNECTIONS, "test"));
    runFor(1);
    assertThat(waiting.status().health().state()).isEqualTo(NodeStatus.State.WAITING);
    assertThat(waiting.status().health().conditionDetails()).isEqualTo(network.problems);
  }

  @Test
  void showsTheStartAndEndOfAConditionOfTheTransport() {
    for (List<Problem> problems :
        List.of(List.of(new Problem(Condition.KEYS, "test")), List.<Problem>of())) {
      scheduler.runUntil(node::isQuiescent);
      network.problems = problems;
      runFor(3);
      assertThat(node.status().health().conditionDetails()).isEqualTo(problems);
    }
  }

  /** Otherwise, listeners would learn that the node no longer leads. */
  @Test
  void nodeIsHealthyWhileItWakes() {
    scheduler.runUntil(node::isQuiescent);
    runFor(60);
    List<NodeStatus.State> seen = new ArrayList<>();
    onClock =
        () -> {
          Runnable watch = onClock;
          onClock = () -> {}; // the status reads the clock, too
          seen.add(node.status().health().state());
          onClock = watch;
        };
    CompletableFuture<byte[]> future = node.propose(ByteBuffer.allocate(Long.BYTES).array());
    scheduler.runUntil(future::isDone);
    onClock = () -> {};
    assertThat(seen).isNotEmpty().containsOnly(NodeStatus.State.OK);
  }

  /** Otherwise, no operator could change the members, because one change at a time is possible. */
  @Test
  void changeOfAFormerLeaderEndsAlthoughTheGroupIsIdle() throws IOException {
    node.changeConfiguration(c -> c.withVoter("h2=h2:1"));
    scheduler.runUntil(() -> !node.status().configuration().isSimple());
    runFor(1);
    host.close();
    start();
    assertThat(node.status().configuration().isSimple()).isFalse();
    runFor(60);
    assertThat(node.status().configuration().isSimple()).isTrue();
    assertThat(node.isQuiescent()).isTrue();
  }

  private CompletableFuture<ClientResponse> request(ClientRequest request) {
    CompletableFuture<ClientResponse> response = new CompletableFuture<>();
    network.receiver.clientRequested("backup", "g", request, response::complete);
    return response;
  }

  private <T extends ClientResponse> T response(Class<T> type, ClientRequest request) {
    CompletableFuture<ClientResponse> response = request(request);
    scheduler.runUntil(response::isDone);
    return type.cast(response.join());
  }

  /** With a low rate, the next chunk waits for longer than the group needs to become idle. */
  @Test
  void backupEndsAlthoughTheGroupIsIdle() {
    node.propose(ByteBuffer.allocate(Long.BYTES).putLong(1000).array());
    response(ClientResponse.Done.class, new ClientRequest.LimitSnapshots(MIB));
    SnapshotMetadata snapshot =
        response(ClientResponse.SnapshotTaken.class, new ClientRequest.TakeSnapshot()).snapshot();
    List<CompletableFuture<ClientResponse>> chunks = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      Packet.SnapshotRequest chunk = new Packet.SnapshotRequest(snapshot.id(), (long) i * MIB);
      chunks.add(request(new ClientRequest.ReadSnapshot(chunk)));
    }
    runFor(10);
    assertThat(chunks).allMatch(CompletableFuture::isDone);
    runFor(10);
    assertThat(node.isQuiescent()).isTrue();
  }

  @Test
  void implicitSessionKeepsNoGroupAwakeAndOpensAgain() {
    for (int idleSeconds : new int[] {15, 30, 50, 100, 15}) {
      CompletableFuture<byte[]> result = node.propose(new byte[0]);
      int awakeSeconds = 0;
      for (int second = 0; second < idleSeconds; second++) {
        runFor(1);
        awakeSeconds += node.isQuiescent() ? 0 : 1;
      }
      assertThat(result).isCompleted();
      assertThat(awakeSeconds).isLessThan(12);
    }
  }
}

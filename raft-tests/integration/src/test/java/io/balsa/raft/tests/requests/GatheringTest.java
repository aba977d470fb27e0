package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two groups of callers merge on a leader whose fsync takes a millisecond of simulated time. */
class GatheringTest {
  private static final int CALLERS = 16;
  private static final int ROUNDS = 50;

  private final class CheckingCounter extends TestCluster.Counter {
    @Override
    public void checkKnown(byte[] command) {
      environment.pause(checkTime);
    }
  }

  private final SingleThreadEnvironment environment = new SingleThreadEnvironment();
  private final List<RaftNode<?>> nodes = new ArrayList<>();
  private final List<SimulatedDisk> disks = new ArrayList<>();
  private RaftNode<?> leader;
  private Duration checkTime = Duration.ZERO;
  private int results;
  private int syncs;

  private void start(Supplier<StateMachine> machines) throws IOException {
    MemoryNetwork network = new MemoryNetwork();
    for (int i = 0; i < 3; i++) {
      disks.add(new SimulatedDisk(new SplittableRandom(i)));
      nodes.add(
          RaftNode.builder("n" + i, machines.get())
              .members("n0=memory:1", "n1=memory:2", "n2=memory:3")
              .storage(FileStorage.open(disks.get(i).root().resolve("data")))
              .transport(network.transport())
              .environment(environment)
              .start());
    }
    environment.runUntil(() -> nodes.stream().allMatch(node -> node.status().appliedIndex() >= 3));
    leader = nodes.stream().filter(n -> n.status().role() == Role.LEADER).findAny().orElseThrow();
  }

  @AfterEach
  void closeCluster() {
    nodes.forEach(RaftNode::close);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void callersShareOneFsync(boolean hasCheck) throws IOException {
    start(hasCheck ? CheckingCounter::new : TestCluster.Counter::new);
    environment.runUntil(leader.propose(new byte[Long.BYTES])::isDone); // opens the session
    assertCallersShareOneFsync();
  }

  @Test
  void loneCallerWithSlowChecksDoesNotTurnGatheringOff() throws IOException {
    start(CheckingCounter::new);
    disks.get(nodes.indexOf(leader)).beforeForce(() -> environment.pause(Duration.ofMillis(1)));
    checkTime = Duration.ofMillis(2);
    for (int i = 0; i < 300; i++) {
      environment.runUntil(leader.propose(new byte[Long.BYTES])::isDone);
    }
    checkTime = Duration.ZERO;
    environment.runUntilIdle();
    assertCallersShareOneFsync();
  }

  private void assertCallersShareOneFsync() {
    disks
        .get(nodes.indexOf(leader))
        .beforeForce(() -> {
          environment.pause(Duration.ofMillis(1));
          if (syncs++ == 0) {
            startHalfOfTheCallers();
          }
        });
    startHalfOfTheCallers();
    environment.runUntil(() -> results >= CALLERS * ROUNDS);
    assertThat(syncs).isBetween(ROUNDS, ROUNDS + 2);
  }

  private void startHalfOfTheCallers() {
    for (int i = 0; i < CALLERS / 2; i++) {
      call();
    }
  }

  private void call() {
    var unused =
        leader
            .propose(new byte[Long.BYTES])
            .thenRun(() -> {
              if (++results < CALLERS * ROUNDS) {
                call();
              }
            });
  }

  @Test
  @SuppressWarnings("unchecked")
  void smallCommandOfCoordinationNeedsNoTurnForItsCheck() throws IOException {
    start(CoordinationState::new);
    try (Coordination coordination = Coordination.of((RaftNode<CoordinationState>) leader)) {
      for (int i = 0; i < 10; i++) { // uses up the commit announcements
        pollsOfPut(coordination, 1);
      }
      assertThat(pollsOfPut(coordination, 1000)).isEqualTo(pollsOfPut(coordination, 5000) - 2);
    }
  }

  private long pollsOfPut(Coordination coordination, int characters) {
    environment.polls().set(0);
    environment.runUntil(coordination.map("map").put("key", "v".repeat(characters))::isDone);
    environment.runUntilIdle();
    return environment.polls().get();
  }
}

package io.balsa.raft.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.TestStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Several groups write to one log with a thread each, while other threads remove segments, and
 * replace a group. Each group finds its acknowledged data after a power cut. The threads make each
 * run different.
 */
class HostThreadsTest {
  private static final int GROUPS = 4;
  private static final int CRASHES = 8;
  private static final Identity NODE =
      new Identity(new UUID(1, 1), new NodeId("n1"), new UUID(2, 2));

  private final ExecutorService threads = Executors.newFixedThreadPool(GROUPS + 1);
  private SharedStorage host;
  private volatile boolean hasPower;

  private record Opener(HostThreadsTest test, String group) implements Workload.Opener {
    @Override
    public NodeStorage open() throws IOException {
      return test.host.group(group);
    }

    @Override
    public void idle(LogStore log) {}
  }

  @AfterEach
  void stop() {
    threads.shutdown();
  }

  @ParameterizedTest
  @ValueSource(ints = {700, 3000, 20_000})
  void eachGroupFindsItsAcknowledgedData(int segmentBytes) throws Exception {
    Random random = new Random(segmentBytes);
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(segmentBytes));
    List<Workload> groups = new ArrayList<>();
    for (int i = 0; i < GROUPS; i++) {
      groups.add(new Workload(new Opener(this, "g" + i), i, ExpectedLog.NOTHING));
    }
    for (int crash = 0; crash < CRASHES; crash++) {
      hasPower = true;
      host = TestStorage.openHostWithThread(disk.root().resolve("h1"), segmentBytes);
      for (Workload group : groups) {
        group.open();
      }
      AtomicInteger operations = new AtomicInteger(random.nextInt(3000));
      disk.intercept(operation -> {
        if (operations.decrementAndGet() == 0) {
          hasPower = false;
          disk.cutPower();
        }
      });
      List<Future<?>> runs = new ArrayList<>();
      for (Workload group : groups) {
        runs.add(threads.submit(() -> runUntilPowerCut(group)));
      }
      runs.add(threads.submit(this::replaceGroupUntilPowerCut));
      for (Future<?> run : runs) {
        run.get();
      }
      disk.heal();
      groups.forEach(Workload::closeAfterFailure);
      closeAfterFailure();
      disk.restorePower();
    }
  }

  private void runUntilPowerCut(Workload group) {
    try {
      while (true) {
        group.run(1);
      }
    } catch (IOException e) {
      assertThat(hasPower).as(e.toString()).isFalse();
    }
  }

  /** Deletes a group and creates it again, which finds nothing of the old one. */
  private void replaceGroupUntilPowerCut() {
    try {
      while (true) {
        host.delete("replaced");
        try (NodeStorage storage = host.group("replaced")) {
          LogStore log = storage.open("replaced", NODE, Environment.system());
          assertThat(log.recovered().hardState()).isEqualTo(HardState.INITIAL);
          assertThat(log.recovered().lastIndex()).isZero();
          log.saveHardState(new HardState(1, NODE.nodeId()));
          log.append(List.of(new Entry(1, 1, EntryType.NO_OP, new byte[0])), 0);
          log.sync();
        }
      }
    } catch (IOException e) {
      assertThat(hasPower).as(e.toString()).isFalse();
    }
  }

  private void closeAfterFailure() {
    try {
      host.close();
    } catch (IOException e) {
      assertThat(hasPower).as(e.toString()).isFalse();
    }
  }
}

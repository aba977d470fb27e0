package io.balsa.raft.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.storage.TestStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Several groups write to one log, some of them rarely. Groups are deleted, and their names used
 * again. The process dies, or the power is cut, at random times. Each group must find its
 * acknowledged data.
 */
public final class HostCrashes {
  private static final int GROUPS = 4;
  private static final int CRASHES = 6;
  private static final int[] SEGMENT_BYTES = {700, 3000, 20_000};

  private final Random random;
  private final SimulatedDisk disk;
  private final int segmentBytes;
  private final List<Workload> groups = new ArrayList<>();
  private SharedStorage host;

  /** The group that is doing something. */
  private Workload active;

  private record Opener(HostCrashes run, String group) implements Workload.Opener {
    @Override
    public NodeStorage open() throws IOException {
      return run.host.group(group);
    }
  }

  private HostCrashes(long seed) {
    random = new Random(seed);
    disk = new SimulatedDisk(new SplittableRandom(seed));
    segmentBytes = SEGMENT_BYTES[(int) (seed % SEGMENT_BYTES.length)];
  }

  /**
   * Runs seeds until one fails. Accepts the options {@code --seeds} and {@code --first} of {@code
   * Campaign}, and prints the same last line.
   */
  public static void main(String[] args) {
    List<String> options = List.of(args);
    long seeds = Long.parseLong(options.get(options.indexOf("--seeds") + 1));
    int first = options.indexOf("--first");
    long start = first < 0 ? 0 : Long.parseLong(options.get(first + 1));
    for (long seed = start; seed < start + seeds; seed++) {
      try {
        run(seed);
      } catch (IOException | RuntimeException | Error e) {
        System.out.println(
            e.toString().lines().findFirst().orElse("") + "\nfailed seed=" + seed + " after=0");
        System.exit(1);
      }
    }
    System.out.println("clean seeds=" + seeds);
  }

  static void run(long seed) throws IOException {
    new HostCrashes(seed).run();
  }

  private void run() throws IOException {
    openHost();
    for (int i = 0; i < GROUPS; i++) {
      groups.add(newGroup(i));
    }
    for (int crash = 0; crash < CRASHES; crash++) {
      for (Workload group : groups) {
        group.open();
      }
      afterForce(() -> {
        if (random.nextInt(3) == 0) {
          writeDuringSync();
        }
      });
      for (int steps = random.nextInt(150); steps > 0; steps--) {
        step();
      }
      if (random.nextBoolean()) {
        syncTwice();
      }
      afterForce(() -> {});
      crash(random.nextBoolean());
      openHost();
    }
    for (Workload group : groups) {
      group.open();
      group.close();
    }
    assertThat(host.groups()).hasSize(GROUPS);
    host.close();
  }

  private void openHost() throws IOException {
    host = TestStorage.openHost(disk.root().resolve("h1"), segmentBytes);
  }

  private Workload newGroup(int number) {
    return new Workload(new Opener(this, "g" + number), random.nextLong(), ExpectedLog.NOTHING);
  }

  private void step() throws IOException {
    // The first groups write often, the last one hardly ever.
    int number = Math.min(random.nextInt(GROUPS), random.nextInt(GROUPS));
    if (random.nextInt(200) == 0) {
      active = groups.get(number);
      active.close();
      delete("g" + number);
      groups.set(number, newGroup(number));
      groups.get(number).open();
    } else {
      active = groups.get(number);
      active.run(1);
    }
  }

  /** The second group writes during the fsync of the first one, if there is room. */
  private void syncTwice() throws IOException {
    Workload second = groups.get(1);
    afterForce(second::writeDuringSync);
    groups.get(0).writeAndSync();
    afterForce(() -> {});
    if (random.nextBoolean()) {
      second.sync();
    }
  }

  private interface Action {
    void run() throws IOException;
  }

  /** Does something when the disk has synced a file, and before the storage knows it. */
  private void afterForce(Action action) {
    disk.driver()
        .record(operation -> {
          try {
            if (operation.kind() == Operation.Kind.FORCE) {
              action.run();
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private void writeDuringSync() throws IOException {
    Workload other = groups.get(random.nextInt(GROUPS));
    if (other != active) {
      other.writeDuringSync();
    }
  }

  /** The process can die before the files of the group are removed. */
  private void delete(String name) throws IOException {
    if (random.nextBoolean()) {
      host.delete(name);
      return;
    }
    TestStorage.deleteOnlyInLog(host, name);
  }

  /**
   * Crashes between two operations, or when the records of all groups were written for an fsync.
   */
  private void crash(boolean powerCut) throws IOException {
    Runnable crash = powerCut ? disk::cutPower : disk::killProcess;
    if (random.nextBoolean()) {
      disk.beforeForce(crash);
      catchThrowableOfType(IOException.class, groups.get(0)::writeAndSync);
      disk.beforeForce(() -> {});
    }
    crash.run();
    groups.forEach(Workload::closeAfterFailure);
    try {
      host.close();
    } catch (IOException e) {
      assertThat(e).as("the disk has failed").isNotNull();
    }
    if (powerCut) {
      disk.restorePower();
    }
  }
}

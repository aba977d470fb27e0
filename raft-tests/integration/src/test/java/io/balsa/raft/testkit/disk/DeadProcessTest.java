package io.balsa.raft.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.model.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A process dies during an operation, the next one continues, and then the power fails. */
class DeadProcessTest {
  private static final int SEGMENT_BYTES = 400;

  private interface Run {
    void run(Workload workload) throws IOException;
  }

  /** Kills the process when it forces a directory, before the force takes effect. */
  private static void dieBeforeForceOf(String directory, SimulatedDisk disk, Workload w, Run run) {
    disk.intercept(operation -> {
      if (operation.kind() == Operation.Kind.FORCE_DIRECTORY
          && operation.path().equals(directory)) {
        disk.killProcess();
        throw new IOException("dead before it is forced");
      }
    });
    assertThatIOException().isThrownBy(() -> run.run(w));
    w.closeAfterFailure();
    disk.heal();
  }

  private static void cutPower(SimulatedDisk disk, Workload workload) {
    disk.cutPower();
    workload.closeAfterFailure();
    disk.restorePower();
  }

  @Test
  void st05_createdParentDirectoriesAreDurable() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
      Workload workload = new Workload(disk, "data/group/n1", SEGMENT_BYTES, 1);
      dieBeforeForceOf("/", disk, workload, Workload::open);
      workload.open();
      workload.save(1);
      cutPower(disk, workload);
      workload.open();
      workload.close();
    }
  }

  /** Another node on the same machine starts at the same time. */
  @Test
  void st15_parentDirectoryIsCreatedConcurrently() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    Workload workload = new Workload(disk, "data/n1", SEGMENT_BYTES, 1);
    AtomicBoolean made = new AtomicBoolean();
    disk.intercept(operation -> {
      if (operation.path().equals("/data") && !made.getAndSet(true)) {
        Files.createDirectory(disk.root().resolve("data"));
      }
    });
    workload.open();
    assertThat(made).isTrue();
    workload.save(1);
    workload.close();
  }

  @Test
  void st05_firstSegmentIsDurableBeforeUse() throws IOException {
    for (int seed = 0; seed < 40; seed++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
      Workload workload = new Workload(disk, "n1", SEGMENT_BYTES, 1);
      disk.intercept(operation -> {
        if (disk.files().stream().anyMatch(file -> file.endsWith(".seg"))) {
          disk.killProcess();
          throw new IOException("dead before the directory is forced");
        }
      });
      assertThatIOException().isThrownBy(workload::open);
      workload.closeAfterFailure();
      disk.heal();
      workload.open();
      workload.save(1);
      workload.sync();
      cutPower(disk, workload);
      workload.open();
      workload.close();
    }
  }

  /** Makes one force fail: the n-th from now on, of a file with this suffix. */
  private static void failForceOf(String end, int n, SimulatedDisk disk) {
    int[] seen = new int[1];
    disk.intercept(operation -> {
      boolean force = operation.kind() == Operation.Kind.FORCE;
      if (force && operation.path().endsWith(end) && ++seen[0] == n) {
        disk.failForce(1);
      }
    });
  }

  @Test
  void st03_sealIsDurableAfterFailedForce() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
      Workload workload = new Workload(disk, "n1", SEGMENT_BYTES, 1);
      workload.open();
      workload.save(1);
      // The first force is that of the entries, before the next segment exists.
      failForceOf("1.seg", 2, disk);
      assertThatIOException().isThrownBy(() -> workload.append(1, 12, 40));
      assertThat(disk.files()).anyMatch(file -> file.endsWith("2.seg"));
      workload.closeAfterFailure();
      disk.heal();

      workload.open();
      workload.append(workload.expectedLog().current().size() + 1L, 20, 40);
      workload.sync();
      cutPower(disk, workload);
      workload.open();
      workload.close();
    }
  }

  /** Blocks can read as zeros after a power cut if their first force failed. */
  @Test
  void st03_recoveredEntriesAreDurableAfterFailedForceOfNewBlocks() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
      Workload workload = new Workload(disk, "n1", 100_000, 1);
      workload.open();
      workload.save(1);
      workload.append(1, 3, 4000);
      disk.failForce(1);
      assertThatIOException().isThrownBy(workload::sync);
      workload.closeAfterFailure();

      workload.open();
      workload.append(workload.expectedLog().current().size() + 1L, 3, 4000);
      workload.sync();
      cutPower(disk, workload);
      workload.open();
      workload.close();
    }
  }

  /** A segment with a failed force must not become a later one. */
  @Test
  void st03_segmentWithFailedForceIsNotReused() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
      Workload workload = new Workload(disk, "n1", 9000, 1);
      workload.open();
      workload.save(1);
      // The seal is the first record in the last block.
      workload.append(1, 2, 3950);
      failForceOf("1.seg", 2, disk);
      assertThatIOException().isThrownBy(() -> workload.append(3, 4, 3950));
      workload.closeAfterFailure();
      disk.heal();

      workload.open();
      long last = workload.expectedLog().current().size();
      workload.append(last + 1, 2, 4000);
      workload.sync();
      workload.snapshot(last, 300);
      workload.compact(last);
      workload.append(last + 3, 6, 4000);
      workload.sync();
      cutPower(disk, workload);
      workload.open();
      workload.close();
    }
  }

  /** Such a file can lose later records. Another program can prevent its removal for a while. */
  @Test
  void st03_preparedFileWithFailedForceIsNotUsed() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
      Workload workload = new Workload(disk, "n1", 9000, 1);
      workload.open();
      workload.save(1);
      workload.append(1, 1, 5000);
      workload.sync();
      disk.failForce(1);
      disk.intercept(operation -> {
        if (operation.kind() == Operation.Kind.DELETE) {
          throw new IOException("in use");
        }
      });
      workload.idle();
      disk.heal();
      for (int index = 2; index <= 5; index++) {
        workload.append(index, 1, 5000);
        workload.sync();
        workload.idle();
      }
      cutPower(disk, workload);
      workload.open();
      workload.close();
    }
  }

  @Test
  void st03_failedRepairOfTornWriteIsRepeated() throws IOException {
    for (int seed = 0; seed < 40; seed++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
      Workload workload = new Workload(disk, "n1", 6000, 1);
      workload.open();
      workload.save(1);
      workload.append(1, 2, 40);
      workload.sync();
      workload.append(3, 1, 4000);
      cutPower(disk, workload);
      failForceOf("wal/empty.tmp", 1, disk);
      assertThatIOException().isThrownBy(workload::open);
      assertThat(disk.files()).noneMatch(file -> file.endsWith(".tmp"));
      workload.closeAfterFailure();
      disk.heal();

      workload.open();
      workload.append(workload.expectedLog().current().size() + 1L, 3, 5900);
      workload.sync();
      cutPower(disk, workload);
      workload.open();
      workload.close();
    }
  }

  /** Unsynced bytes can disappear from the memory of the operating system, for example. */
  @Test
  void st03_neverReplacesLogByDifferentCopy() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    Workload workload = new Workload(disk, "n1", 6000, 1);
    workload.open();
    workload.save(1);
    workload.append(1, 2, 40);
    workload.close();
    disk.intercept(operation -> {
      if (operation.kind() == Operation.Kind.FORCE
          && operation.path().equals("/n1/wal/empty.tmp")) {
        disk.flipBit(operation.path(), 8 * 300);
      }
    });
    assertThatIOException().isThrownBy(workload::open).withMessageContaining("changed while");
    disk.heal();
    workload.open();
    workload.close();
  }

  /** After a failed force the pages count as clean, and their content is still readable. */
  @Test
  void sn03_copiesReceivedBytesAfterFailedForce() throws IOException {
    SentSnapshot sent = SentSnapshot.of(SentSnapshot.id(5, 3000), new LogPosition(2, 40));
    for (int seed = 0; seed < 20; seed++) {
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(seed));
      Workload workload = new Workload(disk, "n1", SEGMENT_BYTES, 1);
      workload.open();
      workload.save(2);
      disk.intercept(operation -> {
        if (operation.kind() == Operation.Kind.FORCE) {
          disk.intercept(next -> {
            disk.killProcess();
            throw new IOException("dead before it could react");
          });
          throw new IOException("not forced");
        }
      });
      assertThatIOException().isThrownBy(() -> workload.install(sent));
      workload.closeAfterFailure();
      disk.heal();
      workload.open();
      workload.install(sent);
      cutPower(disk, workload);
      workload.open();
      workload.close();
    }
  }
}

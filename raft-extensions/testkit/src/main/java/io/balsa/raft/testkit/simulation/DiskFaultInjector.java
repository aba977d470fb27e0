package io.balsa.raft.testkit.simulation;

import io.balsa.raft.StateMachine;
import io.balsa.raft.StorageException;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.schedule.Fault;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Injects faults into disks and directories.
 *
 * <ul>
 *   <li>Data is corrupted only where the log can prove that it was durable, and on a minority of
 *       the hosts. An intact copy of each committed entry remains.
 * </ul>
 */
final class DiskFaultInjector<M extends StateMachine> {
  private final SimulatedCluster<M> cluster;
  private final SplittableRandom random;

  DiskFaultInjector(SimulatedCluster<M> cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
  }

  /**
   * Injects a fault. Returns false if the fault has no effect in the present state of the cluster.
   */
  boolean apply(Fault fault, SimulatedHost<M> target) {
    switch (fault) {
      case FAILED_WRITE -> target.faultyDisk().failWrite(random.nextInt(1, 20));
      case TORN_WRITE -> target.faultyDisk().tearWrite(random.nextInt(1, 20), random.nextInt(600));
      case FAILED_SYNC -> target.faultyDisk().failForce(random.nextInt(1, 20));
      case FAILED_READ -> target.faultyDisk().failRead(random.nextInt(1, 20));
      case FAILING_DISK -> failFor(target, random.nextLong(6 * RunParameters.SECOND));
      case FULL_DISK -> fillFor(target, random.nextLong(6 * RunParameters.SECOND));
      case READ_ONLY_DISK -> makeReadOnlyFor(target, random.nextLong(6 * RunParameters.SECOND));
      default -> {
        return applyToFiles(fault, target);
      }
    }
    return true;
  }

  /**
   * Corrupts a snapshot that another host downloads, or fails the receiver's disk. Returns false if
   * this kind of fault does neither.
   */
  boolean disturbDownload(Fault fault, SimulatedHost<M> source, SimulatedHost<M> receiver) {
    int operation = random.nextInt(1, 4);
    switch (fault) {
      case FAILED_WRITE -> receiver.faultyDisk().failWrite(operation);
      case TORN_WRITE -> receiver.faultyDisk().tearWrite(operation, random.nextInt(600));
      case FAILED_SYNC -> receiver.faultyDisk().failForce(operation);
      case BIT_ROT, MISDIRECTED_WRITE, TRUNCATED_FILE -> {
        return corruptAnySnapshot(fault, source);
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Corrupts a snapshot, if there is one and a majority of the hosts stays intact. */
  void corruptSnapshot(SimulatedHost<M> target) {
    List<Fault> kinds = List.copyOf(RunParameters.CORRUPTION);
    Fault fault = kinds.get(random.nextInt(kinds.size()));
    boolean isHosted =
        cluster.backgroundGroups().count() > 0; // no operator rebuilds a replica here
    if (cluster.parameters().mayCorrupt() && !isHosted && corruptAnySnapshot(fault, target)) {
      cluster.injected(fault, target.id());
    }
  }

  /** Fails one of the next two writes. */
  void failSoon(SimulatedHost<M> target) {
    target.faultyDisk().failWrite(random.nextInt(1, 3));
  }

  private boolean applyToFiles(Fault fault, SimulatedHost<M> target) {
    return switch (fault) {
      case DIRECTORY_OPENED_TWICE -> openDirectoryTwice(target);
      case DIRECTORY_OF_ANOTHER_NODE -> openCopyOfAnotherNode(target);
      default -> corrupt(fault, target);
    };
  }

  private void failFor(SimulatedHost<M> target, long nanos) {
    cluster.faultTimeline().lastsUntil(cluster.timeline().now() + nanos);
    target.failDiskUntil(cluster.timeline().now() + nanos);
  }

  private void fillFor(SimulatedHost<M> target, long nanos) {
    target.faultyDisk().limitSpace(random.nextLong(5_000));
    cluster.faultTimeline().lastsUntil(cluster.timeline().now() + nanos);
    cluster.timeline().after(nanos, () -> target.disk().limitSpace(1L << 40));
  }

  private void makeReadOnlyFor(SimulatedHost<M> target, long nanos) {
    target.faultyDisk().setReadOnly(true);
    cluster.faultTimeline().lastsUntil(cluster.timeline().now() + nanos);
    cluster.timeline().after(nanos, () -> target.disk().setReadOnly(false));
  }

  /**
   * Corrupts a snapshot or a segment. The last segment is corrupted up to its present end, once
   * later writes prove that this part was durable.
   */
  private boolean corrupt(Fault fault, SimulatedHost<M> target) {
    SimulatedDisk disk = target.disk();
    List<String> segments = disk.files().stream().filter(f -> f.endsWith(".seg")).toList();
    if (segments.isEmpty()) {
      return false;
    }
    if (random.nextInt(3) == 0 && corruptAnySnapshot(fault, target)) {
      return true;
    }
    String file = segments.get(random.nextInt(segments.size()));
    int end = endOfContent(disk.content(file));
    if (!file.equals(segments.getLast())) {
      return corrupt(fault, target, file, end);
    }
    DurabilityTracker.Marker marker = target.durability().mark();
    cluster
        .timeline()
        .after(
            random.nextLong(2 * RunParameters.SECOND),
            () -> {
              boolean inFaultPeriod = cluster.parameters().faultPeriod() > 0;
              boolean exists = disk.files().contains(file);
              if (inFaultPeriod
                  && exists
                  && target.durability().isProvenDurable(marker)
                  && corrupt(fault, target, file, end)) {
                cluster.injected(fault, target.id());
              }
            });
    return false;
  }

  private boolean corruptAnySnapshot(Fault fault, SimulatedHost<M> target) {
    SimulatedDisk disk = target.disk();
    List<String> snapshots = disk.files().stream().filter(f -> f.endsWith(".snap")).toList();
    if (snapshots.isEmpty()) {
      return false;
    }
    String file = snapshots.get(random.nextInt(snapshots.size()));
    return corrupt(fault, target, file, disk.content(file).length);
  }

  private static int endOfContent(byte[] content) {
    int end = content.length;
    while (end > 0 && content[end - 1] == 0) {
      end--;
    }
    return end;
  }

  private boolean corrupt(Fault fault, SimulatedHost<M> target, String file, int end) {
    long corruptHosts = cluster.hosts().stream().filter(SimulatedHost::isCorrupt).count();
    boolean tooMany = !target.isCorrupt() && 2 * (corruptHosts + 1) >= cluster.hosts().size();
    if (tooMany || end < 2 || !cluster.isBootstrapped()) {
      return false;
    }
    target.markCorrupt();
    SimulatedDisk disk = target.disk();
    int half = end / 2;
    switch (fault) {
      case BIT_ROT -> disk.flipBit(file, random.nextLong(8L * end));
      case MISDIRECTED_WRITE -> disk.swapBlocks(file, 0, half, random.nextInt(1, half + 1));
      case TRUNCATED_FILE -> disk.truncate(file, random.nextInt(end));
      default -> throw new AssertionError("no injector for " + fault);
    }
    return true;
  }

  private boolean openDirectoryTwice(SimulatedHost<M> target) {
    if (!target.isUp() || target.isDirectoryDeleted()) {
      return false;
    }
    startSecondProcess(target, "two processes have opened one directory", target.directory());
    return true;
  }

  /** Starts a node in a copy of another node's directory. */
  private boolean openCopyOfAnotherNode(SimulatedHost<M> target) {
    List<SimulatedHost<M>> hosts = cluster.hosts();
    SimulatedHost<M> owner = hosts.get(random.nextInt(hosts.size()));
    if (owner == target || !owner.isUp()) {
      return false;
    }
    SimulatedDisk copy = owner.disk().copy();
    copy.heal();
    copy.killProcess();
    if (copy.files().stream().noneMatch(f -> f.endsWith(".seg"))) {
      return false;
    }
    startSecondProcess(target, "started in the directory of " + owner, copy.root().resolve("data"));
    return true;
  }

  /** Starts a second process of a host. The storage must refuse it. */
  private void startSecondProcess(SimulatedHost<M> target, String error, Path directory) {
    SimulatedProcess<M> second = new SimulatedProcess<>(cluster, target, 0);
    try {
      second.begin(directory);
      cluster.fail(new AssertionError(target + ": " + error));
    } catch (StorageException e) {
      cluster.note(target.id(), "refused: " + e.getMessage());
    } catch (IOException e) {
      cluster.note(target.id(), "the disk failed before the refusal: " + e.getMessage());
    }
    second.end();
    second.closeStorage();
  }
}

package io.balsa.raft.testkit.simulation;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.StorageException;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.invariant.Observation;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A machine with a disk, on which processes run one after the other.
 *
 * <ul>
 *   <li>At most one process runs at a time; {@code process} is null while the machine or the
 *       process is down.
 *   <li>A host stays down for good if its node refuses to start with a corrupt log.
 * </ul>
 */
final class SimulatedHost<M extends StateMachine> {
  private static final long RETRY = RunParameters.SECOND;

  /** How long a failing state machine prevents snapshots. */
  private static final long THROWING = 5 * RunParameters.SECOND;

  private final SimulatedCluster<M> cluster;
  private final NodeId id;
  private SimulatedDisk disk;
  private final DurabilityTracker durability = new DurabilityTracker();
  private WatchedMachine.@Nullable PersistedState persistedState;
  private @Nullable SimulatedProcess<M> process;
  private @Nullable SimulatedProcess<M> lastProcess;
  private UnfinishedDeletions deletions = new UnfinishedDeletions();
  private int processCount;
  private boolean poweredOff;
  private boolean heldDown;
  private boolean directoryDeleted;
  private boolean corrupt;
  private boolean excluded;
  private boolean hasLaterRelease;
  private long diskFailsUntil;
  private boolean diskIsFaulty;
  private boolean diskWasFaulty;
  private int operationsUntilCrash = -1;
  private boolean crashCutsPower;
  private @Nullable CallbackPoint throwsAt;
  private long throwsUntil;

  /** The time at which the operator restarts the halted node. */
  private long restartsAt = Long.MAX_VALUE;

  SimulatedHost(SimulatedCluster<M> cluster, NodeId id) {
    this.cluster = cluster;
    this.id = id;
    newDisk();
  }

  private void newDisk() {
    disk = new SimulatedDisk(cluster.random().split());
    disk.intercept(operation -> beforeDiskOperation());
  }

  NodeId id() {
    return id;
  }

  SimulatedDisk disk() {
    return disk;
  }

  /** Returns the state of a durable state machine, or null. */
  WatchedMachine.@Nullable PersistedState persistedState() {
    return persistedState;
  }

  void persist(WatchedMachine.PersistedState state) {
    persistedState = state;
  }

  DurabilityTracker durability() {
    return durability;
  }

  Path directory() {
    return disk.root().resolve("data");
  }

  /**
   * Returns the running process, or null. Its node is null during the start, and while a host waits
   * for an invitation.
   */
  @Nullable SimulatedProcess<M> processOrNull() {
    return process;
  }

  /** Returns the process, which must be running. */
  SimulatedProcess<M> process() {
    return requireNonNull(process);
  }

  /** Returns whether a process runs, and has started its node of the main group. */
  boolean isUp() {
    return process != null && process.hasNode();
  }

  /** Returns the host of all groups, or null if none runs. */
  @Nullable RaftHost<?> raftHost() {
    return process == null ? null : process.raftHost();
  }

  UnfinishedDeletions deletions() {
    return deletions;
  }

  /** Returns whether the disk has had a fault since the start of the process. */
  boolean hasHadFaultyDisk() {
    return diskWasFaulty;
  }

  int processCount() {
    return processCount;
  }

  boolean leads() {
    return isUp() && process().node().status().role() == Role.LEADER;
  }

  /** Returns whether this host stays down for good, because its node refuses its corrupt log. */
  boolean isExcluded() {
    return excluded;
  }

  boolean isCorrupt() {
    return corrupt;
  }

  void markCorrupt() {
    corrupt = true;
  }

  // ---- start and stop

  void start() {
    if (process != null || excluded || heldDown) {
      return;
    }
    if (lastProcess != null && lastProcess.isPausedWithinAction()) {
      cluster.timeline().after(RETRY, this::start); // its last action is still paused
      return;
    }
    if (directoryDeleted) {
      replaceDisk();
    }
    if (poweredOff) {
      poweredOff = false;
      disk.restorePower();
    }
    SimulatedProcess<M> next = new SimulatedProcess<>(cluster, this, ++processCount);
    process = next;
    lastProcess = next;
    diskWasFaulty = diskIsFaulty;
    try {
      next.begin(directory());
      cluster.note(id, "started");
      cluster.faultTimeline().started(id);
    } catch (IOException e) {
      if (process == next) {
        next.end();
        next.closeStorage();
        process = null;
        startFailed(e);
      }
    }
  }

  private void startFailed(IOException e) {
    cluster.note(id, "not started: " + e);
    cluster.observe(new Observation.Killed(id));
    if (corrupt && e instanceof StorageException) {
      exclude();
    } else if (diskIsFaulty) {
      cluster.timeline().after(RETRY, this::start);
    } else {
      cluster.fail(new AssertionError(id + " does not start, although its disk has no fault", e));
    }
  }

  private void exclude() {
    excluded = true;
    cluster.counts().corruptLogRefused();
  }

  void kill() {
    crash(false);
  }

  void cutPower() {
    crash(true);
  }

  /** Ends the process and prevents its restart until {@link #endDowntime}. */
  void stayDown() {
    crash(false);
    heldDown = true;
  }

  void endDowntime() {
    heldDown = false;
    start();
  }

  /** Ends the process and replaces the disk with an empty one. */
  void loseDisk() {
    crash(false);
    replaceDisk();
  }

  /** Deletes all files under the running process. Its next write fails. */
  void deleteFiles() {
    disk.setReadOnly(false); // a read-only file system keeps its files
    disk.intercept(operation -> {});
    try (Stream<Path> files = Files.walk(directory())) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (!file.equals(directory())) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    disk.intercept(operation -> beforeDiskOperation());
    faultyDisk().failWrite(1);
    directoryDeleted = true;
  }

  /** Restarts the process with an empty disk, unless that has happened already. */
  void restartIfDirectoryDeleted() {
    if (directoryDeleted) {
      crash(false);
      cluster.restartLater(this);
    }
  }

  boolean isDirectoryDeleted() {
    return directoryDeleted;
  }

  private void replaceDisk() {
    directoryDeleted = false;
    deletions = new UnfinishedDeletions();
    newDisk();
    poweredOff = false;
    diskIsFaulty = false;
    diskFailsUntil = 0;
    onMainGroupEmpty();
  }

  /** The next node of the main group begins without data. */
  void onMainGroupEmpty() {
    persistedState = null;
    cluster.observe(new Observation.Wiped(id));
  }

  private void crash(boolean power) {
    operationsUntilCrash = -1;
    SimulatedProcess<M> ended = process;
    if (ended != null) {
      ended.end();
      process = null;
      cluster.clients().processEnded(ended);
      cluster.staleReaders().processEnded(ended);
      if (!power) {
        cluster.network().notifyPeersOfEnd(id);
      }
    }
    if (power) {
      poweredOff = true;
      disk.cutPower();
    } else {
      disk.killProcess();
    }
    if (ended != null) {
      cluster.faultTimeline().stopped(id);
      cluster.observe(new Observation.Killed(id));
      cluster.timeline().after(0, ended::closeStorage);
    }
  }

  /** Closes the node in an orderly way if possible, and ends the process. */
  void stop() {
    SimulatedProcess<M> closing = process;
    if (closing != null && closing.isPausedWithinAction()) {
      kill();
    } else if (closing != null) {
      closing.close();
      if (process == closing) {
        if (closing.hasNode()) {
          closing.listener().onClosed();
          closing.machine().onClosed();
        }
        closing.end();
        process = null;
        cluster.clients().processEnded(closing);
        cluster.staleReaders().processEnded(closing);
        cluster.faultTimeline().stopped(id);
        cluster.observe(new Observation.Killed(id));
      }
    }
  }

  /** Restarts the process with a later release of the library. */
  void upgrade() {
    hasLaterRelease = true;
    stop();
    start();
  }

  boolean hasLaterRelease() {
    return hasLaterRelease;
  }

  /** Restarts a failed process, like an init system. */
  void supervise() {
    if (process == null) {
      return;
    }
    process.checkNoReplicaHasStopped();
    discardRemains();
    if (process == null) {
      return; // it has crashed meanwhile
    } else if (process.hasLostMainGroup()
        || process.otherNodes().stream().anyMatch(SimulatedHost::hasFailed)) {
      cluster.note(id, "a node has left or failed: " + requireNonNull(raftHost()).failedGroups());
      if (!diskWasFaulty && process.otherNodes().stream().anyMatch(SimulatedHost::hasFailed)) {
        cluster.fail(
            new AssertionError(id + ": failed without a fault: " + cluster.backgroundGroups()));
      }
      stop();
      start();
      return;
    } else if (!isUp()) {
      return;
    }
    NodeStatus.Health health = process.node().status().health();
    long thrownAt = process.machine().thrownAt();
    if (health.state() != NodeStatus.State.HALTED) {
      restartsAt = Long.MAX_VALUE;
    }
    if (health.state() == NodeStatus.State.HALTED) {
      restartsAt = Math.min(restartsAt, cluster.timeline().now() + cluster.bugs().patience());
      if (cluster.timeline().now() >= restartsAt) {
        cluster.note(id, "halted: " + health.problem());
        stop();
        cluster.bugs().onIncident(thrownAt);
        start();
      }
    } else if (health.state() == NodeStatus.State.FAILED) {
      cluster.note(id, "failed: " + health.problem());
      boolean hasThrown =
          health.problem().contains("threw an exception at index " + thrownAt + ":");
      if (!process.hasFailed() && !hasThrown && !isCausedByDisk(health.problem())) {
        cluster.fail(
            new AssertionError(
                id + " failed without a fault of the disk or of user code: " + health.problem()));
      }
      stop();
      cluster.bugs().onIncident(thrownAt);
      if (corrupt && health.problem().contains(CorruptDataException.class.getSimpleName())) {
        exclude();
      } else {
        start();
      }
    } else if (health.state() == NodeStatus.State.OUTDATED) {
      cluster.note(id, "upgraded: " + health.problem());
      upgrade();
    } else if (health.state() == NodeStatus.State.STORAGE_FAILED && !corrupt && !diskWasFaulty) {
      cluster.fail(
          new AssertionError(
              id
                  + " reports a storage failure, although its disk has no fault: "
                  + health.problem()));
    }
  }

  /** Plays the operator for the remains of an interrupted deletion, which can look corrupt. */
  private void discardRemains() {
    for (String group : deletions.groups()) {
      RaftHost<?> host = raftHost();
      if (host != null && host.failedGroups().getOrDefault(group, "").contains(" is corrupt ")) {
        if (!deletions.mayNeedOperator(group) && !corrupt && !directoryDeleted) {
          cluster.fail(
              new AssertionError(
                  id + " has not finished the deletion of its moved replica of " + group));
          return;
        }
        try {
          host.discardReplica(group);
        } catch (IOException e) {
          cluster.note(id, "could not discard " + group + ": " + e);
        }
      }
    }
  }

  private static boolean hasFailed(RaftNode<?> node) {
    return node.status().health().state() == NodeStatus.State.FAILED;
  }

  /** Returns whether the node may fail for good because of its disk. */
  private boolean isCausedByDisk(String problem) {
    return ((corrupt || directoryDeleted) && problem.matches("(?s).* corrupt .*"))
        || (diskWasFaulty && problem.contains("restore"));
  }

  // ---- faults

  /** Crashes the host after some more messages or disk operations. */
  void crashAfterOperations(int count, boolean power) {
    operationsUntilCrash = count;
    crashCutsPower = power;
  }

  void failDiskUntil(long time) {
    diskIsFaulty = true;
    diskWasFaulty = true;
    diskFailsUntil = time;
  }

  /** Returns the disk for fault injection. The node may then fail to start. */
  SimulatedDisk faultyDisk() {
    diskIsFaulty = true;
    diskWasFaulty = true;
    return disk;
  }

  /**
   * Makes user code throw at a callback, in this process or a later one. An error that stops the
   * node is thrown once.
   */
  void throwAt(CallbackPoint callback) {
    throwsAt = callback;
    throwsUntil = cluster.timeline().now() + THROWING;
  }

  boolean throwsNow(CallbackPoint callback) {
    boolean due = throwsAt == callback;
    boolean continues = !callback.stopsNode && cluster.timeline().now() < throwsUntil;
    if (due && !continues) {
      throwsAt = null;
    }
    return due;
  }

  void heal() {
    if (directoryDeleted) {
      crash(false);
    }
    disk.heal();
    disk.intercept(operation -> beforeDiskOperation());
    diskIsFaulty = false;
    diskFailsUntil = 0;
    operationsUntilCrash = -1;
    throwsAt = null;
    if (process != null) {
      process.pauseInRead(cluster.timeline().now()); // cancels a planned pause
    }
  }

  void countOperation() {
    if (operationsUntilCrash >= 0 && process != null && operationsUntilCrash-- == 0) {
      cluster.note(id, "crashes between two operations");
      crash(crashCutsPower);
      cluster.restartLater(this);
    }
  }

  private void beforeDiskOperation() throws IOException {
    if (process == null) {
      return; // a check of the simulation reads the disk
    }
    countOperation();
    if (diskFailsUntil > cluster.timeline().now()) {
      throw new IOException("simulated disk failure");
    }
  }

  @Override
  public String toString() {
    return id.toString();
  }
}

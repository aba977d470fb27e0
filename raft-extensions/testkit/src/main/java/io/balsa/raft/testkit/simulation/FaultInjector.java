package io.balsa.raft.testkit.simulation;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.StateMachine;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.testkit.schedule.Fault;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Injects the faults that the {@link RunParameters} name, at random times and hosts.
 *
 * <ul>
 *   <li>All faults end with the fault period.
 *   <li>The leader is chosen as often as all other hosts together.
 *   <li>With {@code CRASH_BETWEEN_OPERATIONS}, a host may also crash while it installs a snapshot
 *       or a configuration.
 *   <li>With disk faults, the download of a snapshot may fail too.
 * </ul>
 */
final class FaultInjector<M extends StateMachine> {
  private final SimulatedCluster<M> cluster;
  private final SplittableRandom random;
  private final DiskFaultInjector<M> disks;
  private final FaultScenarios<M> scenarios;
  private final long end;

  FaultInjector(SimulatedCluster<M> cluster) {
    this.cluster = cluster;
    random = cluster.random().split();
    disks = new DiskFaultInjector<>(cluster, random.split());
    scenarios = new FaultScenarios<>(cluster, disks, random.split());
    end = cluster.parameters().faultPeriod();
  }

  void start() {
    cluster.parameters().faults().keySet().forEach(this::schedule);
  }

  private void schedule(Fault fault) {
    long mean = requireNonNull(cluster.parameters().faults().get(fault));
    long at = cluster.timeline().now() + (long) (-Math.log(1 - random.nextDouble()) * mean);
    if (at < end) {
      cluster.timeline().at(at, () -> inject(fault));
    }
  }

  private void inject(Fault fault) {
    inject(fault, target());
    schedule(fault);
  }

  private void inject(Fault fault, SimulatedHost<M> target) {
    cluster.note(target.id(), "fault " + fault);
    cluster.faultTimeline().begin();
    if (apply(fault, target)) {
      cluster.injected(fault, target.id());
    }
  }

  /** Returns false if the fault has no effect in the present state. */
  private boolean apply(Fault fault, SimulatedHost<M> target) {
    switch (fault.category()) {
      case PROCESS:
        injectProcessFault(fault, target);
        return true;
      case THREADS:
        return target.isUp()
            && !target.process().isPausedWithinAction()
            && injectThreadFault(fault, target.process());
      case NETWORK:
        injectNetworkFault(fault, target);
        return cluster.hosts().size() > 1 || fault == Fault.NODE_OF_ANOTHER_CLUSTER;
      case SCENARIO:
        return scenarios.inject(fault);
      case CLUSTER:
        return cluster.administrator().execute(fault, target);
      default:
        return disks.apply(fault, target);
    }
  }

  /** Called when a host installs or has installed a snapshot. */
  void onSnapshot(SimulatedHost<M> host) {
    maybeCrashSoon(host);
  }

  /** Called when a configuration takes effect on a host. */
  void onConfiguration(SimulatedHost<M> host, Configuration configuration) {
    maybeCrashSoon(host);
    scenarios.onConfiguration(host, configuration);
  }

  /** Lets a host lose its disk now, if all its groups must survive that. */
  void loseDisk(NodeId id) {
    cluster.hosts().stream()
        .filter(host -> host.id().equals(id))
        .forEach(host -> inject(Fault.LOST_DISK, host));
  }

  private void maybeCrashSoon(SimulatedHost<M> host) {
    boolean crashes = cluster.parameters().faults().containsKey(Fault.CRASH_BETWEEN_OPERATIONS);
    if (crashes && random.nextInt(4) == 0) {
      host.crashAfterOperations(random.nextInt(20), random.nextBoolean());
    }
  }

  /** Called when a host requests a part of another host's snapshot. */
  void onRequest(SimulatedHost<M> source, SimulatedHost<M> receiver) {
    for (Fault fault : cluster.parameters().faults().keySet()) {
      if (fault.category() == Fault.Category.DISK
          && random.nextInt(20) == 0
          && disks.disturbDownload(fault, source, receiver)) {
        cluster.injected(fault, receiver.id());
      }
    }
    scenarios.onRequest(source, receiver);
  }

  private SimulatedHost<M> target() {
    List<SimulatedHost<M>> hosts = cluster.hosts();
    if (random.nextBoolean()) {
      for (SimulatedHost<M> host : hosts) {
        if (host.leads()) {
          return host;
        }
      }
    }
    return hosts.get(random.nextInt(hosts.size()));
  }

  /** Returns a random end for a fault that starts now. */
  private long until(long longest) {
    long limit = random.nextBoolean() ? longest : longest / 8;
    long until =
        Math.min(end, cluster.timeline().now() + random.nextLong(RunParameters.MILLI, limit));
    cluster.faultTimeline().lastsUntil(until);
    return until;
  }

  // ---- processes

  private void injectProcessFault(Fault fault, SimulatedHost<M> target) {
    switch (fault) {
      case KILL -> crash(target, false);
      case POWER_LOSS -> crash(target, true);
      case POWER_LOSS_OF_ALL_HOSTS -> cluster.hosts().forEach(host -> crash(host, true));
      case CRASH_BETWEEN_OPERATIONS ->
          target.crashAfterOperations(random.nextInt(200), random.nextBoolean());
      case REPEATED_CRASHES -> restartRepeatedly(target, random.nextInt(2, 6), false);
      case REPEATED_POWER_LOSS -> restartRepeatedly(target, random.nextInt(2, 6), true);
      case CLEAN_RESTART -> restart(target);
      default -> throw new AssertionError(fault);
    }
  }

  private void crash(SimulatedHost<M> target, boolean cutPower) {
    if (cutPower) {
      target.cutPower();
    } else {
      target.kill();
    }
    cluster.restartLater(target);
  }

  private void restart(SimulatedHost<M> target) {
    target.stop();
    cluster.restartLater(target);
  }

  private void restartRepeatedly(SimulatedHost<M> target, int times, boolean cutPower) {
    if (cutPower) {
      target.cutPower();
    } else {
      target.kill();
    }
    cluster
        .timeline()
        .after(
            random.nextLong(RunParameters.MILLI, 100 * RunParameters.MILLI),
            () -> {
              target.start();
              long next =
                  cluster.timeline().now()
                      + random.nextLong(RunParameters.MILLI, RunParameters.SECOND);
              if (times > 0 && next < end) {
                cluster.timeline().at(next, () -> restartRepeatedly(target, times - 1, cutPower));
              }
            });
  }

  /** Half of the errors are thrown while a command is applied. */
  private CallbackPoint randomCallback() {
    CallbackPoint[] all = CallbackPoint.values();
    return random.nextBoolean() ? CallbackPoint.APPLYING : all[random.nextInt(all.length)];
  }

  private boolean injectThreadFault(Fault fault, SimulatedProcess<M> process) {
    switch (fault) {
      case PAUSE -> process.pauseUntil(until(5 * RunParameters.SECOND));
      case PAUSE_DURING_READ -> process.pauseInRead(until(5 * RunParameters.SECOND));
      case SUSPENDED_VIRTUAL_MACHINE -> suspendProcess(process);
      case SLOW_CPU -> process.slowUntil(until(5 * RunParameters.SECOND));
      case STOPPED_TIMERS -> process.stopTimersUntil(until(5 * RunParameters.SECOND));
      case CLOCK_JUMP -> process.clock().jump(random.nextLong(10 * RunParameters.SECOND));
      case CLOCK_JITTER -> {
        return jitterAllClocks();
      }
      case STALLED_DISK -> stallDisk(process);
      case USER_CODE_THROWS -> process.host().throwAt(randomCallback());
      case STATE_MACHINE_BLOCKS -> process.blockStateMachineUntil(until(8 * RunParameters.SECOND));
      default -> throw new AssertionError(fault);
    }
    return true;
  }

  /** All machines have the same defect. A step back extends a lease, and must fit its margin. */
  private boolean jitterAllClocks() {
    if (cluster.parameters().clockDrift() > 0.1) {
      return false; // the drift uses the whole margin
    }
    long lag = cluster.parameters().electionTimeout().toNanos() / 10;
    long period = random.nextLong(RunParameters.MILLI / 10, lag);
    long until = until(20 * RunParameters.SECOND);
    for (SimulatedHost<M> host : cluster.hosts()) {
      if (host.isUp()) {
        host.process().clock().jitter(lag, period, until);
      }
    }
    return true;
  }

  /** Stalls the disk. In a third of the cases the host loses power meanwhile. */
  private void stallDisk(SimulatedProcess<M> process) {
    long until = until(8 * RunParameters.SECOND);
    process.stallDiskUntil(until);
    if (random.nextInt(3) == 0) {
      long when = random.nextLong(cluster.timeline().now(), 1 + until);
      cluster
          .timeline()
          .at(
              when,
              () -> {
                if (process.host().processOrNull() == process) {
                  crash(process.host(), true);
                }
              });
    }
  }

  /**
   * Pauses the process like a suspended virtual machine. Its last messages are lost, and disk
   * operations may outlast the pause.
   */
  private void suspendProcess(SimulatedProcess<M> process) {
    long soon = until(100 * RunParameters.MILLI);
    NodeId id = process.host().id();
    others(process.host()).forEach(other -> cluster.network().cut(id, other, soon));
    if (random.nextBoolean()) {
      process.stallDiskUntil(until(8 * RunParameters.SECOND));
    }
    cluster.timeline().at(soon, () -> process.pauseUntil(until(6 * RunParameters.SECOND)));
  }

  // ---- the network

  private void injectNetworkFault(Fault fault, SimulatedHost<M> target) {
    long until = until(8 * RunParameters.SECOND);
    SimulatedNetwork<M> network = cluster.network();
    switch (fault) {
      case PARTITION -> partition(until);
      case ISOLATION -> others(target).forEach(other -> cutBoth(target.id(), other, until));
      case ONE_WAY_PARTITION -> oneWayPartition(target, until);
      case PARTIAL_PARTITION -> partialPartition(until);
      case STAGGERED_PARTITIONS -> staggeredPartitions();
      case HALF_OPEN_CONNECTION ->
          others(target).forEach(other -> network.silence(target.id(), other, until));
      case SLOW_LINK -> others(target).forEach(other -> network.slow(target.id(), other, until));
      case CONNECTION_RESET -> others(target).forEach(other -> network.reset(target.id(), other));
      case NODE_OF_ANOTHER_CLUSTER -> foreignNode(target).sendMessages();
      default -> throw new AssertionError(fault);
    }
  }

  /** The node has the name of a node of this cluster, or another one. */
  private ForeignClusterNode<M> foreignNode(SimulatedHost<M> target) {
    NodeId id = random.nextBoolean() ? target.id() : new NodeId("foreigner");
    return new ForeignClusterNode<>(cluster, id, random.split(), until(8 * RunParameters.SECOND));
  }

  private List<NodeId> others(SimulatedHost<M> host) {
    List<NodeId> others = new ArrayList<>();
    cluster.hosts().forEach(h -> others.add(h.id()));
    others.remove(host.id());
    return others;
  }

  private void cutBoth(NodeId a, NodeId b, long until) {
    cluster.network().cut(a, b, until);
    cluster.network().cut(b, a, until);
    if (random.nextBoolean()) {
      cluster.network().reset(a, b);
    }
  }

  private void partition(long until) {
    List<NodeId> one = new ArrayList<>();
    List<NodeId> other = new ArrayList<>();
    cluster.hosts().forEach(host -> (random.nextBoolean() ? one : other).add(host.id()));
    one.forEach(a -> other.forEach(b -> cutBoth(a, b, until)));
  }

  private void oneWayPartition(SimulatedHost<M> target, long until) {
    boolean inbound = random.nextBoolean();
    for (NodeId other : others(target)) {
      if (random.nextInt(3) > 0) {
        cluster.network().cut(inbound ? other : target.id(), inbound ? target.id() : other, until);
      }
    }
  }

  private void partialPartition(long until) {
    for (SimulatedHost<M> a : cluster.hosts()) {
      for (NodeId b : others(a)) {
        if (random.nextInt(3) == 0) {
          cluster.network().cut(a.id(), b, until);
        }
      }
    }
  }

  /** Cuts off one host after the other, and reconnects them in another order. */
  private void staggeredPartitions() {
    for (SimulatedHost<M> host : cluster.hosts()) {
      long from = random.nextLong(3 * RunParameters.SECOND);
      long until = until(8 * RunParameters.SECOND);
      cluster
          .timeline()
          .after(
              from,
              () -> others(host).forEach(other -> cluster.network().cut(host.id(), other, until)));
    }
  }
}

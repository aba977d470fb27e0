package io.balsa.raft.testkit.simulation;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.testkit.schedule.Fault;
import io.balsa.raft.testkit.schedule.FaultTimeline;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Changes members, transfers the leadership and takes snapshots at random, through the API of the
 * nodes.
 *
 * <ul>
 *   <li>A disk is lost only if the other hosts keep a quorum. The next one is lost only after the
 *       node has rejoined under its new incarnation, because a cluster tolerates the loss of a
 *       minority of disks.
 *   <li>After the faults, all hosts become voters again.
 *   <li>Each operation must complete, unless its process ends.
 * </ul>
 */
final class Administrator<M extends StateMachine> {
  /** A pending operation. */
  private record Operation<M extends StateMachine>(
      SimulatedProcess<M> process, String description) {}

  private final SimulatedCluster<M> cluster;
  private final SplittableRandom random;
  private int pendingChanges;
  private @Nullable SimulatedHost<M> diskLost;
  private @Nullable UUID lostIncarnation;
  private @Nullable SimulatedHost<M> upgraded;
  private final List<Operation<M>> operations = new ArrayList<>();

  Administrator(SimulatedCluster<M> cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
  }

  /**
   * Executes an administrative operation. Returns false if the node is down or the operation has no
   * effect now.
   */
  boolean execute(Fault fault, SimulatedHost<M> host) {
    if (!host.isUp()) {
      return false;
    }
    if (fault == Fault.LOST_DISK) {
      return loseDisk(host);
    }
    RaftNode<M> node = host.process().node();
    switch (fault) {
      case TAKE_SNAPSHOT -> takeSnapshot(host);
      case TRANSFER_LEADERSHIP -> track(host, fault, transfer(node));
      case CHANGE_MEMBERS -> {
        if (diskLost != null && !hasRejoined()) {
          return false;
        }
        change(host, node, randomConfiguration(node.status().configuration()));
        if (random.nextInt(3) == 0) {
          cluster
              .timeline()
              .after(
                  random.nextLong(RunParameters.SECOND),
                  () -> changeIfPossible(host, this::randomConfiguration));
        }
      }
      case ROLLING_UPGRADE -> upgrade(host);
      default -> throw new AssertionError(fault);
    }
    return true;
  }

  /**
   * Upgrades the library on one host. Later, this host becomes the leader, and writes an entry or a
   * configuration that the others do not know.
   */
  private void upgrade(SimulatedHost<M> host) {
    if (upgraded == null) {
      upgraded = host;
      host.upgrade();
    } else if (upgraded.isUp()) {
      CompletableFuture<Void> transfer =
          upgraded.process().node().transferLeadership(upgraded.id().value());
      transfer.whenComplete((done, failure) -> {
        if (cluster.parameters().mayCorrupt() || random.nextBoolean()) {
          cluster
              .network()
              .request(requireNonNull(upgraded).id(), LaterRelease.REQUEST, response -> {});
        } else if (host != upgraded) {
          changeIfPossible(requireNonNull(upgraded), now -> withNewRole(now, host));
        }
      });
    }
  }

  /** Returns whether a rolling upgrade of the library has begun. */
  boolean hasUpgraded() {
    return upgraded != null;
  }

  private static Configuration withNewRole(Configuration now, SimulatedHost<?> host) {
    return now.voters().size() > 1 ? LaterRelease.withNewRole(now, member(host)) : now;
  }

  private CompletableFuture<Void> transfer(RaftNode<M> node) {
    List<SimulatedHost<M>> hosts = cluster.hosts();
    return random.nextInt(3) == 0
        ? node.transferLeadership()
        : node.transferLeadership(hosts.get(random.nextInt(hosts.size())).id().value());
  }

  /** Transfers the leadership to another host, if possible. */
  void transferLeadership(SimulatedHost<M> leader, NodeId target) {
    RaftNode<M> node = leader.process().node();
    track(leader, Fault.TRANSFER_LEADERSHIP, node.transferLeadership(target.value()));
  }

  void takeSnapshot(SimulatedHost<M> host) {
    boolean isBackup = random.nextBoolean();
    track(
        host, Fault.TAKE_SNAPSHOT, isBackup ? takeBackup(host) : host.process().node().snapshot());
  }

  /**
   * A backup contains each command that was acknowledged before it began, whichever node takes it.
   */
  private CompletableFuture<?> takeBackup(SimulatedHost<M> host) {
    long committed = 0;
    for (SimulatedHost<M> each : cluster.hosts()) {
      boolean runs = each.isUp();
      committed = Math.max(committed, runs ? each.process().node().status().commitIndex() : 0);
    }
    long expected = committed;
    CompletableFuture<ClientResponse> backup = new CompletableFuture<>();
    cluster.network().request(host.id(), new ClientRequest.TakeSnapshot(), backup::complete);
    return backup.thenAccept(response -> {
      if (response instanceof ClientResponse.SnapshotTaken taken
          && taken.snapshot().index() < expected) {
        cluster.fail(
            new AssertionError(
                "a backup from %s ends at index %d, but index %d was committed before it began"
                    .formatted(host.id(), taken.snapshot().index(), expected)));
      }
    });
  }

  /** Returns a random configuration. One in three mostly replaces the present voters. */
  private Configuration randomConfiguration(Configuration now) {
    boolean replaces = random.nextInt(3) == 0;
    List<Member> voters = new ArrayList<>();
    List<Member> learners = new ArrayList<>();
    for (SimulatedHost<M> host : cluster.hosts()) {
      int role;
      if (replaces) {
        role = now.isVoter(host.id()) ? random.nextInt(2, 6) : 0;
      } else {
        role = random.nextInt(5);
      }
      if (role < 3) {
        voters.add(member(host).withPriority(random.nextInt(4) == 0 ? random.nextInt(3) : 0));
      } else if (role == 3) {
        learners.add(member(host));
      }
    }
    return voters.isEmpty() ? allHosts() : Configuration.of(voters, learners);
  }

  private static Member member(SimulatedHost<?> host) {
    return new Member(host.id(), host.id() + ":1");
  }

  private Configuration allHosts() {
    return Configuration.of(cluster.hosts().stream().map(Administrator::member).toList());
  }

  /** Requests a change, possibly during another one. */
  private void changeIfPossible(SimulatedHost<M> host, UnaryOperator<Configuration> change) {
    if (host.isUp() && cluster.parameters().faultPeriod() > 0 && diskLost == null) {
      RaftNode<M> node = host.process().node();
      change(host, node, change.apply(node.status().configuration()));
    }
  }

  private void change(SimulatedHost<M> host, RaftNode<M> node, Configuration target) {
    pendingChanges++;
    CompletableFuture<Void> change = node.changeConfiguration(current -> target);
    change.whenComplete((done, failure) -> pendingChanges--);
    track(host, Fault.CHANGE_MEMBERS, change);
  }

  // ---- disks

  private boolean loseDisk(SimulatedHost<M> target) {
    Configuration common = commonConfiguration();
    boolean isExpendable =
        cluster.isBootstrapped()
            && cluster.backgroundGroups().canLoseDisk(target)
            && common != null
            && common.isSimple()
            && (!common.isVoter(target.id()) || common.voters().size() > 2);
    if (!isExpendable || pendingChanges > 0 || (diskLost != null && !hasRejoined())) {
      return false;
    }
    Member member = requireNonNull(common).member(target.id());
    cluster.backgroundGroups().onDiskLost(target);
    diskLost = member == null ? null : target;
    lostIncarnation = member == null ? null : member.incarnation();
    if (member == null || random.nextBoolean()) {
      target.loseDisk();
      cluster.restartLater(target);
    } else {
      target.deleteFiles();
      cluster
          .timeline()
          .after(random.nextLong(4 * RunParameters.SECOND), target::restartIfDirectoryDeleted);
    }
    return true;
  }

  /**
   * Returns the configuration that all nodes use and know to be committed, or null. Without it, the
   * previous configuration may still be needed. A node whose storage fails, perhaps at the end of a
   * pause, can return to an earlier one.
   */
  private @Nullable Configuration commonConfiguration() {
    Configuration common = null;
    for (SimulatedHost<M> host : cluster.hosts()) {
      if (!host.isUp()) {
        return null;
      }
      NodeStatus status = host.process().node().status();
      boolean isCommitted = status.configurationIndex() <= status.commitIndex();
      boolean canReturnToEarlier =
          status.health().state() == NodeStatus.State.STORAGE_FAILED
              || host.process().pausedUntil() > cluster.timeline().now();
      if (canReturnToEarlier
          || !isCommitted
          || (common != null && !common.equals(status.configuration()))) {
        return null;
      }
      common = status.configuration();
    }
    return common;
  }

  private boolean hasRejoined() {
    Configuration common = commonConfiguration();
    Member member = common == null ? null : common.member(requireNonNull(diskLost).id());
    boolean rejoined =
        common != null
            && member != null
            && common.isSimple()
            && !requireNonNull(member.incarnation()).equals(lostIncarnation)
            && !common.isRejoining(member.id());
    if (rejoined) {
      diskLost = null;
    }
    return rejoined;
  }

  private void track(SimulatedHost<M> host, Fault fault, CompletableFuture<?> future) {
    SimulatedProcess<M> process = host.process();
    Operation<M> operation =
        new Operation<>(
            process,
            fault
                + " at "
                + process
                + ", since "
                + FaultTimeline.seconds(cluster.timeline().now())
                + " s");
    operations.add(operation);
    future.whenComplete((done, failure) -> {
      operations.remove(operation);
      if (!process.hasEnded()) {
        cluster.note(host.id(), fault + (failure == null ? " done" : ": " + failure.getMessage()));
      }
    });
  }

  /**
   * Returns true if all available hosts are voters; otherwise requests a change that makes them
   * voters. Pending operations might still change the members.
   */
  boolean allHostsAreVoters() {
    boolean rejoined = true;
    for (SimulatedHost<M> host : cluster.hosts()) {
      rejoined &=
          host.isExcluded() || (host.isUp() && hasAllVoters(host.process().node().status()));
    }
    for (SimulatedHost<M> host : cluster.hosts()) {
      if (!rejoined && host.leads()) {
        change(host, host.process().node(), allHosts());
      }
    }
    return rejoined && allOperationsCompleted();
  }

  /** Returns whether all operations have completed, apart from those of ended processes. */
  boolean allOperationsCompleted() {
    operations.removeIf(operation -> operation.process.hasEnded());
    return operations.isEmpty();
  }

  /** Returns the operations that have not completed. */
  List<String> pendingOperations() {
    return operations.stream().map(Operation::description).toList();
  }

  private boolean hasAllVoters(NodeStatus status) {
    Configuration configuration = status.configuration();
    return configuration.isSimple() && configuration.voters().size() == cluster.hosts().size();
  }
}

package io.balsa.raft.testkit.simulation;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.testkit.schedule.Fault;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.testkit.simulation.BackgroundGroups.NumberSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Plays the application and the operator for one group name: it creates a group, sends it requests,
 * moves it to other hosts, deletes it, and creates it again. Each request adds a new number to a
 * replicated set. Each creation starts a new <em>cluster</em>, with its own cluster id, while
 * replicas of an earlier one may still exist.
 *
 * <p>The driver follows the rules of {@link RaftHost}, and checks its guarantees:
 *
 * <ul>
 *   <li>One host creates the group from its existing data. It repeats the call at each start until
 *       the group is deleted, also after the loss of its disk, and after the group has moved away.
 *   <li>At least one founder (a host in the member list of the creation) keeps a replica, or a
 *       <em>trace</em>: the record that the group has moved away. The guarantees require that.
 *   <li>The creator may lose its disk as soon as any node is ready.
 *   <li>An operator deletes an unfinished creation if the status of the creator says so.
 *   <li>{@code onDelete} removes the last copy of the data only after a deletion.
 *   <li>The name is used again when the deleted cluster has at most one replica left.
 *   <li>Only the latest cluster executes requests. It loses no acknowledged number, and has none of
 *       an earlier cluster.
 * </ul>
 */
final class GroupLifecycleDriver {
  /** The timeout of a query, which is longer than a group needs to quiesce again. */
  private static final Duration QUERY = Duration.ofSeconds(30);

  /** A node of this name, of any cluster. */
  private record Replica(SimulatedHost<?> host, RaftNode<?> node, NodeStatus status) {
    @Nullable UUID cluster() {
      return status.configuration().clusterId();
    }
  }

  private interface Call {
    void on(RaftHost<?> host) throws IOException;
  }

  private final SimulatedCluster<?> cluster;
  private final SplittableRandom random;
  private final String name;
  private final Set<UUID> deleted = new HashSet<>();

  /** The hosts that may store a replica. */
  private final Set<NodeId> storedOn = new TreeSet<>();

  private final List<CompletableFuture<?>> queries = new ArrayList<>();

  /** Null if no host may repeat the creation. */
  private @Nullable SimulatedHost<?> creator;

  private List<SimulatedHost<?>> founders;

  /** Whether the creator has yet to make a call without a failure in its present process. */
  private boolean isCreationDue;

  /** Whether the next call is the first for this name, and needs only a majority. */
  private boolean usesNewName;

  /** Whether the creation waits for that of the main group, before which no disk is lost. */
  private final boolean beginsLate;

  /** Whether all founders vote once a node is ready, and no move or lost disk has followed. */
  private boolean hasAllFounders;

  /** The numbers that the creator had before the group. */
  private Set<Long> initialData;

  /** The hosts whose application stores {@link #initialData}. */
  private final Set<NodeId> dataHosts = new TreeSet<>();

  /** The founders that know of the latest cluster, because they have a replica or a trace of it. */
  private final Set<NodeId> informedHosts = new TreeSet<>();

  /** The clusters that hosts have begun to create, with these hosts. */
  private final Map<UUID, NodeId> creations = new HashMap<>();

  /** The unfinished creations whose creators have lost their disks. */
  private final Set<UUID> orphaned = new HashSet<>();

  /** Null until the creation is complete. */
  private @Nullable UUID clusterId;

  private boolean isDeleting;
  private boolean hasLostDisk;
  private @Nullable SimulatedProcess<?> mover;
  private TreeSet<Long> acknowledged = new TreeSet<>();
  private long lastNumber;
  private long firstNumber;
  private long lastBeforeEnd;

  GroupLifecycleDriver(SimulatedCluster<?> cluster, SplittableRandom random, String name) {
    this.cluster = cluster;
    this.random = random;
    this.name = name;
    usesNewName = random.nextInt(4) == 0;
    beginsLate = losesDisks() && random.nextBoolean();
    planCreation();
  }

  private void planCreation() {
    founders = randomHosts();
    creator = founders.stream().filter(h -> !storedOn.contains(h.id())).findFirst().orElseThrow();
    clusterId = null;
    isDeleting = false;
    hasAllFounders = !usesNewName;
    acknowledged = new TreeSet<>();
    firstNumber = lastNumber + 1;
    // The rest of a deleted cluster may still invite the creator, and replace its state.
    initialData = storedOn.isEmpty() ? Set.of(++lastNumber) : Set.of();
    dataHosts.clear();
    dataHosts.add(creator.id());
    informedHosts.clear();
  }

  /** Returns three hosts, sometimes five, or all if there are fewer. */
  private List<SimulatedHost<?>> randomHosts() {
    List<SimulatedHost<?>> hosts = new ArrayList<>(cluster.hosts());
    int size = random.nextInt(4) == 0 ? 5 : 3;
    List<SimulatedHost<?>> chosen = new ArrayList<>();
    while (chosen.size() < size && !hosts.isEmpty()) {
      chosen.add(hosts.remove(random.nextInt(hosts.size())));
    }
    return chosen;
  }

  private static Member member(SimulatedHost<?> host) {
    return new Member(host.id(), host.id() + ":1");
  }

  private List<Replica> replicas() {
    List<Replica> replicas = new ArrayList<>();
    for (SimulatedHost<?> host : cluster.hosts()) {
      RaftNode<?> node = host.raftHost() == null ? null : host.raftHost().group(name);
      if (node != null) {
        replicas.add(new Replica(host, node, node.status()));
      }
    }
    return replicas;
  }

  /** Returns the replicas of the latest cluster. */
  private List<Replica> current() {
    return replicas().stream()
        .filter(r -> clusterId != null && clusterId.equals(r.cluster()))
        .toList();
  }

  private Configuration latestConfiguration() {
    return current().stream()
        .map(Replica::status)
        .max(
            Comparator.comparingLong(NodeStatus::term)
                .thenComparing(NodeStatus::configurationIndex))
        .map(NodeStatus::configuration)
        .orElse(Configuration.NONE);
  }

  private List<Replica> members() {
    Configuration latest = latestConfiguration();
    return current().stream().filter(r -> latest.member(r.host.id()) != null).toList();
  }

  /** Calls a host that can take a call now. The call may fail on a faulty disk, or by a crash. */
  private void call(SimulatedHost<?> host, Call call) {
    SimulatedProcess<?> process = host.processOrNull();
    if (process != null
        && host.raftHost() != null
        && process.pausedUntil() <= cluster.timeline().now()) {
      try {
        call.on(host.raftHost());
      } catch (IOException e) {
        if (!process.hasEnded() && !host.hasHadFaultyDisk()) {
          cluster.fail(new AssertionError(host + " fails, although its disk works", e));
        }
      }
    }
  }

  // ---- the life cycle

  NumberSet newStateMachine(SimulatedHost<?> host) {
    storedOn.add(host.id());
    return new NumberSet(
        dataHosts.contains(host.id()) ? initialData : Set.of(),
        restored -> {
          if (restored.containsAll(initialData)) {
            dataHosts.add(host.id());
          }
        },
        cluster::fail);
  }

  void onHostStarted(SimulatedHost<?> host) {
    if (host == creator) {
      isCreationDue = true;
      call(creator(), this::create);
    }
  }

  void onDelete(SimulatedHost<?> host) {
    if (dataHosts.remove(host.id())
        && dataHosts.isEmpty()
        && !initialData.isEmpty()
        && !isDeleting) {
      cluster.fail(new AssertionError("onDelete on " + host + " removes the last copy of " + name));
    }
  }

  /** Delays {@code C_new} of a creation. A loss at a random time would rarely follow it closely. */
  void onConfiguration(SimulatedHost<?> host, Configuration configuration) {
    boolean endsCreation =
        clusterId == null && configuration.isSimple() && !configuration.isFounding();
    if (host == creator && endsCreation && losesDisks()) {
      long delay = random.nextLong(cluster.parameters().electionTimeout().toNanos());
      long until = Math.min(cluster.parameters().faultPeriod(), cluster.timeline().now() + delay);
      founders.forEach(other -> cluster.network().cut(host.id(), other.id(), until));
      cluster.timeline().after(0, () -> loseDiskOnceReady(host));
    }
  }

  private void loseDiskOnceReady(SimulatedHost<?> host) {
    if (!losesDisks()) {
      return;
    }
    checkClusters();
    if (clusterId == null) {
      cluster.timeline().after(10 * RunParameters.MILLI, () -> loseDiskOnceReady(host));
    } else {
      cluster.note(host.id(), "has created " + name);
      cluster.faultInjector().loseDisk(host.id());
    }
  }

  private boolean losesDisks() {
    return cluster.parameters().faults().containsKey(Fault.LOST_DISK);
  }

  void onDiskLost(SimulatedHost<?> host) {
    hasLostDisk = true;
    hasAllFounders = false;
    informedHosts.remove(host.id());
    dataHosts.remove(host.id());
    if (host == creator && clusterId == null) {
      initialData = Set.of();
    }
    creations.forEach((begun, by) -> {
      if (by.equals(host.id()) && !begun.equals(clusterId)) {
        orphaned.add(begun);
      }
    });
  }

  /**
   * Lets former hosts forget the group, as if they had started with new disks. A run has too few
   * losses of whole disks for several to follow a move.
   */
  void loseTraces() {
    for (SimulatedHost<?> host : founders) {
      if (!isDeleting
          && lacksGroup(host)
          && isKnownElsewhere(host)
          && informedHosts.remove(host.id())) {
        cluster.note(host.id(), "forgets " + name);
        call(host, raftHost -> raftHost.purgeGroup(name));
        isCreationDue = true;
      }
    }
  }

  private boolean lacksGroup(SimulatedHost<?> host) {
    return host.raftHost() != null && Boolean.FALSE.equals(host.process().stores(name));
  }

  private boolean isKnownElsewhere(SimulatedHost<?> host) {
    return informedHosts.stream().anyMatch(other -> !other.equals(host.id()));
  }

  /** Continues the creation or the deletion. Called periodically. */
  void advance() {
    checkClusters();
    if (isSettled()) {
      hasLostDisk = false;
      members().stream()
          .map(Replica::host)
          .filter(founders::contains)
          .forEach(host -> informedHosts.add(host.id()));
    }
    if (isDeleting) {
      advanceDeletion();
    } else if (clusterId == null) {
      if (!deleted.isEmpty()) {
        freeName();
      }
      resolveCreations();
      call(creator(), this::create);
    } else if (isCreationDue) {
      call(creator(), this::create);
    }
  }

  /**
   * Follows the advice of the creator, whose condition is that all members run and none is ready.
   */
  private void resolveCreations() {
    Replica own = replicaOn(creator());
    for (Replica replica : replicas()) {
      if (own != null
          && founders.stream().allMatch(host -> replicaOn(host) != null)
          && own.status.health().problem().contains("--cluster " + replica.cluster())) {
        cluster.note(replica.host.id(), "deletes an unfinished creation of " + name);
        call(replica.host, host -> host.purgeGroup(name));
      }
    }
  }

  private @Nullable Replica replicaOn(SimulatedHost<?> host) {
    return replicas().stream().filter(replica -> replica.host == host).findAny().orElse(null);
  }

  private void checkClusters() {
    for (Replica replica : replicas()) {
      NodeStatus status = replica.status;
      if (status.ready().ok() && !deleted.contains(replica.cluster())) {
        checkIsLatest(requireNonNull(replica.cluster()));
      }
    }
  }

  private SimulatedHost<?> creator() {
    return requireNonNull(creator);
  }

  private void checkIsLatest(UUID live) {
    if (clusterId == null && !deleted.contains(live)) {
      clusterId = live;
    }
    if (!live.equals(clusterId)) {
      cluster.fail(new AssertionError("two live clusters have the name " + name + ":\n" + this));
    }
  }

  private void create(RaftHost<?> host) throws IOException {
    if (beginsLate && losesDisks() && !cluster.isBootstrapped()) {
      return;
    }
    List<String> members = founders.stream().map(founder -> member(founder).toString()).toList();
    boolean isNew = usesNewName;
    usesNewName = false;
    try {
      RaftNode<?> node =
          isNew ? host.createGroupWithNewName(name, members) : host.createGroup(name, members);
      Configuration first = node.status().configuration();
      if (first.isFounding() && creations.putIfAbsent(first.clusterId(), host.id()) == null) {
        interruptSometimes();
      }
    } catch (IllegalStateException refusal) {
      if (refusal.getCause() instanceof IOException failure) {
        throw failure;
      } else if (refusal.getCause() != null) {
        throw refusal;
      }
      cluster.note(host.id(), "refused to create " + name + " again");
    }
    isCreationDue = false;
  }

  /** A crash at a random time would rarely hit a creation. */
  private void interruptSometimes() {
    if (cluster.parameters().faults().containsKey(Fault.CRASH_BETWEEN_OPERATIONS)
        && random.nextInt(3) == 0) {
      creator().crashAfterOperations(random.nextInt(1 << random.nextInt(7)), random.nextBoolean());
    }
  }

  /** The hosts from which the deleted cluster had moved away still protect its name. */
  private void freeName() {
    for (SimulatedHost<?> host : cluster.hosts()) {
      if (lacksGroup(host)) {
        call(host, raftHost -> raftHost.purgeGroup(name));
      }
    }
  }

  /** Moves the group to other hosts, or deletes it. */
  void change() {
    List<Replica> leaders = current().stream().filter(r -> r.status.role() == Role.LEADER).toList();
    if (isDeleting || leaders.isEmpty()) {
      return;
    } else if (random.nextInt(3) == 0 && !mayRepeatCreation()) {
      isDeleting = true;
      creator = null;
      cluster.counts().groupDeleted();
      advanceDeletion();
    } else if (!hasLostDisk && !isMoving()) {
      Replica leader = leaders.get(0);
      Configuration target =
          Configuration.of(randomHosts().stream().map(GroupLifecycleDriver::member).toList());
      mover = leader.host.processOrNull();
      hasAllFounders = false;
      cluster.note(leader.host.id(), "moves " + name + " to " + target.voters());
      leader
          .node
          .changeConfiguration(now -> target)
          .whenComplete((done, failure) -> mover = null)
          .thenRun(cluster.counts()::groupMoved);
    }
  }

  /** A repeated creation that outlasts a deletion rightly gives a new group. */
  private boolean mayRepeatCreation() {
    return !informedHosts.contains(creator().id())
        && !lacksGroup(creator())
        && current().stream().noneMatch(replica -> replica.host == creator);
  }

  private boolean isMoving() {
    return mover != null && !mover.hasEnded();
  }

  /** Deletes the group on one host at a time, so that most hosts learn of it from the others. */
  private void advanceDeletion() {
    for (SimulatedHost<?> host : cluster.hosts()) {
      if (lacksGroup(host) && requireNonNull(host.raftHost()).failedGroups().containsKey(name)) {
        // The deletion calls onDelete here, so it must precede the data of the next group.
        cluster.note(host.id(), "deletes the failed replica of " + name);
        storedOn.add(host.id());
        call(host, raftHost -> raftHost.purgeGroup(name));
      } else if (lacksGroup(host)) {
        storedOn.remove(host.id());
      }
    }
    List<Replica> left = replicas();
    if (storedOn.size() <= (cluster.hosts().size() < 3 ? 0 : 1)) {
      deleted.add(clusterId);
      planCreation();
    } else if (!left.isEmpty()) {
      Replica any = left.get(random.nextInt(left.size()));
      boolean isMember = any.status.configuration().member(any.host.id()) != null;
      cluster.note(any.host.id(), "deletes " + name);
      call(any.host, isMember ? host -> host.deleteGroup(name) : host -> host.purgeGroup(name));
    }
  }

  /**
   * Returns whether a host may lose its disk: the group keeps a quorum and a founder that knows of
   * it, or has served nothing yet.
   */
  boolean canLoseDisk(SimulatedHost<?> host) {
    if (isDeleting || hasLostDisk || isMoving()) {
      return false;
    } else if (clusterId == null) {
      Replica own = replicaOn(creator());
      return own != null
          && own.status.configuration().isFounding()
          && own.status.configuration().isSimple();
    } else if (host == creator && hasAllFounders) {
      return founders.size() >= 3;
    }
    return isSettled() && members().size() >= 3 && isKnownElsewhere(host);
  }

  /** Returns whether all members run and vote, and no change is in progress. */
  private boolean isSettled() {
    Configuration latest = latestConfiguration();
    List<Replica> members = members();
    return !members.isEmpty()
        && latest.isSimple()
        && members.size() == latest.voters().size()
        && latest.learners().isEmpty()
        && members.stream()
            .allMatch(r ->
                r.status.configuration().equals(latest)
                    && r.status.configurationIndex() <= r.status.commitIndex()
                    && r.status.health().state() == NodeStatus.State.OK
                    && !r.host.isDirectoryDeleted());
  }

  // ---- requests

  /** Sends a request to a random node with this name, also to one of a deleted cluster. */
  void request() {
    request(replicas());
  }

  private void request(List<Replica> candidates) {
    if (!candidates.isEmpty()) {
      RaftNode<?> node = candidates.get(random.nextInt(candidates.size())).node;
      long number = ++lastNumber;
      byte[] command = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
      (number % 2 == 0 ? node.propose(command) : node.proposeAtMostOnce(command))
          .thenRun(() -> {
            if (number >= firstNumber) {
              checkIsLatest(requireNonNull(node.status().configuration().clusterId()));
              acknowledged.add(number);
            }
          });
    }
  }

  /** The regular requests end. One query of each node then waits for a change. */
  void stop() {
    lastBeforeEnd = lastNumber;
    members().forEach(r -> queries.add(r.node.withTimeout(QUERY).readWhen("none", set -> null)));
  }

  /** Returns whether the group has executed a request since the call of {@link #stop}. */
  boolean responds() {
    boolean responds = !canElect() || acknowledged.higher(lastBeforeEnd) != null;
    if (!responds) {
      request(members());
    }
    return responds;
  }

  private boolean canElect() {
    List<NodeId> running = current().stream().map(r -> r.host.id()).toList();
    return !isDeleting
        && !running.isEmpty()
        && current().stream().allMatch(r -> r.status.configuration().hasQuorum(running::contains));
  }

  boolean isQuiescent() {
    return !canElect() || members().stream().allMatch(r -> r.node.isQuiescent());
  }

  /**
   * Returns whether only the members have replicas, with all acknowledged numbers and no others.
   */
  boolean hasConverged() {
    discardOrphans();
    List<Replica> members = members();
    if (isDeleting || !isSettled() || replicas().size() > members.size()) {
      return false;
    }
    TreeSet<Long> first = numbers(members.get(0));
    return first.containsAll(acknowledged)
        && first.containsAll(initialData)
        && first.lower(firstNumber) == null
        && queries.stream().allMatch(CompletableFuture::isDone)
        && members.stream()
            .allMatch(r ->
                r.status.leader() != null
                    && r.status.appliedIndex() == r.status.lastIndex()
                    && numbers(r).equals(first));
  }

  /**
   * Returns whether a creation has got no further than its joint configuration, in which every
   * quorum includes the creator. A creator whose directory is deleted while it runs can still send
   * that configuration. No node has been ready then, so the guarantees leave this to an operator.
   */
  private boolean needsItsCreator(Replica replica) {
    return !replica.status.configuration().isSimple()
        && replicas().stream()
            .filter(other -> Objects.equals(other.cluster(), replica.cluster()))
            .map(other -> other.status.configuration())
            .allMatch(known -> known.isFounding() || !known.isSimple());
  }

  /**
   * An operator must remove a replica if it knows no member, or a later configuration than they do.
   */
  private void discardOrphans() {
    List<Replica> members = members();
    for (Replica replica : replicas()) {
      if (deleted.contains(replica.cluster())
          || (orphaned.contains(replica.cluster())
              && (clusterId != null || needsItsCreator(replica)))) {
        call(replica.host, host -> host.purgeGroup(name));
      } else if (isSettled()
          && requireNonNull(clusterId).equals(replica.cluster())
          && replica.status.leader() == null) {
        Configuration known = replica.status.configuration();
        boolean hasUndoneChange =
            latestConfiguration().member(replica.host.id()) == null
                && replica.status.configurationIndex() > members.get(0).status.configurationIndex();
        if (hasUndoneChange || members.stream().allMatch(m -> known.member(m.host.id()) == null)) {
          call(replica.host, host -> host.discardReplica(name));
        }
      }
    }
  }

  private TreeSet<Long> numbers(Replica replica) {
    return ((NumberSet) requireNonNull(replica.host.process().stateMachine(name))).numbers;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(
        "  %s: cluster %s, creator %s, deleting %s, holders %s%n"
            .formatted(name, clusterId, creator, isDeleting, storedOn));
    replicas().forEach(replica -> text.append("  " + name + ": " + replica.status + "\n"));
    return text.toString();
  }
}

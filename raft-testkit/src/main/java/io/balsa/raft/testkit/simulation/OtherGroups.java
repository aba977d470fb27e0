package io.balsa.raft.testkit.simulation;

import io.balsa.raft.CommandContext;
import io.balsa.raft.NodeStatus;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.model.Configuration;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Groups beside the main one, on the same hosts. They get few requests, so they are mostly at rest.
 *
 * <ul>
 *   <li>Each request adds a number to a set. An acknowledged number is never lost.
 *   <li>During the faults, a group may be deleted on all hosts, and created again with the same
 *       name. The new group contains nothing of the old one, even if a host loses its power then.
 *   <li>A leader rests only when each connected follower has all entries, because it repeats none.
 *   <li>After the faults, each group executes a request soon, and its replicas become equal.
 *   <li>A query that waits for a change that never comes ends after its timeout.
 * </ul>
 */
final class OtherGroups {
  /** A set of numbers, each added at most once. */
  static final class NumberSet implements StateMachine {
    private TreeSet<Long> numbers = new TreeSet<>();

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      numbers.add(ByteBuffer.wrap(command).getLong());
      return new byte[0];
    }

    boolean hasBelow(long number) {
      return !numbers.isEmpty() && numbers.first() < number;
    }

    @Override
    public SnapshotWriter snapshot() {
      TreeSet<Long> image = new TreeSet<>(numbers);
      return out -> {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(image.size());
        for (long number : image) {
          data.writeLong(number);
        }
      };
    }

    @Override
    public void restore(InputStream image) throws IOException {
      DataInputStream data = new DataInputStream(image);
      numbers = new TreeSet<>();
      for (int left = data.readInt(); left > 0; left--) {
        numbers.add(data.readLong());
      }
    }
  }

  /** The node of a group, with its state machine and the queries that wait for a change. */
  record Member(RaftNode<?> node, NumberSet set, List<CompletableFuture<?>> queries) {}

  private static final long LONGEST_PAUSE = 20 * RunParameters.SECOND;

  /** The timeout of a query, which is longer than a group needs to rest again. */
  private static final Duration QUERY = Duration.ofSeconds(30);

  private final SimulatedCluster<?> cluster;
  private final SplittableRandom random;
  private final int count;
  private final List<TreeSet<Long>> acknowledged = new ArrayList<>();
  private final Set<Integer> bootstrapped = new HashSet<>();
  private long lastNumber;

  /** The first number that the new group g0 can contain. */
  private long firstOfNew;

  /** The latest number at the end of the regular requests. */
  private long lastBeforeEnd;

  private boolean stopped;

  OtherGroups(SimulatedCluster<?> cluster, SplittableRandom random, int count) {
    this.cluster = cluster;
    this.random = random;
    this.count = count;
    for (int i = 0; i < count; i++) {
      acknowledged.add(new TreeSet<>());
    }
  }

  int count() {
    return count;
  }

  /** Starts the nodes of all groups on a host. */
  List<Member> start(RaftHost host, List<String> members) throws IOException {
    List<Member> started = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      started.add(start(host, i, members));
    }
    return started;
  }

  private static Member start(RaftHost host, int group, List<String> members) throws IOException {
    NumberSet set = new NumberSet();
    return new Member(
        host.group("g" + group, set).members(members).start(), set, new ArrayList<>());
  }

  /** Deletes the first group, and creates it again, if all hosts work and the group has started. */
  private void replaceFirst() {
    if (cluster.parameters().faults().isEmpty()) {
      return;
    }
    cluster.timeline().after(random.nextLong(2 * LONGEST_PAUSE), this::replaceFirst);
    // A host with a corrupt file may not start again, and the new group needs all members.
    if (!cluster.hosts().stream().allMatch(host -> host.isStable() && !host.isCorrupt())
        || members(0).stream().anyMatch(member -> member.node().status().commitIndex() == 0)) {
      return;
    }
    try {
      for (SimulatedHost<?> host : cluster.hosts()) {
        host.process().raftHost().delete("g0");
      }
      acknowledged.set(0, new TreeSet<>());
      bootstrapped.remove(0);
      firstOfNew = lastNumber + 1;
      SimulatedHost<?> any = cluster.hosts().get(random.nextInt(cluster.hosts().size()));
      any.cutPower(); // the deletion must be durable
      cluster.timeline().after(RunParameters.SECOND, any::start);
      for (SimulatedHost<?> host : cluster.hosts()) {
        if (host.isUp()) {
          Member member = start(host.process().raftHost(), 0, cluster.members());
          host.process().others().set(0, member);
        }
      }
      cluster.note(cluster.hosts().get(0).id(), "created group g0 again");
    } catch (IOException e) {
      cluster.fail(new AssertionError("could not replace a group, although the disks work", e));
    }
  }

  /** Returns whether each group has had a leader. Before, all its members must keep their disks. */
  boolean areBootstrapped() {
    for (int i = 0; i < count; i++) {
      if (members(i).stream().anyMatch(member -> member.node().status().commitIndex() > 0)) {
        bootstrapped.add(i);
      }
    }
    return bootstrapped.size() == count;
  }

  /**
   * Returns whether each group keeps a quorum without one disk: all hosts are voters, and no change
   * is in progress. A group may need longer than the main one until a node has rejoined.
   */
  boolean canLoseDisk() {
    int hosts = cluster.hosts().size();
    for (int i = 0; i < count; i++) {
      List<NodeStatus> all = members(i).stream().map(member -> member.node().status()).toList();
      if (hosts < 3 || all.size() < hosts) {
        return false;
      }
      Configuration common = all.get(0).configuration();
      if (!common.isSimple()
          || common.voters().size() < hosts
          || common.voters().stream().anyMatch(voter -> common.isRejoining(voter.id()))
          || !all.stream().allMatch(each -> isCommitted(common, each))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isCommitted(Configuration configuration, NodeStatus status) {
    return status.configurationIndex() <= status.commitIndex()
        && status.configuration().equals(configuration);
  }

  /** Starts to send requests. */
  void start() {
    if (count > 0) {
      cluster.timeline().after(random.nextLong(2 * LONGEST_PAUSE), this::replaceFirst);
    }
    for (int i = 0; i < count; i++) {
      int group = i;
      cluster.timeline().after(random.nextLong(LONGEST_PAUSE), () -> requestRegularly(group));
    }
  }

  private void requestRegularly(int group) {
    if (!stopped) {
      request(group);
      cluster.timeline().after(random.nextLong(LONGEST_PAUSE), () -> requestRegularly(group));
    }
  }

  /** Sends a request to a random host that runs. */
  private void request(int group) {
    List<Member> running = members(group);
    if (!running.isEmpty()) {
      long number = ++lastNumber;
      running
          .get(random.nextInt(running.size()))
          .node()
          .propose(ByteBuffer.allocate(Long.BYTES).putLong(number).array())
          .thenRun(
              () -> {
                if (group > 0 || number >= firstOfNew) {
                  acknowledged.get(group).add(number);
                }
              });
    }
  }

  private List<Member> members(int group) {
    List<Member> members = new ArrayList<>();
    for (SimulatedHost<?> host : cluster.hosts()) {
      if (host.isUp() && host.process().others().size() > group) {
        members.add(host.process().others().get(group));
      }
    }
    return members;
  }

  /** Returns whether each group has executed a request since the call of {@link #stop}. */
  boolean allRespond() {
    boolean allRespond = true;
    for (int i = 0; i < count; i++) {
      TreeSet<Long> numbers = acknowledged.get(i);
      if (canElect(i) && (numbers.isEmpty() || numbers.last() <= lastBeforeEnd)) {
        request(i);
        allRespond = false;
      }
    }
    return allRespond;
  }

  /** The first leader of a group needs the votes of all hosts; later leaders need a majority. */
  private boolean canElect(int group) {
    List<Member> members = members(group);
    return members.size() == cluster.hosts().size()
        || members.stream().anyMatch(member -> member.node().status().commitIndex() > 0);
  }

  /** Ends the regular requests. One query of each node then waits for a change. */
  void stop() {
    stopped = true;
    lastBeforeEnd = lastNumber;
    for (int i = 0; i < count; i++) {
      for (Member member : members(i)) {
        member.queries().add(member.node().withTimeout(QUERY).readWhen("none", set -> null));
      }
    }
  }

  /** Called after each turn of a process. */
  void checkRest(RaftNode<?> node) {
    if (!node.isResting()) {
      return;
    }
    NodeStatus status = node.status();
    for (NodeStatus.Follower follower : status.followers()) {
      boolean isConnected =
          status.unreachablePeers().stream().noneMatch(peer -> peer.id().equals(follower.id()));
      if (isConnected && follower.behind() > 0) {
        cluster.fail(
            new AssertionError("a leader rests, although a follower lacks entries: " + status));
      }
    }
  }

  /** Returns whether all replicas of each group are equal and contain all acknowledged numbers. */
  boolean allEqual() {
    for (int i = 0; i < count; i++) {
      List<Member> members = members(i);
      for (Member member : members) {
        NodeStatus status = member.node().status();
        if (status.leader() == null
            || status.appliedIndex() != status.lastIndex()
            || !member.set().numbers.containsAll(acknowledged.get(i))
            || i == 0 && member.set().hasBelow(firstOfNew)
            || !member.queries().stream().allMatch(CompletableFuture::isDone)
            || !member.set().numbers.equals(members.get(0).set().numbers)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Returns whether all nodes with a leader rest, because there are no requests. */
  boolean allRest() {
    for (int i = 0; i < count; i++) {
      if (canElect(i) && !members(i).stream().allMatch(member -> member.node().isResting())) {
        return false;
      }
    }
    return true;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < count; i++) {
      for (Member member : members(i)) {
        text.append("  g" + i + ": " + member.node().status() + "\n");
      }
    }
    return text.toString();
  }
}

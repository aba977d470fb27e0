package io.balsa.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Nodes, their disks and the network between them, in one thread. Every event is triggered by the
 * test, and {@link Safety} checks each step.
 */
public final class Cluster {
  /** A message in flight. */
  public record Packet(NodeId from, NodeId to, Message message) {
    @Override
    public String toString() {
      return Notation.packet(from, "→", to, message);
    }
  }

  private record Link(NodeId from, NodeId to) {}

  public static final RaftOptions OPTIONS =
      new RaftOptions(10, 3, 1 << 20, 64, 8 << 20, 1 << 16, false, false);
  static final RaftOptions SPREADING =
      new RaftOptions(10, 3, 1 << 20, 64, 8 << 20, 1 << 12, true, false);

  private final Map<NodeId, TestNode> nodes = new TreeMap<>();
  private final Safety safety = new Safety(nodes);
  private final RaftOptions options;
  private final Function<NodeId, RandomSource> randoms;
  private final BiConsumer<NodeId, Decision> observer;
  private final Set<Link> cut = new HashSet<>();
  private final Set<NodeId> heldDisks = new TreeSet<>();
  private final List<Packet> wires = new ArrayList<>();
  private final List<Packet> sent = new ArrayList<>();
  private final List<Effects.Readable> readable = new ArrayList<>();
  private final List<Long> unreadable = new ArrayList<>();
  private final List<Effects.Completed> completed = new ArrayList<>();
  private BiConsumer<Packet, Boolean> listener = (packet, leaves) -> {};
  private long lastId;
  private boolean losesAnnouncements;

  public Cluster(
      RaftOptions options,
      Function<NodeId, RandomSource> randoms,
      BiConsumer<NodeId, Decision> observer) {
    this.options = options;
    this.randoms = randoms;
    this.observer = observer;
  }

  /** Creates a cluster of voters with timeouts from a seed. */
  public static Cluster of(long seed, String... voters) {
    SplittableRandom random = new SplittableRandom(seed);
    Cluster cluster = new Cluster(OPTIONS, id -> random.split()::nextInt, null);
    cluster.form(configuration(voters), voters);
    return cluster;
  }

  /** Creates a cluster in which the timeouts rise with the node number, so n1 has the shortest. */
  public static Cluster ofFixedTimeouts(String... voters) {
    Cluster cluster = new Cluster(OPTIONS, Cluster::fixedRandom, null);
    cluster.form(configuration(voters), voters);
    return cluster;
  }

  /** Timeouts of 10, 12, 14 ... ticks for n1, n2, n3 ... with election ticks of 10. */
  public static RandomSource fixedRandom(NodeId id) {
    int place = Integer.parseInt(id.value().substring(1)) - 1;
    return bound -> bound == Integer.MAX_VALUE ? 0 : Math.min(2 * place, bound - 1);
  }

  public static NodeId id(String name) {
    return new NodeId(name);
  }

  public static Member member(String name) {
    return new Member(id(name), name + ":7000");
  }

  public static Configuration configuration(String... voters) {
    return Configuration.of(Arrays.stream(voters).map(Cluster::member).toList());
  }

  public static Configuration configuration(List<String> voters, List<String> learners) {
    return Configuration.of(
        voters.stream().map(Cluster::member).toList(),
        learners.stream().map(Cluster::member).toList());
  }

  public Cluster form(Configuration initial, String... names) {
    for (String name : names) {
      add(name, initial);
    }
    return this;
  }

  public TestNode add(String name, Configuration initial) {
    NodeId id = id(name);
    RaftObserver tell = observer == null ? null : (d, view) -> observer.accept(id, d);
    TestNode node = new TestNode(id, options, initial, randoms.apply(id), tell, safety.committed());
    nodes.put(id, node);
    safety.started(node);
    return node;
  }

  /** Gives a new node a log, by the terms of its entries. */
  public Cluster restore(String name, long term, long commitIndex, long... terms) {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < terms.length; i++) {
      byte[] data = (terms[i] + "." + i).getBytes(java.nio.charset.StandardCharsets.UTF_8);
      entries.add(new Entry(terms[i], i + 1, EntryType.COMMAND, data));
    }
    TestNode node = node(name);
    node.disk.put(new HardState(term, null), entries, commitIndex);
    node.start();
    safety.started(node);
    // Lets the lease promise of an earlier process expire.
    tick(name, (int) node.raft().voteHandler.promiseTicksLeft());
    return this;
  }

  /** Receives every message, and whether its link works. */
  public void onSend(BiConsumer<Packet, Boolean> newListener) {
    listener = newListener;
  }

  public TestNode node(String name) {
    return nodes.get(id(name));
  }

  public Raft raft(String name) {
    return node(name).raft();
  }

  public Map<NodeId, TestNode> nodes() {
    return nodes;
  }

  Safety safety() {
    return safety;
  }

  public List<Packet> wires() {
    return wires;
  }

  /** All messages ever sent, delivered or not. */
  public List<Packet> sent() {
    return sent;
  }

  public List<Effects.Readable> readable() {
    return readable;
  }

  public List<Long> unreadable() {
    return unreadable;
  }

  public List<Effects.Completed> completed() {
    return completed;
  }

  /** Returns the operations that have succeeded. */
  public List<Long> succeeded() {
    return completed.stream().filter(c -> c.failure() == null).map(c -> c.id()).toList();
  }

  /** Returns the operations that do not take place. */
  public List<Effects.Completed> refused() {
    return completed.stream().filter(c -> c.failure() != null && !c.mayBeExecuted()).toList();
  }

  /** Returns the operations whose outcome is unknown. */
  List<Long> undecided() {
    return completed.stream().filter(c -> c.mayBeExecuted()).map(c -> c.id()).toList();
  }

  // ---- events of nodes

  public Effects step(String name, Event event) {
    return step(node(name), event);
  }

  public Effects step(TestNode node, Event event) {
    long round = node.raft().round();
    node.raft().step(event);
    Effects effects = node.takeEffects();
    safety.check(node, effects, true);
    assertThat(effects.failure()).as("failure of %s after %s", node, event).isNull();
    for (Effects.Replication replication : effects.replications()) {
      Message.AppendEntries filled = node.fill(replication, options.maxBatchBytes());
      if (filled != null && !(losesAnnouncements && isAnnouncement(filled, round, effects))) {
        send(node, replication.to(), filled);
      }
    }
    for (Effects.Envelope envelope : effects.messages()) {
      send(node, envelope.to(), envelope.message());
    }
    readable.addAll(effects.readable());
    unreadable.addAll(effects.unreadable());
    completed.addAll(effects.completed());
    if (!heldDisks.contains(node.id)) {
      persist(node);
    }
    return effects;
  }

  /** Each other heartbeat starts a round, or accompanies a read index. */
  private static boolean isAnnouncement(
      Message.AppendEntries m, long roundBefore, Effects effects) {
    return m.entries().isEmpty()
        && m.round() == roundBefore
        && effects.messages().stream()
            .noneMatch(e -> e.message() instanceof Message.ReadIndexReply);
  }

  private void send(TestNode from, NodeId to, Message message) {
    safety.checkPromise(from, to, message);
    Packet packet = new Packet(from.id, to, message);
    sent.add(packet);
    boolean leaves = isLinked(from.id, to);
    if (leaves) {
      wires.add(packet);
    }
    listener.accept(packet, leaves);
  }

  private void persist(TestNode node) {
    if (node.disk.underWay() > 0) {
      step(node, new Event.Persisted(node.disk.complete(node.disk.underWay())));
    }
  }

  public void tick(String name, int ticks) {
    for (int i = 0; i < ticks; i++) {
      step(name, new Event.Tick());
    }
  }

  /** Lets time pass for one node until it requests votes. */
  public Cluster timeout(String name) {
    for (int i = 0; i < 2 * options.electionTicks(); i++) {
      tick(name, 1);
      if (raft(name).role() != Role.FOLLOWER) {
        return this;
      }
    }
    throw new AssertionError(name + " does not campaign");
  }

  /** Returns whether the log of the node contains the commands. */
  public boolean propose(String name, String... commands) {
    long before = raft(name).lastIndex();
    step(
        name,
        commands(
            Arrays.stream(commands)
                .map(c -> c.getBytes(java.nio.charset.StandardCharsets.UTF_8))
                .toList()));
    return raft(name).lastIndex() > before;
  }

  /** Returns a proposal of commands without a log time. */
  public static Event.Propose commands(List<byte[]> commands) {
    return new Event.Propose(EntryType.COMMAND, 0, commands);
  }

  public long read(String name) {
    safety.readAsked(++lastId);
    step(name, new Event.Read(lastId, false));
    return lastId;
  }

  /** A lease read; the test reports the result of the lease check. */
  public long leaseRead(String name) {
    safety.readAsked(++lastId);
    step(name, new Event.Read(lastId, true));
    return lastId;
  }

  public long change(String name, Configuration target) {
    return change(name, AdminOperation.ChangeConfiguration.ANY, target);
  }

  public long change(String name, long expectedIndex, Configuration target) {
    step(
        name,
        new Event.Execute(++lastId, new AdminOperation.ChangeConfiguration(expectedIndex, target)));
    return lastId;
  }

  /** Takes a durable snapshot and compacts the log. */
  public SnapshotMetadata snapshot(String name) {
    SnapshotMetadata snapshot = node(name).takeSnapshot(++lastId);
    assertThat(snapshot).as("something new to snapshot on %s", name).isNotNull();
    step(name, new Event.SnapshotTaken(snapshot));
    node(name).compact();
    return snapshot;
  }

  /** Completes the snapshot download of a node. */
  public void receive(String name) {
    Effects.Fetch fetch = node(name).fetch();
    assertThat(fetch).as("a snapshot that %s wants", name).isNotNull();
    step(name, new Event.SnapshotReceived(fetch.snapshot()));
  }

  /** To any voter if the target is null. */
  public long transfer(String name, String target) {
    NodeId to = target == null ? null : id(target);
    step(name, new Event.Execute(++lastId, new AdminOperation.TransferLeadership(to)));
    return lastId;
  }

  /** Connects two nodes, which identify their incarnations. */
  public void meet(String name, String other, int incarnation) {
    step(name, new Event.PeerIdentified(id(other), incarnation(other, incarnation)));
  }

  /** The n-th incarnation of a node id. */
  public static UUID incarnation(String name, int number) {
    return new UUID(name.hashCode(), number);
  }

  /** Replaces a node by one with an empty disk, which joins the cluster. */
  public Cluster wipe(String name, Configuration initial) {
    wires.removeIf(p -> p.to.equals(id(name)) || p.from.equals(id(name)));
    heldDisks.remove(id(name));
    safety.wiped(id(name));
    add(name, initial);
    return this;
  }

  // ---- network

  boolean isLinked(NodeId from, NodeId to) {
    return !cut.contains(new Link(from, to));
  }

  public Cluster cut(String from, String to) {
    cutOneWay(from, to);
    return cutOneWay(to, from);
  }

  public Cluster cutOneWay(String from, String to) {
    cut.add(new Link(id(from), id(to)));
    wires.removeIf(p -> !isLinked(p.from, p.to));
    return this;
  }

  /** Isolates the nodes from all others, but not from each other. */
  public Cluster partition(String... names) {
    List<String> inside = List.of(names);
    for (String name : names) {
      for (NodeId other : nodes.keySet()) {
        if (!inside.contains(other.value())) {
          cut(name, other.value());
        }
      }
    }
    return this;
  }

  /** Drops announcements without a record: only an entry, a round or a read reports a commit. */
  public Cluster loseAnnouncements() {
    losesAnnouncements = true;
    return this;
  }

  public Cluster heal() {
    cut.clear();
    return this;
  }

  public List<Packet> drop(Predicate<Packet> which) {
    List<Packet> dropped = wires.stream().filter(which).toList();
    wires.removeAll(dropped);
    return dropped;
  }

  /** Delivers the messages in flight, but not those sent meanwhile. */
  public void deliver() {
    List<Packet> now = List.copyOf(wires);
    wires.clear();
    now.forEach(this::deliver);
  }

  /** Delivers until a node has a configuration of a kind. */
  public Cluster deliverUntil(String name, Predicate<Configuration> kind) {
    for (int waves = 0; !kind.test(raft(name).configuration()); waves++) {
      assertThat(waves).as("waves of messages, %s", node(name)).isLessThan(20);
      deliver();
    }
    return this;
  }

  public void deliver(Packet packet) {
    TestNode to = nodes.get(packet.to);
    if (to != null && to.isUp()) {
      step(to, new Event.Received(packet.from, packet.message));
    }
  }

  /** Delivers until no message is in flight. */
  public Cluster stabilize() {
    for (int waves = 0; !wires.isEmpty(); waves++) {
      assertThat(waves).as("waves of messages without an end").isLessThan(1000);
      deliver();
    }
    return this;
  }

  // ---- disks and crashes

  public Cluster holdDisk(String name) {
    heldDisks.add(id(name));
    return this;
  }

  public boolean isDiskHeld(NodeId id) {
    return heldDisks.contains(id);
  }

  public Cluster releaseDisk(String name) {
    heldDisks.remove(id(name));
    persist(node(name));
    return this;
  }

  /** Completes the oldest save of a held disk. */
  public void persistOne(String name) {
    step(name, new Event.Persisted(node(name).disk.complete(1)));
  }

  public Cluster crash(String name) {
    node(name).crash(0, -1);
    wires.removeIf(p -> p.to.equals(id(name)));
    heldDisks.remove(id(name));
    return this;
  }

  public Cluster restart(String name) {
    node(name).start();
    safety.started(node(name));
    return this;
  }

  // ---- time

  /** One tick for every node, then all messages. */
  public void round() {
    for (TestNode node : nodes.values()) {
      if (node.isUp()) {
        step(node, new Event.Tick());
      }
    }
    stabilize();
  }

  public Cluster rounds(int count) {
    for (int i = 0; i < count; i++) {
      round();
    }
    return this;
  }

  /** Returns the number of rounds. */
  public int roundsUntil(int atMost, BooleanSupplier condition) {
    for (int i = 0; i <= atMost; i++) {
      if (condition.getAsBoolean()) {
        return i;
      }
      round();
    }
    throw new AssertionError("not within " + atMost + " ticks: " + nodes.values());
  }

  /** Lets every node forget its leader without starting a campaign. */
  public Cluster forgetLeader(String... names) {
    for (String name : names) {
      tick(name, options.electionTicks());
      assertThat(raft(name).role()).isEqualTo(Role.FOLLOWER);
    }
    return this;
  }

  /** Elects a node of a new cluster. */
  public Cluster elect(String name) {
    timeout(name).stabilize();
    assertThat(node(name).leads()).as("%s leads", name).isTrue();
    return this;
  }

  public TestNode leader() {
    TestNode leader = null;
    for (TestNode node : nodes.values()) {
      if (node.leads() && (leader == null || leader.raft().term() < node.raft().term())) {
        leader = node;
      }
    }
    return leader;
  }

  /** Whether all running nodes follow one leader and have committed its whole log. */
  public boolean hasConverged() {
    TestNode leader = leader();
    return leader != null
        && nodes.values().stream()
            .filter(TestNode::isUp)
            .allMatch(n ->
                leader.id.equals(n.raft().leader())
                    && n.log().equals(leader.log())
                    && n.raft().commitIndex() == leader.log().size());
  }
}

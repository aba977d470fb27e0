package io.balsa.raft.tests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftListener;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.Staleness;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.disk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Three hosts with groups that are quiescent most of the time. The election timeout is a second.
 */
class IdleGroupsTest {
  private static final int GROUPS = 12;
  private static final String SPECIAL = "special";
  private static final String[] MEMBERS = {"h1=h1:1", "h2=h2:1", "h3=h3:1"};
  private static final List<String> IDS = List.of("h1", "h2", "h3");

  private final SingleThreadEnvironment scheduler = new SingleThreadEnvironment();
  private final Map<String, SimulatedDisk> disks = new TreeMap<>();
  private final Map<String, RaftHost<Counter>> hosts = new TreeMap<>();
  private final MemoryNetwork network = new MemoryNetwork();

  /** Returns the state machine of the group {@link #SPECIAL} for a host. */
  private Function<String, Counter> special;

  private Predicate<Packet> isLost = packet -> false;
  private String hostWithoutClasses;
  private String hostWithHangingDisk;
  private Runnable endOfHang;

  /** The connections of a host, on which the test drops some packets. */
  private final class LossyTransport extends ForwardingTransport {
    LossyTransport() {
      super(network.transport());
    }

    @Override
    public boolean send(ProcessId to, long channel, Packet packet) {
      return isLost.test(packet) || super.send(to, channel, packet);
    }
  }

  @BeforeEach
  void start() throws IOException {
    for (String id : IDS) {
      disks.put(id, new SimulatedDisk(new SplittableRandom(id.hashCode())));
      start(id);
    }
    for (int i = 0; i < GROUPS; i++) {
      hosts.get("h1").createGroup("g" + i, MEMBERS);
    }
    runFor(70); // the leaders spread
    scheduler.runUntil(this::allAreQuiescent);
  }

  @AfterEach
  void close() {
    hostWithoutClasses = null;
    hostWithHangingDisk = null;
    disks.values().forEach(SimulatedDisk::heal);
    hosts.values().forEach(RaftHost::close);
  }

  private Environment environment(String id) {
    return new ForwardingEnvironment(scheduler) {
      @Override
      public Instant wallClock() {
        if (id.equals(hostWithoutClasses) && isCalledByGroup()) {
          throw new NoClassDefFoundError("the volume is gone");
        }
        return super.wallClock();
      }

      @Override
      public Runner runner(String name, long periodNanos) {
        Runner runner = super.runner(name, periodNanos);
        return new Runner() {
          @Override
          public void start(Runnable poll) {
            runner.start(poll);
          }

          @Override
          public void wake() {
            if (id.equals(hostWithHangingDisk) && name.endsWith("-log")) {
              endOfHang = runner::wake;
            } else {
              runner.wake();
            }
          }

          @Override
          public void stop() {
            runner.stop();
          }
        };
      }
    };
  }

  private static boolean isCalledByGroup() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.toString().contains(".NodeLoop.poll(")));
  }

  private void start(String id) throws IOException {
    RaftHost<Counter> host =
        RaftHost.builder(id, group -> group.equals(SPECIAL) ? special.apply(id) : new Counter())
            .storage(
                TestStorage.openHost(
                    disks.get(id).root().resolve("data"),
                    1 << 20,
                    scheduler.runner("storage", 50_000_000)))
            .transport(new LossyTransport())
            .environment(environment(id))
            .start();
    hosts.put(id, host);
  }

  private RaftNode<?> createSpecial(Function<String, Counter> counters) throws IOException {
    special = counters;
    RaftNode<?> node = hosts.get("h1").createGroup(SPECIAL, MEMBERS);
    scheduler.runUntil(
        () -> node.status().configuration().voters().size() == 3 && node.isQuiescent());
    return node;
  }

  private boolean allAreQuiescent() {
    return hosts.values().stream()
        .allMatch(host -> host.groups().values().stream().allMatch(RaftNode::isQuiescent));
  }

  private void runFor(double seconds) {
    long end = scheduler.nanoTime() + (long) (seconds * 1e9);
    scheduler.runUntil(() -> scheduler.nanoTime() >= end);
  }

  private RaftNode<?> node(String host, String group) {
    return hosts.get(host).group(group);
  }

  private String leader(String group) {
    return hosts.keySet().stream()
        .filter(id -> new NodeId(id).equals(node(id, group).status().leader()))
        .findFirst()
        .orElse(null);
  }

  /** Returns the leader of each group. */
  private Map<String, String> leaders() {
    Map<String, String> leaders = new TreeMap<>();
    for (int i = 0; i < GROUPS; i++) {
      leaders.put("g" + i, leader("g" + i));
    }
    return leaders;
  }

  /** The host still sends heartbeats, so the followers need the last packet of their leader. */
  @Test
  void followersWakeAlthoughErrorsInterruptTheFailureOfTheirLeader() {
    hostWithoutClasses = leader("g0");
    AtomicBoolean isFirst = new AtomicBoolean(true);
    isLost =
        packet -> {
          if (packet instanceof Packet.HostedGroups
              && isCalledByGroup()
              && isFirst.getAndSet(false)) {
            throw new OutOfMemoryError();
          }
          return packet instanceof Packet.Quiesce;
        };
    node(hostWithoutClasses, "g0").propose(TestCluster.bytes(1));
    runFor(5);
    assertThat(node(hostWithoutClasses, "g0").status().health().state())
        .isEqualTo(NodeStatus.State.FAILED);
    assertThat(leader("g0")).isNotNull().isNotEqualTo(hostWithoutClasses);
  }

  /** With one entry at each tick, periodic timers would fall behind without a limit. */
  /** Otherwise, the alert for a group without a ready node would fire for idle groups. */
  @Test
  void quiescentGroupsAreReadyAlsoAfterElections() {
    hosts.remove("h1").close();
    runFor(10);
    scheduler.runUntil(this::allAreQuiescent);
    assertThat(hosts.values())
        .flatMap(host -> host.groups().values())
        .hasSize(2 * GROUPS)
        .allMatch(node -> node.status().ready().ok());
  }

  @Test
  void manyDueTimersDoNotWaitForTicks() throws IOException {
    int[] fired = new int[1];
    createSpecial(id ->
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            for (int i = 0; i < command.length; i++) {
              context.timers().schedule("t" + i, context.logTime(), new byte[0]);
            }
            fired[0] += command.length == 0 ? 1 : 0;
            return null;
          }
        });
    scheduler.runUntil(node("h1", SPECIAL).propose(new byte[10_000])::isDone);
    runFor(0.8);
    assertThat(fired[0]).isEqualTo(3 * 10_000);
  }

  /** A timer entry follows at each tick, and checkpoints must not wait for a pause in them. */
  @Test
  void frequentTimersDoNotHideADivergence() throws IOException {
    createSpecial(id ->
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            context.timers().schedule("again", context.logTime().plusMillis(1), new byte[0]);
            boolean isWrong = id.equals("h3") && command.length == 2;
            return super.apply(context, TestCluster.bytes(isWrong ? 2 : 1));
          }

          @Override
          public long digest() {
            return value();
          }
        });
    scheduler.runUntil(node("h1", SPECIAL).propose(new byte[1])::isDone);
    runFor(3);
    node("h1", SPECIAL).propose(new byte[2]);
    runFor(5);
    assertThat(node("h3", SPECIAL).status().health().state()).isEqualTo(NodeStatus.State.DIVERGED);
  }

  @Test
  void leaderNamesDifferentDigestsUntilTheMissingVoterDecides() throws IOException {
    createSpecial(IdleGroupsTest::wrongOnH2);
    runFor(3);
    hosts.remove("h3").close();
    runFor(3);
    node("h1", SPECIAL).propose(new byte[1]);
    runFor(20);
    RaftNode<?> leader = node(leader(SPECIAL), SPECIAL);
    assertThat(leader.status().health().has(NodeStatus.Condition.STATES_DIFFER)).isTrue();
    assertThat(leader.events()).filteredOn(e -> e.text().contains("STATES_DIFFER")).hasSize(1);

    start("h3");
    runFor(10);
    assertThat(node("h2", SPECIAL).status().health().state()).isEqualTo(NodeStatus.State.DIVERGED);
    assertThat(node("h1", SPECIAL).status().health().conditions()).isEmpty();
  }

  @Test
  void groupQuiescesAlthoughAllReplicasDiffer() throws IOException {
    createSpecial(id ->
        new Counter() {
          @Override
          public long digest() {
            return value() * id.hashCode() + 1;
          }
        });
    runFor(3);
    node("h1", SPECIAL).propose(TestCluster.bytes(1));
    runFor(3);
    scheduler.runUntil(this::allAreQuiescent);
    RaftNode<?> leader = node(leader(SPECIAL), SPECIAL);
    assertThat(leader.status().health().conditions())
        .containsExactly(NodeStatus.Condition.STATES_DIFFER);
  }

  private static Counter wrongOnH2(String id) {
    return new Counter() {
      @Override
      public byte[] apply(CommandContext context, byte[] command) {
        return super.apply(context, TestCluster.bytes(id.equals("h2") ? 2 : 1));
      }

      @Override
      public long digest() {
        return value();
      }
    };
  }

  /** The command itself succeeds, with a response that says only that the codec has failed. */
  @Test
  void logNamesTheExceptionOfACodec() throws IOException {
    RequestCodec<byte[], byte[]> codec =
        new RequestCodec<>(
            bytes -> bytes,
            bytes -> {
              if (bytes.length > 0) {
                throw new IOException("no\nschema" + "!".repeat(10_000));
              }
              return bytes;
            },
            bytes -> bytes,
            bytes -> bytes);
    Counter counter =
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            return codec.execute(command, decoded -> decoded);
          }
        };
    RaftNode<?> node = createSpecial(id -> counter);
    for (int i = 0; i < 10; i++) {
      codec.send(new byte[1], node::propose);
      runFor(1);
    }
    assertThat(node.events()).anyMatch(e -> e.text().contains("no schema!"));
  }

  @Test
  void operationEndsSoonAfterItsResponseIsLost() {
    String follower = leader("g0").equals("h1") ? "h2" : "h1";
    isLost = packet -> packet instanceof Packet.Outcomes;
    CompletableFuture<Void> change =
        node(follower, "g0").changeConfiguration(c -> c.withPriority("h1", 5));
    runFor(15);
    assertThat(change)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingRootCause()
        .isInstanceOf(OutcomeUnknownException.class);
  }

  /** The caches of a thousand groups would fill the heap. */
  @Test
  void groupKeepsEntriesInMemoryOnlyUntilItsFollowersHaveThem() throws IOException {
    List<WeakReference<byte[]>> commands = new ArrayList<>();
    createSpecial(id ->
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            commands.add(new WeakReference<>(command));
            return super.apply(context, command);
          }
        });
    runFor(1);
    List<Operation> reads = new ArrayList<>();
    disks.values().forEach(disk -> disk.intercept(reads::add));
    for (int i = 0; i < 100; i++) {
      node("h1", SPECIAL).propose(TestCluster.bytes(1));
      runFor(0.03);
    }
    scheduler.runUntil(this::allAreQuiescent);
    assertThat(reads)
        .noneMatch(read -> read.kind() == Operation.Kind.READ && read.toString().contains("/wal/"));
    System.gc();
    assertThat(commands).hasSize(300).allMatch(command -> command.get() == null);
  }

  @Test
  void quiescentGroupsNoticeThatTheDiskHasSpaceAgain() {
    disks.get("h1").limitSpace(1 << 19);
    node("h1", "g0").propose(TestCluster.bytes(1));
    runFor(10);
    assertThat(allAreQuiescent()).isTrue();
    assertThat(node("h1", "g0").status().health().problem()).contains("the disk is almost full");
    disks.get("h1").limitSpace(Long.MAX_VALUE);
    runFor(65);
    assertThat(node("h1", "g0").status().health().problem()).isEmpty();
  }

  @Test
  void quiescentGroupsNoticeAProblemOfTheDisk() {
    runFor(20);
    disks.get("h1").setReadOnly(true);
    runFor(15);
    assertThat(node("h1", "g0").status().health().problem()).contains("read-only");
  }

  /** The node has all entries and responds to heartbeats, but could store no further entry. */
  @Test
  void noOtherHostCanStopWhileADiskHangs() {
    assertThat(node("h2", "g0").status().safeToStop().ok()).isTrue();
    hostWithHangingDisk = "h1";
    for (int i = 0; i < 10; i++) {
      node("h2", "g0").read(machine -> 0);
      runFor(1);
    }
    assertThat(node("h2", "g0").status().safeToStop().reason()).contains("h1 has a disk that");
    assertThat(node("h1", "g0").status().safeToStop().ok()).isTrue();

    scheduler.runUntil(node("h1", "g0")::isQuiescent);
    hostWithHangingDisk = null;
    endOfHang.run();
    runFor(5);
    assertThat(node("h2", "g0").status().safeToStop().ok()).isTrue();
  }

  private RaftNode<?> addLearner() throws IOException {
    disks.put("h4", new SimulatedDisk(new SplittableRandom(4)));
    start("h4");
    node("h1", "g0").changeConfiguration(c -> c.withLearner("h4=h4:1"));
    scheduler.runUntil(() -> node("h4", "g0") != null);
    RaftNode<?> learner = node("h4", "g0");
    scheduler.runUntil(() -> learner.status().ready().ok() && allAreQuiescent());
    return learner;
  }

  /** A voter wakes its group by a pre-vote. */
  @Test
  void learnerFindsTheLeaderAfterItsDiskHasRecovered() throws IOException {
    RaftNode<?> learner = addLearner();
    RaftNode<?> other = hosts.get("h4").createGroup("own", "h4=h4:1");
    runFor(10);
    disks.get("h4").setReadOnly(true);
    other.propose(TestCluster.bytes(1));
    runFor(10);
    assertThat(learner.status().health().state()).isEqualTo(NodeStatus.State.STORAGE_FAILED);
    disks.get("h4").setReadOnly(false);
    runFor(5);
    assertThat(learner.status().ready().ok()).isTrue();
  }

  @Test
  void learnerNamesTheMissingLeader() throws IOException {
    RaftNode<?> learner = addLearner();
    IDS.forEach(id -> hosts.remove(id).close());
    runFor(4);
    assertThat(learner.status().health().problem()).isEmpty();
    runFor(30);
    assertThat(learner.status().health().problem()).contains("has known no leader", "removed");
    assertThat(learner.events()).filteredOn(e -> e.text().contains("has known no")).hasSize(1);
  }

  /** The leaders learn of the failure after their groups have woken, and before a heartbeat. */
  @Test
  void groupsFindOtherLeadersAfterADiskHasFailed() {
    disks
        .get("h1")
        .intercept(operation -> {
          throw new IOException("simulated disk failure");
        });
    node("h1", "g0").propose(TestCluster.bytes(1));
    runFor(5);
    isLost = packet -> packet instanceof Packet.Raft;
    for (RaftNode<?> node : hosts.get("h1").groups().values()) {
      node.staleRead(Staleness.ofEntries(1000), machine -> 0);
    }
    runFor(0.5);
    isLost = packet -> false;
    runFor(5);
    assertThat(leaders().values()).doesNotContain("h1").doesNotContainNull();
  }

  @Test
  void leadershipsReturnToTheirHostOneByOne() throws IOException {
    Map<String, String> before = leaders();
    assertThat(before.values()).containsAll(IDS);
    hosts.remove("h1").close();
    runFor(90);
    assertThat(leaders().values()).doesNotContain("h1").doesNotContainNull();
    assertThat(allAreQuiescent()).isTrue();
    start("h1");
    runFor(29);
    assertThat(leaders().values()).doesNotContain("h1");
    runFor(16);
    assertThat(leaders().values()).as("half of the time is over").contains("h1");
    assertThat(leaders()).isNotEqualTo(before);
    runFor(18);
    assertThat(leaders()).isEqualTo(before);
    runFor(5);
    assertThat(allAreQuiescent()).isTrue();
  }

  /** Returns the leader of a group after a command, which wakes the group. */
  private RaftNode<?> awakeLeader() {
    RaftNode<?> leader = node(leader("g0"), "g0");
    scheduler.runUntil(leader.propose(TestCluster.bytes(1))::isDone);
    scheduler.runUntilIdle();
    return leader;
  }

  @Test
  void statusShowsCommandsAtTheNextTick() {
    RaftNode<?> leader = awakeLeader();
    runFor(1.5);
    for (int i = 0; i < 10; i++) {
      long before = leader.status().appliedIndex();
      scheduler.runUntil(leader.propose(TestCluster.bytes(1))::isDone);
      runFor(0.2);
      assertThat(leader.status().appliedIndex()).isGreaterThan(before);
    }
  }

  /** No time passes in this test, so no tick helps. */
  @Test
  void listenersLearnOfANewLeaderWithoutATick() {
    RaftNode<?> leader = awakeLeader();
    String next = leader("g0").equals("h1") ? "h2" : "h1";
    AtomicBoolean leads = new AtomicBoolean();
    node(next, "g0")
        .addListener(
            new RaftListener() {
              @Override
              public void leadershipGained(long term) {
                leads.set(true);
              }
            });
    leader.transferLeadership(next);
    scheduler.runUntilIdle();
    assertThat(leads).isTrue();
    assertThat(IDS).allMatch(id -> new NodeId(next).equals(node(id, "g0").status().leader()));
  }

  @Test
  void statusShowsNewMembersWithoutATick() {
    awakeLeader().changeConfiguration(c -> c.withLearner("h4=h4:1"));
    scheduler.runUntilIdle();
    assertThat(IDS).allMatch(id -> node(id, "g0").status().configuration().members().size() == 4);
  }

  /** Otherwise, the commands of all other groups would wait behind megabytes. */
  @Test
  void overloadWaitsInItsGroupAndNotInTheConnections() {
    RaftNode<?> leader = awakeLeader();
    Set<Entry> sent = new HashSet<>();
    isLost =
        packet -> {
          sent.addAll(entriesOf(packet));
          return !entriesOf(packet).isEmpty();
        };
    List<CompletableFuture<byte[]>> results = overload(leader);
    runFor(0.5);
    assertThat(Entry.size(List.copyOf(sent))).isBetween(500_000L, 550_000L);

    isLost = packet -> false;
    runFor(2);
    assertThat(results).allSatisfy(result -> assertThat(result).isCompleted());
  }

  /** Otherwise, an overload on a slow link would end sessions, and so their locks. */
  @Test
  void keepAliveOvertakesWaitingCommands() {
    RaftNode<?> leader = awakeLeader();
    scheduler.runUntil(leader.openSession(Duration.ofSeconds(6))::isDone);
    isLost = packet -> !entriesOf(packet).isEmpty();
    overload(leader);
    runFor(2.5);
    Map<Long, EntryType> sent = new TreeMap<>();
    isLost =
        packet -> {
          entriesOf(packet).forEach(entry -> sent.put(entry.index(), entry.type()));
          return false;
        };
    scheduler.runUntil(() -> sent.size() > 300);
    assertThat(List.copyOf(sent.values()).subList(0, 100)).contains(EntryType.SESSION);
  }

  private static List<Entry> entriesOf(Packet packet) {
    return packet instanceof Packet.Raft raft && raft.message() instanceof Message.AppendEntries m
        ? m.entries()
        : List.of();
  }

  /** Stands for many sessions. A single one would hold its commands back. */
  private static List<CompletableFuture<byte[]>> overload(RaftNode<?> leader) {
    byte[] command = Arrays.copyOf(TestCluster.bytes(1), 10_000);
    return Stream.generate(() -> leader.proposeAtMostOnce(command)).limit(300).toList();
  }
}

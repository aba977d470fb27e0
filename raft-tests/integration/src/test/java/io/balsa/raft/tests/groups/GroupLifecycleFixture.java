package io.balsa.raft.tests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.core.Message;
import io.balsa.raft.internal.environment.Runner;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.micrometer.HostMetrics;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.ForwardingRunner;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.TestCluster.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** Hosts that create, join, move and delete a group. The election timeout is a second. */
abstract class GroupLifecycleFixture {
  static final String G = "g";

  final SingleThreadEnvironment scheduler = new SingleThreadEnvironment();
  final MemoryNetwork network = new MemoryNetwork();
  final Map<Integer, SimulatedDisk> disks = new TreeMap<>();
  final Map<Integer, RaftHost<Counter>> hosts = new TreeMap<>();

  /** The hosts whose function accepts no name. */
  final Set<Integer> refusing = new HashSet<>();

  final List<String> deletions = new ArrayList<>();
  Runnable afterOnDelete = () -> {};

  /** The hosts whose counter begins at 40, until onDelete removes that data. */
  final Set<Integer> withExistingData = new HashSet<>();

  /** The applied indexes of the counters that claim to be on disk. These survive a restart. */
  final Map<Integer, Long> appliedOnDisk = new TreeMap<>();

  Predicate<Packet> isLost = packet -> false;

  /** The hosts that stay connected, but whose Raft messages are lost. */
  final Set<Integer> silent = new HashSet<>();

  /** The hosts whose identities arrive without the acceptance of the other node. */
  final Set<Integer> unaccepting = new HashSet<>();

  /** For each silent host, delivers its lost acknowledgements after all, as one. */
  final Map<Integer, Runnable> lateResponses = new TreeMap<>();

  /** By host, the highest index that it acknowledges, as if its disk were slow. */
  final Map<Integer, Long> storedUpTo = new TreeMap<>();

  /** The time until which h2 writes nothing to its log. */
  long diskHangsUntil;

  private final class LossyTransport extends ForwardingTransport {
    private final int host;
    private long lostMatchIndex;

    LossyTransport(int host) {
      super(network.transport());
      this.host = host;
    }

    @Override
    public boolean send(ProcessId to, long channel, Packet packet) {
      long stored = storedUpTo.getOrDefault(host, Long.MAX_VALUE);
      if (packet instanceof Packet.Raft m
          && m.message() instanceof Message.AppendEntriesAccepted all
          && all.matchIndex() > stored) {
        Message fewer = new Message.AppendEntriesAccepted(all.term(), all.round(), stored);
        return super.send(to, channel, new Packet.Raft(fewer));
      }
      boolean lost = isLost.test(packet);
      if (silent.contains(host)
          && packet instanceof Packet.Raft m
          && m.message() instanceof Message.AppendEntriesAccepted latest) {
        lostMatchIndex = Math.max(lostMatchIndex, latest.matchIndex());
        Message late =
            new Message.AppendEntriesAccepted(latest.term(), latest.round(), lostMatchIndex);
        lateResponses.put(host, () -> super.send(to, channel, new Packet.Raft(late)));
      }
      return (silent.contains(host) && packet instanceof Packet.Raft)
          || lost
          || super.send(
              to, channel, unaccepting.contains(host) ? withoutAcceptance(packet) : packet);
    }

    private static Packet withoutAcceptance(Packet packet) {
      if (!(packet instanceof Packet.HostedGroups m)) {
        return packet;
      }
      List<Packet.HostedGroup> groups = new ArrayList<>();
      for (Packet.HostedGroup g : m.groups()) {
        groups.add(
            new Packet.HostedGroup(
                g.name(), g.clusterId(), g.incarnation(), g.hasLog(), null, g.standing(), 0));
      }
      return new Packet.HostedGroups(groups, m.needsReply());
    }
  }

  /** Holds back the thread that writes the log of h2. */
  final class HangingDisk extends ForwardingEnvironment {
    HangingDisk() {
      super(scheduler);
    }

    @Override
    public Runner runner(String name, long periodNanos) {
      return new ForwardingRunner(super.runner(name, periodNanos)) {
        @Override
        public void start(Runnable poll) {
          super.start(() -> {
            scheduler.runUntil(
                () -> !name.equals("balsa-h2-log") || scheduler.nanoTime() >= diskHangsUntil);
            poll.run();
          });
        }
      };
    }
  }

  @AfterEach
  void close() {
    hosts.values().forEach(RaftHost::close);
  }

  Path directory(int host) {
    return disks
        .computeIfAbsent(host, id -> new SimulatedDisk(new SplittableRandom(id)))
        .root()
        .resolve("data");
  }

  Counter counter(int host) {
    return new Counter(withExistingData.contains(host) ? 40 : 0) {
      @Override
      public byte[] apply(CommandContext context, byte[] command) {
        appliedOnDisk.replace(host, context.index());
        return super.apply(context, command);
      }

      @Override
      public long appliedIndex() {
        return appliedOnDisk.getOrDefault(host, IN_MEMORY);
      }
    };
  }

  void start(int... ids) throws IOException {
    for (int id : ids) {
      hosts.put(
          id,
          RaftHost.builder("h" + id, group -> refusing.contains(id) ? null : counter(id))
              .storage(SharedDirectoryStorage.open(directory(id), scheduler))
              .transport(new LossyTransport(id))
              .environment(new HangingDisk())
              .onDelete(group -> {
                deletions.add(group + " on h" + id);
                withExistingData.remove(id);
                afterOnDelete.run();
              })
              .start());
    }
  }

  void stop(int... ids) {
    IntStream.of(ids).forEach(id -> hosts.remove(id).close());
  }

  void loseDisk(int id) {
    stop(id);
    disks.remove(id);
  }

  static List<String> members(int... ids) {
    return IntStream.of(ids).mapToObj(id -> "h" + id + "=h" + id + ":1").toList();
  }

  RaftNode<Counter> node(int host) {
    return hosts.get(host).group(G);
  }

  void runFor(double seconds) {
    long end = scheduler.nanoTime() + (long) (seconds * 1e9);
    scheduler.runUntil(() -> scheduler.nanoTime() >= end);
  }

  <T> T result(CompletableFuture<T> future) {
    scheduler.runUntil(future::isDone);
    return future.join();
  }

  long value(int host) {
    return result(node(host).read(Counter::value));
  }

  /** Starts three hosts with a group whose value is 42. */
  void startWithGroup() throws IOException {
    start(1, 2, 3);
    result(hosts.get(1).createGroup(G, members(1, 2, 3)).propose(TestCluster.bytes(42)));
    runFor(5);
  }

  void moveTo(int through, int... ids) {
    Configuration target = Configuration.of(members(ids).stream().map(Member::parse).toList());
    result(node(through).changeConfiguration(now -> target));
    runFor(5);
  }

  void assertRunsOn(int... ids) {
    assertThat(hosts.keySet().stream().filter(id -> node(id) != null))
        .containsExactlyElementsOf(IntStream.of(ids).boxed().toList());
    for (int id : ids) {
      assertThat(value(id)).isEqualTo(42);
      assertThat(node(id).status().configuration().voters()).hasSize(ids.length);
      assertThat(node(id).status().health().conditions()).isEmpty();
    }
  }

  double groupsWith(Condition condition) {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    hosts.values().forEach(host -> new HostMetrics(host).bindTo(registry));
    return registry.get("balsa.host.condition").tag("condition", condition.name()).gauges().stream()
        .mapToDouble(gauge -> gauge.value())
        .sum();
  }

  void restartFrom(int id, SimulatedDisk crashed) throws IOException {
    stop(id);
    crashed.killProcess();
    disks.put(id, crashed);
    start(id);
  }

  void startHostThatHasMissedAMove() throws IOException {
    startWithGroup();
    stop(3);
    start(4);
    moveTo(1, 1, 2, 4);
    runFor(30);
    start(3);
    runFor(0.5);
  }

  void crashWhileTheThirdReplicaLeaves(String call) throws IOException {
    List<SimulatedDisk> crashes = new ArrayList<>();
    afterOnDelete = () -> crashes.add(disks.get(3).copy());
    if (call.equals("discard")) {
      hosts.get(3).discardReplica(G);
    } else {
      moveTo(1, 1, 2);
    }
    restartFrom(3, crashes.get(0));
  }
}

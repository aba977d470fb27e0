package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadToken;
import io.balsa.raft.Session;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.Staleness;
import io.balsa.raft.StateMachine;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No caller waits longer than its timeout, on any node, even if a part of the cluster is stuck.
 * Commands that were reported as not executed never are, and each session command is executed once
 * at most.
 */
@Tag("slow")
class RequestTimeoutsTest {
  private static final long ET = RunParameters.SECOND;
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  /** A node in a host checks deadlines 12 times in an election timeout. */
  private static final long SOME_TICKS = ET / 5;

  private static final long LASTS = 30 * ET;

  /** The part of the cluster that is stuck until a time. */
  enum Fault {
    NETWORK {
      @Override
      void apply(SimulatedCluster<?> cluster, SimulatedHost<?> host, long until) {
        cluster.hosts().forEach(h -> cluster.network().silence(host.id(), h.id(), until));
      }
    },
    DISKS {
      @Override
      void apply(SimulatedCluster<?> cluster, SimulatedHost<?> host, long until) {
        host.process().stallDiskUntil(until);
      }
    },
    STATE_MACHINES {
      @Override
      void apply(SimulatedCluster<?> cluster, SimulatedHost<?> host, long until) {
        host.process().blockStateMachineUntil(until);
      }
    };

    abstract void apply(SimulatedCluster<?> cluster, SimulatedHost<?> host, long until);
  }

  /** Counts how often each command is executed. There are too few for a snapshot. */
  private static final class Machine implements StateMachine {
    private final Map<Integer, Integer> counts = new HashMap<>();

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      counts.merge(ByteBuffer.wrap(command).getInt(), 1, Integer::sum);
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}

    int read() {
      return counts.size();
    }
  }

  /** Provides the state machines. The test sends the requests itself. */
  private static final class Machines implements Workload<Machine, Integer, Boolean, Integer> {
    @Override
    public Machine stateMachine() {
      return new Machine();
    }

    @Override
    public Boolean next(RandomGenerator random) {
      return true;
    }

    @Override
    public CompletableFuture<Integer> execute(RaftNode<Machine> node, Boolean operation) {
      return node.read(Machine::read);
    }

    @Override
    public Object state(Machine machine) {
      return machine.read();
    }

    @Override
    public Integer initial() {
      return 0;
    }

    @Override
    public Step<Integer, Integer> step(Integer state, Boolean operation) {
      return new Step<>(state, state);
    }
  }

  private final SimulatedCluster<Machine> cluster =
      new SimulatedCluster<>(
          new SimulationSettings<>(new Machines(), FileStorage::open, CodecRoundTrip::of),
          1,
          GreyFailuresTest.parameters(3, 10_000_000),
          null);

  /** The futures of all commands, which contain their position in this list. */
  private final List<CompletableFuture<byte[]>> commands = new ArrayList<>();

  @ParameterizedTest
  @EnumSource
  void cl05_everyRequestEndsWithinItsTimeout(Fault fault) {
    cluster.hosts().forEach(SimulatedHost::start);
    await("a leader", () -> cluster.hosts().stream().anyMatch(SimulatedHost::leads));
    Map<RaftNode<Machine>, Session> sessions = new LinkedHashMap<>();
    for (SimulatedHost<Machine> host : cluster.hosts()) {
      RaftNode<Machine> node = host.process().node();
      node.openSession(Duration.ofMinutes(5)).thenAccept(session -> sessions.put(node, session));
    }
    await("sessions", () -> sessions.size() == cluster.hosts().size());

    long end = cluster.timeline().now() + LASTS;
    cluster.hosts().forEach(host -> fault.apply(cluster, host, end));
    while (cluster.timeline().now() < end - 2 * ET) {
      Map<String, CompletableFuture<?>> requests = new LinkedHashMap<>();
      sessions.forEach((node, session) -> send(node, session, requests));
      cluster.advance(SOME_TICKS); // no leader accepts commands during a transfer
      sessions.keySet().forEach(node -> administer(node, requests));
      cluster.advance(TIMEOUT.toNanos() + SOME_TICKS);
      requests.forEach(RequestTimeoutsTest::checkOutcome);
    }

    cluster.advance(LASTS);
    sessions.keySet().forEach(RequestTimeoutsTest::removeLearner);
    cluster.advance(LASTS); // the nodes try to inform the learner for some time
    sessions.values().forEach(Session::close);
    await("the end of all requests", () -> leaks().isEmpty());
    assertThat(cluster.failure()).isNull();
    Machine machine = cluster.hosts().get(0).process().machine().machine();
    Map<Integer, Integer> counts = machine.counts;
    for (int i = 0; i < commands.size(); i++) {
      int most = thrownBy(commands.get(i)) instanceof NotExecutedException ? 0 : 1;
      assertThat(counts.getOrDefault(i, 0)).as("executions of command %d", i).isBetween(0, most);
    }
    if (fault != Fault.NETWORK) { // the next leader may not have the commands
      assertThat(counts).as("late executions").isNotEmpty();
    }
  }

  private static void checkOutcome(String request, CompletableFuture<?> future) {
    assertThat(future).as(request).isDone();
    Throwable thrown = thrownBy(future);
    if (thrown instanceof OutcomeUnknownException) {
      assertThat(request).as("may have an effect").doesNotContainIgnoringCase("read ");
    } else if (thrown != null) {
      assertThat(thrown).as(request).isInstanceOf(NotExecutedException.class);
    }
  }

  private void send(
      RaftNode<Machine> target, Session session, Map<String, CompletableFuture<?>> requests) {
    RaftNode<Machine> node = target.withTimeout(TIMEOUT);
    String at = " at " + node.status().id();
    requests.put("read" + at, node.read(m -> 1));
    requests.put("leaseRead" + at, node.leaseRead(m -> 1));
    requests.put("staleRead" + at, node.staleRead(Staleness.ofAge(Duration.ZERO), m -> 1));
    ReadToken token = node.token();
    requests.put(
        "after a token, read" + at,
        node.readAfter(new ReadToken(token.clusterId(), token.index() + 1000), m -> 1));
    requests.put("propose" + at, command(bytes -> node.proposeAtMostOnce(bytes)));
    requests.put("session" + at, command(bytes -> session.propose(bytes, TIMEOUT)));
    requests.put("openSession" + at, node.openSession(Duration.ofSeconds(1)));
  }

  private static void administer(
      RaftNode<Machine> target, Map<String, CompletableFuture<?>> requests) {
    RaftNode<Machine> node = target.withTimeout(TIMEOUT);
    String at = " at " + node.status().id();
    requests.put(
        "changeConfiguration" + at, node.changeConfiguration(c -> c.withLearner("n9=n9:1")));
    requests.put("transferLeadership" + at, node.transferLeadership());
  }

  /** The learner does not run, so the nodes would try to reach it for ever. */
  private static void removeLearner(RaftNode<Machine> node) {
    node.changeConfiguration(c -> c.member(new NodeId("n9")) == null ? c : c.without("n9"));
  }

  private CompletableFuture<byte[]> command(Function<byte[], CompletableFuture<byte[]>> proposal) {
    byte[] command = ByteBuffer.allocate(Integer.BYTES).putInt(commands.size()).array();
    commands.add(proposal.apply(command));
    return commands.get(commands.size() - 1);
  }

  private static Throwable thrownBy(CompletableFuture<?> future) {
    return future.handle((result, failure) -> failure).join();
  }

  /** Returns the resources that the nodes have not released. */
  private List<String> leaks() {
    return IdleState.leaksOf(cluster.hosts().stream().map(host -> host.process().node()).toArray());
  }

  private void await(String event, BooleanSupplier condition) {
    long longest = cluster.timeline().now() + 30 * ET;
    while (!condition.getAsBoolean()) {
      assertThat(cluster.failure()).isNull();
      assertThat(cluster.timeline().now()).as(event).isLessThan(longest);
      cluster.advance(ET / 10);
    }
  }
}

package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadToken;
import io.balsa.raft.Session;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.Staleness;
import io.balsa.raft.StateMachine;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.FastEnvironment;
import io.balsa.raft.tests.support.ForwardingLogStore;
import io.balsa.raft.tests.support.TestCluster;
import io.balsa.raft.tests.support.WithLimits;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every future of the public API ends in time, and with a documented exception if it fails. */
@Tag("slow")
class FutureOutcomesTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration ELECTION_TIMEOUT = TestCluster.ELECTION_TIMEOUT;

  /** For requests that end before the leader notices that it is alone. */
  private static final Duration TIMEOUT = ELECTION_TIMEOUT.dividedBy(2);

  private static final byte[] COMMAND = {1};
  private static final byte[] COMMAND_THAT_THROWS = {2};

  /** The columns of the table. */
  private enum Failure {
    INVALID_ARGUMENT,
    USER_CODE_THROWS,
    CLOSED_BEFORE,
    CLOSED_WHILE_WAITING,
    NODE_FAILED,
    STORAGE_FAILED,
    NO_QUORUM,
    LEADER_LOST,
    LEADER_ALONE,
    OVERLOADED
  }

  /**
   * The documented outcomes of each method for each {@link Failure}:
   *
   * <ul>
   *   <li>{@code D}: done, without an exception.
   *   <li>{@code C}: {@link ClosedException}.
   *   <li>{@code N}: {@link NotExecutedException}.
   *   <li>{@code O}: the same because of an overload.
   *   <li>{@code U}: {@link OutcomeUnknownException}.
   *   <li>{@code I}: an {@link IllegalArgumentException}.
   *   <li>{@code T}: the exception of the user's code.
   *   <li>{@code -}: this failure cannot happen, or does not end the future.
   * </ul>
   */
  private static final String OUTCOMES =
      """
      method                                      invalid throws closed closing failed storage quorum leader alone overload
      RaftNode.activateVersion(int)               I       -      C      CN      C      N       N      NU     NU    N
      RaftNode.changeConfiguration(UnaryOperator) I       T      C      CN      C      N       N      NU     NU    N
      RaftNode.holdVersion()                      -       -      C      CN      C      N       N      NU     NU    N
      RaftNode.leaseRead(Function)                -       T      C      C       C      N       N      DN     DN    O
      RaftNode.openSession(Duration)              I       -      C      C       C      N       N      DN     N     O
      RaftNode.proposeAtMostOnce(byte[])          I       U      C      C       C      N       N      DU     NU    O
      RaftNode.propose(byte[])                    I       U      C      C       C      N       N      DNU    NU    O
      RaftNode.read(Function)                     -       T      C      C       C      N       N      DN     N     O
      RaftNode.readAfter(ReadToken,Function)      I       T      C      C       C      N       N      N      N     O
      RaftNode.readBarrier()                      -       -      C      C       C      N       N      DN     N     O
      RaftNode.readWhen(String,Function)          -       T      C      C       C      N       N      DN     N     O
      RaftNode.readWhen(Staleness,String,Function) -      T      C      C       C      N       N      DN     DN    O
      RaftNode.ready()                            -       -      C      C       -      -       -      -      -     -
      RaftNode.requireVersion(int)                N       -      -      -       -      -       -      -      -     -
      RaftNode.snapshot()                         -       N      C      CD      C      N       D      D      D     D
      RaftNode.staleRead(Staleness,Function)      -       T      C      C       C      N       N      DN     DN    O
      RaftNode.transferLeadership()               -       -      C      CN      C      N       N      NU     NU    N
      RaftNode.transferLeadership(String)         I       -      C      CN      C      N       N      NU     NU    N
      Session.propose(byte[])                     I       U      C      C       C      N       N      DU     NU    O
      """;

  private static final Map<String, List<String>> TABLE = table();

  private static Map<String, List<String>> table() {
    Map<String, List<String>> table = new LinkedHashMap<>();
    OUTCOMES
        .lines()
        .skip(1)
        .map(line -> List.of(line.split(" +")))
        .forEach(cells -> table.put(cells.get(0), cells.subList(1, cells.size())));
    return table;
  }

  private static final class UserException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private static final class Machine implements StateMachine {
    private final AtomicBoolean snapshotThrows = new AtomicBoolean();

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (Arrays.equals(command, COMMAND_THAT_THROWS)) {
        throw new UserException();
      }
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      if (snapshotThrows.get()) {
        throw new UserException();
      }
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  /** Fails all writes, and cannot be opened, while it is broken. */
  private record FailingStorage(NodeStorage storage, AtomicBoolean broken) implements NodeStorage {
    private void check() throws IOException {
      if (broken.get()) {
        throw new IOException("broken");
      }
    }

    @Override
    public LogStore open(String group, Identity identity, Environment environment)
        throws IOException {
      check();
      return new ForwardingLogStore(storage.open(group, identity, environment)) {
        @Override
        public void append(List<Entry> entries, long commitIndex) throws IOException {
          check();
          super.append(entries, commitIndex);
        }
      };
    }

    @Override
    public void close() throws IOException {
      storage.close();
    }
  }

  /** A method and a cluster in which it is about to fail. */
  private static final class Scenario implements AutoCloseable {
    private final String method;
    private final Failure failure;
    private final MemoryNetwork network = new MemoryNetwork();
    private final AtomicBoolean broken = new AtomicBoolean();
    private final Machine machine = new Machine();
    private final List<RaftNode<?>> nodes = new ArrayList<>();
    private RaftNode<?> node;
    private String leader;
    private Session session;

    Scenario(String method, Failure failure) throws Exception {
      this.method = method;
      this.failure = failure;
      int size =
          switch (failure) {
            case LEADER_LOST -> 3;
            case CLOSED_WHILE_WAITING, NO_QUORUM, LEADER_ALONE, OVERLOADED -> 2;
            default -> 1;
          };
      if (method.equals("RaftNode.ready()")) {
        start(1, 2); // not ready without the other one
        node = nodes.get(0);
      } else {
        for (int i = 1; i <= size; i++) {
          start(i, size);
        }
        node =
            switch (failure) {
              case LEADER_LOST -> find(role -> role != Role.LEADER);
              case LEADER_ALONE -> find(role -> role == Role.LEADER);
              default -> nodes.get(0);
            };
        RaftNode<?> patient = node.withTimeout(TestCluster.LONG);
        patient.proposeAtMostOnce(COMMAND).join();
        if (method.startsWith("Session.")) {
          session = patient.openSession(Duration.ofMinutes(1)).join();
        }
      }
      prepare();
    }

    private void start(int number, int size) throws IOException {
      Environment environment =
          failure == Failure.OVERLOADED
              ? WithLimits.proposedBytes(10_000)
              : FastEnvironment.INSTANCE;
      nodes.add(
          RaftNode.builder("n" + number, machine)
              .members(Stream.of(1, 2, 3).limit(size).map(i -> "n" + i + "=memory:" + i).toList())
              .storage(new FailingStorage(TestStorage.inMemory(), broken))
              .transport(network.transport())
              .electionTimeout(ELECTION_TIMEOUT)
              .environment(environment)
              .start());
    }

    private RaftNode<?> find(Predicate<Role> role) {
      Await.until("a leader", () -> nodes.stream().anyMatch(n -> n.status().role() == Role.LEADER));
      return nodes.stream().filter(n -> role.test(n.status().role())).findFirst().orElseThrow();
    }

    private void prepare() {
      switch (failure) {
        case USER_CODE_THROWS -> machine.snapshotThrows.set(true);
        case CLOSED_BEFORE -> node.close();
        case NODE_FAILED -> {
          node.proposeAtMostOnce(COMMAND_THAT_THROWS);
          awaitHealth(NodeStatus.State.FAILED);
        }
        case STORAGE_FAILED -> {
          broken.set(true);
          node.proposeAtMostOnce(COMMAND);
          awaitHealth(NodeStatus.State.STORAGE_FAILED);
          FastEnvironment.await(1); // until then, the age of the state can be 0
        }
        case CLOSED_WHILE_WAITING, NO_QUORUM -> loseQuorum();
        case OVERLOADED -> {
          loseQuorum();
          while (!node.proposeAtMostOnce(COMMAND).isDone()) {
            assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
          }
        }
        case LEADER_ALONE -> nodes.stream().filter(other -> other != node).forEach(RaftNode::close);
        case LEADER_LOST -> {
          leader = node.status().leader().value();
          nodes.forEach(other -> network.cutOneWay(id(other), leader));
        }
        default -> {}
      }
    }

    private void awaitHealth(NodeStatus.State state) {
      Await.until(state.toString(), () -> node.status().health().state() == state);
    }

    private void loseQuorum() {
      if (nodes.size() > 1) {
        network.cut("n1", "n2"); // otherwise, n2 could hand over its leadership
        nodes.get(1).close();
        node.snapshot().join(); // queues behind any packet of n2 that has overtaken the cut
        Await.until("no leader", () -> node.status().leader() == null);
        FastEnvironment.await(1);
      }
    }

    private static String id(RaftNode<?> node) {
      return node.status().id().value();
    }

    private CompletableFuture<?> call(RaftNode<?> node) {
      boolean isInvalid = failure == Failure.INVALID_ARGUMENT;
      boolean throwing = failure == Failure.USER_CODE_THROWS;
      byte[] command =
          isInvalid
              ? new byte[node.maxCommandBytes() + 1]
              : throwing ? COMMAND_THAT_THROWS : COMMAND;
      Function<StateMachine, Integer> query =
          machine -> {
            if (throwing) {
              throw new UserException();
            }
            return 1;
          };
      return switch (method) {
        case "RaftNode.ready()" -> node.ready();
        case "RaftNode.proposeAtMostOnce(byte[])" -> node.proposeAtMostOnce(command);
        case "RaftNode.propose(byte[])" -> node.propose(command);
        case "Session.propose(byte[])" ->
            failure == Failure.LEADER_ALONE
                ? session.propose(command, TIMEOUT)
                : session.propose(command);
        case "RaftNode.openSession(Duration)" ->
            node.openSession(isInvalid ? Duration.ofDays(8) : Duration.ofMinutes(1));
        case "RaftNode.read(Function)" -> node.read(query);
        case "RaftNode.readBarrier()" -> node.readBarrier();
        case "RaftNode.leaseRead(Function)" -> node.leaseRead(query);
        case "RaftNode.staleRead(Staleness,Function)" ->
            node.staleRead(Staleness.ofAge(Duration.ZERO), query);
        case "RaftNode.readAfter(ReadToken,Function)" -> {
          ReadToken token = node.token();
          UUID cluster = isInvalid ? UUID.randomUUID() : token.clusterId();
          yield node.readAfter(
              new ReadToken(cluster, token.index() + (throwing ? 0 : 1000)), query);
        }
        case "RaftNode.readWhen(String,Function)" -> node.readWhen("topic", query);
        case "RaftNode.readWhen(Staleness,String,Function)" ->
            node.readWhen(Staleness.ofAge(Duration.ZERO), "topic", query);
        case "RaftNode.requireVersion(int)" -> node.requireVersion(2);
        case "RaftNode.snapshot()" -> node.snapshot();
        case "RaftNode.changeConfiguration(UnaryOperator)" ->
            node.changeConfiguration(c -> {
              query.apply(null);
              return isInvalid ? c.without("unknown") : c.withLearner("n9=memory:9");
            });
        case "RaftNode.transferLeadership()" -> node.transferLeadership();
        case "RaftNode.activateVersion(int)" -> node.activateVersion(isInvalid ? 0 : 1);
        case "RaftNode.holdVersion()" -> node.holdVersion();
        case "RaftNode.transferLeadership(String)" ->
            node.transferLeadership(isInvalid ? "no id" : "n1");
        default -> throw new AssertionError("add a call of " + method);
      };
    }

    String outcome() throws Exception {
      CompletableFuture<?> future;
      boolean isLeaderAlone = failure == Failure.LEADER_ALONE;
      try {
        future = call(isLeaderAlone ? node.withTimeout(TIMEOUT) : node);
      } catch (IllegalArgumentException e) {
        return "I";
      } catch (UserException e) {
        return "T";
      }
      if (failure == Failure.CLOSED_WHILE_WAITING) {
        node.close();
      } else if (failure == Failure.LEADER_LOST) {
        nodes.forEach(other -> network.cut(id(other), leader));
      }
      try {
        Throwable thrown = future.handle((done, e) -> e).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        boolean isOverload = thrown instanceof NotExecutedException e && e.isOverload();
        return thrown == null ? "D" : isOverload ? "O" : letter(thrown);
      } catch (TimeoutException e) {
        return "nothing within " + LIMIT;
      }
    }

    private static String letter(Throwable thrown) {
      return Map.of(
              ClosedException.class, "C",
              NotExecutedException.class, "N",
              OutcomeUnknownException.class, "U",
              IllegalArgumentException.class, "I",
              UserException.class, "T")
          .getOrDefault(thrown.getClass(), thrown.toString());
    }

    @Override
    public void close() {
      broken.set(false);
      nodes.forEach(RaftNode::close);
    }
  }

  @Test
  void tableHasEveryMethodThatReturnsFuture() {
    List<String> methods =
        Stream.of(RaftNode.class, Session.class)
            .flatMap(type -> Arrays.stream(type.getMethods()))
            .filter(m -> isFuture(m.getReturnType()))
            .filter(m -> !isOverloadWithTimeout(m) && !isQueryOfBytes(m))
            .map(FutureOutcomesTest::name)
            .toList();
    assertThat(TABLE.keySet()).containsExactlyInAnyOrderElementsOf(methods);
    assertThat(TABLE.values()).allMatch(row -> row.size() == Failure.values().length);
  }

  /** Returns whether a method without the last parameter exists, which is a timeout then. */
  private static boolean isOverloadWithTimeout(Method method) {
    Class<?>[] types = method.getParameterTypes();
    return types.length > 0
        && types[types.length - 1] == Duration.class
        && Arrays.stream(method.getDeclaringClass().getMethods())
            .filter(m -> m.getName().equals(method.getName()))
            .anyMatch(
                m -> Arrays.equals(m.getParameterTypes(), Arrays.copyOf(types, types.length - 1)));
  }

  /** Such a method only calls the one that takes a function. */
  private static boolean isQueryOfBytes(Method method) {
    return !method.getName().startsWith("propose")
        && List.of(method.getParameterTypes()).contains(byte[].class);
  }

  private static boolean isFuture(Class<?> type) {
    return Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type);
  }

  private static String name(Method method) {
    return Arrays.stream(method.getParameterTypes())
        .map(Class::getSimpleName)
        .collect(
            Collectors.joining(
                ",",
                method.getDeclaringClass().getSimpleName() + "." + method.getName() + "(",
                ")"));
  }

  @ParameterizedTest
  @EnumSource
  void futuresEndAsDocumented(Failure failure) throws Exception {
    Map<String, Future<String>> outcomes = new LinkedHashMap<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      TABLE.forEach((method, row) -> {
        if (!row.get(failure.ordinal()).equals("-")) {
          outcomes.put(method, threads.submit(() -> outcome(method, failure)));
        }
      });
      List<String> wrong = new ArrayList<>();
      for (Map.Entry<String, Future<String>> entry : outcomes.entrySet()) {
        String expected = TABLE.get(entry.getKey()).get(failure.ordinal());
        String outcome = entry.getValue().get();
        if (!expected.contains(outcome)) {
          wrong.add(entry.getKey() + ": " + outcome + " instead of " + expected);
        }
      }
      assertThat(wrong).isEmpty();
    } finally {
      threads.shutdown();
    }
  }

  private static String outcome(String method, Failure failure) throws Exception {
    try (Scenario scenario = new Scenario(method, failure)) {
      return scenario.outcome();
    }
  }
}

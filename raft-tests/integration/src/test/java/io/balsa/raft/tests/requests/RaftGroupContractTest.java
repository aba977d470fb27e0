package io.balsa.raft.tests.requests;

import static io.balsa.raft.tests.requests.Recorder.ALL;
import static io.balsa.raft.tests.requests.Recorder.command;
import static io.balsa.raft.tests.requests.Recorder.numbers;
import static io.balsa.raft.tests.requests.Recorder.upTo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadToken;
import io.balsa.raft.Session;
import io.balsa.raft.Staleness;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The promises of {@link RaftGroup}, for each kind of caller, with three members over TCP. */
class RaftGroupContractTest {
  private static final int MIB = 1 << 20;
  private static final Duration SHORT = Duration.ofMillis(200);

  private enum Caller {
    LEADER,
    FOLLOWER,
    GROUP_OF_HOST,
    CLIENT,
    CLIENT_OF_HOST
  }

  @TempDir private Path dir;
  private final List<RaftNode<Recorder>> nodes = new ArrayList<>();

  /** Closes each member. The first member is the caller, unless that is a client. */
  private final List<Runnable> stops = new ArrayList<>();

  private RaftClient client;
  private RaftGroup group;

  /** All state machines wait for this future. */
  private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

  private void start(Caller caller) throws IOException {
    List<NettyTransport> transports = new ArrayList<>();
    String[] addresses = new String[3];
    String[] members = new String[3];
    for (int i = 0; i < 3; i++) {
      transports.add(NettyTransport.insecure("127.0.0.1:0"));
      addresses[i] = transports.get(i).address();
      members[i] = "n" + i + "=" + addresses[i];
    }
    if (caller == Caller.GROUP_OF_HOST || caller == Caller.CLIENT_OF_HOST) {
      startHosts(transports, members);
    } else {
      startNodes(transports, members);
    }
    nodes.forEach(node -> node.ready().join());
    makeLeader(caller == Caller.LEADER ? 0 : 1);
    if (caller == Caller.CLIENT || caller == Caller.CLIENT_OF_HOST) {
      client = RaftClient.builder(addresses).insecure().bytesInFlight(64 * MIB).open();
    }
    group = (client == null ? nodes.get(0) : client).withTimeout(Await.LONG);
  }

  private void startNodes(List<NettyTransport> transports, String[] members) throws IOException {
    for (int i = 0; i < 3; i++) {
      nodes.add(
          RaftNode.builder("n" + i, new Recorder(() -> gate.join()))
              .members(members)
              .storage(FileStorage.open(dir.resolve("n" + i)))
              .transport(transports.get(i))
              .start());
      stops.add(nodes.get(i)::close);
    }
  }

  private void startHosts(List<NettyTransport> transports, String[] members) throws IOException {
    List<RaftHost<Recorder>> hosts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      hosts.add(
          RaftHost.builder("n" + i, name -> new Recorder(() -> gate.join()))
              .storage(FileHostStorage.open(dir.resolve("n" + i)))
              .transport(transports.get(i))
              .start());
      stops.add(hosts.get(i)::close);
    }
    hosts.get(1).createGroup("default", members);
    for (RaftHost<Recorder> host : hosts) {
      Await.until("the host has joined", () -> host.group("default") != null);
      nodes.add(host.group("default"));
    }
  }

  /** A transfer can time out on a busy machine. */
  private void makeLeader(int i) {
    RaftNode<?> node = nodes.get(i);
    Await.until(
        "the node leads",
        () ->
            node.status().role() == Role.LEADER
                || failure(node.transferLeadership("n" + i)) == null);
  }

  @AfterEach
  void stop() {
    gate.complete(null);
    if (client != null) {
      client.close();
    }
    stops.forEach(Runnable::run);
  }

  private List<CompletableFuture<byte[]>> propose(int from, int to, IntFunction<byte[]> commands) {
    return IntStream.range(from, to).mapToObj(commands).map(group::propose).toList();
  }

  private List<Integer> executed() {
    return numbers(nodes.get(2).withTimeout(Await.LONG).read(ALL).join());
  }

  /** Returns the exception that a callback gets, or null. */
  private static Throwable failure(CompletableFuture<?> future) {
    return future.handle((result, failure) -> failure).join();
  }

  private static NotExecutedException refusal(CompletableFuture<?> future) {
    assertThat(failure(future)).isInstanceOf(NotExecutedException.class);
    return (NotExecutedException) failure(future);
  }

  @ParameterizedTest
  @EnumSource
  void cl01_commandsRunOnceAndInOrderAcrossFailovers(Caller caller) throws IOException {
    start(caller);
    CompletableFuture<Void> failovers =
        CompletableFuture.runAsync(
            () -> {
              List.of(2, 0, 1, 2, 0, 1).forEach(this::makeLeader);
              stops.get(1).run();
            },
            task -> new Thread(task).start());
    List<CompletableFuture<byte[]>> calls = new ArrayList<>(propose(0, 200, Recorder::command));
    while (!failovers.isDone()) {
      calls.get(calls.size() - 200).join();
      calls.add(group.propose(command(calls.size())));
    }
    failovers.join();
    calls.forEach(CompletableFuture::join);
    assertThat(executed()).isEqualTo(upTo(calls.size()));
  }

  @ParameterizedTest
  @EnumSource
  void readsSeeTheCommandAndFailuresHaveTheirTypes(Caller caller) throws IOException {
    start(caller);
    var awaited = group.readWhen(Recorder.TOPIC, Recorder.atLeast(1));
    var rejected = group.propose(command(-1));
    assertThat(group.propose(command(7, 8, 3)).join()).hasSize(3);
    assertThat(failure(rejected)).isInstanceOf(CommandRejectedException.class);
    assertThat(numbers(group.readAfter(group.token(), ALL).join())).containsExactly(7);
    assertThat(awaited.join())
        .hasSize(4)
        .isEqualTo(group.read(ALL).join())
        .isEqualTo(group.leaseRead(ALL).join())
        .isEqualTo(group.staleRead(Staleness.ofAge(Duration.ZERO), ALL).join().value());
    assertThat(group.read(Recorder.atLeast(2)).join()).as("a null result").isEmpty();

    assertThat(refusal(group.read(new byte[1])).isPermanent()).isTrue();
    ReadToken foreign = new ReadToken(new UUID(1, 2), 1);
    assertThat(refusal(group.readAfter(foreign, ALL)).isPermanent()).isTrue();
    var inVain = group.withTimeout(SHORT).readWhen(Recorder.TOPIC, Recorder.atLeast(2));
    assertThat(refusal(inVain).isPermanent()).isFalse();
    group.requireVersion(1).join();
    assertThat(refusal(group.requireVersion(2)).isPermanent()).isFalse();
    assertThatIllegalArgumentException().isThrownBy(() -> group.propose(new byte[64 * MIB + 1]));
    assertThatIllegalArgumentException().isThrownBy(() -> group.withTimeout(Duration.ZERO));

    Session session = group.openSession(Await.LONG).join();
    var pending = session.propose(command(8), Await.LONG);
    session.close();
    assertThat(failure(session.propose(command(9)))).isInstanceOf(ClosedException.class);
    assertThat(failure(pending)).isNull();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void timeoutStopsNoLaterCommand(Caller caller) throws IOException {
    start(caller);
    group.propose(command(0)).join();
    gate = new CompletableFuture<>();
    var inFlight = group.withTimeout(Duration.ofSeconds(1)).propose(command(1));
    propose(2, 2000, Recorder::command);
    var queued = group.withTimeout(SHORT).propose(command(9999));
    var last = group.propose(command(2000));
    assertThat(failure(inFlight)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(refusal(queued).isPermanent()).isFalse();
    gate.complete(null);
    last.join();
    assertThat(executed()).isEqualTo(upTo(2001));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void cl07_burstOfLargeCommandsSucceedsAndItsExcessIsRefused(Caller caller) throws IOException {
    start(caller);
    gate = new CompletableFuture<>();
    var calls = propose(0, 32, i -> command(i, i % 4 == 0 ? 2 * MIB : 400_000, 0));
    assertThat(refusal(group.propose(command(99, 60 * MIB, 0))).isOverload()).isTrue();
    gate.complete(null);
    calls.forEach(CompletableFuture::join);
    propose(32, 500, i -> command(i, 32 << 10, 0)).forEach(CompletableFuture::join);
    assertThat(executed()).isEqualTo(upTo(500));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void burstOfLargeResultsArrives(Caller caller) throws IOException {
    start(caller);
    propose(0, 100, Recorder::command).forEach(CompletableFuture::join);
    for (var call : propose(100, 132, i -> command(i, 8, MIB))) {
      assertThat(call.join().length).isEqualTo(MIB);
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void onlyStaleReadsSucceedWithoutAMajority(Caller caller) throws IOException {
    start(caller);
    group.propose(command(7)).join();
    nodes.get(0).read(ALL).join();
    stops.get(2).run();
    stops.get(1).run();
    Await.until("there is no leader", () -> nodes.get(0).status().leader() == null);
    assertThat(numbers(group.staleRead(Staleness.any(), ALL).join().value())).containsExactly(7);
    assertThat(numbers(group.readAfter(group.token(), ALL).join())).containsExactly(7);
    RaftGroup brief = group.withTimeout(SHORT);
    for (var request :
        List.of(
            brief.propose(command(8)),
            brief.openSession(Await.LONG),
            brief.read(ALL),
            brief.leaseRead(ALL),
            brief.staleRead(Staleness.ofAge(Duration.ZERO), ALL))) {
      assertThat(refusal(request).isPermanent()).isFalse();
      assertThat(refusal(request).isOverload()).isFalse();
    }
  }

  /** {@link WaitingCommandsTest} shows that a node finishes its commands if it has the time. */
  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void cl05_closeEndsEachRequestWithItsTrueOutcome(Caller caller) throws IOException {
    start(caller);
    var waiting = group.readWhen(Recorder.TOPIC, Recorder.atLeast(9999));
    var calls = propose(0, 2000, Recorder::command);
    calls.get(0).join();
    Runnable close = client == null ? stops.get(0) : client::close;
    close.run();
    Await.until("each command has ended", () -> calls.stream().allMatch(CompletableFuture::isDone));
    List<Integer> executed = executed();
    assertThat(executed).isSorted();
    for (int i = 0; i < calls.size(); i++) {
      RaftException why = (RaftException) failure(calls.get(i));
      if (why == null || !why.mayBeExecuted()) {
        assertThat(executed.contains(i)).as("command %d: %s", i, why).isEqualTo(why == null);
      }
    }
    close.run();
    for (var request :
        List.of(
            waiting, group.propose(command(0)), group.read(ALL), group.openSession(Await.LONG))) {
      assertThat(failure(request)).isInstanceOf(ClosedException.class);
    }
  }
}

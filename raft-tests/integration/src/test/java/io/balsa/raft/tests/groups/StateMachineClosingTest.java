package io.balsa.raft.tests.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host closes the state machines that it has asked for. The tests observe group g on h1. */
class StateMachineClosingTest {
  private static final String G = "g";
  private static final String H1 = "h1=h1:1";

  private final SingleThreadEnvironment scheduler = new SingleThreadEnvironment();
  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftHost<?>> hosts = new ArrayList<>();
  private final List<String> history = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> blocked = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private volatile String blockingCall = "";
  private volatile String failingCall = "";

  private final class Database implements StateMachine, Closeable {
    Database() {
      history.add("open");
    }

    private void call(String name) {
      if (name.equals(failingCall)) {
        throw new ArithmeticException(name);
      } else if (name.equals(blockingCall)) {
        blocked.complete(null);
        released.join();
      }
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      call("apply");
      return null;
    }

    @Override
    public long digest() {
      call("digest");
      return NO_DIGEST;
    }

    @Override
    public long appliedIndex() {
      call("appliedIndex");
      return IN_MEMORY;
    }

    @Override
    public SnapshotWriter snapshot() {
      return out -> {
        call("writeTo");
        out.write(TestCluster.bytes(0)); // the other hosts have counters
      };
    }

    @Override
    public void restore(InputStream snapshot) {}

    @Override
    public void close() {
      try {
        call("close");
      } finally {
        history.add("close");
      }
    }
  }

  @AfterEach
  void close() {
    released.complete(null);
    hosts.forEach(RaftHost::close);
  }

  /** Returns a builder with an empty disk. */
  private RaftHost.Builder<StateMachine> builder(String id) throws IOException {
    return RaftHost.<StateMachine>builder(
            id,
            group ->
                id.equals("h1") && group.equals(G) ? new Database() : new TestCluster.Counter())
        .onDelete(group -> history.add("delete " + group))
        .storage(TestStorage.openHost(TestStorage.newDisk().resolve(id), 1 << 18))
        .transport(network.transport());
  }

  private RaftHost<?> start(RaftHost.Builder<?> builder) throws IOException {
    RaftHost<?> host = builder.start();
    hosts.add(host);
    return host;
  }

  private RaftHost<?> start(String id) throws IOException {
    return start(builder(id).environment(scheduler));
  }

  private void await(CompletableFuture<?> request) {
    scheduler.runUntil(request::isDone);
    request.join();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "close"})
  void closesOnceBeforeARestartADeletionAndItsOwnEnd(String failing) throws IOException {
    failingCall = failing;
    RaftHost<?> host = start("h1");
    await(host.createGroup(G, H1).ready());
    RaftNode<?> first = host.group(G);
    first.close();
    host.createGroup(G, H1);
    first.close();
    host.deleteGroup(G);
    host.createGroup(G, H1);
    host.close();
    host.close();
    assertThat(history)
        .containsExactly("open", "close", "open", "close", "delete g", "open", "close");
  }

  @Test
  void closesTheStateMachineOfACreationThatGivesWay() throws IOException {
    List<String> members = List.of(H1, "h2=h2:1", "h3=h3:1");
    start("h2");
    start("h3");
    RaftHost<?> lost = start("h1");
    await(lost.createGroup(G, members).propose(TestCluster.bytes(1)));
    lost.close();
    history.clear();

    RaftHost<?> host = start("h1");
    host.createGroup(G, members);
    scheduler.runUntil(() -> host.group(G) != null && host.group(G).status().ready().ok());
    assertThat(history).containsExactly("open", "close", "open");
  }

  /** These calls precede and follow the moment at which the node joins the transport. */
  @ParameterizedTest
  @ValueSource(strings = {"digest", "appliedIndex"})
  void closesAfterAFailedStart(String failing) throws IOException {
    RaftHost<?> host = start("h1");
    failingCall = failing;
    assertThatThrownBy(() -> host.createGroup(G, H1)).isInstanceOf(ArithmeticException.class);
    assertThat(history).containsExactly("open", "close");
    failingCall = "";
    await(host.createGroup(G, H1).ready());
  }

  @Test
  void closesADecoratedStateMachine() throws IOException {
    RaftHost<?> host =
        start(
            builder("h1")
                .environment(scheduler)
                .configure(group -> group.decorate(new CoordinationState()::combinedWith)));
    host.createGroup(G, H1).close();
    assertThat(history).containsExactly("open", "close");
  }

  @Test
  void singleNodeLeavesClosingToItsOwner() throws IOException {
    RaftNode.builder("h1", new Database())
        .members(H1)
        .storage(FileStorage.open(TestStorage.newDisk().resolve("h1")))
        .transport(network.transport())
        .environment(scheduler)
        .start()
        .close();
    assertThat(history).containsExactly("open");
  }

  /** Starts a host with real threads, whose group blocks in a call, or will do so in close. */
  private RaftHost<?> startBlocked(String call) throws IOException {
    RaftHost<?> host = start(builder("h1").electionTimeout(TestCluster.ELECTION_TIMEOUT));
    RaftNode<?> node = host.createGroup(G, H1).withTimeout(Await.LONG);
    node.ready().join();
    blockingCall = call;
    CompletableFuture.anyOf(blocked, node.propose(new byte[1]).thenCompose(done -> node.snapshot()))
        .join();
    return host;
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"apply", "writeTo", "close"})
  void blockedCallPutsOffOnlyTheDeletionOfItsGroup(String call) throws IOException {
    RaftHost<?> host = startBlocked(call);
    assertThatThrownBy(() -> host.deleteGroup(G)).isInstanceOf(IOException.class);
    host.createGroup("other", H1).ready().join();
    host.deleteGroup("other");
    assertThat(host.failedGroups()).containsOnlyKeys(G);

    released.complete(null);
    Await.until("the group is deleted", () -> host.failedGroups().isEmpty());
    assertThat(history).containsExactly("open", "delete other", "close", "delete g");
  }

  @Tag("slow")
  @Test
  void blockedCallPutsOffTheRestart() throws IOException {
    RaftHost<?> host = startBlocked("apply");
    host.group(G).close();
    assertThatThrownBy(() -> host.createGroup(G, H1)).isInstanceOf(IllegalStateException.class);
    assertThat(history).containsExactly("open");

    released.complete(null);
    Await.until("the group runs again", () -> host.group(G) != null);
    assertThat(history).containsExactly("open", "close", "open");
  }

  @Tag("slow")
  @Test
  void closesAfterACallThatOutlastsTheHost() throws IOException {
    startBlocked("apply").close();
    assertThat(history).containsExactly("open");
    released.complete(null);
    Await.until("the state machine is closed", () -> history.contains("close"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void interruptedCallerWaitsForTheLastCall(boolean deletes) throws Exception {
    RaftHost<?> host = startBlocked("apply");
    FutureTask<List<String>> closing =
        new FutureTask<>(() -> {
          Thread.currentThread().interrupt();
          if (deletes) {
            host.deleteGroup(G);
          } else {
            host.close();
          }
          assertThat(Thread.interrupted()).isTrue();
          return List.copyOf(history);
        });
    Thread caller = new Thread(closing);
    caller.start();
    Await.until("the caller waits", () -> closing.isDone() || waitsForApply(caller));

    released.complete(null);

    assertThat(closing.get()).startsWith("open", "close");
  }

  private static boolean waitsForApply(Thread caller) {
    return caller.getState() == Thread.State.TIMED_WAITING
        && Stream.of(caller.getStackTrace())
            .anyMatch(frame -> frame.getClassName().equals(Environment.class.getName()));
  }
}

package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ResponseLostException;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.requests.LargeResultsProcess.Flood;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.TestCluster;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A node keeps no delivered result, and limits those that wait for callbacks. */
class LargeResultsTest {
  private static final byte[] EMPTY = {};

  private final SingleThreadEnvironment scheduler = new SingleThreadEnvironment();
  private final int limit = (int) (2 * scheduler.limits().proposedBytes());
  private final Deque<Runnable> callbacks = new ArrayDeque<>();
  private final ForwardingTransport transport =
      new ForwardingTransport(new MemoryNetwork().transport());
  private Supplier<byte[]> results = () -> null;
  private RaftNode<?> node;

  private final class Machine extends TestCluster.Counter {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      context.changed("");
      return results.get();
    }

    @Override
    public byte[] query(byte[] query) {
      return results.get();
    }
  }

  @BeforeEach
  void start() throws IOException {
    node =
        RaftNode.builder("n1", new Machine())
            .members("n1=memory:1")
            .storage(TestStorage.inMemory())
            .transport(transport)
            .callbackExecutor(callbacks::add)
            .environment(scheduler)
            .start();
    scheduler.runUntil(() -> node.status().ready().ok());
    runCallbacks();
  }

  @AfterEach
  void close() {
    node.close();
  }

  static List<ClientRequest> requests() {
    return List.of(
        new ClientRequest.Read(EMPTY),
        new ClientRequest.Read(EMPTY, new ClientRequest.Awaited(EMPTY, 10_000)),
        new ClientRequest.Command(EMPTY));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void forgetsEachResultBeforeTheEndOfItsBatch(ClientRequest request) {
    List<WeakReference<byte[]>> created = new ArrayList<>();
    CompletableFuture<Long> kept = new CompletableFuture<>();
    Stream.generate(() -> request).limit(10).forEach(this::send);
    if (request instanceof ClientRequest.Read read
        && read.consistency() instanceof ClientRequest.Awaited) {
      scheduler.runUntilIdle();
      send(new ClientRequest.Command(EMPTY));
    }
    results =
        () -> {
          if (created.size() == 9) {
            System.gc();
            kept.complete(created.stream().filter(result -> result.get() != null).count());
          }
          byte[] result = new byte[1];
          created.add(new WeakReference<>(result));
          return result;
        };

    scheduler.runUntil(kept::isDone);

    assertThat(kept).isCompletedWithValue(0L);
  }

  private void send(ClientRequest request) {
    transport.receiver().clientRequested("client", "default", request, response -> {});
  }

  @ParameterizedTest
  @EnumSource
  void dropsTheResultsThatHaveNoRoomToWaitForCallbacks(Flood flood) {
    for (int round = 0; round < 2; round++) { // the callbacks free the room
      List<CompletableFuture<?>> large = execute(flood, 8, limit / 7);
      List<CompletableFuture<?>> small = execute(flood, 1, 1024);
      runCallbacks();

      assertThat(large.get(5)).isCompleted();
      assertThat(small.get(0)).isCompleted();
      Throwable failure = large.get(7).handle((result, why) -> why).join();
      if (flood == Flood.COMMANDS || flood == Flood.COMMANDS_WITHOUT_SESSION) {
        assertThat(failure)
            .isInstanceOf(ResponseLostException.class)
            .hasMessageContaining("for lack of memory");
      } else {
        assertThat(failure).matches(why -> why instanceof NotExecutedException e && e.isOverload());
      }
    }
  }

  @Test
  void readsLeaveRoomForTheResultsOfCommands() {
    execute(Flood.READS, 100, limit / 64);
    List<CompletableFuture<?>> commands = execute(Flood.COMMANDS, 2, limit / 64);
    runCallbacks();

    assertThat(commands).allSatisfy(command -> assertThat(command).isCompleted());
  }

  @Test
  void backlogOfOneGroupTakesNoResultsFromAnother() throws IOException {
    node.close();
    runCallbacks();
    try (RaftHost<Machine> host =
        RaftHost.builder("h1", name -> new Machine())
            .configure(group -> group.callbackExecutor(callbacks::add))
            .storage(TestStorage.openHost(TestStorage.newDisk().resolve("h1"), 1 << 20))
            .transport(new MemoryNetwork().transport())
            .environment(scheduler)
            .start()) {
      RaftNode<?> busy = host.createGroup("busy", "h1=memory:1");
      RaftNode<?> quiet = host.createGroup("quiet", "h1=memory:1");
      scheduler.runUntil(() -> busy.status().ready().ok() && quiet.status().ready().ok());
      runCallbacks();
      node = busy;
      List<CompletableFuture<?>> backlog = execute(Flood.COMMANDS, 32, limit / 16);

      node = quiet;
      for (Flood flood : Flood.values()) {
        CompletableFuture<?> single = execute(flood, 1, limit / 16).get(0);
        callbacks.removeLast().run();
        assertThat(single).as("%s", flood).isCompleted();
      }

      runCallbacks();
      assertThat(backlog.get(16)).isCompletedExceptionally();
    }
  }

  @Test
  void deliversASingleResultOfAnySize() {
    List<CompletableFuture<?>> reads = execute(Flood.READS, 1, limit + 1);
    runCallbacks();

    assertThat(reads.get(0)).isCompleted();
  }

  /** Returns when the outcomes of all requests wait for the executor. */
  private List<CompletableFuture<?>> execute(Flood flood, int requests, int resultBytes) {
    byte[] result = new byte[resultBytes];
    results = () -> result;
    int expected = callbacks.size() + requests;
    List<CompletableFuture<?>> started =
        Stream.<CompletableFuture<?>>generate(() -> flood.start(node, 0)).limit(requests).toList();
    scheduler.runUntil(() -> callbacks.size() == expected);
    return started;
  }

  private void runCallbacks() {
    scheduler.runUntilIdle();
    while (!callbacks.isEmpty()) {
      callbacks.remove().run();
    }
  }
}

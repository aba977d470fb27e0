package io.balsa.raft.tests.machines;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CommandContext;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.CommandRejectedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RequestCodec;
import io.balsa.raft.Session;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.jackson.JsonCodec;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.table.Table;
import io.balsa.raft.table.TableStateMachine;
import io.balsa.raft.testkit.MemoryCluster;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.StateMachineDriver;
import io.balsa.raft.testkit.internal.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tables within nodes. */
class TablesTest {
  record Put(String key, String value) {}

  static final RequestCodec<Put, String> CODEC = JsonCodec.of(Put.class, String.class);

  static class Store extends TableStateMachine<Put, String> {
    final Table<String, String> entries = table("entries", String.class, String.class);

    Store() {
      super(CODEC);
    }

    @Override
    public String execute(CommandContext context, Put put) {
      String old = entries.put(put.key, put.value);
      switch (put.value) {
        case "reject" -> throw new CommandRejectedException("as requested");
        case "throw" -> throw new ArithmeticException();
        case "later" ->
            context.timers().schedule("job", Duration.ZERO, CODEC.encode(new Put("t", "reject")));
        default -> {}
      }
      return old;
    }

    @Override
    protected void onSessionsEnded(CommandContext context, List<Long> sessions) {
      sessions.forEach(session -> entries.remove("session " + session));
    }
  }

  @TempDir Path directory;

  private RaftNode.Builder<Store> alone(Store store) throws IOException {
    return RaftNode.builder("n1", store)
        .members("n1=n1:1")
        .storage(FileStorage.open(directory))
        .transport(new MemoryNetwork().transport());
  }

  private static CompletableFuture<String> put(RaftNode<Store> node, String key, String value) {
    return CODEC.send(new Put(key, value), node::propose);
  }

  private static Map<String, String> view(RaftNode<Store> node) {
    return node.<Map<String, String>>read(store -> store.entries.view()).join();
  }

  @Test
  void onlyCommandsAndQueriesOfItsNodeReadATable() throws IOException {
    Store store = new Store();
    try (RaftNode<Store> node = alone(store).start()) {
      put(node, "a", "1").join();
      Map<String, String> view = view(node);
      put(node, "a", "2").join();
      node.readBarrier().join();

      assertThat(view).isEqualTo(Map.of("a", "1"));
      assertThatThrownBy(() -> store.entries.get("a"))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("read(...)");
      assertThatThrownBy(node.read(leaked -> leaked.entries).join()::size)
          .isInstanceOf(IllegalStateException.class);
      assertThatThrownBy(node.read(same -> same.entries.put("a", "3"))::join)
          .hasMessageContaining("only a command");
    }
  }

  @Test
  void groupsOfAHostCannotReadEachOther() throws IOException {
    Map<String, Store> stores = Map.of("a", new Store(), "b", new Store());
    try (RaftHost<Store> host =
        RaftHost.builder("h1", stores::get)
            .storage(FileHostStorage.open(directory))
            .transport(new MemoryNetwork().transport())
            .bootstrapUntil(LocalDate.of(9999, 1, 1))
            .start()) {
      host.createGroup("a", "h1=h1:1");
      host.createGroup("b", "h1=h1:1");
      put(host.group("a"), "k", "1").join();

      assertThat(view(host.group("a"))).isEqualTo(Map.of("k", "1"));
      assertThat(view(host.group("b"))).isEmpty();
      assertThatThrownBy(host.group("b").read(_ -> stores.get("a").entries.get("k"))::join)
          .hasMessageContaining("read(...)");
    }
  }

  @Test
  void tablesAndLocksShareASnapshot() throws IOException {
    for (long start = 1; start <= 2; start++) {
      CoordinationState locks = new CoordinationState();
      try (RaftNode<Store> node = alone(new Store()).decorate(locks::combinedWith).start();
          Coordination coordination = Coordination.of(node, locks)) {
        put(node, "start " + start, "v").join();

        assertThat(coordination.counter("starts").add(1).join()).isEqualTo(start);
        assertThat(view(node)).hasSize((int) start);
        node.snapshot().join();
      }
    }
  }

  @Test
  void rejectedAndFailedCommandsLeaveNothingOnAnyNode() {
    try (var cluster = MemoryCluster.start(Store::new)) {
      RaftNode<Store> leader = cluster.leader();
      put(leader, "a", "1").join();

      assertThatThrownBy(put(leader, "a", "reject")::join).hasMessageContaining("as requested");
      assertThatThrownBy(put(leader, null, "2")::join).hasMessageContaining("invalid key");
      assertThatThrownBy(put(leader, "a", "throw")::join)
          .hasCauseInstanceOf(CommandFailedException.class);
      assertThat(cluster.nodes()).extracting(TablesTest::view).containsOnly(Map.of("a", "1"));
    }
  }

  @Test
  void writeWakesTheQueriesOfItsTable() throws Exception {
    try (RaftNode<Store> node = alone(new Store()).start()) {
      Session session = node.openSession(Duration.ofMinutes(1)).join();
      String key = "session " + session.id();
      put(node, key, "here").join();
      CompletableFuture<Boolean> isGone =
          node.readWhen("entries", store -> store.entries.containsKey(key) ? null : true);
      assertThat(view(node)).containsKey(key); // the waiting query has run before this one

      session.close();
      assertThat(isGone.get(5, SECONDS)).isTrue();
    }
  }

  @Test
  void rejectedTimerIsReported() throws IOException {
    String report = "the timer \"job\" was rejected, and is gone: as requested";
    try (RaftNode<Store> node = alone(new Store()).start()) {
      put(node, "a", "later").join();
      Await.until("it is reported", () -> node.status().health().toString().contains(report));
    }

    StateMachineDriver<Store> driver = new StateMachineDriver<>(new Store());
    CODEC.send(new Put("a", "later"), driver::propose).join();
    driver.advance(Duration.ofSeconds(1));
    assertThat(driver.problems()).containsExactly(report);
    assertThat(driver.stateMachine().entries.view()).containsOnlyKeys("a");
  }
}

package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.GroupSummary;
import io.balsa.raft.LeaderTask;
import io.balsa.raft.NodeStatus;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftListener;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StorageException;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.testkit.TestCluster.Counter;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three hosts with many groups, on real sockets, threads and files. */
class RaftHostTest {
  private static final int GROUPS = 12;

  @TempDir Path dir;
  private final List<String> members = new ArrayList<>();
  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<String, RaftHost> hosts = new TreeMap<>();

  @BeforeEach
  void startHosts() throws IOException {
    for (String id : List.of("h1", "h2", "h3")) {
      addresses.put(id, "127.0.0.1:0");
      start(id);
      members.add(id + "=" + addresses.get(id));
    }
  }

  @AfterEach
  void closeHosts() {
    hosts.values().forEach(RaftHost::close);
  }

  private RaftHost start(String id) throws IOException {
    NettyTransport transport = NettyTransport.insecure(addresses.get(id));
    addresses.put(id, transport.address());
    RaftHost host =
        RaftHost.builder(id)
            .storage(FileHostStorage.open(dir.resolve(id)))
            .transport(transport)
            .electionTimeout(TestCluster.ELECTION_TIMEOUT)
            .start();
    hosts.put(id, host);
    return host;
  }

  private void startGroups(RaftHost host) throws IOException {
    for (int i = 0; i < GROUPS; i++) {
      host.group("g" + i, new Counter())
          .members(members)
          .requestTimeout(Duration.ofMinutes(1))
          .start();
    }
  }

  private void startGroups() throws IOException {
    for (RaftHost host : hosts.values()) {
      startGroups(host);
    }
  }

  @SuppressWarnings("unchecked")
  private RaftNode<Counter> node(String host, int group) {
    return (RaftNode<Counter>) hosts.get(host).groups().get("g" + group);
  }

  private static long add(RaftNode<?> node, long number) throws Exception {
    return TestCluster.number(node.proposeOnce(TestCluster.bytes(number)).get(1, TimeUnit.MINUTES));
  }

  @Test
  void aGroupThatFailedToStartCanBeStartedAgain() throws IOException {
    RaftHost host = hosts.get("h1");
    Counter ofAnotherLog =
        new Counter() {
          @Override
          public long appliedIndex() {
            return 5;
          }
        };
    assertThatThrownBy(host.group("g0", ofAnotherLog).members(members)::start)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("do not belong together");
    RaftNode<?> node = host.group("g0", new Counter()).members(members).start();
    assertThatThrownBy(host.group("g0", new Counter()).members(members)::start)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("already open");
    assertThat(host.groups()).as("the host still closes the group").containsValue(node);
  }

  @Test
  void leaderTaskServesOneNode() throws IOException {
    RaftHost host = hosts.get("h1");
    LeaderTask task = new LeaderTask(term -> {});
    RaftNode<?> other = host.group("g0", new Counter()).members(members).start();
    assertThatThrownBy(host.group("g0", new Counter()).members(members).listener(task)::start)
        .hasMessageContaining("already open");
    host.group("g1", new Counter()).members(members).listener(task).start().close();

    assertThatThrownBy(host.group("g2", new Counter()).members(members).listener(task)::start)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("a node already has this LeaderTask");
    assertThatThrownBy(() -> other.addListener(task)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void operatorsLearnWhyAGroupHasFailed() throws Exception {
    Counter broken =
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            throw new IllegalStateException("test");
          }
        };
    RaftNode<?> node = hosts.get("h1").group("g0", broken).members(members.get(0)).start();
    node.propose(TestCluster.bytes(1));
    Await.until(
        "the group has failed", () -> node.status().health().state() == NodeStatus.State.FAILED);
    try (RaftAdmin admin = RaftAdmin.connectInsecure(addresses.get("h1"), "g0")) {
      assertThatThrownBy(() -> admin.status().get(1, TimeUnit.MINUTES))
          .hasMessageContaining("threw an exception at index");
    }
  }

  @Test
  void waitingGroupsNameTheMistakeOnAnotherHost() throws IOException {
    RaftNode<?> misspelled = hosts.get("h1").group("g0", new Counter()).members(members).start();
    hosts.get("h2").group("go", new Counter()).members(members).start();
    awaitProblem(misspelled, "host h2 does not run group g0");
    RaftNode<?> other = hosts.get("h1").group("g1", new Counter()).members(members).start();
    hosts.get("h2").group("g1", new Counter()).members(members.subList(0, 2)).start();
    awaitProblem(other, "h2: it was started with another list of members");
  }

  private static void awaitProblem(RaftNode<?> node, String problem) {
    Await.until(problem, () -> node.status().health().problem().contains(problem));
  }

  @Test
  void operatorsLearnThatAHostDoesNotRunItsGroup() throws Exception {
    for (RaftHost host : hosts.values()) {
      host.group("g0", new Counter()).members(members).start();
    }
    add(node("h1", 0), 1);
    node("h3", 0).close();
    Await.until(
        "the leader of the group names the host",
        () ->
            (problems("h1") + problems("h2"))
                .equals("no connection to h3: host h3 does not run group g0"));
    node("h1", 0).changeConfiguration(c -> c.without("h3")).get(1, TimeUnit.MINUTES);
    for (String id : List.of("h1", "h2")) {
      Await.until(
          "h3 is removed", () -> node(id, 0).status().configuration().members().size() == 2);
      assertThat(problems(id)).doesNotContain("h3");
    }
  }

  private String problems(String host) {
    try (RaftAdmin admin = RaftAdmin.connectInsecure(addresses.get(host), RaftHost.HOSTS)) {
      return admin.groups().join().stream()
          .map(GroupSummary::problem)
          .collect(Collectors.joining());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aGroupThatStartsWhileItsHostIsClosedIsClosed() throws IOException {
    RaftHost host = hosts.get("h1");
    Counter closing =
        new Counter() {
          @Override
          public long appliedIndex() {
            host.close();
            return super.appliedIndex();
          }
        };
    RaftNode<?> node = host.group("g0", closing).members(members.get(0)).start();
    assertThatThrownBy(() -> node.propose(TestCluster.bytes(1)).get(1, TimeUnit.MINUTES))
        .hasCauseInstanceOf(ClosedException.class);
    assertThat(host.groups()).isEmpty();
  }

  @Test
  void operatorsLearnWhichThreadAGroupBlocks() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    CompletableFuture<String> thread = new CompletableFuture<>();
    Counter blocking =
        new Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            thread.complete(Thread.currentThread().getName());
            assertThatCode(released::await).doesNotThrowAnyException();
            return super.apply(context, command);
          }
        };
    RaftNode<?> node = hosts.get("h1").group("g0", blocking).members(members.get(0)).start();
    node.propose(TestCluster.bytes(1));
    try {
      Await.until(
          "the group is blocked", () -> node.status().health().state() == NodeStatus.State.BLOCKED);
      assertThat(node.status().health().problem()).contains("thread " + thread.join() + ",");
    } finally {
      released.countDown();
    }
  }

  /** A group at rest has no ticks, which would notice the begin and the end of the problem. */
  @Test
  void groupDoesNotRestWhileAQueryBlocks() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    RaftNode<?> node =
        hosts
            .get("h1")
            .group("g0", new Counter())
            .members(members.get(0))
            .requestTimeout(TestCluster.ELECTION_TIMEOUT)
            .start();
    Await.until("the group rests", node::isResting);
    CountDownLatch begun = new CountDownLatch(1);
    try {
      while (begun.getCount() > 0) { // on a busy machine, a request can end before its query
        node.read(
                counter -> {
                  begun.countDown();
                  return assertThatCode(released::await);
                })
            .handle((value, failure) -> 0)
            .join();
      }
      awaitProblem(node, "has not returned from query");
      RaftNode<?> later =
          hosts.get("h1").group("g1", new Counter()).members(members.get(0)).start();
      Await.until("a later group rests", later::isResting);
      assertThat(node.isResting()).isFalse();
    } finally {
      released.countDown();
    }
    Await.until("the group rests", node::isResting);
    assertThat(node.status().ready().ok()).isTrue();
  }

  @Test
  void listenerThatBlocksDuringTheRestIsAProblem() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    RaftNode<?> node = hosts.get("h1").group("g0", new Counter()).members(members.get(0)).start();
    Await.until("the group rests", node::isResting);
    try {
      node.addListener(
          new RaftListener() {
            @Override
            public void leadershipGained(long term) {
              assertThatCode(released::await);
            }
          });
      awaitProblem(node, "a callback blocks");
    } finally {
      released.countDown();
    }
  }

  /** The pool for state machines would start another thread only after a delay. */
  @Test
  void snapshotsHaveTheirOwnThreads() throws Exception {
    CompletableFuture<String> thread = new CompletableFuture<>();
    Counter counter =
        new Counter() {
          @Override
          public SnapshotWriter snapshot() {
            return out -> thread.complete(Thread.currentThread().getName());
          }
        };
    RaftNode<?> node = hosts.get("h1").group("g0", counter).members(members.get(0)).start();
    add(node, 1);
    node.snapshot().get(1, TimeUnit.MINUTES);
    assertThat(thread.join()).startsWith("balsa-h1-snapshots-");
  }

  @Test
  void blockedCallbacksOfOneGroupDoNotStopTheOthers() throws Exception {
    RaftHost host = hosts.get("h1");
    RaftNode<?> careless = host.group("g0", new Counter()).members(members.get(0)).start();
    RaftNode<?> other = host.group("g1", new Counter()).members(members.get(0)).start();
    CountDownLatch released = new CountDownLatch(1);
    for (int i = 0; i < 100; i++) {
      careless
          .propose(TestCluster.bytes(1))
          .thenRun(() -> assertThatCode(released::await).doesNotThrowAnyException());
    }
    try {
      Await.until("all callbacks block", () -> careless.resources().busyThreads() >= 100);
      assertThat(add(other, 1)).isEqualTo(1);
    } finally {
      released.countDown();
    }
  }

  @Test
  void overloadedGroupLeavesMemoryOfAClientToTheOthers() throws Exception {
    hosts.get("h1").group("g0", new Counter()).members(members.get(0)).start();
    try (RaftClient client =
        RaftClient.builder(addresses.get("h1"))
            .insecure()
            .bytesInFlight(8 << 20)
            .requestTimeout(Duration.ofMinutes(2))
            .open()) {
      CompletableFuture<byte[]> last;
      do {
        last = client.group("absent").propose(TestCluster.bytes(1));
      } while (!last.isDone());
      assertThatThrownBy(last::join).hasMessageContaining("overloaded");
      byte[] sum = client.group("g0").propose(TestCluster.bytes(3)).get(1, TimeUnit.MINUTES);
      assertThat(TestCluster.number(sum)).isEqualTo(3);
    }
  }

  @Test
  void groupsAreIndependentAndSurviveRestart() throws Exception {
    startGroups();
    for (int i = 0; i < GROUPS; i++) {
      assertThat(add(node("h1", i), i)).isEqualTo(i);
      assertThat(add(node("h2", i), 100)).isEqualTo(i + 100);
    }
    try (RaftClient client =
        RaftClient.builder(addresses.values().toArray(new String[0])).insecure().open()) {
      for (int i = 0; i < GROUPS; i++) {
        byte[] sum = client.group("g" + i).propose(TestCluster.bytes(0)).get(1, TimeUnit.MINUTES);
        assertThat(TestCluster.number(sum)).isEqualTo(i + 100);
      }
    }
    try (RaftAdmin admin = RaftAdmin.connectInsecure(addresses.get("h1"), RaftHost.HOSTS)) {
      assertThat(admin.groups().get(1, TimeUnit.MINUTES))
          .hasSize(GROUPS)
          .allMatch(group -> group.problem().isEmpty() && group.leader() != null);
    }
    hosts.remove("h2").close();
    for (int i = 0; i < GROUPS; i++) {
      assertThat(add(node("h3", i), 1000)).isEqualTo(i + 1100);
    }
    startGroups(start("h2"));
    for (int i = 0; i < GROUPS; i++) {
      assertThat(node("h2", i).read(Counter::value).get(1, TimeUnit.MINUTES)).isEqualTo(i + 1100);
    }
  }

  /** More listeners block than the host has threads at first. */
  @Test
  void closesAlthoughTheListenersOfAllGroupsBlock() throws Exception {
    RaftHost host = hosts.get("h1");
    CountDownLatch leading = new CountDownLatch(GROUPS);
    CountDownLatch blocked = new CountDownLatch(GROUPS);
    CountDownLatch released = new CountDownLatch(1);
    RaftListener listener =
        new RaftListener() {
          @Override
          public void leadershipGained(long term) {
            leading.countDown();
          }

          @Override
          public void leadershipLost(long term) {
            blocked.countDown();
            assertThatCode(released::await).doesNotThrowAnyException();
          }
        };
    List<RaftNode<?>> nodes = new ArrayList<>();
    for (int i = 0; i < GROUPS; i++) {
      nodes.add(
          host.group("g" + i, new Counter()).members(members.get(0)).listener(listener).start());
    }
    Await.until("all groups lead", () -> leading.getCount() == 0);
    CompletableFuture<Void> closed =
        CompletableFuture.runAsync(host::close, task -> new Thread(task).start());
    try {
      Await.until("all listeners block", () -> blocked.getCount() == 0);
      Await.until("the host has no groups", () -> host.groups().isEmpty());
      assertThat(nodes).noneMatch(node -> node.status().ready().ok());
    } finally {
      released.countDown();
    }
    closed.get(2, TimeUnit.MINUTES);
  }

  @Test
  void groupsFailIfTheServiceClosesTheirTransport() throws IOException {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    try (RaftHost host =
        RaftHost.builder("h4")
            .storage(FileHostStorage.open(dir.resolve("h4")))
            .transport(transport)
            .start()) {
      RaftNode<?> node =
          host.group("g0", new Counter()).members("h4=" + transport.address()).start();
      transport.close();
      awaitProblem(node, "the transport was closed");
    }
  }
}

package io.balsa.raft.tests.requests;

import static io.balsa.raft.tests.support.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.CommandContext;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.internal.Await;
import io.balsa.raft.tests.support.ServedCluster;
import io.balsa.raft.tests.support.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Sessions, with real threads. The ids are explained in raft-tests/failure-ids.md. */
class SessionsTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Path dir = TestStorage.newDisk();

  private static Session open(RaftNode<?> node) throws Exception {
    return Await.result(node.openSession(MINUTE));
  }

  private static List<CompletableFuture<byte[]>> addOne(Session session, int times) {
    return addOne(session::propose, times);
  }

  private static List<CompletableFuture<byte[]>> addOne(
      Function<byte[], CompletableFuture<byte[]>> target, int times) {
    List<CompletableFuture<byte[]>> responses = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      responses.add(target.apply(bytes(1)));
    }
    return responses;
  }

  private static void await(List<CompletableFuture<byte[]>> responses) throws Exception {
    for (CompletableFuture<byte[]> response : responses) {
      Await.result(response);
    }
  }

  @Test
  void cl01_executesEachCommandOnceAcrossFailovers() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      String follower = cluster.followers().get(0);
      Session session = open(cluster.node(follower));
      // Opens the implicit session. If the leader stops during that, commands are not executed.
      await(addOne(cluster.node(follower)::propose, 1));
      List<CompletableFuture<byte[]>> responses = addOne(session, 100);
      responses.addAll(addOne(cluster.node(follower)::propose, 99));
      String leader = cluster.leader();
      cluster.stop(leader);
      responses.addAll(addOne(session, 100));
      await(responses);
      assertThat(cluster.read(follower)).isEqualTo(300);
      cluster.start(leader);
      Await.until("the old leader is equal", () -> cluster.counters.get(leader).seen() == 300);
      session.close();
    }
  }

  @Test
  void cl07_forgottenSessionsOfOneNodeLeavePlacesForOthers() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 2)) {
      cluster.leader();
      List<CompletableFuture<Session>> forgotten = new ArrayList<>();
      for (int i = 0; i < 2049; i++) {
        forgotten.add(cluster.node("n1").withTimeout(TestCluster.LONG).openSession(MINUTE));
      }
      CompletableFuture.allOf(forgotten.toArray(new CompletableFuture<?>[0]))
          .handle((done, failure) -> 0)
          .get(60, TimeUnit.SECONDS);
      assertThat(forgotten).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(1);
      for (String id : List.of("n1", "n2")) {
        Await.until(
            id + " names the cause",
            () -> cluster.node(id).status().health().problem().contains("node n1 has 2048"));
      }
      open(cluster.node("n2"));
    }
  }

  @Test
  void clientIsRefusedASessionLongBeforeItsTimeout() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 1);
        RaftClient client = cluster.client().requestTimeout(Duration.ofMinutes(2)).open()) {
      cluster.startAll();
      List<CompletableFuture<Session>> share = new ArrayList<>();
      for (int i = 0; i < 2048; i++) {
        share.add(client.openSession(Duration.ofHours(1)));
      }
      Await.result(CompletableFuture.allOf(share.toArray(new CompletableFuture<?>[0])));

      for (CompletableFuture<?> refused :
          List.of(client.openSession(MINUTE), client.propose(ServedCluster.bytes(1)))) {
        assertThat(refused)
            .failsWithin(Duration.ofSeconds(30))
            .withThrowableThat()
            .havingCause()
            .isInstanceOfSatisfying(
                NotExecutedException.class, e -> assertThat(e.isPermanent()).isFalse())
            .withMessageContaining("gets no more");
      }
      share.get(0).join().close();
      Await.until("a session has ended", () -> cluster.node(0).metrics().sessions() < 2048);
      Await.result(client.propose(ServedCluster.bytes(1)));
    }
  }

  @Test
  void cl03_sessionContinuesAfterSnapshot() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 3)) {
      Session session = open(cluster.node("n1"));
      await(addOne(session, 10));
      for (String id : List.of("n1", "n2", "n3")) {
        Await.result(cluster.node(id).snapshot());
      }
      for (String id :
          List.of("n2", "n3")) { // the followers know the session only from their snapshots
        cluster.stop(id);
        cluster.start(id);
        cluster.leader();
      }
      await(addOne(session, 10));
      assertThat(cluster.read("n2")).isEqualTo(20);
    }
  }

  @Test
  void cl05_failureOfNodeEndsEveryRequest() throws Exception {
    TestCluster.Counter broken =
        new TestCluster.Counter() {
          @Override
          public byte[] apply(CommandContext context, byte[] command) {
            throw new IllegalStateException("broken");
          }
        };
    try (TestCluster cluster = new TestCluster(dir, 1)) {
      Session session = open(cluster.start("n1", broken));
      CompletableFuture<byte[]> response = session.propose(bytes(1));
      assertThatThrownBy(() -> Await.result(response))
          .hasCauseInstanceOf(OutcomeUnknownException.class);
      assertThatThrownBy(() -> Await.result(session.propose(bytes(1))))
          .hasCauseInstanceOf(ClosedException.class)
          .hasMessageContaining("has failed");
    }
  }

  @Test
  void refusesInvalidArguments() throws Exception {
    try (TestCluster cluster = TestCluster.started(dir, 1)) {
      RaftNode<?> node = cluster.node("n1");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> node.openSession(Duration.ofMillis(999)))
          .withMessageContaining("1 second to 7 days");
      Session session = open(node);
      assertThatIllegalArgumentException()
          .isThrownBy(() -> session.propose(new byte[node.maxCommandBytes() + 1]));
    }
  }
}

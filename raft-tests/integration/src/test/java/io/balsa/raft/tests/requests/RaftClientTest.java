package io.balsa.raft.tests.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ClosedException;
import io.balsa.raft.GroupAdmin;
import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.ReadToken;
import io.balsa.raft.SessionLostException;
import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.client.ClusterStatus;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.storage.Backup;
import io.balsa.raft.tests.support.ServedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of real nodes, over TCP. */
class RaftClientTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final int AT_ONCE = 32;

  @TempDir Path dir;

  /** The delay between two commands of a load. */
  private interface Disturbance {
    void at(int command) throws IOException;
  }

  /** Proposes each number once, several at a time. Each response must be 1. */
  private static void load(RaftGroup client, int commands, Disturbance disturbance)
      throws IOException {
    List<CompletableFuture<byte[]>> underWay = new ArrayList<>();
    for (int i = 0; i < commands; i++) {
      underWay.add(client.withTimeout(LONG).propose(ServedCluster.bytes(i)));
      if (underWay.size() > AT_ONCE) {
        assertOnce(underWay.remove(0));
      }
      disturbance.at(i);
    }
    underWay.forEach(RaftClientTest::assertOnce);
  }

  private static void assertOnce(CompletableFuture<byte[]> response) {
    assertThat(response.join()).isEqualTo(ServedCluster.bytes(1));
  }

  private static void assertTally(RaftGroup client, long numbers) {
    assertTally(client, numbers, 1);
  }

  private static void assertTally(RaftGroup client, long numbers, long executions) {
    ByteBuffer tally = ByteBuffer.wrap(client.withTimeout(LONG).read(new byte[0]).join());
    assertThat(tally.getLong()).as("numbers").isEqualTo(numbers);
    assertThat(tally.getLong()).as("executions of each number").isEqualTo(executions);
  }

  @Test
  void cl01_executesEachCommandOnceAcrossClusterRestart() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 3);
        RaftClient client = cluster.client().open()) {
      cluster.startAll();
      load(
          client,
          300,
          i -> {
            if (i == 150) {
              cluster.stopAll();
              cluster.startAll();
            }
          });
      assertTally(client, 300);
    }
  }

  private static CompletableFuture<byte[]> awaitNumbers(RaftGroup client, long numbers) {
    return client
        .withTimeout(LONG)
        .readWhen(ServedCluster.Tally.TOPIC, ServedCluster.bytes(numbers));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @SuppressWarnings("try") // the test closes the connection itself
  void nodeAndAdminHaveTheSameResultsAndFailures(boolean isNode) throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 1);
        RaftAdmin remote = cluster.admin()) {
      cluster.startAll();
      RaftGroup group = cluster.node(0).withTimeout(LONG);
      assertOnce(group.propose(ServedCluster.bytes(1)));
      GroupAdmin admin = isNode ? cluster.node(0).withTimeout(LONG) : remote.withTimeout(LONG);
      assertThat(admin.snapshot().join()).isGreaterThanOrEqualTo(group.token().index());
      assertThat(failure(admin.changeConfiguration(c -> c.without("unknown"))))
          .isInstanceOf(IllegalArgumentException.class);
      assertThat(failure(admin.transferLeadership())).isInstanceOf(NotExecutedException.class);

      cluster.stopAll();
      remote.close();
      assertThat(failure(admin.holdVersion())).isInstanceOf(ClosedException.class);
    }
  }

  @Test
  void readsFromEachNode() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 3);
        RaftClient client = cluster.client().open()) {
      cluster.startAll();
      for (int i = 0; i < 3; i++) {
        assertOnce(client.withTimeout(LONG).propose(ServedCluster.bytes(2 * i)));
        ReadToken token = client.token();
        assertThat(token.index()).isPositive();
        try (RaftClient reader = cluster.reader(i).requestTimeout(LONG).open()) {
          byte[] after = reader.readAfter(token, new byte[0]).join();
          assertThat(ByteBuffer.wrap(after).getLong()).isEqualTo(2 * i + 1);
          assertThat(reader.token().index()).isGreaterThanOrEqualTo(token.index());
          byte[] leased = reader.leaseRead(new byte[0]).join();
          assertThat(ByteBuffer.wrap(leased).getLong()).isEqualTo(2 * i + 1);
          Staleness bound = Staleness.ofAge(Duration.ZERO);
          StaleRead<byte[]> stale = reader.staleRead(bound, new byte[0]).join();
          assertThat(ByteBuffer.wrap(stale.value()).getLong()).isEqualTo(2 * i + 1);
          assertThat(stale.age()).isPositive();
          assertOnce(reader.propose(ServedCluster.bytes(2 * i + 1)));
          ReadToken foreign = new ReadToken(new UUID(1, 2), 1);
          assertThat(failure(reader.readAfter(foreign, new byte[0])))
              .isInstanceOf(NotExecutedException.class)
              .hasMessageContaining("belongs to another cluster");
        }
      }
    }
  }

  /** Otherwise, the client would send the query to the next leader, until all nodes are blocked. */
  @Test
  void queryThatNeverReturnsBlocksOneNodeOnly() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 3);
        RaftClient client = cluster.client().requestTimeout(LONG).open()) {
      cluster.startAll();
      assertOnce(client.propose(ServedCluster.bytes(1)));
      assertThat(failure(client.read(ServedCluster.bytes(ServedCluster.Tally.NEVER))))
          .isInstanceOf(NotExecutedException.class)
          .hasMessageContaining("the query has not returned for two election timeouts");
      assertOnce(client.propose(ServedCluster.bytes(2)));
    }
  }

  @Test
  void waitsForResultAcrossFailover() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 3);
        RaftClient client = cluster.client().open()) {
      cluster.startAll();
      assertOnce(client.withTimeout(LONG).propose(ServedCluster.bytes(1)));
      CompletableFuture<byte[]> second = awaitNumbers(client, 2);
      CompletableFuture<byte[]> third = awaitNumbers(client, 3);
      assertOnce(client.withTimeout(LONG).propose(ServedCluster.bytes(2)));
      assertThat(ByteBuffer.wrap(second.join()).getLong()).isEqualTo(2);
      cluster.stop(Math.max(0, cluster.leader()));
      assertThat(third).isNotDone();
      assertOnce(client.withTimeout(LONG).propose(ServedCluster.bytes(3)));
      assertThat(ByteBuffer.wrap(third.join()).getLong()).isEqualTo(3);
    }
  }

  @Test
  void waitingQueriesDoNotDelayOtherRequests() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 1);
        RaftClient client = cluster.client().open()) {
      cluster.startAll();
      List<CompletableFuture<byte[]>> waiting = new ArrayList<>();
      for (int i = 0; i < 8192; i++) {
        waiting.add(awaitNumbers(client, 1));
      }
      assertThat(failure(awaitNumbers(client, 1)))
          .isInstanceOf(NotExecutedException.class)
          .hasMessageContaining("has 8192 waiting queries");
      assertTally(client, 0, 0);
      assertThat(waiting).noneMatch(CompletableFuture::isDone);
      assertOnce(client.withTimeout(LONG).propose(ServedCluster.bytes(1)));
      waiting.forEach(CompletableFuture::join);
      assertThat(
              failure(
                  client
                      .withTimeout(Duration.ofMillis(100))
                      .readWhen("other", ServedCluster.bytes(2))))
          .isInstanceOf(NotExecutedException.class);
    }
  }

  @Test
  void findsLeaderAndMembersFromAnyAddress() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 3);
        RaftClient client = cluster.client().open()) {
      cluster.startAll();
      assertOnce(client.withTimeout(LONG).propose(ServedCluster.bytes(1)));
      ClusterStatus status = client.clusterStatus().join();
      assertThat(status.members()).hasSize(3);
      assertThat(status.leader()).isNotNull();
      assertThat(status.version()).isEqualTo(1);
      client.requireVersion(1).join();
      assertThat(failure(client.requireVersion(2))).isInstanceOf(NotExecutedException.class);
      assertTally(client, 1);
    }
  }

  @Test
  void cl04_endsAtDeadlineWithoutNodes() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 3);
        RaftClient client = cluster.client().open()) {
      long start = System.nanoTime();
      Throwable why = failure(client.withTimeout(Duration.ofMillis(700)).propose(new byte[8]));
      assertThat(why).isInstanceOf(NotExecutedException.class);
      assertThat(System.nanoTime() - start).isGreaterThan(600_000_000L);
      assertThat(failure(client.withTimeout(Duration.ofMillis(100)).read(new byte[0])))
          .isInstanceOf(NotExecutedException.class);
    }
  }

  /** Returns the exception that a callback gets. */
  private static Throwable failure(CompletableFuture<?> future) {
    return future.handle((result, failure) -> failure).join();
  }

  @Test
  void cl12_reportsLostSessionAndReplacesIt() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 1);
        RaftAdmin admin = cluster.admin();
        RaftClient client = cluster.client().open()) {
      cluster.startAll();
      assertOnce(client.withTimeout(LONG).propose(ServedCluster.bytes(1)));
      admin.endSessions("the client at 127.0.0.1").join();
      assertThat(failure(client.withTimeout(LONG).propose(ServedCluster.bytes(2))))
          .isInstanceOf(SessionLostException.class);
      assertOnce(client.withTimeout(LONG).propose(ServedCluster.bytes(2)));
    }
  }

  /** The restored cluster may have an older state of the session, or none. */
  @Test
  void cl12_sessionDoesNotContinueInAnotherCluster() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 1);
        RaftClient old = cluster.client().open();
        RaftClient fresh = cluster.client().open()) {
      cluster.startAll();
      Backup empty = cluster.backUp();
      assertOnce(old.withTimeout(LONG).propose(ServedCluster.bytes(1)));
      cluster.stopAll();
      cluster.restore(empty);
      cluster.startAll();
      assertOnce(fresh.withTimeout(LONG).propose(ServedCluster.bytes(2)));
      assertOnce(fresh.withTimeout(LONG).propose(ServedCluster.bytes(3)));
      assertThat(failure(old.withTimeout(LONG).propose(ServedCluster.bytes(4))))
          .isInstanceOf(SessionLostException.class);
      assertTally(fresh, 2);
      assertOnce(old.withTimeout(LONG).propose(ServedCluster.bytes(4)));
      assertTally(fresh, 3);
    }
  }

  @Test
  void cl07_refusesRequestsBeyondLimit() throws Exception {
    try (ServedCluster cluster = new ServedCluster(dir, 1);
        RaftClient client = cluster.client().bytesInFlight(10_000).open()) {
      List<CompletableFuture<byte[]>> all = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        all.add(client.withTimeout(Duration.ofMillis(500)).propose(new byte[1000]));
      }
      assertThat(all.stream().filter(CompletableFuture::isDone)).hasSizeGreaterThan(90);
      all.forEach(f -> assertThat(failure(f)).isInstanceOf(NotExecutedException.class));
      assertThat(failure(client.withTimeout(Duration.ofMillis(50)).propose(new byte[1000])))
          .isInstanceOf(NotExecutedException.class);
    }
  }
}

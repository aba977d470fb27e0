package io.balsa.raft.client;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Session;
import io.balsa.raft.Staleness;
import io.balsa.raft.client.ScriptedCluster.Link;
import io.balsa.raft.client.ScriptedCluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A client with a history works like a new one. For more seeds, use -Dbalsa.seeds=10000. */
class OldClientTest {
  private static final byte[] QUERY = {};
  private static final Duration SESSION_TIMEOUT = ofSeconds(10);

  private SplittableRandom random = new SplittableRandom(1);
  private ScriptedCluster cluster = new ScriptedCluster(random, 3, false);
  private RaftClient old;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("balsa.seeds", 200));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("seeds")
  void survivesAFailoverLikeNewClients(long seed) {
    random = new SplittableRandom(seed);
    cluster = new ScriptedCluster(random, random.nextInt(4) == 0 ? 5 : 3, random.nextBoolean());
    long start = cluster.now();
    playHistory();

    workOrRest(ofSeconds(30));
    // With equal ticks, all sessions have the same time left when the leader fails.
    cluster.run(Duration.ofNanos(Math.floorMod(start - cluster.now(), ofSeconds(1).toNanos())));
    List<RaftClient> fresh = newClients();
    var opening = fresh.stream().map(client -> client.openSession(SESSION_TIMEOUT)).toList();
    Session session = await(old.openSession(SESSION_TIMEOUT));
    List<Session> sessions = opening.stream().map(this::await).toList();
    cluster.run(ofMillis(random.nextInt(30_000, 34_000)));

    cluster.failLeader();
    var times = fresh.stream().map(this::timeOfRead).toList();
    CompletableFuture<Duration> time = timeOfRead(old);
    boolean staysOpen = true;
    boolean theirsStayOpen = true;
    for (int i = 0; i < 1000; i++) {
      cluster.run(ofMillis(10));
      staysOpen &= session.isOpen();
      theirsStayOpen &= sessions.stream().allMatch(Session::isOpen);
    }

    assertThat(theirsStayOpen && !staysOpen).as("only the old client loses its session").isFalse();
    Duration worst = Collections.max(times.stream().map(this::await).toList());
    assertThat(await(time)).isLessThanOrEqualTo(worst.plusSeconds(1));
  }

  @Test
  void holderOfASessionFollowsMovesWithoutOtherRequests() {
    old = open(cluster.addresses());
    Session session = await(old.openSession(SESSION_TIMEOUT));
    List<Node> leaderLast = new ArrayList<>(cluster.nodes);
    Collections.swap(leaderLast, leaderLast.indexOf(cluster.leader()), 2);

    for (Node node : leaderLast) {
      handOver(node);
      cluster.changeAddress(node);
      cluster.restart(node);
      cluster.run(ofSeconds(30));
    }

    assertThat(session.isOpen()).isTrue();
    await(old.read(QUERY));
  }

  @Test
  void staysWithAFollowerWhileTheLeaderIsUnreachable() {
    old = open(cluster.addresses());
    await(old.read(QUERY));
    cluster.setLink(cluster.leader(), Link.SILENT);
    work(ofSeconds(20));
    int attempts = cluster.attempts();

    work(ofSeconds(300));

    assertThat(cluster.attempts()).isEqualTo(attempts);
  }

  @ParameterizedTest
  @EnumSource(names = {"SILENT", "REFUSES"})
  void returnsToTheLeaderAfterAnOutageWithoutABusyLoop(Link fault) {
    for (int seconds = 1; seconds <= 30; seconds++) {
      old = open(cluster.addresses());
      await(old.read(QUERY));
      int attempts = cluster.attempts();
      disturb(cluster.nodes, fault, ofSeconds(seconds));
      assertThat(cluster.attempts() - attempts).isLessThan(30 + 6 * seconds);
      work(ofSeconds(20));
      attempts = cluster.attempts();

      List<Node> followers = cluster.nodes.stream().filter(n -> n != cluster.leader()).toList();
      disturb(followers, fault, ofSeconds(5));

      assertThat(cluster.attempts()).isEqualTo(attempts);
    }
  }

  @Test
  void rollingRestartsBehindALoadBalancerDelayRequestsOnlyBriefly() {
    cluster = new ScriptedCluster(random, 3, true);
    cluster.silenceOwnAddresses();
    old = open(List.of(ScriptedCluster.BALANCER));

    for (int i = 0; i < 30; i++) {
      work(ofSeconds(10));
      Node node = cluster.nodes.get(i % 3);
      handOver(node);
      cluster.setLink(node, Link.REFUSES);
      assertThat(await(timeOfRead(old))).isLessThan(ofSeconds(2));
      cluster.setLink(node, Link.WORKS);
    }
  }

  @Test
  void staleReadsWithoutALeaderDoNotStallAtPrivateAddresses() {
    cluster = new ScriptedCluster(random, 3, true);
    cluster.silenceOwnAddresses();
    old = open(cluster.addresses());
    await(old.read(QUERY));
    cluster.elect(null);

    for (int i = 0; i < 200; i++) {
      CompletableFuture<?> read = old.staleRead(Staleness.any(), QUERY);
      cluster.run(ofMillis(300));
      assertThat(read).isCompleted();
    }
  }

  // ---- the history

  private void playHistory() {
    old = open(cluster.addresses());
    for (int steps = random.nextInt(1, 25); steps > 0; steps--) {
      Node node = cluster.nodes.get(random.nextInt(cluster.nodes.size()));
      List<Node> some = random.nextBoolean() ? cluster.nodes : List.of(node);
      switch (random.nextInt(8)) {
        case 0, 1 -> disturb(some, Link.SILENT, anyTime());
        case 2 -> disturb(some, Link.REFUSES, anyTime());
        case 3 -> cluster.elect(node);
        case 4 -> failOver();
        case 5 -> replace(node);
        default -> move(node);
      }
      workOrRest(anyTime());
    }
  }

  private Duration anyTime() {
    return ofMillis(random.nextInt(random.nextBoolean() ? 3_000 : 15_000));
  }

  private void disturb(List<Node> nodes, Link fault, Duration time) {
    nodes.forEach(node -> cluster.setLink(node, fault));
    work(time);
    nodes.forEach(node -> cluster.setLink(node, Link.WORKS));
  }

  private void failOver() {
    Node failed = cluster.leader();
    cluster.failLeader();
    workOrRest(anyTime().plusSeconds(3));
    cluster.setLink(failed, Link.WORKS);
  }

  /** Follows the runbook. The client may first meet the node before its restart. */
  private void move(Node node) {
    handOver(node);
    cluster.changeAddress(node);
    workOrRest(anyTime());
    cluster.restart(node);
    awaitResultAndStatus();
  }

  private void replace(Node node) {
    handOver(node);
    cluster.replace(node);
    awaitResultAndStatus();
  }

  private void handOver(Node node) {
    if (node == cluster.leader()) {
      cluster.elect(cluster.anyFollower());
    }
  }

  // ---- the clients

  private RaftClient open(List<String> addresses) {
    return SimulatedClient.open(
        cluster, random.split(), addresses, false, ofSeconds(30), SESSION_TIMEOUT, 1024);
  }

  /** Returns clients that begin with each of the current addresses, in both directions. */
  private List<RaftClient> newClients() {
    List<RaftClient> clients = new ArrayList<>();
    List<String> addresses = new ArrayList<>(cluster.addresses());
    for (int direction = 0; direction < 2; direction++) {
      for (int i = 0; i < addresses.size(); i++) {
        clients.add(open(List.copyOf(addresses)));
        Collections.rotate(addresses, 1);
      }
      Collections.reverse(addresses);
    }
    return clients;
  }

  private void workOrRest(Duration time) {
    if (random.nextInt(4) == 0) {
      cluster.run(time);
    } else {
      work(time);
    }
  }

  private void work(Duration time) {
    for (long left = time.toMillis(); left > 0; left -= 300) {
      old.read(QUERY);
      cluster.run(ofMillis(Math.min(left, 300)));
    }
  }

  private void awaitResultAndStatus() {
    await(old.read(QUERY));
    await(old.clusterStatus());
  }

  private CompletableFuture<Duration> timeOfRead(RaftClient client) {
    long start = cluster.now();
    return client.read(QUERY).thenApply(result -> Duration.ofNanos(cluster.now() - start));
  }

  /** Ends at the latest with the timeout of the request. */
  private <T> T await(CompletableFuture<T> request) {
    while (!request.isDone()) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      cluster.run(ofMillis(10));
    }
    return request.join();
  }
}

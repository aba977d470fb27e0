package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ReadToken;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Failure;
import io.balsa.raft.transport.netty.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A client finds the leader, and leaves a node that is silent or no longer leads. */
class DispatcherLeaderSearchTest extends DispatcherFixture {
  @Test
  void cl09_triesNextNodeAfterConnectTimeout() {
    propose();
    advance(LeaderConnection.CONNECT_TIMEOUT);
    advance(Duration.ofSeconds(1));
    assertThat(connector.connects).containsExactly("a:1", "b:1");
    connector.client.onConnected();
    advance(LeaderConnection.CONNECT_TIMEOUT.multipliedBy(2));
    advance(Duration.ofSeconds(1));
    assertThat(connector.connects).containsExactly("a:1", "b:1", "c:1");
  }

  /** Returns how long the dispatcher waits for the current connection attempt. */
  private Duration connectTimeout() {
    long start = now;
    int before = connector.disconnects;
    int attempts = connector.connects.size();
    while (connector.disconnects == before) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      advance(Duration.ofSeconds(1));
    }
    Duration timeout = Duration.ofNanos(now - start);
    if (connector.connects.size() == attempts) {
      advance(Duration.ofSeconds(1)); // the pause after a round
    }
    return timeout;
  }

  /** Otherwise a client could never connect where handshakes take longer. */
  @Test
  void cl09_connectTimeoutDoublesWithEachFailure() {
    read(Duration.ofHours(1));
    assertThat(connectTimeout()).isEqualTo(LeaderConnection.CONNECT_TIMEOUT);
    assertThat(connectTimeout()).isEqualTo(LeaderConnection.CONNECT_TIMEOUT.multipliedBy(2));
    assertThat(connectTimeout()).isEqualTo(LeaderConnection.CONNECT_TIMEOUT.multipliedBy(4));
    assertThat(connectTimeout()).isEqualTo(TimeLimit.MAXIMUM);
    connect(connector.last().substring(0, 1));
    connector.client.onDisconnected("test");
    advance(Duration.ofSeconds(1));
    assertThat(connectTimeout())
        .as("after a leader was found")
        .isEqualTo(LeaderConnection.CONNECT_TIMEOUT);
  }

  /** Each attempt to connect to it takes a whole timeout. */
  @Test
  void cl09_avoidsSilentNodeDuringElection() {
    read(Duration.ofHours(1));
    assertThat(connectTimeout()).isEqualTo(LeaderConnection.CONNECT_TIMEOUT);
    for (int i = 0; i < 5; i++) {
      leaveNodeThatNames(null);
      assertThat(connector.last()).isNotEqualTo("a:1");
    }
  }

  @Test
  void cl09_doesNotGoBackAndForthBetweenNodesThatNameEachOther() {
    propose();
    connect("b");
    assertThat(connector.last()).isEqualTo("b:1");
    connect("a");
    assertThat(connector.sent.peek().request()).isInstanceOf(ClientRequest.OpenSession.class);
    assertThat(connector.connects).containsExactly("a:1", "b:1");
  }

  private void leaveSilentLeader() {
    connector.sent.clear();
    advance(LeaderConnection.PROBE_INTERVAL);
    advance(LeaderConnection.MAX_SILENCE);
    advance(Duration.ofMillis(20));
    connector.sent.clear();
  }

  /** Lets the connected node respond to the next probe. */
  private void report(String node, String leader) {
    connector.sent.clear();
    advance(LeaderConnection.PROBE_INTERVAL);
    respond(status(node, leader));
  }

  /** Until the election, followers still name the old leader, and keep the requests. */
  @Test
  void followerForwardsToSuccessorOfSilentLeader() {
    openSessionAndPropose();
    leaveSilentLeader();
    assertThat(connector.connects).containsExactly("a:1", "b:1");
    connect("a");
    assertThat(connector.sent.peek().request()).isInstanceOf(ClientRequest.Propose.class);
    report("b", "a");
    report("b", "b");
    assertThat(connector.connects).hasSize(2);
    report("b", "c");
    assertThat(connector.last()).isEqualTo("c:1");
  }

  @Test
  void returnsToSilentLeaderWithoutElection() {
    openSessionAndPropose();
    leaveSilentLeader();
    long start = now;
    connect("a");
    while (connector.last().equals("b:1")) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      report("b", "a");
    }
    assertThat(connector.last()).isEqualTo("a:1");
    assertThat(Duration.ofNanos(now - start))
        .isBetween(LeaderFinder.AVOIDANCE.dividedBy(2), LeaderFinder.AVOIDANCE.multipliedBy(2));
  }

  @Test
  void leavesSilentLeader() {
    openSessionAndPropose();
    connector.sent.clear();
    advance(LeaderConnection.PROBE_INTERVAL);
    assertThat(connector.sent.peek().request()).isEqualTo(new ClientRequest.GetClusterStatus());
    advance(LeaderConnection.MAX_SILENCE);
    assertThat(connector.connects).containsExactly("a:1", "b:1");
  }

  /** The response to a probe may be queued behind a large response. */
  @Test
  void keepsLeaderWhileDataArrives() {
    openSessionAndPropose();
    read(Duration.ofMinutes(5));
    connector.sent.clear();
    advance(LeaderConnection.PROBE_INTERVAL);
    for (int i = 0; i < 100; i++) {
      advance(Duration.ofSeconds(1));
      connector.client.onData();
    }
    respond(status("a", "a"));
    advance(Duration.ofSeconds(1));
    assertThat(connector.disconnects).isZero();
    advance(LeaderConnection.MAX_SILENCE);
    assertThat(connector.disconnects).as("after silence").isEqualTo(1);
  }

  /** Returns how long the client keeps a node that sends nothing. */
  private Duration silence() {
    connector.sent.clear();
    advance(LeaderConnection.PROBE_INTERVAL);
    long start = now;
    int before = connector.disconnects;
    while (connector.disconnects == before) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      advance(Duration.ofMillis(250));
    }
    Duration silence = Duration.ofNanos(now - start);
    advance(Duration.ofMillis(20));
    connector.sent.clear();
    return silence;
  }

  /** Otherwise, a client could never get a large response on a slow network. */
  @Test
  void toleratedSilenceDoublesForSameLeader() {
    read(Duration.ofHours(1));
    connect("a");
    assertThat(silence()).isEqualTo(LeaderConnection.MAX_SILENCE);
    connect("a");
    assertThat(silence()).isEqualTo(LeaderConnection.MAX_SILENCE.multipliedBy(2));
    connect("c");
    assertThat(silence()).as("another leader").isEqualTo(LeaderConnection.MAX_SILENCE);
  }

  @Test
  void toleratedSilenceShrinksWhileTheClientIsIdle() {
    read(TIMEOUT);
    connect("a");
    silence();
    connect("a");
    respond(new ClientResponse.Value(new byte[0], 1));
    advance(TimeLimit.MEMORY);

    read(TIMEOUT);

    assertThat(silence()).isLessThanOrEqualTo(LeaderConnection.MAX_SILENCE);
  }

  @Test
  void toleratedSilenceStaysLongOnASlowNetwork() {
    read(Duration.ofHours(1));
    connect("a");
    silence();
    connect("a");

    for (int i = 0; i < 30; i++) {
      advance(Duration.ofSeconds(2));
      connector.client.onData();
    }

    assertThat(connector.disconnects).isOne();
  }

  @Test
  void connectTimeoutShrinksWhileTheClientIsIdle() {
    read(Duration.ofSeconds(2));
    connectTimeout();
    connectTimeout();
    advance(TimeLimit.MEMORY);

    read(TIMEOUT);

    assertThat(connectTimeout()).isEqualTo(LeaderConnection.CONNECT_TIMEOUT);
  }

  /** The followers of an isolated leader still name it, until they elect another one. */
  @Test
  void leavesIsolatedLeader() {
    openSessionAndPropose();
    respond(new ClientResponse.NotLeader(status("a", null)));
    advance(Duration.ofMillis(20));
    assertThat(connector.last()).isEqualTo("b:1");
    connect("a");
    assertThat(connector.sent.peek().request()).isInstanceOf(ClientRequest.Propose.class);
    report("b", null);
    advance(Duration.ofMillis(20));
    assertThat(connector.last()).isEqualTo("c:1");
  }

  /** For example behind a balancer, or with a forwarded port. */
  @Test
  void followerForwardsToUnreachableLeader() {
    propose();
    connect("b");
    assertThat(connector.last()).isEqualTo("b:1");
    connector.client.onDisconnected("connection refused");
    advance(Duration.ofSeconds(1));
    connect("b");
    assertThat(connector.sent.peek().request()).isInstanceOf(ClientRequest.OpenSession.class);
    respond(new ClientResponse.Opened(7));
    int before = connector.connects.size();
    for (int i = 0; i < 20; i++) {
      connector.sent.clear();
      advance(LeaderConnection.PROBE_INTERVAL);
      respond(status(connector.last().substring(0, 1), "b"));
    }
    assertThat(connector.connects).as("stays while the leader is the same").hasSize(before);
    advance(LeaderConnection.PROBE_INTERVAL);
    respond(status(connector.last().substring(0, 1), "c"));
    advance(Duration.ofMillis(200));
    assertThat(connector.last()).as("tries the next leader").isEqualTo("c:1");
  }

  @Test
  void triesNewMembersAndConfiguredAddresses() {
    propose();
    connector.client.onConnected();
    respond(status("a", null, 5, "x", "y"));
    connector.client.onDisconnected("test");
    List<String> attempts = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      advance(Duration.ofSeconds(1));
      attempts.add(connector.last());
      connector.client.onDisconnected("test");
    }
    assertThat(attempts).contains("x:1", "y:1", "a:1", "b:1", "c:1");
  }

  @Test
  void staysConnectedToFollowerIfReadsAreAllowedThere() {
    RaftClient reader = client(true, "b:1", "a:1");
    add(reader.read(new byte[1]));
    connector.client.onConnected();
    respond(status("b", "a"));
    assertThat(connector.sent.peek().request()).isInstanceOf(ClientRequest.Read.class);
    assertThat(reader.token().index()).isZero();
    respond(new ClientResponse.Value(new byte[1], 7));
    assertThat(results).hasSize(1);
    assertThat(reader.token()).isEqualTo(new ReadToken(TestNode.CLUSTER, 7));
    assertThat(connector.connects).containsExactly("b:1");
    assertThat(connector.disconnects).isZero();
    connector.client.onDisconnected("test");
    now += Duration.ofSeconds(1).toNanos();
    add(reader.read(new byte[1]));
    assertThat(connector.connects).containsExactly("b:1", "a:1");
  }

  @Test
  void pausesOnlyAfterARoundOfAllAddresses() {
    String[] hosts = IntStream.range(0, 24).mapToObj(i -> "h" + i + ":1").toArray(String[]::new);
    client(false, hosts).propose(new byte[1]);
    for (int i = 0; i < hosts.length; i++) {
      connector.client.onConnected();
      respond(failed(Failure.UNAVAILABLE));
    }
    assertThat(connector.connects).containsExactly(hosts);
  }
}

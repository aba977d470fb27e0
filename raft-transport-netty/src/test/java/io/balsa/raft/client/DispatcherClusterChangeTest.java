package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.ReadToken;
import io.balsa.raft.SessionLostException;
import io.balsa.raft.Staleness;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.protocol.ClientRequest;
import io.balsa.raft.internal.protocol.ClientResponse;
import io.balsa.raft.internal.protocol.Succession;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.TestNode;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A client finds another cluster at its addresses. */
class DispatcherClusterChangeTest extends DispatcherFixture {
  private static final UUID UNRELATED = new UUID(3, 4);
  private static final UUID SUCCESSOR = Succession.clusterId(TestNode.CLUSTER, UNRELATED);

  private UUID otherCluster = SUCCESSOR;

  /** A host can delete a group and create it again, while the connection stays open. */
  @Test
  void noticesAnotherClusterOnTheSameConnection() {
    read(TIMEOUT);
    connect("a");
    respond(new ClientResponse.Value(new byte[0], 100));
    advance(LeaderConnection.CHECK_INTERVAL);

    read(TIMEOUT);
    respond(statusOfAnotherCluster());
    for (int i = 0; i < 3; i++) { // the other hosts could still have the old group
      findAnotherCluster();
    }
    respond(new ClientResponse.Value(new byte[0], 3));

    assertThat(client.token()).isEqualTo(new ReadToken(SUCCESSOR, 3));
  }

  private ClientResponse.Status statusOfAnotherCluster() {
    ClientResponse.Status same = status("b", "b");
    Configuration other = Configurations.withClusterId(same.configuration(), otherCluster);
    return new ClientResponse.Status(same.node(), same.leader(), 1, 1, other);
  }

  private void findAnotherCluster() {
    connector.sent.clear();
    connector.client.onConnected();
    respond(statusOfAnotherCluster());
  }

  /** The client asks at its three addresses, and returns to the first. */
  private void findAnotherClusterEverywhere() {
    for (int i = 0; i < 4; i++) {
      findAnotherCluster();
    }
  }

  /** After a recovery, a lost machine has returned with its old directory. */
  @Test
  void newClientLeavesAClusterThatHasNeverReportedALeader() {
    otherCluster = UNRELATED;
    propose();
    readWhen();
    leaveNodeThatNames(null);

    findAnotherCluster();

    assertThat(connector.connects).containsExactly("a:1", "b:1");
    assertThat(connector.sent).hasSize(2);
    assertThat(results).isEmpty();
    assertThat(warnings).isEmpty();
  }

  /** Lets an unrelated cluster respond at one address and no node at the others, until a result. */
  private void assertRefusesUnrelatedCluster() {
    otherCluster = UNRELATED;
    int attempts = connector.connects.size();
    connector.client.onDisconnected("test");
    while (results.isEmpty()) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      if (connector.connects.size() == attempts) {
        advance(Duration.ofMillis(10));
        continue;
      }
      attempts = connector.connects.size();
      if (connector.last().equals("b:1")) {
        findAnotherCluster();
        assertThat(connector.sent).isEmpty();
      } else {
        connector.client.onDisconnected("connection refused");
      }
    }
    assertThat(results)
        .singleElement()
        .isInstanceOf(NotExecutedException.class)
        .asString()
        .contains("b:1", "unrelated cluster " + UNRELATED, TestNode.CLUSTER.toString());
  }

  @Test
  void neverUsesAnUnrelatedCluster() {
    read(TIMEOUT);
    connect("a");

    assertRefusesUnrelatedCluster();
  }

  /** Stale reads need no leader. */
  @Test
  void staysWithAClusterWhoseStateItHasRead() {
    var stale = client.staleRead(Staleness.any(), new byte[] {1});
    connect(null);
    respond(new ClientResponse.Value(new byte[0], 100));
    assertThat(stale).isCompleted();
    read(TIMEOUT);

    assertRefusesUnrelatedCluster();
  }

  /** A host has lost its disk, and its new creation of the group gives way to the existing one. */
  @Test
  void leavesAnUnfinishedCreationAlthoughItHasReadItsState() {
    otherCluster = UNRELATED;
    ClientResponse.Status a = status("a", null);
    Configuration founding = Configurations.foundedBy(a.configuration(), a.node());
    var stale = client.staleRead(Staleness.any(), new byte[] {1});
    connector.client.onConnected();
    respond(new ClientResponse.Status(a.node(), null, 1, 1, founding));
    respond(new ClientResponse.Value(new byte[0], 1));
    assertThat(stale).isCompleted();
    read(TIMEOUT);
    connector.client.onDisconnected("test");

    findAnotherCluster();
    respond(new ClientResponse.Value(new byte[0], 3));

    assertThat(client.token()).isEqualTo(new ReadToken(UNRELATED, 3));
  }

  /** The address of a stopped node is reused, and the last node of the cluster has no leader. */
  @Test
  void staysWithItsClusterWhileANodeOfItResponds() {
    openSessionAndPropose();
    connector.client.onDisconnected("test");
    for (int i = 0; i < 12 || !connector.last().equals("c:1"); i++) {
      int attempts = connector.connects.size();
      connector.sent.clear();
      switch (connector.last()) {
        case "a:1" -> connector.client.onDisconnected("connection refused");
        case "b:1" -> findAnotherCluster();
        default -> {
          connect(null);
          connector.client.onDisconnected("test");
        }
      }
      assertThat(connector.sent).isEmpty();
      while (connector.connects.size() == attempts) {
        assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
        assertThat(results).isEmpty();
        advance(Duration.ofMillis(10));
      }
    }

    connect("c");

    assertThat(connector.sent).anyMatch(sent -> sent.request() instanceof ClientRequest.Propose);
    assertThat(results).isEmpty();
    assertThat(warnings).isEmpty();
  }

  /** Otherwise, a client that is rarely used would decide by old observations. */
  @Test
  void endsTheSearchForItsClusterWithoutRequestsAndWarnsOfTheChange() {
    read(Duration.ofMillis(100));
    connect("a");
    connector.client.onDisconnected("test");
    findAnotherCluster();
    advance(Duration.ofMillis(100));
    connector.client.onDisconnected("connection refused");
    connector.client.onDisconnected("connection refused");
    assertThat(warnings).isEmpty();

    findAnotherCluster();

    assertThat(connector.connects).containsExactly("a:1", "b:1", "a:1", "c:1", "b:1");
    assertThat(warnings).singleElement().asString().contains(TestNode.CLUSTER.toString());
  }

  @Test
  void movesOnToTheLeaderOfTheNewCluster() {
    openSessionAndPropose();
    read(TIMEOUT);
    connector.client.onDisconnected("test");
    for (int i = 0; i < 3; i++) {
      findAnotherCluster();
    }
    Configuration other = statusOfAnotherCluster().configuration();

    connector.client.onConnected();
    respond(new ClientResponse.Status(new NodeId("b"), new NodeId("c"), 1, 1, other));

    assertThat(connector.connects).endsWith("b:1", "c:1");
  }

  /** The other cluster could contain an old copy of the session. */
  @Test
  void cl12_losesSessionWhenClusterIsReplaced() {
    openSessionAndPropose();
    propose();
    connector.client.onDisconnected("test");
    findAnotherClusterEverywhere();
    assertThat(connector.sent).as("commands sent to the other cluster").isEmpty();
    assertThat(results).hasSize(2).allMatch(r -> r instanceof SessionLostException);
    propose();
    respond(new ClientResponse.Opened(7));
    assertThat(((ClientRequest.Propose) connector.sent.peek().request()).sequence()).isEqualTo(1);
  }

  /** The client has noticed the loss of its session before it finds the other cluster. */
  @Test
  void cl12_opensSessionInAnotherCluster() {
    openSessionAndPropose();
    respond(new ClientResponse.Executed(3, new byte[0]));
    results.clear();
    connector.client.onDisconnected("test");
    now += Duration.ofMinutes(1).toNanos();
    propose();
    findAnotherClusterEverywhere();
    assertThat(connector.sent)
        .singleElement()
        .satisfies(
            message -> assertThat(message.request()).isInstanceOf(ClientRequest.OpenSession.class));
    respond(new ClientResponse.Opened(7));
    respond(new ClientResponse.Executed(8, new byte[0]));
    assertThat(results).singleElement().isInstanceOf(byte[].class);
  }
}

package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.NotExecutedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.internal.support.LogFormat;
import io.balsa.raft.tests.support.ForwardingTransport;
import io.balsa.raft.tests.support.SingleThreadCluster;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A new kind of command enters the log only after all members could read it. */
class LogFormatTest {
  private final SingleThreadCluster cluster = new SingleThreadCluster(SingleThreadCluster.THREE);
  private int locks;

  @AfterEach
  void close() {
    cluster.close();
  }

  private void start(String... ids) {
    for (String id : ids) {
      cluster.start(id, new CoordinationState());
    }
  }

  /** An earlier release does not send the field. */
  private void startEarlierRelease(String id) {
    startWithFormat(id, 0);
  }

  private void startWithFormat(String id, int format) {
    ForwardingTransport transport =
        new ForwardingTransport(cluster.network.transport()) {
          @Override
          public boolean send(ProcessId to, long channel, Packet packet) {
            Packet sent =
                packet instanceof Packet.ReplicaReport r
                    ? new Packet.ReplicaReport(
                        r.version(),
                        r.checkpoint(),
                        r.diverged(),
                        r.snapshots(),
                        r.lags(),
                        r.diskHangs(),
                        r.downloadFails(),
                        format,
                        0)
                    : packet;
            return super.send(to, channel, sent);
          }
        };
    cluster.start(id, new CoordinationState(), node -> node.transport(transport));
  }

  /** The leader knows its own format without a report. */
  private void startWithEarlierN3() {
    SingleThreadCluster.THREE.forEach(this::startEarlierRelease);
    cluster.makeLeader("n1");
    start("n2");
  }

  private long updateIfHeld(String id) {
    RaftNode<CoordinationState> node = cluster.node(id);
    Coordination process = new SimulatedAccess(node).open();
    Grant grant = cluster.result(process.lock("l" + locks++).acquireAsync());
    CompletableFuture<Long> update =
        process.map("m").update().ifHeld(grant).put("k", "a").execute();
    CompletableFuture<Long> later = process.map("m").put("k", "b");
    long version = cluster.result(later);
    assertThat(grant.isValid()).isTrue();
    assertThat(cluster.result(update)).isLessThan(version);
    return version;
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(() -> updateIfHeld("n2"))
        .isInstanceOfSatisfying(
            NotExecutedException.class,
            e -> {
              assertThat(e.isPermanent()).isTrue();
              assertThat(e.reason()).isEqualTo(NotExecutedException.Reason.VERSION_NOT_ACTIVE);
            })
        .hasMessageContaining(reason);
  }

  @Test
  void newClusterAcceptsItAtOnce() {
    start("n1", "n2", "n3");
    assertThat(updateIfHeld("n2")).isPositive();
  }

  @Test
  void activatesTheLatestFormatThatAllMembersKnow() {
    SingleThreadCluster.THREE.forEach(id -> startWithFormat(id, LogFormat.SECOND));
    assertThat(updateIfHeld("n2")).isPositive();
  }

  @Test
  void waitsForTheLastMemberAndThenOutlastsRestarts() {
    startWithEarlierN3();
    cluster.settle();
    assertRefused("n3 has an earlier release");
    cluster.stop("n3");
    cluster.settle();
    assertRefused("n3 is not connected");

    start("n3");
    cluster.settle();
    cluster.stop("n3");
    assertThat(updateIfHeld("n2")).isPositive();
    cluster.result(cluster.node("n1").snapshot());
    cluster.result(cluster.node("n2").snapshot());
    start("n1", "n2");
    assertThat(updateIfHeld("n2")).as("from the snapshot").isPositive();
  }

  /** The earlier release of an application may come with an earlier release of Balsa. */
  @Test
  void heldVersionKeepsTheWayBackOpen() {
    startWithEarlierN3();
    cluster.result(cluster.node("n1").holdVersion());
    start("n3");
    cluster.settle();
    assertRefused("holds the version");
    cluster.result(cluster.node("n1").activateVersion(1));
    assertThat(updateIfHeld("n2")).isPositive();
  }
}

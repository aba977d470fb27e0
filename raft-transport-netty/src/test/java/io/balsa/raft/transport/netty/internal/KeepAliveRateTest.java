package io.balsa.raft.transport.netty.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Identity;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.transport.netty.RecordingReceiver;
import io.balsa.raft.transport.netty.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeepAliveRateTest {
  private long now = Long.MAX_VALUE - 1000;
  private final KeepAliveRate rate = new KeepAliveRate(Duration.ofSeconds(1), now);

  /** Returns how often the rate has become too high. */
  private int receive(int count, long millisBetween) {
    int begins = 0;
    for (int i = 0; i < count; i++) {
      now += millisBetween * 1_000_000;
      begins += rate.add(now) ? 1 : 0;
    }
    return begins;
  }

  @Test
  void acceptsFourIdleConnectionsAfterADelay() {
    assertThat(receive(4 * 5, 0) + receive(1000, 250)).isZero();
    assertThat(rate.isTooHigh(now)).isFalse();
  }

  /** The groups of a host have no peers of their own. */
  @Test
  void eachGroupOfATransportReportsASlowClock() throws IOException {
    try (TestNode node = TestNode.named("n1")) {
      Identity identity = new Identity(TestNode.CLUSTER, node.id(), UUID.randomUUID());
      Transport.Link other =
          node.transport.join("other", identity, node.address(), true, new RecordingReceiver());
      NodeId fast = new NodeId("n2");
      node.link.setPeers(List.of(new Member(fast, "127.0.0.1:1")));
      GroupLink link = (GroupLink) node.link;
      TestNode.until(() -> link.peer(fast) != null);
      TestNode.until(
          () -> {
            IntStream.range(0, 100).forEach(i -> link.peer(fast).onKeepAlive());
            return other.warning().contains("much slower than that of n2");
          });
    }
  }

  @Test
  void reportsASlowClockOnceAndUntilItIsRepaired() {
    assertThat(receive(1000, 100)).isOne();
    assertThat(rate.isTooHigh(now)).isTrue();
    receive(100, 250);
    assertThat(rate.isTooHigh(now)).isFalse();
  }
}

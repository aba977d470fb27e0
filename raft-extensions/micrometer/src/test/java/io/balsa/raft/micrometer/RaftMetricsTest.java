package io.balsa.raft.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.balsa.raft.RaftNode;
import io.balsa.raft.Storage;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.internal.Await;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RaftMetricsTest {
  private final MockClock clock = new MockClock();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
  private RaftNode<Echo> node;

  @BeforeEach
  void start() throws Exception {
    node = startAlone();
    new RaftMetrics(node, Tags.of("group", "orders")).bindTo(registry);
    Await.result(node.ready());
  }

  private static Storage storage() throws IOException {
    return FileStorage.open(new SimulatedDisk(new SplittableRandom(1)).root().resolve("data"));
  }

  private static RaftNode<Echo> startAlone() throws IOException {
    return startAlone(storage());
  }

  private static RaftNode<Echo> startAlone(Storage storage) throws IOException {
    return RaftNode.builder("n1", new Echo())
        .members("n1=memory:1")
        .storage(storage)
        .transport(new MemoryNetwork().transport())
        .start();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  private void propose() throws Exception {
    Await.result(node.proposeAtMostOnce(new byte[] {1}));
  }

  private double gauge(String name) {
    return registry.get("balsa.raft." + name).gauge().value();
  }

  private double p99(String name) {
    return registry
        .get("balsa.raft." + name + ".percentile")
        .tag("phi", "0.99")
        .timeGauge()
        .value(TimeUnit.NANOSECONDS);
  }

  @Test
  void publishesStatusAndCounters() throws Exception {
    propose();
    assertThat(health("state", "OK")).isEqualTo(1);
    assertThat(gauge("is.leader")).isEqualTo(1);
    assertThat(gauge("has.leader")).isEqualTo(1);
    Await.until("an entry is applied", () -> gauge("index.applied") > 0);
    assertThat(
            registry
                .get("balsa.raft.leader.changes")
                .tag("reason", "start")
                .functionCounter()
                .count())
        .isEqualTo(1);
    assertThat(registry.getMeters())
        .extracting(Meter::getId)
        .allMatch(id -> "n1".equals(id.getTag("node")) && "orders".equals(id.getTag("group")));
  }

  @Test
  void showsAConditionWhileItHolds() throws Exception {
    CompletableFuture<Void> released = new CompletableFuture<>();
    node.read(state -> released.join());
    Await.until("the condition is reported", () -> health("condition", "APPLY_BLOCKED") == 1);
    assertThat(health("state", "BLOCKED")).isOne();
    assertThat(health("condition", "KEYS")).isZero();
    released.complete(null);
    Await.until("the condition has ended", () -> health("condition", "APPLY_BLOCKED") == 0);
  }

  @Test
  void newNodeReplacesMetersOfClosedOne() throws Exception {
    propose();
    node.close();
    assertThat(health("state", "OK")).isZero();
    try (RaftNode<Echo> next = startAlone()) {
      new RaftMetrics(next, Tags.of("group", "orders")).bindTo(registry);
      Await.result(next.ready());
      assertThat(health("state", "OK")).isEqualTo(1);
      assertThat(registry.get("balsa.raft.commit.time").functionTimer().count()).isZero();
    }
  }

  @Test
  void publishesEachKindOfRead() throws Exception {
    Await.result(node.leaseRead(machine -> 1));
    assertThat(reads("leaseRead")).isEqualTo(1);
    assertThat(reads("read")).isZero();
  }

  private double reads(String kind) {
    return registry.get("balsa.raft.read.time").tag("kind", kind).functionTimer().count();
  }

  @Test
  void percentilesCoverRecentOperations() throws Exception {
    assertThat(p99("commit.time")).isZero();
    propose();
    assertThat(registry.get("balsa.raft.commit.time").functionTimer().count()).isEqualTo(1);
    assertThat(
            registry.get("balsa.raft.commit.time").functionTimer().totalTime(TimeUnit.NANOSECONDS))
        .isCloseTo((double) node.metrics().commit().total().toNanos(), within(0.5));
    assertThat(p99("commit.time")).isPositive();
    clock.add(Duration.ofMinutes(1));
    assertThat(p99("commit.time")).as("between one and two minutes").isPositive();
    clock.add(Duration.ofMinutes(1));
    assertThat(p99("commit.time")).as("after two minutes").isZero();
    assertThat(registry.get("balsa.raft.commit.time").functionTimer().count()).isEqualTo(1);
  }

  @Test
  void leaderPublishesItsFollowers() throws Exception {
    MemoryNetwork network = new MemoryNetwork();
    try (RaftNode<Echo> n2 = startMember("n2", network);
        RaftNode<Echo> n3 = startMember("n3", network)) {
      Await.until("n2 knows a leader", () -> n2.status().leader() != null);
      RaftNode<?> leader = n2.status().leader().equals(n2.status().id()) ? n2 : n3;
      String follower = leader == n2 ? "n3" : "n2";
      SimpleMeterRegistry ofLeader = new SimpleMeterRegistry();
      new RaftMetrics(leader).bindTo(ofLeader);
      Await.until(
          "the follower has no lag",
          () -> lag(ofLeader, follower) != null && lag(ofLeader, follower).value() == 0);
      assertThat(ofLeader.get("balsa.raft.send.queue").tag("peer", follower).gauge().value())
          .isZero();
      Await.result(leader.changeConfiguration(c -> c.without(follower)));
      Await.until("the gauge is removed", () -> lag(ofLeader, follower) == null);
    }
  }

  private static RaftNode<Echo> startMember(String id, MemoryNetwork network) throws IOException {
    return RaftNode.builder(id, new Echo())
        .members("n2=memory:2", "n3=memory:3")
        .storage(storage())
        .transport(network.transport())
        .start();
  }

  private static Gauge lag(SimpleMeterRegistry registry, String peer) {
    return registry.find("balsa.raft.follower.lag").tag("peer", peer).gauge();
  }

  private double health(String kind, String name) {
    return registry.get("balsa.raft." + kind).tag(kind, name).gauge().value();
  }
}

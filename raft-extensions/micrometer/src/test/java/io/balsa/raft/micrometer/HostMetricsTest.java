package io.balsa.raft.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.internal.Await;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HostMetricsTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private RaftHost<?> host;

  @BeforeEach
  void start() throws IOException {
    host =
        RaftHost.builder("h1", group -> new Echo())
            .storage(
                FileHostStorage.open(
                    new SimulatedDisk(new SplittableRandom(1)).root().resolve("data")))
            .transport(new MemoryNetwork().transport())
            .start();
    new HostMetrics(host).bindTo(registry);
  }

  @AfterEach
  void close() {
    host.close();
  }

  private RaftNode<?> startGroup(String name, String... members) throws IOException {
    return host.createGroup(name, members);
  }

  private double groups(String name) {
    return registry.get("balsa.host." + name).tag("node", "h1").gauge().value();
  }

  private long commands() {
    return (long) registry.get("balsa.host.commit.time").functionTimer().count();
  }

  private static void propose(RaftNode<?> node) throws Exception {
    Await.result(node.proposeAtMostOnce(new byte[] {1}));
  }

  @Test
  void countsGroupsByState() throws Exception {
    Await.result(startGroup("a", "h1=memory:1").ready());
    Await.result(startGroup("b", "h1=memory:1").ready());
    startGroup("without-majority", "h1=memory:1", "h2=memory:2", "h3=memory:3");
    assertThat(groups("groups")).isEqualTo(3);
    assertThat(registry.get("balsa.host.state").tag("state", "WAITING").gauge().value()).isOne();
    assertThat(registry.get("balsa.host.condition").tag("condition", "KEYS").gauge().value())
        .isZero();
    assertThat(groups("groups.leading")).isGreaterThanOrEqualTo(2);
    assertThat(groups("groups.not.ready")).isEqualTo(1);
  }

  @Test
  void totalsKeepTheCommandsOfDeletedGroups() throws Exception {
    RaftNode<?> deleted = startGroup("deleted", "h1=memory:1");
    propose(deleted);
    assertThat(commands()).isEqualTo(1);
    assertThat(
            registry.get("balsa.host.commit.time").functionTimer().totalTime(TimeUnit.NANOSECONDS))
        .isCloseTo((double) deleted.metrics().commit().total().toNanos(), within(0.5));
    propose(deleted);
    host.deleteGroup("deleted");
    propose(startGroup("next", "h1=memory:1"));
    assertThat(commands()).isEqualTo(3);
  }
}

package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.view.ClusterWatch;
import io.balsa.raft.client.RaftAdmin;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The headline of the page before the first response of a node. */
@NullMarked
class PageDataTest {
  private final AtomicLong time = new AtomicLong();

  @Test
  void slowFirstResponseIsNoFailureForSomeSeconds() throws Exception {
    try (ServerSocket slow = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        ClusterWatch watch = watch(slow)) {
      assertThat(data(watch)).containsEntry("verdict", "connecting…");

      time.addAndGet(TimeUnit.SECONDS.toNanos(6));
      assertThat(data(watch)).containsEntry("verdict", PageData.NO_RESPONSE);
    }
  }

  private ClusterWatch watch(ServerSocket node) {
    return new ClusterWatch(
        "default",
        List.of("127.0.0.1:" + node.getLocalPort()),
        address -> RaftAdmin.connectInsecure(address, "default"),
        time::get);
  }

  private static Map<String, Object> data(ClusterWatch watch) throws InterruptedException {
    watch.refresh();
    return new PageData(watch).cluster();
  }
}

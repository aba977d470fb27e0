package io.balsa.raft.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ClosedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.MemoryCluster;
import io.balsa.raft.testkit.internal.Await;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FeedTest {
  @Test
  void feedDeliversEachChangeOnceAndInOrder() {
    List<String> sent = IntStream.range(0, 500).mapToObj(Integer::toString).toList();
    List<String> delivered = new CopyOnWriteArrayList<>();
    try (MemoryCluster<Feed> cluster = MemoryCluster.start(Feed::new)) {
      RaftNode<Feed> node = cluster.nodes().getLast();
      FutureTask<Void> feed =
          new FutureTask<>(() -> {
            Feed.follow(node.withTimeout(Duration.ofMillis(1)), 0, delivered::add);
            return null;
          });
      Thread.startVirtualThread(feed);
      RaftNode<Feed> writer = cluster.leader().withTimeout(Await.LONG);
      sent.forEach(change -> Feed.CODEC.send(change, writer::propose).join());
      Await.until("the feed has caught up", () -> delivered.size() >= sent.size());
      assertThat(delivered).isEqualTo(sent);

      cluster.stop(node);
      assertThatThrownBy(feed::get).hasRootCauseInstanceOf(ClosedException.class);
    }
  }

  @Test
  void viewStaysTheSameWhileCommandsContinue() {
    try (MemoryCluster<Feed> cluster = MemoryCluster.start(Feed::new)) {
      RaftNode<Feed> node = cluster.leader().withTimeout(Await.LONG);
      Feed.CODEC.send("first", node::propose).join();
      // docs/guides/client.md begins
      NavigableMap<Integer, String> view = node.read(feed -> feed.changes.view()).join();
      // docs/guides/client.md ends
      Feed.CODEC.send("second", node::propose).join();
      assertThat(view.values()).containsExactly("first");
    }
  }
}

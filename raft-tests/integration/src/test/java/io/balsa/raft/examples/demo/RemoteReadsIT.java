package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Staleness;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.counter.PublishedCounter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients read on each node of real processes, and wait for a change while a leader fails. */
class RemoteReadsIT {
  private static final int TARGET = 10;

  @TempDir private Path directory;

  @Test
  void clientsReadAndWaitOnEachNode() throws Exception {
    List<RaftClient> readers = new ArrayList<>();
    try (Cluster cluster = TestClusters.start(directory)) {
      List<String> addresses =
          new ArrayList<>(cluster.nodes().stream().map(n -> n.config().raftAddress()).toList());
      for (int i = 0; i < addresses.size(); i++) {
        readers.add(client(addresses).readFromFollowers().open());
        Collections.rotate(addresses, 1);
      }
      try (RaftClient writer = client(addresses).open()) {
        writer.propose(PublishedCounter.bytes(1)).join();
        List<CompletableFuture<byte[]>> waiting = new ArrayList<>();
        for (RaftClient reader : readers) {
          assertValue(reader.readAfter(writer.token(), PublishedCounter.QUERY), 1);
          assertValue(reader.read(PublishedCounter.QUERY), 1);
          assertValue(reader.leaseRead(PublishedCounter.QUERY), 1);
          assertThat(
                  reader
                      .staleRead(Staleness.ofAge(Await.LIMIT), PublishedCounter.QUERY)
                      .join()
                      .value())
              .isEqualTo(PublishedCounter.bytes(1));
          waiting.add(reader.readWhen(PublishedCounter.TOPIC, PublishedCounter.bytes(TARGET)));
        }
        cluster.node(cluster.awaitLeader().id()).kill();
        for (int i = 1; i < TARGET; i++) {
          assertThat(waiting).noneMatch(CompletableFuture::isDone);
          writer.propose(PublishedCounter.bytes(1)).join();
        }
        waiting.forEach(read -> assertValue(read, TARGET));
      }
    } finally {
      readers.forEach(RaftClient::close);
    }
  }

  private static RaftClient.Builder client(List<String> addresses) {
    return RaftClient.builder(addresses.toArray(String[]::new))
        .requestTimeout(Await.LIMIT)
        .insecure();
  }

  private static void assertValue(CompletableFuture<byte[]> read, long expected) {
    assertThat(PublishedCounter.number(read.join())).isEqualTo(expected);
  }
}

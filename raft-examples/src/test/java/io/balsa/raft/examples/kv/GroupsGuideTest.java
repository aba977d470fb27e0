package io.balsa.raft.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code of docs/guides/multi-raft.md. */
class GroupsGuideTest {
  @TempDir Path directory;

  @Test
  void createsAGroupThatAClientReaches() throws IOException {
    NettyTransport transport = NettyTransport.insecure("127.0.0.1:0");
    List<String> members = List.of("h1=" + transport.address());
    LocalDate firstDay = LocalDate.MAX;
    // docs/guides/multi-raft.md begins
    RaftHost<KeyValueStore> host =
        RaftHost.builder("h1", name -> new KeyValueStore())
            .storage(FileHostStorage.open(directory))
            .transport(transport)
            .bootstrapUntil(firstDay) // from your configuration; for example tomorrow
            .start();

    // On one fixed member. The members are for example h1=h1:7001, h2=h2:7001 and h3=h3:7001:
    host.createGroup("orders-17", members);
    // docs/guides/multi-raft.md ends
    try (host;
        RaftClient client =
            RaftClient.builder(transport.address())
                .insecure()
                .requestTimeout(Duration.ofMinutes(2))
                .open()) {
      byte[] key = "key".getBytes(StandardCharsets.UTF_8);
      byte[] put = new KeyValueCommand.Put("key", key, KeyValueCommand.ANY).encode();
      client.group("orders-17").propose(put).join();

      assertThat(KeyValueStore.found(client.group("orders-17").read(key).join())).isPresent();
      assertThat(host.group("orders-17")).isNotNull();
    }
  }
}

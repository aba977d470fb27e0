package io.balsa.raft.examples.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.transport.netty.NetworkTransport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many groups share the gRPC network of their host. */
@Tag("slow")
class GrpcGroupsTest {
  private static final List<String> GROUPS =
      IntStream.range(0, 20).mapToObj(i -> "shard-" + i).toList();

  @TempDir Path directory;
  private final Map<String, String> addresses = new TreeMap<>();
  private final Map<String, RaftHost<ByteCounter>> hosts = new TreeMap<>();
  private final Map<String, CompletableFuture<RaftNode<ByteCounter>>> nodes =
      new ConcurrentHashMap<>();

  @Test
  void groupsSurviveTheRestartOfAHost() throws IOException {
    for (int port : FreePorts.find(3)) {
      addresses.put("h" + (addresses.size() + 1), "127.0.0.1:" + port);
    }
    for (String host : addresses.keySet()) {
      start(host);
    }
    List<String> members =
        addresses.keySet().stream().map(h -> h + "=" + addresses.get(h)).toList();
    for (String group : GROUPS) {
      hosts.get("h1").createGroup(group, members);
    }
    inEachGroup("h2", node -> node.propose(new byte[1]));
    inEachGroup("h3", node -> node.propose(new byte[1]));

    hosts.remove("h1").close();
    inEachGroup("h2", node -> node.propose(new byte[100_000]));
    start("h1");
    assertThat(inEachGroup("h1", node -> node.read(c -> c.bytes))).containsOnly(100_002L);

    // With its own fields, this command exceeds the default limit of gRPC for a message.
    RaftNode<ByteCounter> node = node("h1", "shard-0");
    node.propose(new byte[4 << 20]).join();
    assertThat(node("h3", "shard-0").read(c -> c.bytes).join()).isEqualTo(100_002L + (4 << 20));
  }

  @AfterEach
  void close() {
    hosts.values().forEach(RaftHost::close);
  }

  private void start(String host) throws IOException {
    nodes.keySet().removeIf(key -> key.startsWith(host));
    hosts.put(
        host,
        RaftHost.builder(host, group -> new ByteCounter())
            .storage(FileHostStorage.open(directory.resolve(host)))
            .transport(NetworkTransport.of(new GrpcNetwork(addresses.get(host))))
            .bootstrapUntil(LocalDate.MAX)
            .configure(group -> group.requestTimeout(Duration.ofMinutes(2)))
            .onOpen((group, node) -> opening(host, group).complete(node))
            .start());
  }

  private CompletableFuture<RaftNode<ByteCounter>> opening(String host, String group) {
    return nodes.computeIfAbsent(host + "/" + group, key -> new CompletableFuture<>());
  }

  private RaftNode<ByteCounter> node(String host, String group) {
    return opening(host, group).join();
  }

  private <T> List<T> inEachGroup(
      String host, Function<RaftNode<ByteCounter>, CompletableFuture<T>> request) {
    List<CompletableFuture<T>> results =
        GROUPS.stream().map(group -> request.apply(node(host, group))).toList();
    return results.stream().map(CompletableFuture::join).toList();
  }

  private static final class ByteCounter implements StateMachine {
    long bytes;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      bytes += command.length;
      return new byte[0];
    }

    @Override
    public SnapshotWriter snapshot() {
      byte[] image = ByteBuffer.allocate(Long.BYTES).putLong(bytes).array();
      return out -> out.write(image);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      bytes = ByteBuffer.wrap(snapshot.readAllBytes()).getLong();
    }
  }
}

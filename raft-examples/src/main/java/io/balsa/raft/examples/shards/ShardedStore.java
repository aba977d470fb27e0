package io.balsa.raft.examples.shards;

import io.balsa.raft.RaftHost;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.demo.ClusterDirectory;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.examples.kv.KeyValueCommand;
import io.balsa.raft.examples.kv.KeyValueStore;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.FileHostStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * A key-value store with 64 shards on three hosts. Each shard is a group with its own leader, so
 * all hosts share the work. To keep the demonstration short, the hosts run in this process.
 */
public final class ShardedStore implements AutoCloseable {
  private static final int SHARDS = 64;
  private static final int KEYS = 2_000;

  private final Path directory;
  private final Map<String, Integer> ports = new TreeMap<>();
  private final List<String> members = new ArrayList<>();
  private final Map<String, RaftHost<KeyValueStore>> hosts = new TreeMap<>();

  private ShardedStore(Path directory) throws IOException {
    this.directory = directory;
    List<Integer> free = FreePorts.find(3);
    for (int i = 0; i < free.size(); i++) {
      String id = "h" + (i + 1);
      ports.put(id, free.get(i));
      members.add(id + "=localhost:" + free.get(i));
    }
  }

  /** Returns the group that stores a key. */
  private static String shard(String key) {
    return "shard-" + Math.floorMod(key.hashCode(), SHARDS);
  }

  /** Starts a host. It opens its stored groups, and joins those whose leaders know it. */
  private void start(String id) throws IOException {
    hosts.put(
        id,
        RaftHost.builder(id, shard -> new KeyValueStore())
            .storage(FileHostStorage.open(directory.resolve(id)))
            .transport(NettyTransport.insecure("localhost:" + ports.get(id)))
            .start());
  }

  /** Runs once, not at each start. The hosts take turns, so that the leaders spread. */
  private void createShards() throws IOException {
    List<CompletableFuture<Void>> ready = new ArrayList<>();
    for (int shard = 0; shard < SHARDS; shard++) {
      RaftHost<KeyValueStore> creator = hosts.get("h" + (1 + shard % hosts.size()));
      ready.add(creator.createGroup("shard-" + shard, members).ready());
    }
    ready.forEach(CompletableFuture::join);
  }

  private String leaders() {
    List<String> leaders = new ArrayList<>();
    hosts.forEach((id, host) -> leaders.add(id + " leads " + leaders(host)));
    return String.join(", ", leaders);
  }

  private static long leaders(RaftHost<?> host) {
    return host.groups().values().stream()
        .filter(node -> node.status().role() == Role.LEADER)
        .count();
  }

  /** Sends a request for each key, and waits for all results. The client finds each leader. */
  private static <T> List<T> forEachKey(IntFunction<CompletableFuture<T>> request) {
    List<CompletableFuture<T>> results = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      results.add(request.apply(i));
    }
    return results.stream().map(CompletableFuture::join).toList();
  }

  private static void write(RaftClient client, String value) {
    long start = System.nanoTime();
    forEachKey(i -> {
      KeyValueCommand put = new KeyValueCommand.Put("key-" + i, bytes(value), KeyValueCommand.ANY);
      return client.group(shard("key-" + i)).propose(put.encode());
    });
    print(start, "stored %,d keys".formatted(KEYS));
  }

  private static void check(RaftClient client, String value) {
    long start = System.nanoTime();
    long found =
        forEachKey(i -> client.group(shard("key-" + i)).read(bytes("key-" + i))).stream()
            .filter(result -> KeyValueStore.found(result).filter(v -> has(v, value)).isPresent())
            .count();
    print(start, "read %,d keys; %,d have the latest value".formatted(KEYS, found));
  }

  private static boolean has(KeyValueStore.Versioned found, String value) {
    return new String(found.value(), StandardCharsets.UTF_8).equals(value);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void print(long start, String text) {
    System.out.printf("%s in %.1f s%n", text, (System.nanoTime() - start) / 1e9);
  }

  /**
   * Runs the demonstration.
   *
   * @param args {@code --stay} keeps the hosts running until Ctrl-C
   * @throws IOException if the disk or the network fails
   */
  public static void main(String[] args) throws IOException {
    // 192 nodes would hide the output of the demonstration.
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    Path directory = Files.createTempDirectory("balsa-shards-");
    try (ShardedStore store = new ShardedStore(directory)) {
      long start = System.nanoTime();
      for (String id : store.ports.keySet()) {
        store.start(id);
      }
      store.createShards();
      print(start, "created %d shards on 3 hosts (%s)".formatted(SHARDS, store.leaders()));
      String[] addresses =
          store.ports.values().stream().map(port -> "localhost:" + port).toArray(String[]::new);
      try (RaftClient client =
          RaftClient.builder(addresses).insecure().requestTimeout(Duration.ofMinutes(1)).open()) {
        write(client, "first");
        store.hosts.remove("h1").close();
        System.out.println("closed h1: " + store.leaders());
        write(client, "second");
        check(client, "second");
      }
      if (List.of(args).contains("--stay")) {
        store.start("h1");
        System.out.println(
            "started h1 again. Ctrl-C stops the hosts. After `mvn -q -DskipTests install`, try:");
        System.out.println(
            "java -jar raft-extensions/cli/target/balsa.jar status --nodes "
                + String.join(",", addresses));
        Runtime.getRuntime().addShutdownHook(new Thread(store::close, "close"));
        new CompletableFuture<Void>().join();
      }
    }
  }

  @Override
  public void close() {
    hosts.values().forEach(RaftHost::close);
    try {
      ClusterDirectory.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

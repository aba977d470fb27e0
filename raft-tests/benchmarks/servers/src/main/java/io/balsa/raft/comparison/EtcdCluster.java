package io.balsa.raft.comparison;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.support.Observers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** etcd 3.5 or later from the PATH, with jetcd. It fsyncs its log, as by default. */
final class EtcdCluster extends ServerCluster {
  EtcdCluster(Path directory) {
    super(directory);
  }

  private static String url(int member, int number) {
    return "http://127.0.0.1:" + port(member, number);
  }

  @Override
  List<String> command(int member) {
    String peers = MEMBERS.stream().map(m -> "n" + m + "=" + url(m, 1)).collect(joining(","));
    return List.of(
        "etcd",
        "--name=n" + member,
        "--data-dir=" + directory.resolve("n" + member),
        "--listen-client-urls=" + url(member, 0),
        "--advertise-client-urls=" + url(member, 0),
        "--listen-client-http-urls=" + url(member, 2), // leaves the first port to gRPC alone
        "--listen-peer-urls=" + url(member, 1),
        "--initial-advertise-peer-urls=" + url(member, 1),
        "--initial-cluster=" + peers,
        "--auto-compaction-retention=1h", // as in its guide to maintenance
        "--log-level=error");
  }

  @Override
  boolean leads(int member) throws IOException {
    fetch(member, "/health");
    return fetch(member, "/metrics").contains("\netcd_server_is_leader 1");
  }

  private static String fetch(int member, String path) throws IOException {
    try (InputStream in = URI.create(url(member, 2) + path).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Override
  Client connect(List<Integer> members) throws Exception {
    String[] urls = members.stream().map(m -> url(m, 0)).toArray(String[]::new);
    var etcd = io.etcd.jetcd.Client.builder().endpoints(urls).build();
    long lease = etcd.getLeaseClient().grant(10).get().getID();
    etcd.getLeaseClient().keepAlive(lease, Observers.observer(response -> {}));
    return new Session(etcd.getKVClient(), etcd.getLockClient(), etcd.getWatchClient(), lease);
  }

  private record Session(KV values, Lock locks, Watch watches, long lease) implements Client {
    @Override
    public CompletableFuture<?> put(String key, String value) {
      return values.put(bytes(key), bytes(value));
    }

    @Override
    public CompletableFuture<String> get(String key) {
      return values.get(bytes(key)).thenApply(r -> r.getKvs().get(0).getValue().toString(UTF_8));
    }

    @Override
    public AutoCloseable lock(String name) throws Exception {
      ByteSequence key = locks.lock(bytes(name), lease).get().getKey();
      return () -> locks.unlock(key).get();
    }

    @Override
    public AutoCloseable watch(String key, Consumer<String> listener) {
      return watches.watch(
          bytes(key),
          response ->
              response.getEvents().stream()
                  .map(event -> event.getKeyValue().getValue().toString(UTF_8))
                  .forEach(listener));
    }

    private static ByteSequence bytes(String text) {
      return ByteSequence.from(text, UTF_8);
    }
  }
}

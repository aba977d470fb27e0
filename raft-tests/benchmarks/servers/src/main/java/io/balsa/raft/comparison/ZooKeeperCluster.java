package io.balsa.raft.comparison;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.BackgroundCallback;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** ZooKeeper with Curator. The log is forced to disk, as by default. */
final class ZooKeeperCluster extends ServerCluster {
  ZooKeeperCluster(Path directory) {
    super(directory);
    System.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
  }

  @Override
  List<String> command(int member) throws IOException {
    Path data = Files.createDirectories(directory.resolve("n" + member));
    Files.writeString(data.resolve("myid"), "" + member);
    List<String> lines = new ArrayList<>(List.of("tickTime=2000", "initLimit=10", "syncLimit=5"));
    lines.add("dataDir=" + data);
    lines.add("clientPortAddress=127.0.0.1");
    lines.add("clientPort=" + port(member, 0));
    lines.add("autopurge.purgeInterval=1"); // as in its guide for administrators
    lines.add("admin.enableServer=false");
    lines.add("serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory");
    lines.add("commitProcessor.numWorkerThreads=0"); // both save thread switches on few cores
    lines.add("globalOutstandingLimit=10000"); // the default would throttle 512 gets
    for (int m : MEMBERS) {
      lines.add("server.%d=127.0.0.1:%d:%d".formatted(m, port(m, 1), port(m, 2)));
    }
    return java(QuorumPeerMain.class, Files.write(data.resolve("zoo.cfg"), lines).toString());
  }

  @Override
  boolean leads(int member) throws Exception {
    String status = FourLetterWordMain.send4LetterWord("127.0.0.1", port(member, 0), "srvr");
    if (!status.contains("Mode: ")) {
      throw new IOException(status);
    }
    return status.contains("Mode: leader");
  }

  @Override
  Client connect(List<Integer> members) throws InterruptedException {
    CuratorFramework curator =
        CuratorFrameworkFactory.builder()
            .connectString(members.stream().map(ServerCluster::address).collect(joining(",")))
            .ensembleTracker(false)
            .sessionTimeoutMs(10_000)
            .connectionTimeoutMs(10_000)
            .retryPolicy(new RetryNTimes(100, 50))
            .build();
    curator.start();
    curator.blockUntilConnected();
    return new Session(curator);
  }

  private record Session(CuratorFramework curator) implements Client {
    @Override
    public void create(String key, String value) throws Exception {
      curator.create().forPath("/" + key, value.getBytes(UTF_8));
    }

    @Override
    public CompletableFuture<?> put(String key, String value) throws Exception {
      CompletableFuture<byte[]> result = new CompletableFuture<>();
      curator.setData().inBackground(complete(result)).forPath("/" + key, value.getBytes(UTF_8));
      return result;
    }

    /** A sync asks no majority, so this read promises less than those of the other systems. */
    @Override
    public CompletableFuture<String> get(String key) throws Exception {
      CompletableFuture<byte[]> result = new CompletableFuture<>();
      curator.sync().forPath("/" + key); // does not wait: the session keeps the order
      curator.getData().inBackground(complete(result)).forPath("/" + key);
      return result.thenApply(bytes -> new String(bytes, UTF_8));
    }

    private static BackgroundCallback complete(CompletableFuture<byte[]> result) {
      return (curator, event) -> {
        KeeperException.Code code = KeeperException.Code.get(event.getResultCode());
        if (code == KeeperException.Code.OK) {
          result.complete(event.getData());
        } else {
          result.completeExceptionally(KeeperException.create(code));
        }
      };
    }

    @Override
    public AutoCloseable lock(String name) throws Exception {
      InterProcessMutex mutex = new InterProcessMutex(curator, "/" + name);
      mutex.acquire();
      return mutex::release;
    }

    @Override
    public AutoCloseable watch(String key, Consumer<String> listener) {
      var cache = CuratorCache.build(curator, "/" + key, CuratorCache.Options.SINGLE_NODE_CACHE);
      cache
          .listenable()
          .addListener((type, old, now) -> listener.accept(new String(now.getData(), UTF_8)));
      cache.start();
      return cache;
    }
  }
}

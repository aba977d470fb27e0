package io.balsa.raft.comparison;

import io.balsa.raft.RaftNode;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.CoordinationState;
import io.balsa.raft.coordination.MapEntry;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Balsa's coordination module with its defaults, and remote clients. */
class BalsaCluster extends ServerCluster {
  BalsaCluster(Path directory) {
    super(directory);
  }

  /** Runs a member. */
  public static void main(String[] args) throws IOException {
    RaftNode<?> node = startNode(Path.of(args[0]), Integer.parseInt(args[1]));
    System.in.read(); // until the parent process ends
    node.close();
  }

  private static RaftNode<CoordinationState> startNode(Path directory, int member)
      throws IOException {
    return RaftNode.builder("n" + member, new CoordinationState())
        .members(MEMBERS.stream().map(m -> "n" + m + "=" + address(m)).toList())
        .storage(FileStorage.open(directory.resolve("n" + member)))
        .transport(NettyTransport.insecure(address(member)))
        .start();
  }

  @Override
  List<String> command(int member) {
    return java(BalsaCluster.class, directory.toString(), "" + member);
  }

  @Override
  boolean leads(int member) throws Exception {
    try (var client = RaftClient.builder(address(member)).readFromFollowers().insecure().open();
        var coordination = Coordination.connect(client)) {
      coordination.map("map").get("any").get();
      return client.clusterStatus().get().leader().id().value().equals("n" + member);
    }
  }

  @Override
  Client connect(List<Integer> members) throws IOException {
    String[] addresses = members.stream().map(ServerCluster::address).toArray(String[]::new);
    return new Session(Coordination.connect(RaftClient.builder(addresses).insecure().open()));
  }

  /** The callers run inside member 1. It is a follower, like two of three replicas of a service. */
  static final class Embedded extends BalsaCluster {
    private RaftNode<CoordinationState> node;

    Embedded(Path directory) {
      super(directory);
    }

    @Override
    void start(int member) throws IOException {
      if (member == 1) {
        node = startNode(directory, member);
      } else {
        super.start(member);
      }
    }

    @Override
    boolean leads(int member) throws Exception {
      boolean leads = super.leads(member);
      if (leads && member == 1) {
        node.transferLeadership().get();
        return false;
      }
      return leads;
    }

    @Override
    Client connect(List<Integer> members) {
      return new Session(Coordination.of(node));
    }
  }

  private record Session(Coordination coordination) implements Client {
    @Override
    public CompletableFuture<?> put(String key, String value) {
      return coordination.map("map").put(key, value);
    }

    @Override
    public CompletableFuture<String> get(String key) {
      return coordination.map("map").get(key).thenApply(MapEntry::value);
    }

    @Override
    public AutoCloseable lock(String name) throws InterruptedException {
      return coordination.lock(name).acquire();
    }

    @Override
    public AutoCloseable watch(String key, Consumer<String> listener) {
      return coordination
          .map("map")
          .watch(changes -> {
            if (changes.get(key) != null) {
              listener.accept(changes.get(key).value());
            }
          });
    }
  }
}

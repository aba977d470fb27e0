package io.balsa.raft.benchmarks;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Session;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.StateMachine;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Three nodes in this process, with a state machine that counts the bytes of all commands. */
final class BenchmarkCluster implements AutoCloseable {
  static final List<String> IDS = List.of("n1", "n2", "n3");

  private static final int SIZE = 3;

  /** Several sessions, because each limits the number of commands in flight. */
  private static final int SESSIONS = 4;

  private static final class ByteCounter implements StateMachine {
    private long value;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      value += command.length;
      return bytes();
    }

    @Override
    public byte[] query(byte[] query) {
      return bytes();
    }

    @Override
    public SnapshotWriter snapshot() {
      byte[] image = bytes();
      return out -> out.write(image);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      value = ByteBuffer.wrap(snapshot.readAllBytes()).getLong();
    }

    private byte[] bytes() {
      return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
  }

  private final List<RaftNode<ByteCounter>> nodes = new ArrayList<>();
  private RaftNode<ByteCounter> leader;
  private final List<Session> sessions = new ArrayList<>();
  private RaftClient client;
  private int turn;

  /**
   * Starts the cluster, and waits for a leader.
   *
   * @param keys the TLS keys of the nodes, or null for plaintext
   */
  static BenchmarkCluster start(Path dir, Keys keys) throws Exception {
    BenchmarkCluster cluster = new BenchmarkCluster();
    List<String> members = new ArrayList<>();
    for (String id : IDS) {
      members.add(id + "=127.0.0.1:" + freePort());
    }
    for (int i = 0; i < SIZE; i++) {
      cluster.startNode(members, i, dir, keys);
    }
    cluster.nodes.get(0).proposeAtMostOnce(new byte[1]).get(30, TimeUnit.SECONDS);
    cluster.findLeader();
    cluster.openSessions();
    RaftClient.Builder client =
        RaftClient.builder(members.stream().map(m -> m.split("=")[1]).toArray(String[]::new));
    cluster.client = (keys == null ? client.insecure() : client.tls(keys.of("load"))).open();
    return cluster;
  }

  private void openSessions() throws Exception {
    for (int i = 0; i < SESSIONS; i++) {
      sessions.add(leader.openSession(Duration.ofHours(1)).get(30, TimeUnit.SECONDS));
    }
  }

  private void startNode(List<String> members, int i, Path dir, Keys keys) throws IOException {
    String[] idAndAddress = members.get(i).split("=");
    nodes.add(
        RaftNode.builder(idAndAddress[0], new ByteCounter())
            .members(members)
            .storage(FileStorage.open(dir.resolve(idAndAddress[0])))
            .transport(
                keys == null
                    ? NettyTransport.insecure(idAndAddress[1])
                    : NettyTransport.bind(idAndAddress[1], keys.of(idAndAddress[0])))
            .start());
  }

  static int freePort() throws IOException {
    return FreePorts.find(1).get(0);
  }

  private void findLeader() {
    for (int i = 0; i < SIZE; i++) {
      if (nodes.get(i).status().role() == Role.LEADER) {
        leader = nodes.get(i);
      }
    }
  }

  CompletableFuture<byte[]> propose(byte[] command) {
    return leader.propose(command);
  }

  CompletableFuture<byte[]> proposeAtMostOnce(byte[] command) {
    return leader.proposeAtMostOnce(command);
  }

  CompletableFuture<byte[]> proposeInSession(byte[] command) {
    return sessions.get(turn++ % SESSIONS).propose(command);
  }

  CompletableFuture<byte[]> proposeWithClient(byte[] command) {
    return client.propose(command);
  }

  CompletableFuture<byte[]> readWithClient() {
    return client.read(new byte[1]);
  }

  CompletableFuture<byte[]> read() {
    return leader.read(ByteCounter::bytes);
  }

  CompletableFuture<byte[]> leaseRead() {
    return leader.leaseRead(ByteCounter::bytes);
  }

  CompletableFuture<byte[]> staleRead() {
    return leader.staleRead(Staleness.any(), ByteCounter::bytes).thenApply(StaleRead::value);
  }

  CompletableFuture<byte[]> readAfter() {
    return leader.readAfter(leader.token(), ByteCounter::bytes);
  }

  /** Returns the number of log syncs on all nodes. */
  long syncs() {
    return nodes.stream().mapToLong(node -> node.metrics().fsync().count()).sum();
  }

  @Override
  public void close() {
    client.close();
    nodes.forEach(RaftNode::close);
  }
}

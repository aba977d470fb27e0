package io.balsa.raft.testkit;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.FreePorts;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.transport.netty.NettyTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;

/** Nodes on the loopback interface, for clients outside the cluster. */
final class ServedCluster implements AutoCloseable {

  /** Counts the proposals of each number. */
  static final class Tally implements StateMachine {
    static final String TOPIC = "numbers";

    /** A query for this number returns when the test ends. */
    static final long NEVER = -1;

    private final CountDownLatch end;
    private final Map<Long, Long> counts = new TreeMap<>();

    private Tally(CountDownLatch end) {
      this.end = end;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      context.changed(TOPIC);
      return bytes(counts.merge(ByteBuffer.wrap(command).getLong(), 1L, Long::sum));
    }

    /**
     * Returns the number of different proposals, and the highest count. A query may contain the
     * lowest number of proposals for which it has a result.
     */
    @Override
    public byte[] query(byte[] query) {
      if (Arrays.equals(query, bytes(NEVER))) {
        awaitEnd();
      }
      if (query.length > 0 && counts.size() < ByteBuffer.wrap(query).getLong()) {
        return null;
      }
      long most = counts.values().stream().mapToLong(n -> n).max().orElse(0);
      return ByteBuffer.allocate(16).putLong(counts.size()).putLong(most).array();
    }

    private void awaitEnd() {
      try {
        end.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public SnapshotWriter snapshot() {
      Map<Long, Long> copy = new TreeMap<>(counts);
      return out -> {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream data = new DataOutputStream(bytes);
        for (Map.Entry<Long, Long> entry : copy.entrySet()) {
          data.writeLong(entry.getKey());
          data.writeLong(entry.getValue());
        }
        out.write(bytes.toByteArray());
      };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      byte[] bytes = snapshot.readAllBytes();
      DataInputStream data = new DataInputStream(new ByteArrayInputStream(bytes));
      counts.clear();
      for (int i = 0; i < bytes.length; i += 16) {
        counts.put(data.readLong(), data.readLong());
      }
    }
  }

  private final CountDownLatch end = new CountDownLatch(1);
  private Path dir;
  private final List<String> addresses = new ArrayList<>();
  private final Map<Integer, RaftNode<?>> nodes = new TreeMap<>();

  ServedCluster(Path dir, int size) throws IOException {
    this.dir = dir;
    FreePorts.find(size).forEach(port -> addresses.add("127.0.0.1:" + port));
  }

  static byte[] bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  void startAll() throws IOException {
    for (int i = 0; i < addresses.size(); i++) {
      start(i);
    }
  }

  void start(int i) throws IOException {
    List<String> members = new ArrayList<>();
    for (int m = 0; m < addresses.size(); m++) {
      members.add("n" + m + "=" + addresses.get(m));
    }
    nodes.put(
        i,
        RaftNode.builder("n" + i, new Tally(end))
            .members(members)
            .storage(FileStorage.open(dir.resolve("n" + i)))
            .transport(NettyTransport.insecure(addresses.get(i)))
            .electionTimeout(Duration.ofMillis(500))
            .start());
  }

  void stop(int i) {
    nodes.remove(i).close();
  }

  void stopAll() {
    List.copyOf(nodes.keySet()).forEach(this::stop);
  }

  /** Nodes started from now on have empty directories and bootstrap another cluster. */
  void loseDirectories() {
    dir = dir.resolve("next");
  }

  /** Returns the index of the leader, or -1. */
  int leader() {
    for (Map.Entry<Integer, RaftNode<?>> entry : nodes.entrySet()) {
      if (entry.getValue().status().role() == Role.LEADER) {
        return entry.getKey();
      }
    }
    return -1;
  }

  RaftClient.Builder client() {
    return RaftClient.builder(addresses.toArray(String[]::new)).insecure();
  }

  /** Returns a client that reads on a node. */
  RaftClient.Builder reader(int node) {
    return RaftClient.builder(addresses.get(node)).insecure().readFromFollowers();
  }

  RaftNode<?> node(int i) {
    return nodes.get(i);
  }

  RaftAdmin admin() throws IOException {
    return RaftAdmin.connectInsecure(addresses.get(0), "default");
  }

  @Override
  public void close() {
    end.countDown();
    stopAll();
  }
}

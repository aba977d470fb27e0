package io.balsa.raft.tests.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cli.Balsa;
import io.balsa.raft.client.RaftAdmin;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.examples.demo.FreePorts;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.Role;
import io.balsa.raft.storage.Backup;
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
public final class ServedCluster implements AutoCloseable {

  /** Counts the proposals of each number. */
  public static final class Tally implements StateMachine {
    public static final String TOPIC = "numbers";

    /** A query for this number returns when the test ends. */
    public static final long NEVER = -1;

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

  public ServedCluster(Path dir, int size) throws IOException {
    this.dir = dir;
    FreePorts.find(size).forEach(port -> addresses.add("127.0.0.1:" + port));
  }

  public static byte[] bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  public void startAll() throws IOException {
    for (int i = 0; i < addresses.size(); i++) {
      start(i);
    }
  }

  public void start(int i) throws IOException {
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

  public void stop(int i) {
    nodes.remove(i).close();
  }

  public void stopAll() {
    List.copyOf(nodes.keySet()).forEach(this::stop);
  }

  /** Takes a backup of the first node. */
  public Backup backUp() throws IOException {
    Path file = dir.resolve("backup");
    node(0).ready().join();
    assertThat(Balsa.run(System.out, System.err, "backup", "" + file, "--nodes", addresses.get(0)))
        .isZero();
    return Backup.read(file);
  }

  /** Nodes started from now on have new directories, and the first one has the backup. */
  public void restore(Backup backup) throws IOException {
    dir = dir.resolve("next");
    backup.restore(dir.resolve("n0"), Member.parse("n0=" + addresses.get(0)));
  }

  /** Returns the index of the leader, or -1. */
  public int leader() {
    for (Map.Entry<Integer, RaftNode<?>> entry : nodes.entrySet()) {
      if (entry.getValue().status().role() == Role.LEADER) {
        return entry.getKey();
      }
    }
    return -1;
  }

  public RaftClient.Builder client() {
    return RaftClient.builder(addresses.toArray(String[]::new)).insecure();
  }

  /** Returns a client that reads on a node. */
  public RaftClient.Builder reader(int node) {
    return RaftClient.builder(addresses.get(node)).insecure().readFromFollowers();
  }

  public RaftNode<?> node(int i) {
    return nodes.get(i);
  }

  public RaftAdmin admin() {
    return RaftAdmin.connectInsecure(addresses.get(0), "default");
  }

  @Override
  public void close() {
    end.countDown();
    stopAll();
  }
}

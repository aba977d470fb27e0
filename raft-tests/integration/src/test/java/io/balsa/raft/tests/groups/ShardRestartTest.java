package io.balsa.raft.tests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandContext;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.storage.TestStorage;
import io.balsa.raft.testkit.MemoryNetwork;
import io.balsa.raft.tests.support.ForwardingEnvironment;
import io.balsa.raft.tests.support.SingleThreadEnvironment;
import io.balsa.raft.tests.support.WithLimits;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A host misses many snapshots of a group whose state is on disk. */
class ShardRestartTest {
  private static final int RETAINED_BY_HOST = 1 << 20;
  private static final int COMMAND_BYTES = 4 << 10;

  /** The same object serves after a restart. */
  private static final class Database implements StateMachine {
    long index;
    int restores;

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      index = context.index();
      return null;
    }

    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    public SnapshotWriter snapshot() {
      long captured = index;
      return out -> new DataOutputStream(out).writeLong(captured);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      index = new DataInputStream(snapshot).readLong();
      restores++;
    }
  }

  private final SingleThreadEnvironment scheduler = new SingleThreadEnvironment();
  private final Environment environment =
      new ForwardingEnvironment(scheduler) {
        @Override
        public Limits limits() {
          return WithLimits.snapshotThresholdBytes(RETAINED_BY_HOST / 4).limits();
        }
      };
  private final MemoryNetwork network = new MemoryNetwork();
  private final Path disk = TestStorage.newDisk();
  private final Map<String, Database> databases = new HashMap<>();
  private final Map<String, RaftHost<Database>> hosts = new HashMap<>();

  @AfterEach
  void close() {
    hosts.values().forEach(RaftHost::close);
  }

  private RaftHost<Database> start(String id) throws IOException {
    RaftHost<Database> host =
        RaftHost.builder(
                id, group -> databases.computeIfAbsent(id + "/" + group, none -> new Database()))
            .configure(group -> group.snapshotThreshold(4 * COMMAND_BYTES))
            .storage(TestStorage.openHost(disk.resolve(id), 1 << 18))
            .transport(network.transport())
            .environment(environment)
            .start();
    hosts.put(id, host);
    return host;
  }

  private void await(CompletableFuture<?> request) {
    scheduler.runUntil(request::isDone);
    request.join();
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "4, 1"})
  void downloadsTheStateOnlyIfItMissedMoreThanTheShareOfTheGroup(int groups, int downloads)
      throws IOException {
    RaftHost<Database> first = start("h1");
    start("h2");
    RaftHost<Database> third = start("h3");
    for (int i = 0; i < groups; i++) {
      RaftNode<Database> node = first.createGroup("g" + i, "h1=h1:1", "h2=h2:1", "h3=h3:1");
      scheduler.runUntil(() -> node.status().configuration().voters().size() == 3);
      await(node.propose(new byte[1]));
    }
    await(third.group("g0").readBarrier());
    third.close();
    databases.get("h3/g0").restores = 0;

    for (int missed = 0; missed < RETAINED_BY_HOST / 2; missed += COMMAND_BYTES) {
      await(first.group("g0").propose(new byte[COMMAND_BYTES]));
      long next = scheduler.nanoTime() + 100_000_000; // a host takes snapshots at its ticks
      scheduler.runUntil(() -> scheduler.nanoTime() >= next);
    }

    await(start("h3").group("g0").readBarrier());
    assertThat(databases.get("h3/g0").restores).isEqualTo(downloads);
  }
}

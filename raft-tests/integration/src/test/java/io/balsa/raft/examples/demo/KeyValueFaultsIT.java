package io.balsa.raft.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kv.KeyValueModel;
import io.balsa.raft.examples.kv.KeyValueNode;
import io.balsa.raft.testkit.history.Linearizability;
import io.balsa.raft.testkit.history.Verdict;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects faults into three processes with a key-value store. Clients use it over HTTP and in
 * sessions, with every kind of read. Their history must be linearizable, and stale reads must keep
 * their bound. The first faults occur once; {@code balsa.kv.cycles} adds random ones.
 */
@DisabledOnOs(OS.WINDOWS)
class KeyValueFaultsIT {
  private static final int SOME = 100;

  /** The faults that {@code CounterClusterIT} does not have are the first ones. */
  private static final int CYCLES = Integer.getInteger("balsa.kv.cycles", 6);

  private final long seed = Long.getLong("balsa.kv.seed", System.nanoTime());
  private final SplittableRandom random = new SplittableRandom(seed);

  private final List<ClusterFault> faults = ClusterFault.all();

  @TempDir private Path directory;
  private RelayedCluster relayed;

  @BeforeEach
  void start() throws Exception {
    relayed = RelayedCluster.start(KeyValueNode.class, directory, "--election-timeout", "500");
  }

  @AfterEach
  void end() {
    if (relayed != null) {
      relayed.close();
    }
  }

  @Test
  void historyIsLinearizableUnderFaults() throws Exception {
    for (int round = 0; round < CYCLES; round++) {
      boolean first = round < faults.size();
      play(round, faults.get(first ? round : random.nextInt(faults.size())));
    }
  }

  private void play(int round, ClusterFault fault) throws Exception {
    KeyValueClients clients =
        KeyValueClients.start(
            relayed.cluster(), relayed.addresses(), "round" + round + "/", random.nextLong());
    try (clients) {
      clients.awaitMore(SOME);
      fault.strike(relayed, random);
      clients.awaitMore(SOME);
    }
    Verdict<KeyValueModel.Request, String> verdict =
        Linearizability.check(new KeyValueModel(), clients.history());
    assertThat(verdict.isLinearizable())
        .as("round %d, seed %d, %s: %s", round, seed, fault.name(), verdict)
        .isTrue();
    assertThat(clients.problems()).as("round %d, seed %d, %s", round, seed, fault.name()).isEmpty();
  }
}

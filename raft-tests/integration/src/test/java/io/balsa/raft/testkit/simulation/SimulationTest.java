package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.storage.internal.SharedDirectoryStorage;
import io.balsa.raft.transport.netty.codec.CodecRoundTrip;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulationTest {
  private static final int FIRST_SEEDS = 3;

  private final Simulation simulation =
      Simulation.of(new Registers(), FileStorage::open, CodecRoundTrip::of)
          .withHosts(SharedDirectoryStorage::open);

  @Test
  void clustersRecoverFromAllFaults() throws InterruptedException {
    assertSeedsPass(1, FIRST_SEEDS);
  }

  @Tag("slow")
  @Test
  void clustersRecoverWithFurtherSeeds() throws InterruptedException {
    assertSeedsPass(FIRST_SEEDS + 1, Integer.getInteger("balsa.seeds", 20) - FIRST_SEEDS);
  }

  private static void assertSeedsPass(int first, int seeds) throws InterruptedException {
    assertThat(Campaign.passes("--first", "" + first, "--seeds", "" + seeds))
        .as(
            "all seeds pass; the reports are in target/surefire-reports/*.SimulationTest-output.txt")
        .isTrue();
  }

  @Test
  void campaignFailsIfASeedHasNoResult() {
    assertThatThrownBy(() -> Campaign.passes("--workload", "none"))
        .hasRootCauseInstanceOf(IllegalArgumentException.class);
  }

  @Tag("slow")
  @Test
  void repeatsARunFromItsSeed() {
    assertThat(LongStream.of(1, 22, 333).mapToObj(this::playTwice).map(SeedResult::traceHash))
        .doesNotHaveDuplicates();
  }

  private SeedResult playTwice(long seed) {
    SeedResult first = simulation.play(seed, null);
    SeedResult again = simulation.play(seed, null);
    assertThat(again.traceHash()).as("seed %d", seed).isEqualTo(first.traceHash());
    assertThat(again.events()).isEqualTo(first.events());
    assertThat(again.counts().faults()).isEqualTo(first.counts().faults());
    return first;
  }
}

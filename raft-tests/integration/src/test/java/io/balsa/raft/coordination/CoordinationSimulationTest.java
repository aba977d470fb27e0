package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.testkit.simulation.Campaign;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes use locks and a map, while nodes, disks and the network fail. */
@Tag("slow")
class CoordinationSimulationTest {
  @Test
  void validGrantsExcludeEachOtherUnderFaults() throws InterruptedException {
    simulate("locks");
  }

  @Test
  void mapIsLinearizableUnderFaults() throws InterruptedException {
    simulate("map");
  }

  private static void simulate(String workload) throws InterruptedException {
    assertThat(
            Campaign.passes(
                "--workload", workload, "--seeds", System.getProperty("balsa.seeds", "3")))
        .as("all seeds pass; the reports are in target/surefire-reports")
        .isTrue();
  }
}

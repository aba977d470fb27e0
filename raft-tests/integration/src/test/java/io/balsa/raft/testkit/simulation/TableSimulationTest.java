package io.balsa.raft.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TableSimulationTest {
  @Test
  void tablesAreLinearizableAndAtomicUnderFaults() throws InterruptedException {
    assertThat(
            Campaign.passes(
                "--workload", "tables", "--seeds", System.getProperty("balsa.seeds", "5")))
        .as("all seeds pass; the reports are in target/surefire-reports")
        .isTrue();
  }
}

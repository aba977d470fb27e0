package io.balsa.raft.coordination;

import io.balsa.raft.storage.FileStorage;
import io.balsa.raft.testkit.simulation.Simulation;
import org.junit.jupiter.api.Test;

/** Processes use locks and a map, while nodes, disks and the network fail. */
class CoordinationSimulationTest {
  @Test
  void validGrantsExcludeEachOtherUnderFaults() {
    Simulation.of(new LockWorkload(), FileStorage::open).run(Integer.getInteger("balsa.seeds", 3));
  }

  @Test
  void mapIsLinearizableUnderFaults() {
    Simulation.of(new MapWorkload(), FileStorage::open).run(Integer.getInteger("balsa.seeds", 3));
  }
}

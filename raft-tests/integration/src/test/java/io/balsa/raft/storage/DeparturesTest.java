package io.balsa.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.CorruptDataException;
import io.balsa.raft.StorageException;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Departure;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.internal.store.SharedStorage;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.internal.Inspection;
import io.balsa.raft.testkit.disk.Operation;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A host claims its directory, and stores the traces of the groups that have left. */
class DeparturesTest {
  private static final String FILE = "/h1/departures";
  private static final List<Departure> TRACES =
      List.of(
          new Departure("orders", new UUID(1, 2), Departure.Kind.DELETED),
          new Departure("größe".repeat(51), new UUID(-3, 4), Departure.Kind.MOVED),
          new Departure("orders", new UUID(0, 0), Departure.Kind.DELETED));
  private static final Departure LATER =
      new Departure("later", new UUID(5, 6), Departure.Kind.ABANDONED);

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));

  private static Path directory(SimulatedDisk disk) {
    return disk.root().resolve("h1");
  }

  private static SharedStorage open(SimulatedDisk disk) throws IOException {
    return TestStorage.openHost(directory(disk), SimulatedLog.SEGMENT_BYTES);
  }

  private static SharedStorage claim(SimulatedDisk disk) throws IOException {
    SharedStorage host = open(disk);
    host.claim(SimulatedLog.NODE.nodeId());
    return host;
  }

  private static List<Departure> stored(SimulatedDisk disk) throws IOException {
    try (SharedStorage host = open(disk)) {
      host.claim(SimulatedLog.NODE.nodeId());
      return host.departures();
    }
  }

  private static List<Departure> afterPowerFailure(SimulatedDisk disk, int seed)
      throws IOException {
    SimulatedDisk crashed = disk.copy(new SplittableRandom(seed));
    crashed.cutPower();
    crashed.restorePower();
    return stored(crashed);
  }

  private void storeAll() throws IOException {
    try (SharedStorage host = claim(disk)) {
      for (Departure trace : TRACES) {
        host.addDeparture(trace);
      }
    }
  }

  @Test
  void anEmptyDirectoryBelongsToItsFirstHost() throws IOException {
    try (SharedStorage host = claim(disk);
        SharedStorage second = open(disk)) {
      assertThat(host.groups()).isEmpty();
      assertThat(host.departures()).isEmpty();
      assertThatThrownBy(() -> second.claim(SimulatedLog.NODE.nodeId()))
          .isInstanceOf(StorageException.class);
    }
    try (SharedStorage other = open(disk)) {
      assertThatThrownBy(() -> other.claim(new NodeId("n2"))).isInstanceOf(StorageException.class);
    }
  }

  @Test
  void aSingleNodeAndAnInspectionAcceptTheTraces() throws IOException {
    storeAll();
    try (NodeStorage node = NodeStorage.of(FileStorage.open(directory(disk)))) {
      SimulatedLog.open(node);
    }
    try (Inspection found = Inspection.open(directory(disk))) {
      assertThat(found.problem()).isNull();
    }
    assertThat(stored(disk)).isEqualTo(TRACES);
  }

  @Test
  void keepsAcknowledgedTracesAfterACrashAtAnyOperation() throws IOException {
    record Crash(SimulatedDisk disk, int acknowledged) {}
    List<Crash> crashes = new ArrayList<>();
    try (SharedStorage host = claim(disk)) {
      int[] acknowledged = {0};
      disk.intercept(operation -> crashes.add(new Crash(disk.copy(), acknowledged[0])));
      for (Departure trace : TRACES) {
        host.addDeparture(trace);
        crashes.add(new Crash(disk.copy(), ++acknowledged[0]));
      }
      disk.heal();
    }
    for (Crash crash : crashes) {
      for (int seed = 0; seed < 10; seed++) {
        List<Departure> found = afterPowerFailure(crash.disk, seed);
        assertThat(found.size()).isGreaterThanOrEqualTo(crash.acknowledged);
        assertThat(found).isEqualTo(TRACES.subList(0, found.size()));
      }
      // The host acts on the traces that it finds after the end of a process.
      crash.disk.killProcess();
      List<Departure> found = stored(crash.disk);
      for (int seed = 0; seed < 10; seed++) {
        assertThat(afterPowerFailure(crash.disk, seed)).isEqualTo(found);
      }
    }
  }

  @Test
  void st04_aFailedAppendSpoilsNoOtherTrace() throws IOException {
    List<Consumer<SimulatedDisk>> faults =
        List.of(
            faulty -> faulty.tearWrite(1, 30),
            faulty -> faulty.tearWrite(2, 21),
            faulty -> faulty.failForce(1),
            faulty -> faulty.failForce(2),
            faulty -> faulty.limitSpace(0));
    for (Consumer<SimulatedDisk> fault : faults) {
      SimulatedDisk faulty = disk.copy();
      try (SharedStorage host = claim(faulty)) {
        host.addDeparture(TRACES.get(0));
        fault.accept(faulty);
        assertThatIOException().isThrownBy(() -> host.addDeparture(TRACES.get(1)));
        faulty.heal();
        List<SimulatedDisk> crashes = new ArrayList<>();
        faulty.intercept(operation -> crashes.add(faulty.copy()));
        host.addDeparture(TRACES.get(2));
        faulty.heal();
        for (SimulatedDisk crash : crashes) {
          for (int seed = 0; seed < 10; seed++) {
            assertThat(afterPowerFailure(crash, seed)).startsWith(TRACES.get(0));
          }
        }
        host.addDeparture(LATER);
        for (int seed = 0; seed < 10; seed++) {
          assertThat(afterPowerFailure(faulty, seed))
              .containsExactly(TRACES.get(0), TRACES.get(2), LATER);
        }
      }
    }
  }

  @Test
  void st02_noCorruptOrMissingByteDropsATrace() throws IOException {
    storeAll();
    for (int offset = 0; offset < disk.content(FILE).length; offset++) {
      SimulatedDisk flipped = disk.copy();
      flipped.flipBit(FILE, 8L * offset + offset % 8);
      if (offset < 24) { // the header is written in place, so a crash can tear it
        assertThat(stored(flipped)).isEqualTo(TRACES);
      } else {
        assertThatThrownBy(() -> stored(flipped)).isInstanceOf(CorruptDataException.class);
      }
      SimulatedDisk truncated = disk.copy();
      truncated.truncate(FILE, offset);
      assertThatThrownBy(() -> stored(truncated)).isInstanceOf(CorruptDataException.class);
    }
  }

  @Test
  void st02_startsAfterTheCorruptFileIsRemoved() throws IOException {
    storeAll();
    disk.flipBit(FILE, 8 * 30);
    try (Inspection found = Inspection.open(directory(disk))) {
      assertThat(found.problem()).isInstanceOf(CorruptDataException.class);
    }
    Files.delete(directory(disk).resolve("departures"));
    assertThat(stored(disk)).isEmpty();
  }

  /** A host has no open group between two such steps. */
  @Test
  void createsAndDeletesGroupsWithoutReadingTheLog() throws IOException {
    List<Operation> operations = new ArrayList<>();
    try (SharedStorage host = claim(disk)) {
      host.addDeparture(LATER);
      disk.intercept(operations::add);
      for (String name : List.of("a", "b", "c")) {
        assertThat(host.groups()).isEmpty();
        try (NodeStorage group = host.group(name)) {
          group.open(name, SimulatedLog.NODE, Environment.system());
        }
        assertThat(host.groups()).containsExactly(name);
        host.addDeparture(LATER);
        host.delete(name);
      }
      disk.heal();
    }
    assertThat(operations)
        .extracting(Operation::kind)
        .doesNotContain(Operation.Kind.READ, Operation.Kind.CREATE);
  }
}

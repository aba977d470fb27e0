package io.balsa.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.internal.InspectedGroup;
import io.balsa.raft.storage.internal.Inspection;
import io.balsa.raft.testkit.disk.CrashStates;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Crashes at every point of a recovery from a lost majority. The recovery can be repeated. */
class RecoverCrashTest {
  private static final UUID OLD = new UUID(0, 1);
  private static final UUID NEW = new UUID(0, 2);
  private static final UUID AGAIN = new UUID(0, 3);
  private static final long LAST = 20;
  private static final Identity NODE = new Identity(OLD, new NodeId("n1"), new UUID(1, 1));

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));

  private enum Promise {
    OLD_OR_NEW,
    NEW
  }

  private static Path directory(SimulatedDisk disk) {
    return disk.root().resolve("data");
  }

  /** The last segment is too small for both entries, so a new one begins between them. */
  private static Environment environment() {
    return TestStorage.quiet(Environment.system(), 2_000);
  }

  private static LogStore open(NodeStorage storage) throws IOException {
    return storage.open("group", NODE, environment());
  }

  private static InspectedGroup inspect(SimulatedDisk disk) throws IOException {
    try (Inspection inspection = Inspection.open(directory(disk))) {
      InspectedGroup group = inspection.groups().get(0);
      assertThat(group.problem()).isNull();
      return group;
    }
  }

  private static void replaceMembers(SimulatedDisk disk, UUID cluster) throws IOException {
    String report = "recovered by an operator";
    inspect(disk).replaceMembers("host1:1", cluster, report, environment());
  }

  private void makeLog() throws IOException {
    List<Entry> entries = new ArrayList<>();
    Configuration members =
        Configurations.withClusterId(
            Configuration.of(
                List.of(
                    new Member(NODE.nodeId(), "host1:1", NODE.incarnation()),
                    Member.parse("n2=host2:2"),
                    Member.parse("n3=host3:3"))),
            OLD);
    entries.add(new Entry(1, 1, EntryType.CONFIGURATION, members.toBytes()));
    for (long index = 2; index <= LAST; index++) {
      entries.add(new Entry(1, index, EntryType.COMMAND, new byte[40]));
    }
    try (NodeStorage storage = NodeStorage.of(FileStorage.open(directory(disk)))) {
      LogStore log = open(storage);
      log.saveHardState(new HardState(3, new NodeId("n2")));
      log.append(entries, 12);
      log.sync();
    }
  }

  @Test
  void crashLeavesOldOrNewCluster() throws IOException {
    makeLog();
    CrashStates<Promise> states = CrashStates.of(disk, Promise.OLD_OR_NEW);
    replaceMembers(disk, NEW);
    states.expect(Promise.NEW);
    int count = states.forEach(state -> check(state.disk(), state.expected()));
    assertThat(count).isGreaterThan(20);
  }

  private static void check(SimulatedDisk left, Promise promise) throws IOException {
    InspectedGroup found = inspect(left);
    UUID cluster = found.configuration().clusterId();
    assertThat(cluster).isIn(promise == Promise.NEW ? List.of(NEW) : List.of(OLD, NEW));
    assertThat(found.log().last().index())
        .isIn(cluster.equals(OLD) ? List.of(LAST) : List.of(21L, 22L));
    if (cluster.equals(OLD)) {
      assertThat(found.log().hardState())
          .isIn(new HardState(3, new NodeId("n2")), new HardState(4, null));
    }
    replaceMembers(left, AGAIN);
    InspectedGroup again = inspect(left);
    assertThat(again.configuration().clusterId()).isEqualTo(AGAIN);
    assertThat(again.log().last().index()).isEqualTo(found.log().last().index() + 2);
    assertThat(again.log().last().term()).isGreaterThan(found.log().hardState().term());
    assertThat(again.log().hardState()).isEqualTo(new HardState(again.log().last().term(), null));
  }
}

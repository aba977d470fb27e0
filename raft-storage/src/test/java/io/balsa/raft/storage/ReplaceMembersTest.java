package io.balsa.raft.storage;

import static io.balsa.raft.storage.wal.StorageFixture.entries;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.StorageException;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.core.log.RecoveredLog;
import io.balsa.raft.internal.store.LogStore;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.internal.InspectedGroup;
import io.balsa.raft.storage.internal.Inspection;
import io.balsa.raft.storage.wal.StorageFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovery of a cluster from the log of one node. */
class ReplaceMembersTest {
  private static final Configuration OLD =
      Configurations.withClusterId(
          Configuration.of(List.of(Member.parse("n1=host1:1"), Member.parse("n2=host2:2"))),
          new UUID(3, 4));

  private static final Configuration NEW =
      Configurations.withClusterId(
          Configuration.of(
              List.of(
                  new Member(new NodeId("n1"), "host1:1", StorageFixture.IDENTITY.incarnation()))),
          new UUID(5, 6));

  @TempDir(factory = FastTempDir.class)
  Path directory;

  private StorageFixture fixture;

  /** Creates a log of 40 entries that ends in term 5, with a vote in term 7. */
  @BeforeEach
  void createLog() throws IOException {
    fixture = new StorageFixture(directory.resolve("n"), 1500);
    LogStore store = fixture.open();
    store.saveHardState(new HardState(7, new NodeId("n2")));
    store.append(List.of(new Entry(1, 1, EntryType.CONFIGURATION, OLD.toBytes())), 0);
    store.append(entries(2, 30, 1), 20);
    store.append(entries(31, 40, 5), 30);
    store.sync();
    fixture.close();
  }

  @AfterEach
  void close() throws IOException {
    fixture.close();
  }

  private InspectedGroup inspect() throws IOException {
    try (Inspection inspection = Inspection.open(fixture.directory)) {
      return inspection.groups().get(0);
    }
  }

  @Test
  void appendsTheConfigurationAndAReportInANewTerm() throws IOException {
    inspect().replaceMembers("host1:1", NEW.clusterId(), "because");
    RecoveredLog found = fixture.open().recovered();
    List<Entry> all = fixture.all();
    assertThat(all.subList(1, 30)).isEqualTo(entries(2, 30, 1));
    assertThat(all.subList(30, 40)).isEqualTo(entries(31, 40, 5));
    assertThat(all).hasSize(42);
    assertThat(found.hardState()).isEqualTo(new HardState(8, null));
    assertThat(found.commitIndex()).isEqualTo(30);
    assertThat(all.get(40).position()).isEqualTo(new LogPosition(8, 41));
    assertThat(Configuration.fromBytes(all.get(40).data())).isEqualTo(NEW);
    assertThat(found.configurations()).last().isEqualTo(all.get(40));
    assertThat(all.get(41).type()).isEqualTo(EntryType.NO_OP);
    assertThat(new String(all.get(41).data(), UTF_8)).isEqualTo("because");
  }

  @Test
  void canBeRepeated() throws IOException {
    inspect().replaceMembers("host1:1", NEW.clusterId(), "");
    inspect().replaceMembers("host1:1", NEW.clusterId(), "");
    assertThat(inspect().log().hardState()).isEqualTo(new HardState(9, null));
    assertThat(inspect().log().last()).isEqualTo(new LogPosition(9, 44));
  }

  @Test
  void refusesAnOpenDirectory() throws IOException {
    InspectedGroup group = inspect();
    fixture.open();
    assertThatThrownBy(() -> group.replaceMembers("host1:1", NEW.clusterId(), ""))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("open in this process");
    assertThat(fixture.all()).hasSize(40);
  }

  @Test
  void refusesADirectoryThatHasChangedMeanwhile() throws IOException {
    InspectedGroup group = inspect();
    LogStore store = fixture.open();
    store.append(entries(41, 41, 5), 30);
    store.sync();
    fixture.close();
    assertThatThrownBy(() -> group.replaceMembers("host1:1", NEW.clusterId(), ""))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("has changed since it was read");
    assertThat(inspect().log().last()).isEqualTo(new LogPosition(5, 41));
  }
}

package io.balsa.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.environment.Environment;
import io.balsa.raft.internal.store.Identity;
import io.balsa.raft.internal.store.NodeStorage;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.wal.WalFormat;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The path of the working directory is empty, and the path of a file in it has no parent. */
class WorkingDirectoryTest {
  private static final Identity NODE =
      new Identity(new UUID(0, 1), new NodeId("n1"), new UUID(1, 1));

  @Test
  void opensStorageInWorkingDirectory() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    Path here = disk.root().getFileSystem().getPath("");
    for (int i = 0; i < 2; i++) {
      try (NodeStorage storage = TestStorage.open(here, 2_000)) {
        storage.open("group", NODE, Environment.system());
      }
    }
    assertThat(disk.files()).contains("/wal/" + WalFormat.fileName(1));
  }
}

package io.balsa.raft.tests.recovery;

import io.balsa.raft.storage.internal.InspectedGroup;
import io.balsa.raft.storage.internal.Inspection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** Recovers the data directory of a stopped node, as {@code balsa recover} does. */
@NullMarked
final class StoppedDirectory {
  private StoppedDirectory() {}

  static InspectedGroup inspect(Path directory) throws IOException {
    try (Inspection inspection = Inspection.open(directory)) {
      return inspection.groups().get(0);
    }
  }

  static void recover(Path directory, String address, UUID cluster) throws IOException {
    inspect(directory).replaceMembers(address, cluster, "recovered from the loss");
  }

  /**
   * Leaves a cluster whose log still begins with that of the former cluster, as after a recovery
   * with an earlier release. The second configuration stands for a later membership change.
   */
  static void recoverAndKeepLog(Path directory, String address, UUID cluster) throws IOException {
    recover(directory, address, cluster);
    recover(directory, address, cluster);
  }
}

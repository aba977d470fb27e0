package io.balsa.raft.cli.offline;

import io.balsa.raft.StorageException;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.storage.internal.InspectedGroup;
import io.balsa.raft.storage.internal.Inspection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A stopped node whose cluster has lost its majority. Its log is valid and not empty. */
record Survivor(Path directory, InspectedGroup group) {
  /**
   * Reads a directory completely.
   *
   * @param name the name of the group; null if the directory has only one
   * @throws StorageException if the directory is open, corrupt, written by a newer version, or has
   *     no log of this group
   */
  static Survivor read(Path directory, String name) throws IOException {
    try (Inspection inspection = Inspection.open(directory)) {
      if (inspection.problem() != null) {
        throw inspection.problem();
      }
      List<InspectedGroup> found =
          inspection.groups().stream().filter(g -> name == null || g.name().equals(name)).toList();
      if (found.size() > 1) {
        throw new StorageException(
            "%s has several groups. Add --group with one of %s"
                .formatted(directory, found.stream().map(InspectedGroup::name).toList()));
      }
      if (found.size() == 1 && found.get(0).problem() != null) {
        throw found.get(0).problem();
      }
      if (found.isEmpty() || found.get(0).configuration() == null) {
        throw new StorageException(
            directory
                + " has an empty log, from which no cluster can be recovered. Use the directory of"
                + " another node");
      }
      if (found.get(0).divergence() != null) {
        throw new StorageException(
            ("the state in %s has diverged, so its snapshot may be wrong. Use another directory or a"
                    + " backup. If this is the last copy, delete %s and run the command again")
                .formatted(directory, found.get(0).divergence()));
      }
      return new Survivor(directory, found.get(0));
    }
  }

  NodeId node() {
    return group.node();
  }

  /** Returns the last position of the log in words. */
  String end() {
    return "index " + group.log().last().index() + " of term " + group.log().last().term();
  }

  /** Returns the address of the node in the configuration, null if it is not a member. */
  String address() {
    Member member = group.configuration().member(node());
    return member == null ? null : member.address();
  }

  boolean isMoreUpToDateThan(Survivor other) {
    return group.log().last().compareTo(other.group.log().last()) > 0;
  }

  /** Returns whether two logs can be compared. */
  boolean isOfSameClusterAs(Survivor other) {
    return group.name().equals(other.group.name()) && cluster().equals(other.cluster());
  }

  String cluster() {
    return String.valueOf(group.configuration().clusterId());
  }
}

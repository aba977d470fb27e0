package io.balsa.raft.cli.offline;

import io.balsa.raft.StorageException;
import io.balsa.raft.cli.output.FactPrinter;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.internal.apply.Skip;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import io.balsa.raft.storage.internal.InspectedGroup;
import io.balsa.raft.storage.internal.Inspection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Prints the content of the data directory of a stopped node. */
public final class DirectoryPrinter {
  private static final String UNKNOWN = "unknown";

  private final Path directory;
  private final Inspection inspection;
  private final List<InspectedGroup> groups;
  private final FactPrinter out;

  /**
   * Creates a printer.
   *
   * @param group the name of a group, or null for all groups
   * @throws StorageException if the directory does not have this group
   */
  public DirectoryPrinter(Path directory, Inspection inspection, String group, FactPrinter out)
      throws StorageException {
    this.directory = directory;
    this.inspection = inspection;
    this.out = out;
    groups =
        inspection.groups().stream().filter(g -> group == null || g.name().equals(group)).toList();
    if (groups.isEmpty() && group != null && inspection.problem() == null) {
      throw new StorageException(
          "%s has no group %s. Its groups are %s"
              .formatted(
                  directory,
                  group,
                  inspection.groups().stream().map(InspectedGroup::name).toList()));
    }
  }

  public void printDirectory() {
    String node = inspection.node();
    out.print("directory", "path", directory.toString(), "node", node.isEmpty() ? UNKNOWN : node);
    inspection
        .segments()
        .forEach((number, bytes) -> out.print("segment", "number", number, "bytes", bytes));
    for (InspectedGroup group : groups) {
      String incarnation = group.incarnation().toString();
      out.print(
          "group",
          "name",
          group.name(),
          "incarnation",
          incarnation,
          "cluster",
          cluster(group.configuration()));
      printSnapshot(group.snapshot());
      printLog(group, inspection.problem() == null && group.problem() == null);
    }
  }

  /** Prints the end of a log. After a corruption, a later record can have another vote. */
  private void printLog(InspectedGroup group, boolean isValid) {
    out.print(
        "log",
        "firstIndex",
        group.log().start().index() + 1,
        "lastIndex",
        group.log().last().index(),
        "lastTerm",
        group.log().last().term(),
        "committed",
        group.log().commitIndex(),
        "term",
        isValid ? group.log().hardState().term() : null,
        "votedFor",
        isValid ? vote(group.log().hardState().votedFor()) : null);
  }

  static String vote(NodeId vote) {
    return vote == null ? "none" : vote.value();
  }

  private static String cluster(Configuration configuration) {
    return configuration == null || configuration.clusterId() == null
        ? UNKNOWN
        : configuration.clusterId().toString();
  }

  public void printSnapshots() {
    for (InspectedGroup group : groups) {
      SnapshotMetadata snapshot = group.snapshot();
      if (snapshot != null) {
        if (inspection.groups().size() > 1) {
          out.print("group", "name", group.name());
        }
        printSnapshot(snapshot);
        printMembers(snapshot.configuration(), out, true);
      }
    }
  }

  private void printSnapshot(SnapshotMetadata snapshot) {
    if (snapshot != null) {
      out.print(
          "snapshot",
          "index",
          snapshot.index(),
          "term",
          snapshot.last().term(),
          "configuration",
          snapshot.configurationIndex(),
          "bytes",
          snapshot.bytes(),
          "id",
          snapshot.id().toString(),
          "cluster",
          cluster(snapshot.configuration()));
    }
  }

  static void printMembers(Configuration configuration, FactPrinter out, boolean withIncarnations) {
    for (String member : configuration.toString().split("\n")) {
      String[] words = member.split(" ");
      if (!words[0].equals("cluster")) {
        String incarnation = words.length > 2 ? words[2] : UNKNOWN;
        out.print(
            "member",
            "role",
            words[0],
            "node",
            words[1],
            "incarnation",
            withIncarnations ? incarnation : null);
      }
    }
  }

  public void printEntries(long from, long to, boolean payload) throws IOException {
    for (InspectedGroup group : groups) {
      String name = groups.size() > 1 ? group.name() : null;
      group.visit(
          from, to, (entry, segment, offset) -> printEntry(name, entry, segment, offset, payload));
    }
  }

  private void printEntry(String group, Entry entry, long segment, long offset, boolean payload) {
    out.print(
        "entry",
        "group",
        group,
        "index",
        entry.index(),
        "term",
        entry.term(),
        "type",
        entry.type().name(),
        "skips",
        entry.type() == EntryType.SKIP ? Skip.of(entry).command() : null,
        "bytes",
        entry.data().length,
        "segment",
        segment,
        "offset",
        offset,
        "payload",
        payload ? PayloadText.of(entry.data()) : null);
  }

  /** Prints the verdict. Returns whether the directory is valid. */
  public boolean printResult() {
    StorageException problem = inspection.problem();
    for (InspectedGroup group : groups) {
      if (problem == null) {
        problem = group.problem();
      }
    }
    out.print(
        "result",
        "status",
        problem == null ? "valid" : "corrupt",
        "problem",
        problem == null ? null : problem.getMessage());
    return problem == null;
  }
}

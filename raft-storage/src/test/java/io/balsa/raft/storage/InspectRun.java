package io.balsa.raft.storage;

import io.balsa.raft.StorageException;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.storage.internal.InspectedGroup;
import io.balsa.raft.storage.internal.Inspection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Inspects a directory, and keeps a description of the result. */
public final class InspectRun {
  /** The result of an inspection. */
  public enum Result {
    VALID,
    CORRUPT,
    UNREADABLE
  }

  private final List<Entry> entries = new ArrayList<>();
  private String output = "";
  private String error = "";

  public Result verify(Path directory) throws IOException {
    return log(directory, 1, 0);
  }

  /** Verifies a directory, and reads entries. */
  public Result log(Path directory, long from, long to) throws IOException {
    entries.clear();
    output = "";
    error = "";
    try (Inspection inspection = Inspection.open(directory)) {
      output = "node " + inspection.node() + ", segments " + inspection.segments() + "\n";
      StorageException problem = inspection.problem();
      for (InspectedGroup group : inspection.groups()) {
        describe(group);
        group.visit(from, to, (entry, segment, offset) -> entries.add(entry));
        problem = problem == null ? group.problem() : problem;
      }
      output += problem == null ? "" : problem.getMessage();
      return problem == null ? Result.VALID : Result.CORRUPT;
    } catch (StorageException e) {
      error = e.getMessage();
      return Result.UNREADABLE;
    }
  }

  private void describe(InspectedGroup group) {
    Configuration members = group.configuration();
    output +=
        "group %s, cluster %s, first %s, last %s, committed %s, %s, snapshot %s\n"
            .formatted(
                group.name(),
                members == null ? "" : members.clusterId(),
                group.log().start().index() + 1,
                group.log().last(),
                group.log().commitIndex(),
                group.log().hardState(),
                group.snapshot());
  }

  /** Returns facts about the directory, and the problem. */
  public String output() {
    return output;
  }

  /** Returns why the directory is unreadable. */
  public String error() {
    return error;
  }

  public List<Entry> entries() {
    return entries;
  }
}

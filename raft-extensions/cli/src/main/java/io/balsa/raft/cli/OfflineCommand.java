package io.balsa.raft.cli;

import java.util.List;
import picocli.CommandLine.Option;

/**
 * Accepts the options of {@link Connection} for a command that connects to no node, so that scripts
 * can add the same options to each command. Only the name of the group is used.
 */
final class OfflineCommand {
  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "Name of the group, if a directory has several.")
  private String group;

  @Option(
      names = {
        "--nodes",
        "--cluster-name",
        "--certificate",
        "--key",
        "--authorities",
        "--node-name"
      },
      hidden = true,
      description = "Not used by this command.")
  private List<String> unused;

  /** Returns the name of the group, null if the command did not name any. */
  String group() {
    return group == null ? null : group.strip();
  }
}

package io.balsa.raft.cli.view;

import io.balsa.raft.status.NodeStatus;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The active version of a cluster, and whether an operator holds it. */
@NullMarked
public final class VersionReport {
  private final int version;
  private final int supportedFormat;

  /** The most advanced node that reports holds, or null if all run an earlier release. */
  private final @Nullable NodeStatus latest;

  /** Creates the report from the status of at least one node. */
  public VersionReport(Collection<NodeStatus> nodes) {
    // An outdated node has not applied the activation.
    version = nodes.stream().mapToInt(NodeStatus::version).max().orElseThrow();
    supportedFormat = nodes.stream().mapToInt(NodeStatus::supportedLogFormat).max().orElseThrow();
    latest =
        nodes.stream()
            .filter(node -> node.logFormat() > 0)
            .max(Comparator.comparingLong(NodeStatus::appliedIndex))
            .orElse(null);
  }

  public String text() {
    String active = "version " + version + " of the state machine is active";
    if (latest == null) {
      return active + "\nthe nodes run an earlier release of Balsa, which does not report a hold";
    } else if (!latest.versionHeld()) {
      return active;
    }
    String format =
        holdsFormat()
            ? ", and log format %d is held back (format %d is active)"
                .formatted(supportedFormat, latest.logFormat())
            : "";
    return ("%s\nan operator holds the version: no later version becomes active%s\n"
            + "to end the hold, run `balsa version activate` with the version of your release")
        .formatted(active, format);
  }

  public Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("version", version);
    if (latest != null) {
      json.put("held", latest.versionHeld());
      json.put("logFormat", latest.logFormat());
    }
    if (holdsFormat()) {
      json.put("heldLogFormat", supportedFormat);
    }
    return json;
  }

  private boolean holdsFormat() {
    return latest != null && latest.versionHeld() && supportedFormat > latest.logFormat();
  }
}

package io.balsa.raft.examples.common;

import io.balsa.raft.status.NodeStatus;
import java.util.HashMap;
import java.util.Map;

/**
 * The status that a node sends to its HTTP clients.
 *
 * @param id the id of the node
 * @param health "OK", or the problem
 * @param role leader, follower, or another role
 * @param term the current term
 * @param leader the id of the leader, or "none" if the node knows of none
 * @param commitIndex the highest index known to be committed
 * @param appliedIndex the highest index applied to the state machine
 * @param snapshotIndex the last index covered by the latest snapshot, 0 without one
 * @param snapshotDownload the progress of a snapshot sent by the leader, or "none"
 * @param configurationIndex the log index of the current members, 0 for those at the bootstrap
 * @param members the members, see {@link MemberList}
 * @param value the value in the node's state machine: the counter, or the number of keys
 */
public record NodeReport(
    String id,
    String health,
    String role,
    long term,
    String leader,
    long commitIndex,
    long appliedIndex,
    long snapshotIndex,
    String snapshotDownload,
    long configurationIndex,
    MemberList members,
    long value) {
  public static final String NONE = "none";

  /** Parses the output of {@link #toText()}. */
  public static NodeReport parse(String text) {
    Map<String, String> fields = new HashMap<>();
    for (String line : text.split("\n")) {
      String[] parts = line.split(": ", 2);
      if (parts.length == 2) {
        fields.put(parts[0], parts[1]);
      }
    }
    return new NodeReport(
        field(fields, "id"),
        field(fields, "health"),
        field(fields, "role"),
        number(fields, "term"),
        field(fields, "leader"),
        number(fields, "commitIndex"),
        number(fields, "appliedIndex"),
        number(fields, "snapshotIndex"),
        field(fields, "snapshotDownload"),
        number(fields, "configurationIndex"),
        MemberList.parse(field(fields, "members")),
        number(fields, "value"));
  }

  static NodeReport of(NodeStatus status, long value) {
    NodeStatus.Health health = status.health();
    return new NodeReport(
        status.id().value(),
        health.problem().isEmpty()
            ? health.state().name()
            : health.state() + ": " + oneLine(health.problem()),
        status.role().name(),
        status.term(),
        status.leader() == null ? NONE : status.leader().value(),
        status.commitIndex(),
        status.appliedIndex(),
        status.snapshotIndex(),
        status.snapshotDownload() == null ? NONE : text(status.snapshotDownload()),
        status.configurationIndex(),
        MemberList.of(status.configuration()),
        value);
  }

  private static String text(NodeStatus.DownloadProgress download) {
    return "%d of %d bytes from %s, up to index %d"
        .formatted(
            download.received(), download.bytes(), download.from().value(), download.index());
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\s+", " ");
  }

  /** Returns whether this node has seen a later state of the cluster than the other one. */
  boolean isNewerThan(NodeReport other) {
    return term > other.term || (term == other.term && commitIndex > other.commitIndex);
  }

  public boolean isLeader() {
    return role.equals("LEADER");
  }

  String toText() {
    return """
    id: %s
    health: %s
    role: %s
    term: %d
    leader: %s
    commitIndex: %d
    appliedIndex: %d
    snapshotIndex: %d
    snapshotDownload: %s
    configurationIndex: %d
    members: %s
    value: %d
    """
        .formatted(
            id,
            health,
            role,
            term,
            leader,
            commitIndex,
            appliedIndex,
            snapshotIndex,
            snapshotDownload,
            configurationIndex,
            members,
            value);
  }

  private static String field(Map<String, String> fields, String name) {
    String value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException(
          "the response is not the status of a node, because it lacks the field " + name);
    }
    return value;
  }

  private static long number(Map<String, String> fields, String name) {
    return Long.parseLong(field(fields, name));
  }

  String toJson() {
    return """
    {
      "id": "%s",
      "health": "%s",
      "role": "%s",
      "term": %d,
      "leader": "%s",
      "commitIndex": %d,
      "appliedIndex": %d,
      "snapshotIndex": %d,
      "snapshotDownload": "%s",
      "configurationIndex": %d,
      "members": %s,
      "value": %d
    }
    """
        .formatted(
            id,
            escape(health),
            role,
            term,
            leader,
            commitIndex,
            appliedIndex,
            snapshotIndex,
            snapshotDownload,
            configurationIndex,
            members.toJson(),
            value);
  }

  private static String escape(String text) {
    return text.replaceAll("\\p{Cntrl}", "?").replace("\\", "\\\\").replace("\"", "\\\"");
  }
}

package io.balsa.raft.cli.explain;

import io.balsa.raft.cli.explain.Explanation.Evidence;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.status.NodeStatus;
import java.time.Instant;
import java.util.List;

/** Explains why a member is behind the leader. */
public final class MemberState {
  private static final int NORMAL = 100;

  private final ClusterHistory history;
  private final NodeId id;

  private MemberState(ClusterHistory history, NodeId id) {
    this.history = history;
    this.id = id;
  }

  /** Explains how far the log and the state of a member are, and why. */
  public static Explanation explain(ClusterHistory history, NodeId id) {
    return new MemberState(history, id).explain();
  }

  /** Returns whether a member lacks more entries than usual, or has not applied them. */
  public static boolean isBehind(ClusterHistory history, NodeId id) {
    NodeStatus status = history.nodes().get(id);
    return status == null
        || !status.ready().ok()
        || status.leaderCommitIndex() - status.appliedIndex() > NORMAL;
  }

  private Explanation explain() {
    NodeStatus node = history.nodes().get(id);
    NodeStatus.Follower seen = seenByLeader();
    String amount = amount(node, seen);
    String subject = amount.isEmpty() ? id.value() : amount + " It";
    List<Evidence> problems =
        history.problems(id, Instant.MAX, Instant.MAX).stream() // those that last
            .map(problem -> new Evidence(id, problem))
            .toList();
    return new Explanation(subject + " " + reason(node, seen), problems);
  }

  private NodeStatus.Follower seenByLeader() {
    return history.nodes().values().stream()
        .filter(node -> node.role() == Role.LEADER)
        .flatMap(node -> node.followers().stream())
        .filter(follower -> follower.id().equals(id))
        .findFirst()
        .orElse(null);
  }

  /** Returns whether the leader has found out since its election which entries a node has. */
  public static boolean isLogKnown(NodeStatus.Follower follower) {
    return follower.matchIndex() > 0
        || follower.replication() == NodeStatus.Replication.STREAMING
        || follower.replication() == NodeStatus.Replication.SNAPSHOT;
  }

  private String amount(NodeStatus node, NodeStatus.Follower seen) {
    if (seen != null && isLogKnown(seen) && seen.behind() > NORMAL) {
      return "%s lacks %,d entries of the leader's log.".formatted(id, seen.behind());
    }
    return node != null && node.role() == Role.LEADER ? id + " is the leader." : "";
  }

  private String reason(NodeStatus node, NodeStatus.Follower seen) {
    if (node == null) {
      return "does not respond: " + history.missing().getOrDefault(id, "unknown reason") + ".";
    } else if (!node.health().problem().isEmpty()) {
      return "has a problem: " + node.health().problem() + ".";
    } else if (node.snapshotDownload() != null) {
      return "is receiving a snapshot from %s, and has %,d of %,d bytes."
          .formatted(
              node.snapshotDownload().from(),
              node.snapshotDownload().received(),
              node.snapshotDownload().bytes());
    } else if (seen != null && seen.replication() == NodeStatus.Replication.UNREACHABLE) {
      return "runs, but has not responded to the leader for %.1f s. Check the network between them."
          .formatted(seen.silence().toMillis() / 1000.0);
    } else if (node.leaderCommitIndex() - node.appliedIndex() > NORMAL) {
      return "has still to apply %,d committed entries."
          .formatted(node.leaderCommitIndex() - node.appliedIndex());
    } else if (!node.ready().ok()) {
      return "is not ready: " + node.ready().reason() + ".";
    }
    return seen == null || seen.behind() <= NORMAL
        ? "is up to date."
        : "catches up, and reports no problem.";
  }
}

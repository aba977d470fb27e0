package io.balsa.raft.internal;

import io.balsa.raft.internal.apply.Checkpoints;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.protocol.Packet.Checkpoint;
import io.balsa.raft.internal.protocol.Packet.ReplicaReport;
import io.balsa.raft.model.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the running members whose checkpoint differs from that of the leader. A difference is only
 * a warning here: a replica stops when it applies the values of the majority.
 */
final class ReplicaComparison {
  private final Measurements measurements;
  private final Set<NodeId> differing = new TreeSet<>();
  private Checkpoint latest = Checkpoint.NONE;

  /** The leader need not wait for the slowest member, whose report may have this checkpoint. */
  private Checkpoint previous = Checkpoint.NONE;

  private long countedIndex;
  private String difference = "";

  ReplicaComparison(Measurements measurements) {
    this.measurements = measurements;
  }

  void compare(Checkpoint own, Map<NodeId, ReplicaReport> reports) {
    if (own.index() != latest.index()) {
      previous = latest;
    }
    latest = own;
    differing.removeIf(id -> !reports.containsKey(id) || reports.get(id).diverged());
    reports.forEach(
        (id, report) -> {
          if (!report.diverged()) {
            compare(id, report.checkpoint());
          }
        });
  }

  private void compare(NodeId member, Checkpoint other) {
    Checkpoint own = other.index() == previous.index() ? previous : latest;
    if (own.index() != other.index()) {
      return;
    } else if (own.agreesWith(other)) {
      if (Checkpoints.hasResults(own) && Checkpoints.hasResults(other)) {
        differing.remove(member);
      }
      return;
    }
    differing.add(member);
    difference = describe(own, other);
    if (own.index() > countedIndex) {
      countedIndex = own.index();
      measurements.resultsDiffered(warning());
    }
  }

  private static String describe(Checkpoint own, Checkpoint other) {
    String range = "index %d to %d".formatted(own.after() + 1, own.index());
    if (Checkpoint.differ(own.digest(), other.digest())) {
      return "the digest() at index " + own.index() + " differs, and no majority has decided yet";
    } else if (Checkpoint.differ(own.rejections(), other.rejections())) {
      return "the rejected commands of " + range + " differ, and no majority has decided yet";
    }
    return "the results of %s differ. That is harmless if the states are equal".formatted(range);
  }

  /** Returns the present difference in a sentence, or an empty string. */
  String warning() {
    return differing.isEmpty()
        ? ""
        : "between this leader and %s, %s. See \"A node has diverged\" in docs/operate/runbooks.md"
            .formatted(differing, difference);
  }

  boolean differs(NodeId member) {
    return differing.contains(member);
  }

  /** A member may return with another release. */
  void onDisconnected(NodeId member) {
    differing.remove(member);
  }

  /** Forgets the members, because this node does not lead. */
  void clear() {
    differing.clear();
  }
}

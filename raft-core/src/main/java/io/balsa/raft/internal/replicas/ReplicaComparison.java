package io.balsa.raft.internal.replicas;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.internal.apply.Checkpoints;
import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.protocol.Packet.Checkpoint;
import io.balsa.raft.internal.protocol.Packet.ReplicaReport;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Problem;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the running members whose hashes at a checkpoint entry differ from the leader's. This class
 * only reports a difference. A replica stops itself later, when it applies a checkpoint entry with
 * the hashes of the majority, and its own differ.
 */
public final class ReplicaComparison {
  private final Measurements measurements;

  /** The latest difference of each member that has one. */
  private final Map<NodeId, Problem> differing = new TreeMap<>();

  private Checkpoint latest = Checkpoint.NONE;

  /** The checkpoint before {@link #latest}, which a slow member may still report. */
  private Checkpoint previous = Checkpoint.NONE;

  /** The latest checkpoint whose difference the metrics have counted. */
  private long countedIndex;

  public ReplicaComparison(Measurements measurements) {
    this.measurements = measurements;
  }

  public void compare(Checkpoint own, Map<NodeId, ReplicaReport> reports) {
    if (own.index() != latest.index()) {
      previous = latest;
    }
    latest = own;
    differing.keySet().removeIf(id -> !reports.containsKey(id) || reports.get(id).diverged());
    reports.forEach((id, report) -> {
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
      // A checkpoint without commands compares the digests, but says nothing about results.
      boolean hasResults = Checkpoints.hasResults(own) && Checkpoints.hasResults(other);
      if (hasResults || has(member, Condition.STATES_DIFFER)) {
        differing.remove(member);
      }
      return;
    }
    Problem difference = describe(own, other);
    differing.put(member, difference);
    if (own.index() > countedIndex) {
      countedIndex = own.index();
      Condition condition = difference.condition();
      measurements.replicasDiffered(new Problem(condition, detail(condition)));
    }
  }

  private static Problem describe(Checkpoint own, Checkpoint other) {
    String range = "index %d to %d".formatted(own.after() + 1, own.index());
    if (Checkpoint.differ(own.digest(), other.digest())) {
      return statesDiffer("the digest() at index " + own.index() + " differs");
    } else if (Checkpoint.differ(own.rejections(), other.rejections())) {
      return statesDiffer("the rejected commands of " + range + " differ");
    }
    return new Problem(
        Condition.RESULTS_DIFFER,
        ("the results of %s differ. That is harmless if the states are equal. See RESULTS_DIFFER in"
                + " docs/operate/troubleshooting.md")
            .formatted(range));
  }

  private static Problem statesDiffer(String evidence) {
    return new Problem(
        Condition.STATES_DIFFER,
        evidence
            + ", and no majority has decided which state is right. See \"The replicas differ\" in"
            + " docs/operate/runbooks.md");
  }

  /** Describes the present differences of one kind, or returns an empty string. */
  public String detail(Condition condition) {
    if (differing.isEmpty()) {
      return ""; // the usual case, at each tick of each group
    }
    List<NodeId> members = differing.keySet().stream().filter(id -> has(id, condition)).toList();
    return members.isEmpty()
        ? ""
        : "between this leader and %s, %s"
            .formatted(members, requireNonNull(differing.get(members.getFirst())).detail());
  }

  private boolean has(NodeId member, Condition condition) {
    return differing.containsKey(member) && differing.get(member).condition() == condition;
  }

  public boolean differs(NodeId member) {
    return differing.containsKey(member);
  }

  /** Forgets the difference of a member, which may return with another release. */
  public void onDisconnected(NodeId member) {
    differing.remove(member);
  }

  /** Forgets the members, because this node does not lead. */
  public void clear() {
    differing.clear();
  }
}

package io.balsa.raft.testkit.invariant;

import io.balsa.raft.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Each request gets exactly one response or error (dissertation section 6.3, about sessions).
 *
 * <p>Requests without a response end when the process is killed.
 */
final class RespondedOnce implements Invariant {
  private static final String NAME = "Responded Once";

  private final Map<NodeId, Set<Long>> open = new HashMap<>();

  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Requested o) {
      if (!open(o.node()).add(o.request())) {
        throw new InvariantViolation(
            NAME, o.node() + " received request " + o.request() + " twice");
      }
    } else if (observation instanceof Observation.Responded o) {
      if (!open(o.node()).remove(o.request())) {
        throw new InvariantViolation(
            NAME,
            o.node()
                + " responded to request "
                + o.request()
                + ", which is unknown or already has a response");
      }
    } else if (observation instanceof Observation.Killed o) {
      open(o.node()).clear();
    }
  }

  /** Checks that no request is open. Call this when the cluster is quiet. */
  void requireNoOpenRequests() {
    Map<NodeId, Set<Long>> openRequests = new TreeMap<>(open);
    openRequests.values().removeIf(Set::isEmpty);
    if (!openRequests.isEmpty()) {
      throw new InvariantViolation(NAME, "requests without a response: " + openRequests);
    }
  }

  private Set<Long> open(NodeId id) {
    return open.computeIfAbsent(id, node -> new TreeSet<>());
  }
}

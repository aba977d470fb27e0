package io.balsa.raft.testkit.invariant;

import io.balsa.raft.model.NodeId;
import java.util.Arrays;

/**
 * "Since each state machine processes the same sequence of commands, each produces the same …
 * state" (dissertation section 2.1). All state machines have the same hash at the same index,
 * including those restored from a snapshot (section 5.1).
 */
final class EqualStates implements Invariant {
  private final Evidence evidence;
  private long[] hashes = new long[64];

  EqualStates(Evidence evidence) {
    this.evidence = evidence;
  }

  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Applied o && o.stateHash() != 0) {
      if (!evidence.committed().log().firesTimers(o.index())) { // more timers may follow there
        compare(o.node(), (int) o.index(), o.stateHash());
      }
    } else if (observation instanceof Observation.Restored o && o.stateHash() != 0) {
      compare(o.node(), (int) o.index(), o.stateHash());
    }
  }

  private void compare(NodeId node, int index, long hash) {
    if (index >= hashes.length) {
      hashes = Arrays.copyOf(hashes, Math.max(index + 1, 2 * hashes.length));
    }
    if (hashes[index] == 0) {
      hashes[index] = hash;
    } else if (hashes[index] != hash) {
      throw new InvariantViolation(
          "Equal States",
          ("the state machines differ at index %s: %s has the state hash %s, another node, or this"
                  + " one before a restart, had %s. The result of apply() must depend only on the"
                  + " commands. Common causes are a clock, a random number, the order of a hash"
                  + " set, an array that is compared by identity, and a static field")
              .formatted(index, node, Long.toHexString(hash), Long.toHexString(hashes[index])));
    }
  }
}

package io.balsa.raft.testkit.invariant;

import static java.util.Objects.requireNonNull;

import io.balsa.raft.core.log.HardState;

/**
 * "Raft servers must persist enough information to stable storage to survive server restarts
 * safely" (dissertation section 3.8). A disk never loses synced data, so an entry on the disks of a
 * quorum is never lost.
 *
 * <ul>
 *   <li>After a restart the log has all synced entries that were not overwritten since, unchanged.
 *   <li>Each further entry was written before.
 *   <li>The latest snapshot is not older than the last one saved, and the log continues it without
 *       a gap.
 *   <li>The hard state is not older than the last one saved.
 * </ul>
 */
final class CommittedNeverLost implements Invariant {
  private static final String NAME = "Committed Never Lost";

  private final Evidence evidence;

  CommittedNeverLost(Evidence evidence) {
    this.evidence = evidence;
  }

  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Started o) {
      checkLog(evidence.node(o.node()));
      checkSnapshot(evidence.node(o.node()), o.start().index());
      checkHardState(evidence.node(o.node()));
    }
  }

  private static void checkLog(NodeEvidence node) {
    if (node.log.last() < node.owedIndex) {
      throw new InvariantViolation(
          NAME,
          "the log of "
              + node.id
              + " ends at "
              + node.log.last()
              + ", but was synced up to "
              + node.owedIndex);
    }
    if (node.log.prefixAt(node.owedIndex) != node.owedPrefix) {
      throw new InvariantViolation(
          NAME,
          "the log of "
              + node.id
              + " up to "
              + node.owedIndex
              + " differs from the synced entries");
    }
    if (node.inventedIndex > 0) {
      throw new InvariantViolation(
          NAME,
          "the log of "
              + node.id
              + " has an entry at "
              + node.inventedIndex
              + " that was never written");
    }
  }

  private static void checkSnapshot(NodeEvidence node, long start) {
    long owed = node.owedSnapshot == null ? 0 : node.owedSnapshot.index();
    long found = node.snapshot == null ? 0 : node.snapshot.index();
    if (found < Math.max(owed, start)) {
      throw new InvariantViolation(
          NAME,
          ("the disk of %s has a snapshot up to %s, but had one up to %s,"
                  + " and the log begins after %s")
              .formatted(node.id, found, owed, start));
    }
  }

  private static void checkHardState(NodeEvidence node) {
    HardState owed = requireNonNull(node.owedHardState);
    HardState found = node.hardState;
    boolean voteLost =
        found.term() == owed.term()
            && owed.votedFor() != null
            && !owed.votedFor().equals(found.votedFor());
    if (found.term() < owed.term() || voteLost) {
      throw new InvariantViolation(
          NAME, "the disk of " + node.id + " has " + found + ", but " + owed + " was saved");
    }
  }
}

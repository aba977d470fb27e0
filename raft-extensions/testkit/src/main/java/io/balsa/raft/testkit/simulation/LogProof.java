package io.balsa.raft.testkit.simulation;

import io.balsa.raft.testkit.invariant.Observation;

/**
 * Tracks which part of a node's log is provably durable.
 *
 * <p>A later write implies an earlier fsync. So an entry before several later synced batches cannot
 * count as a torn tail.
 */
final class LogProof {
  private static final int REQUIRED_BATCHES = 3;

  private long openings;
  private long batches;
  private boolean written;

  /** A point in the log that later batches may prove. */
  record Moment(long openings, long batches) {}

  void observe(Observation observation) {
    if (observation instanceof Observation.Started) {
      openings++;
      written = false;
    } else if (observation instanceof Observation.Written) {
      written = true;
    } else if (observation instanceof Observation.Synced && written) {
      written = false;
      batches++;
    }
  }

  Moment now() {
    return new Moment(openings, batches);
  }

  boolean covers(Moment moment) {
    return openings == moment.openings && batches >= moment.batches + REQUIRED_BATCHES;
  }
}

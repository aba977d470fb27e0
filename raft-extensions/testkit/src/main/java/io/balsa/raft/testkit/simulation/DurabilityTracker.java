package io.balsa.raft.testkit.simulation;

import io.balsa.raft.testkit.invariant.Observation;

/**
 * Tracks which part of a node's log is provably durable, so that the simulation corrupts only that
 * part.
 *
 * <p>Recovery cannot tell corruption at the end of the log from a torn write, and would drop the
 * entries. But a later write implies an earlier fsync, so an entry that is followed by several
 * synced batches cannot count as a torn tail.
 */
final class DurabilityTracker {
  private static final int REQUIRED_BATCHES = 3;

  private long starts;
  private long batches;
  private boolean written;

  /** A point in the log that later batches may prove. */
  record Marker(long starts, long batches) {}

  void observe(Observation observation) {
    if (observation instanceof Observation.Started) {
      starts++;
      written = false;
    } else if (observation instanceof Observation.Written) {
      written = true;
    } else if (observation instanceof Observation.Synced && written) {
      written = false;
      batches++;
    }
  }

  Marker mark() {
    return new Marker(starts, batches);
  }

  boolean isProvenDurable(Marker marker) {
    return starts == marker.starts && batches >= marker.batches + REQUIRED_BATCHES;
  }
}

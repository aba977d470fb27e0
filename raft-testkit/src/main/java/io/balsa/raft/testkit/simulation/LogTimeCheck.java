package io.balsa.raft.testkit.simulation;

import io.balsa.raft.model.Entry;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.testkit.invariant.Invariant;
import io.balsa.raft.testkit.invariant.Observation;
import io.balsa.raft.testkit.invariant.Violated;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks that no more log time passes between two entries of a leader than on its clock. Otherwise,
 * a session could expire before its client expects it, and a lock could have two holders.
 */
final class LogTimeCheck implements Invariant {
  /** The clock of a leader at an append, and the largest error of its readings so far. */
  private record Reading(long nanos, long error) {}

  private record Stamp(Entry entry, Reading reading) {}

  /** The appends whose entries were not written yet. */
  private final Map<LogPosition, Reading> appends = new HashMap<>();

  private final NavigableMap<Long, Stamp> latestOfTerms = new TreeMap<>();

  /** Notes that a leader has appended entries. */
  void onAppended(LogPosition first, SimulatedClock clock) {
    appends.put(first, new Reading(clock.exactNanos(), clock.largestLag()));
  }

  @Override
  public void observe(Observation observation) {
    if (observation instanceof Observation.Written written) {
      for (Entry entry : written.entries()) {
        Reading reading = appends.remove(entry.position());
        if (reading != null && entry.time() > 0) {
          check(new Stamp(entry, reading));
        }
      }
    }
  }

  private void check(Stamp next) {
    Stamp before = latestOfTerms.put(next.entry.term(), next);
    if (before == null || mayJump(before.entry)) {
      return;
    }
    long logMillis = next.entry.time() - before.entry.time();
    long nanos = next.reading.nanos - before.reading.nanos;
    if ((logMillis - 1) * RunParameters.MILLI > nanos + next.reading.error) {
      throw new Violated(
          "Log Time",
          "%d ms of log time pass between the entries %s and %s, but only %d ms for their leader"
              .formatted(
                  logMillis,
                  before.entry.position(),
                  next.entry.position(),
                  nanos / RunParameters.MILLI));
    }
  }

  /** The clock of a new leader jumps when the leader applies the entries of earlier terms. */
  private boolean mayJump(Entry entry) {
    return latestOfTerms.headMap(entry.term()).values().stream()
        .anyMatch(earlier -> earlier.entry.time() > entry.time());
  }
}

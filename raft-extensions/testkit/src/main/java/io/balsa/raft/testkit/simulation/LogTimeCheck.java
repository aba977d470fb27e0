package io.balsa.raft.testkit.simulation;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.testkit.invariant.Invariant;
import io.balsa.raft.testkit.invariant.InvariantViolation;
import io.balsa.raft.testkit.invariant.Observation;
import io.balsa.raft.testkit.schedule.RunParameters;
import io.balsa.raft.testkit.schedule.SimulatedClock;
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

  private record Stamp(Entry entry, Reading reading) {
    /** Returns by how many nanoseconds the log time is ahead of the clock. */
    long lead() {
      return entry.time() * RunParameters.MILLI - reading.nanos;
    }
  }

  /** The appends whose entries were not written yet. */
  private final Map<LogPosition, Reading> appends = new HashMap<>();

  private final NavigableMap<Long, Long> latestTimeOfTerms = new TreeMap<>();

  /** The entry of each term with the smallest lead. So small errors add up. */
  private final Map<Long, Stamp> references = new HashMap<>();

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
    long term = next.entry.term();
    latestTimeOfTerms.put(term, next.entry.time());
    Stamp before = references.get(term);
    if (before == null || next.lead() - before.lead() < 0 || mayJump(before.entry)) {
      references.put(term, next);
    } else if (next.lead() - before.lead() > RunParameters.MILLI + next.reading.error) {
      throw new InvariantViolation(
          "Log Time",
          "%d ms of log time pass between the entries %s and %s, but only %d ms for their leader"
              .formatted(
                  next.entry.time() - before.entry.time(),
                  before.entry.position(),
                  next.entry.position(),
                  (next.reading.nanos - before.reading.nanos) / RunParameters.MILLI));
    }
  }

  /** The clock of a new leader jumps when the leader applies the entries of earlier terms. */
  private boolean mayJump(Entry entry) {
    return latestTimeOfTerms.headMap(entry.term()).values().stream()
        .anyMatch(earlier -> earlier > entry.time());
  }
}

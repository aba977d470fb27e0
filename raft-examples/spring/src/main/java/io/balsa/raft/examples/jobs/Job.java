package io.balsa.raft.examples.jobs;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Objects;
import org.springframework.scheduling.support.CronExpression;

/**
 * A job with its next run.
 *
 * @param cron the start times in UTC, for example {@code 0 0 2 * * *} for each day at 2 o'clock
 * @param next the start time of the next run
 * @param lastRun the start time of the last run, and the process that completed it
 */
record Job(String cron, Instant next, String lastRun) {
  Job {
    Objects.requireNonNull(cron, "cron");
    Objects.requireNonNull(next, "next");
  }

  /** Throws an IllegalArgumentException if the cron expression is invalid. */
  static Job of(String cron) {
    return new Job(cron, nextTime(cron, Instant.now()), "none");
  }

  Job afterRun(String process) {
    return new Job(cron, nextTime(cron, next), next + " on " + process);
  }

  private static Instant nextTime(String cron, Instant time) {
    return CronExpression.parse(cron).next(time.atOffset(ZoneOffset.UTC)).toInstant();
  }

  boolean isDue() {
    return !next.isAfter(Instant.now());
  }
}

package io.balsa.raft.internal.settings;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;

/**
 * Whether an empty node may bootstrap a cluster, as decided at its startup. The node itself cannot
 * tell a first start from a lost disk or a wrong path (docs/decisions/0007-membership.md).
 *
 * @param dateAdvice which day to set, and what is wrong with the present one; empty if it is valid
 */
public record BootstrapPermission(String dateAdvice) {
  /** The permission of a node that needs no date. */
  public static final BootstrapPermission VALID = new BootstrapPermission("");

  /** A later date is probably a typing error, which would disable the protection for long. */
  private static final int MAX_DAYS_AHEAD = 31;

  /** From this year on, a date is meant to never expire. */
  private static final int ENDLESS_YEAR = 9999;

  /**
   * Decides whether a node may bootstrap.
   *
   * @param lastDay the last permitted day in UTC, or null if the application has set none
   * @param isLocal whether the cluster involves no other machine
   */
  public static BootstrapPermission of(LocalDate lastDay, boolean isLocal, Instant now) {
    LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    String reason = "";
    if (lastDay == null) {
      if (isLocal) {
        return VALID;
      }
    } else if (lastDay.isBefore(today)) {
      reason = "; the permission ended on " + lastDay + " (UTC)";
    } else if (lastDay.isAfter(today.plusDays(MAX_DAYS_AHEAD))
        && lastDay.getYear() < ENDLESS_YEAR) {
      reason =
          "; %s is no permission, because it is more than %d days ahead"
              .formatted(lastDay, MAX_DAYS_AHEAD);
    } else {
      return VALID;
    }
    return new BootstrapPermission(
        "a day in the near future, such as " + today.plusDays(1) + reason);
  }

  public boolean isValid() {
    return dateAdvice.isEmpty();
  }

  /**
   * Returns how to get a valid permission, as a sentence that names what to restart with which
   * setting.
   */
  public String advice(String processAndSetting) {
    return "Only to create a new, empty cluster, restart %s set to %s"
        .formatted(processAndSetting, dateAdvice);
  }
}

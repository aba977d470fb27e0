package io.balsa.raft.internal.settings;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;

/**
 * Whether an empty node may bootstrap a cluster, as decided at its startup. The node itself cannot
 * tell a first start from a lost disk or a wrong path (docs/decisions/0007-membership.md).
 *
 * @param advice how to get a valid permission, as a sentence; empty if this one is valid
 */
public record BootstrapPermission(String advice) {
  /** The permission of a node that needs no date. */
  public static final BootstrapPermission VALID = new BootstrapPermission("");

  /**
   * Decides whether a node may bootstrap.
   *
   * @param lastDay the last permitted day in UTC, or null if the application has set none
   * @param isLocal whether no other machine can reach the node
   */
  public static BootstrapPermission of(LocalDate lastDay, boolean isLocal, Instant now) {
    LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    if (lastDay == null ? isLocal : !today.isAfter(lastDay)) {
      return VALID;
    }
    return new BootstrapPermission(
        ("Only to create a new, empty cluster, restart one member with bootstrapUntil(...) or"
                + " balsa.bootstrap-until set to a day in the near future, such as %s%s")
            .formatted(
                today.plusDays(1),
                lastDay == null ? "" : "; this node's permission ended on " + lastDay + " (UTC)"));
  }

  public boolean isValid() {
    return advice.isEmpty();
  }
}

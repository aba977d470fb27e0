package io.balsa.raft.testkit.simulation;

import io.balsa.raft.model.Decision;
import io.balsa.raft.model.Role;
import java.util.EnumMap;
import java.util.Map;

/** Counts the events of a run. */
final class RunStatistics {
  private final Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
  private long leaderSamples;
  private long samplesWithLeader;
  private long deliveries;
  private long refusals;
  private long elections;
  private long truncations;
  private long corruptLogsRefused;
  private long compactions;
  private long installs;
  private long configurations;
  private long groupsMoved;
  private long groupsDeleted;

  void fault(Fault fault) {
    faults.merge(fault, 1, Integer::sum);
  }

  /** Samples, at regular intervals of the fault period, whether there is a leader. */
  void leaderSampled(boolean hasLeader) {
    leaderSamples++;
    samplesWithLeader += hasLeader ? 1 : 0;
  }

  void delivered() {
    deliveries++;
  }

  /** Counts a connection from a node of another cluster. */
  void refused() {
    refusals++;
  }

  void decided(Decision decision) {
    if (decision instanceof Decision.RoleChanged d && d.to() == Role.LEADER) {
      elections++;
    } else if (decision instanceof Decision.Truncated) {
      truncations++;
    } else if (decision instanceof Decision.Compacted) {
      compactions++;
    } else if (decision instanceof Decision.Installed) {
      installs++;
    } else if (decision instanceof Decision.Reconfigured) {
      configurations++;
    }
  }

  void groupMoved() {
    groupsMoved++;
  }

  void groupDeleted() {
    groupsDeleted++;
  }

  long groupsMoved() {
    return groupsMoved;
  }

  long groupsDeleted() {
    return groupsDeleted;
  }

  void corruptLogRefused() {
    corruptLogsRefused++;
  }

  Map<Fault, Integer> faults() {
    return faults;
  }

  long leaderSamples() {
    return leaderSamples;
  }

  long samplesWithLeader() {
    return samplesWithLeader;
  }

  long deliveries() {
    return deliveries;
  }

  long refusals() {
    return refusals;
  }

  long elections() {
    return elections;
  }

  long truncations() {
    return truncations;
  }

  long compactions() {
    return compactions;
  }

  long installs() {
    return installs;
  }

  long configurations() {
    return configurations;
  }

  long corruptLogsRefused() {
    return corruptLogsRefused;
  }
}

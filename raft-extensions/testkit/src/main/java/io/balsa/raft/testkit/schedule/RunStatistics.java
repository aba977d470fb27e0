package io.balsa.raft.testkit.schedule;

import io.balsa.raft.core.Decision;
import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.EntryType;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.Role;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Counts the events of a run. */
public final class RunStatistics {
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
  private boolean isDigestHidden;
  private final Set<LogPosition> skips = new HashSet<>();

  public void fault(Fault fault) {
    faults.merge(fault, 1, Integer::sum);
  }

  /** Samples, at regular intervals of the fault period, whether there is a leader. */
  public void leaderSampled(boolean hasLeader) {
    leaderSamples++;
    samplesWithLeader += hasLeader ? 1 : 0;
  }

  public void delivered() {
    deliveries++;
  }

  /** Counts a connection from a node of another cluster. */
  public void refused() {
    refusals++;
  }

  public void decided(Decision decision) {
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

  public void groupMoved() {
    groupsMoved++;
  }

  public void groupDeleted() {
    groupsDeleted++;
  }

  public long groupsMoved() {
    return groupsMoved;
  }

  public long groupsDeleted() {
    return groupsDeleted;
  }

  public void written(Entry entry) {
    if (entry.type() == EntryType.SKIP) {
      skips.add(entry.position());
    }
  }

  /** Returns the number of entries that skip a command. */
  public int skips() {
    return skips.size();
  }

  public void digestHidden() {
    isDigestHidden = true;
  }

  public boolean isDigestHidden() {
    return isDigestHidden;
  }

  public void corruptLogRefused() {
    corruptLogsRefused++;
  }

  public Map<Fault, Integer> faults() {
    return faults;
  }

  public long leaderSamples() {
    return leaderSamples;
  }

  public long samplesWithLeader() {
    return samplesWithLeader;
  }

  public long deliveries() {
    return deliveries;
  }

  public long refusals() {
    return refusals;
  }

  public long elections() {
    return elections;
  }

  public long truncations() {
    return truncations;
  }

  public long compactions() {
    return compactions;
  }

  public long installs() {
    return installs;
  }

  public long configurations() {
    return configurations;
  }

  public long corruptLogsRefused() {
    return corruptLogsRefused;
  }
}

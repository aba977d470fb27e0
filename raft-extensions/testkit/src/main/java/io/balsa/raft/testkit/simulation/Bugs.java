package io.balsa.raft.testkit.simulation;

import io.balsa.raft.core.RaftView;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.Member;
import io.balsa.raft.testkit.invariant.Observation;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Releases of the application that throw for some commands, and the operator who deals with them.
 *
 * <ul>
 *   <li>A release throws for the bad commands after an index. Most processes get the latest one,
 *       which has a fix for each command that has stopped a node. Some get the first release again,
 *       and some one without a bug.
 *   <li>The operator restarts a node that stays halted, or all nodes with {@code balsa.skip}.
 * </ul>
 */
@NullMarked
final class Bugs {
  private static final long NO_BUG = Long.MAX_VALUE;
  private static final int[] INTERVALS = {10, 40, 150};

  private final SimulatedCluster<?> cluster;
  private final SplittableRandom random;

  /** One in so many commands is bad; 0 for none. */
  private int interval;

  private final boolean mixesReleases;
  private long fixedUpTo;
  private final StringJoiner skipOption = new StringJoiner(",");
  private final Set<Long> executed = new HashSet<>();
  private final NavigableMap<Long, Configuration> configurations = new TreeMap<>();

  Bugs(SimulatedCluster<?> cluster, long seed, boolean exist) {
    this.cluster = cluster;
    random = new SplittableRandom(~seed);
    interval = exist ? INTERVALS[random.nextInt(INTERVALS.length)] : 0;
    mixesReleases = random.nextBoolean();
  }

  /** Returns the index after which the next process throws. */
  long nextRelease() {
    int choice = mixesReleases ? random.nextInt(5) : -1;
    return choice == 0 ? 0 : choice == 1 ? NO_BUG : fixedUpTo;
  }

  boolean areInEachProcess() {
    return interval > 0 && !mixesReleases;
  }

  boolean isBad(byte[] command) {
    return interval > 0 && Arrays.hashCode(command) % interval == 0;
  }

  /** Returns the value of {@code balsa.skip} for the next process. */
  String skipOption() {
    return skipOption.toString();
  }

  void onExecuted(long index) {
    executed.add(index);
  }

  boolean wasExecuted(long index) {
    return executed.contains(index);
  }

  void decided(RaftView view) {
    if (view.commitIndex() >= view.configurationIndex()) {
      configurations.put(view.configurationIndex(), view.configuration());
    }
  }

  /** Returns whether a process is asked before the command at an index is skipped. */
  boolean isMember(SimulatedProcess<?> process, long index) {
    Map.Entry<Long, Configuration> inForce = configurations.floorEntry(index);
    Member member = inForce == null ? null : inForce.getValue().member(process.host().id());
    return member != null
        && (member.incarnation() == null || member.incarnation().equals(process.incarnation()));
  }

  /** Returns how long the operator waits before it restarts a halted node. */
  long patience() {
    return interval == 0 ? 0 : random.nextLong(4 * RunParameters.SECOND);
  }

  /** A node has stopped at a command, and is about to restart. */
  void onIncident(long index) {
    if (index > fixedUpTo && interval > 0 && !executed.contains(index) && random.nextInt(4) == 0) {
      skipOption.add(SimulatedProcess.MAIN_GROUP + ":" + index);
      for (SimulatedHost<?> host : cluster.hosts()) {
        cluster.observe(new Observation.Rejected(host.id(), index));
        host.kill();
        cluster.timeline().after(RunParameters.MILLI, host::start);
      }
    }
    fixedUpTo = Math.max(fixedUpTo, index);
  }

  /** Ends with the faults. No command throws any more, and no node waits for the operator. */
  void end() {
    interval = 0;
  }
}

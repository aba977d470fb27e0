package io.balsa.raft.testkit.schedule;

import io.balsa.raft.internal.environment.Limits;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The size of a cluster and its faults, drawn from a seed. Most seeds have only some kinds of
 * faults, so that no kind hides another. Durations are in nanoseconds, shares between 0 and 1.
 *
 * @param nodes number of nodes
 * @param electionTimeout election timeout of all nodes
 * @param limits limits of all nodes
 * @param faultPeriod duration of the faults, from the start on
 * @param clients number of clients
 * @param thinkTime mean pause of a client between two requests
 * @param clientsStop whether clients send no more requests after the faults; new requests could
 *     hide a stuck one
 * @param lateNode whether one host stays down for some time after the faults
 * @param messageDelay typical delay of a message
 * @param messageDelayTail share of messages that take up to 1000 times as long
 * @param messageLoss share of messages that are lost
 * @param duplicates share of protocol messages that arrive a second time
 * @param inOrder whether messages between two nodes stay in order
 * @param diskDelay typical duration of a batch of disk operations
 * @param diskDelayTail share of batches that take up to 1000 times as long
 * @param clockDrift largest deviation of a clock's rate from 1
 * @param leaseReads whether clients also read by lease
 * @param staleReaders number of clients that use stale reads
 * @param faults mean time between two faults of a kind
 */
public record RunParameters(
    int nodes,
    Duration electionTimeout,
    Limits limits,
    long faultPeriod,
    int clients,
    long thinkTime,
    boolean clientsStop,
    boolean lateNode,
    long messageDelay,
    double messageDelayTail,
    double messageLoss,
    double duplicates,
    boolean inOrder,
    long diskDelay,
    double diskDelayTail,
    double clockDrift,
    boolean leaseReads,
    int staleReaders,
    Map<Fault, Long> faults) {
  public static final long MICRO = 1_000;
  public static final long MILLI = 1_000_000;
  public static final long SECOND = 1_000_000_000;

  /** The longest delay of a message or disk operation without a fault. */
  public static final long LONGEST = 2 * SECOND;

  public static RunParameters draw(SplittableRandom random) {
    int nodes = pick(random, 1, 2, 3, 3, 3, 3, 4, 5, 5, 6, 7);
    boolean reliableNetwork = random.nextInt(3) == 0;
    boolean leaseReads = random.nextBoolean();
    return new RunParameters(
        nodes,
        Duration.ofMillis(pick(random, 300, 1000, 1000, 3000)),
        limits(random),
        random.nextLong(20 * SECOND, 50 * SECOND),
        pick(random, 1, 2, 4, 8),
        pick(random, 5, 50, 200) * MILLI,
        random.nextBoolean(),
        random.nextBoolean(),
        pick(random, 20, 200, 2000, 40_000) * MICRO,
        reliableNetwork ? 0 : pick(random, 0, 0.001, 0.01, 0.1),
        reliableNetwork ? 0 : pick(random, 0, 0.01, 0.05, 0.3),
        reliableNetwork ? 0 : pick(random, 0, 0.01, 0.1, 0.5),
        random.nextBoolean(),
        pick(random, 50, 500, 5000, 20_000) * MICRO,
        pick(random, 0, 0, 0.001, 0.02),
        leaseReads
            ? pick(random, 0, 0.2, 0.2)
            : pick(random, 0, 0, 0.01, 0.2), // leases need a bounded drift
        leaseReads,
        pick(random, 0, 0, 1, 3),
        faults(random, leaseReads));
  }

  private static Limits limits(SplittableRandom random) {
    return new Limits(
        pick(random, 3_000, 1 << 20),
        pick(random, 1, 500, 5_000, 1 << 20),
        pick(random, 1, 1_000, 1 << 20),
        pick(random, 1, 100, 1_000, 1 << 16),
        pick(random, 1, 2, 8, 64),
        pick(random, 200, 1 << 11),
        pick(random, 1_000, 10_000, 100_000, 10_000_000),
        pick(random, 1, 1_000, 1 << 20),
        pick(random, 1, 500, 2_000, 20_000, 200_000));
  }

  public static final Set<Fault> CORRUPTION =
      EnumSet.of(Fault.BIT_ROT, Fault.MISDIRECTED_WRITE, Fault.TRUNCATED_FILE);

  private static Map<Fault, Long> faults(SplittableRandom random, boolean leaseReads) {
    Map<Fault, Long> faults = new EnumMap<>(Fault.class);
    int rarity = pick(random, 3, 6, 12, 12); // with all faults at once there is no leader
    for (Fault fault : Fault.values()) {
      if (random.nextInt(rarity) == 0) {
        faults.put(fault, pick(random, 3, 10, 30) * SECOND);
      }
    }
    if (random.nextInt(3) == 0) {
      faults.put(Fault.FOLLOWER_NEEDS_SNAPSHOT, 10 * SECOND); // otherwise few nodes need a snapshot
    }
    if (!leaseReads) {
      faults.remove(
          Fault.ISOLATED_LEADER_UNDER_LOAD); // leaves too many unknown outcomes for a verdict
    }
    if (faults.containsKey(Fault.PARTITION_DURING_MEMBER_CHANGE)) {
      faults.putIfAbsent(Fault.CHANGE_MEMBERS, 5 * SECOND); // otherwise no member changes
    }
    if (!mayCorrupt(faults)) {
      faults.keySet().removeAll(CORRUPTION);
    }
    return faults;
  }

  /**
   * Files stay intact if the members change: the last voter may be a node that is gone for good.
   */
  private static boolean mayCorrupt(Map<Fault, Long> faults) {
    return !faults.containsKey(Fault.CHANGE_MEMBERS) && !faults.containsKey(Fault.LOST_DISK);
  }

  /** Returns whether files may be corrupted. */
  public boolean mayCorrupt() {
    return mayCorrupt(faults);
  }

  private static int pick(SplittableRandom random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static double pick(SplittableRandom random, double... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** Returns the parameters without faults and with short delays. */
  public RunParameters withoutFaults() {
    return new RunParameters(
        nodes,
        electionTimeout,
        limits,
        0,
        clients,
        thinkTime,
        clientsStop,
        lateNode,
        Math.min(messageDelay, 2 * MILLI),
        0,
        0,
        0,
        true,
        Math.min(diskDelay, MILLI),
        0,
        clockDrift,
        leaseReads,
        staleReaders,
        Map.of());
  }
}

package io.balsa.raft.testkit.schedule;

/** The kinds of simulated faults. {@code FaultInjector} injects them. */
public enum Fault {
  KILL(Category.PROCESS),
  POWER_LOSS(Category.PROCESS),
  POWER_LOSS_OF_ALL_HOSTS(Category.PROCESS),
  CRASH_BETWEEN_OPERATIONS(Category.PROCESS),
  REPEATED_CRASHES(Category.PROCESS),
  REPEATED_POWER_LOSS(Category.PROCESS),
  CLEAN_RESTART(Category.PROCESS),

  PAUSE(Category.THREADS),
  PAUSE_DURING_READ(Category.THREADS),
  SUSPENDED_VIRTUAL_MACHINE(Category.THREADS),
  SLOW_CPU(Category.THREADS),
  CLOCK_JUMP(Category.THREADS),
  CLOCK_JITTER(Category.THREADS),
  STOPPED_TIMERS(Category.THREADS),
  STALLED_DISK(Category.THREADS),
  USER_CODE_THROWS(Category.THREADS),
  STATE_MACHINE_BLOCKS(Category.THREADS),

  PARTITION(Category.NETWORK),
  ISOLATION(Category.NETWORK),
  ONE_WAY_PARTITION(Category.NETWORK),
  PARTIAL_PARTITION(Category.NETWORK),
  STAGGERED_PARTITIONS(Category.NETWORK),
  HALF_OPEN_CONNECTION(Category.NETWORK),
  SLOW_LINK(Category.NETWORK),
  CONNECTION_RESET(Category.NETWORK),
  NODE_OF_ANOTHER_CLUSTER(Category.NETWORK),
  ISOLATED_LEADER_UNDER_LOAD(Category.SCENARIO),
  OLD_LEADER_RETURNS(Category.SCENARIO),
  PARTITION_DURING_MEMBER_CHANGE(Category.SCENARIO),
  FOLLOWER_NEEDS_SNAPSHOT(Category.SCENARIO),
  LATE_RESPONSES_TO_OLD_LEADER(Category.SCENARIO),
  LOST_LEADERSHIP_TRANSFER(Category.SCENARIO),
  RESTARTED_LEADER_LEADS_AGAIN(Category.SCENARIO),

  FAILED_WRITE(Category.DISK),
  TORN_WRITE(Category.DISK),
  FAILED_SYNC(Category.DISK),
  FAILED_READ(Category.DISK),
  FAILING_DISK(Category.DISK),
  FULL_DISK(Category.DISK),
  READ_ONLY_DISK(Category.DISK),
  BIT_ROT(Category.DISK),
  MISDIRECTED_WRITE(Category.DISK),
  TRUNCATED_FILE(Category.DISK),
  DIRECTORY_OPENED_TWICE(Category.DISK),
  DIRECTORY_OF_ANOTHER_NODE(Category.DISK),

  TAKE_SNAPSHOT(Category.CLUSTER),
  TRANSFER_LEADERSHIP(Category.CLUSTER),
  CHANGE_MEMBERS(Category.CLUSTER),
  LOST_DISK(Category.CLUSTER),
  ROLLING_UPGRADE(Category.CLUSTER);

  /** The part of the cluster that a fault affects. */
  public enum Category {
    PROCESS,
    THREADS,
    NETWORK,
    SCENARIO,
    DISK,
    CLUSTER
  }

  private final Category category;

  Fault(Category category) {
    this.category = category;
  }

  public Category category() {
    return category;
  }
}

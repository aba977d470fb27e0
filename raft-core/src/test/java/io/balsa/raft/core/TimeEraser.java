package io.balsa.raft.core;

import java.util.Map;

/**
 * Removes clock values and unused memory from a node, so that equivalent states are equal.
 *
 * <ul>
 *   <li>A timeout may occur at any moment, so the remaining time does not matter for safety. Only
 *       whether a leader's messages are overdue is kept.
 *   <li>Unless rounds are exact, they are removed. Then all heartbeats are equal, and
 *       acknowledgements cannot be matched to them; only reads would need that. A leader then
 *       announces no commits either, because an announcement equals any other heartbeat.
 * </ul>
 */
final class TimeEraser {
  private static final long OVERDUE = -1000;

  private TimeEraser() {}

  static void settle(TestNode node, boolean rounds, boolean time) {
    Raft raft = node.raft();
    Object role = PrivateFields.get(raft, "role");
    if (!rounds) {
      PrivateFields.set(raft, "lastRound", 0L);
    }
    PrivateFields.set(PrivateFields.get(raft, "voteHandler"), "promiseTicksLeft", 0L);
    if (role instanceof Follower) {
      settleFollower(role);
    } else if (role instanceof Candidate) {
      PrivateFields.set(role, "ticksLeft", 1L);
      PrivateFields.set(role, "ticks", 0L);
    } else if (role instanceof Leader) {
      settleLeader(role, rounds, time);
    }
    settleSizes(PrivateFields.get(raft.log, "sizes"));
  }

  private static void settleFollower(Object follower) {
    PrivateFields.set(follower, "now", 0L);
    PrivateFields.set(follower, "contact", 0L);
    PrivateFields.set(follower, "timeout", 5L);
    PrivateFields.set(follower, "lastRound", 0L);
  }

  private static void settleLeader(Object leader, boolean rounds, boolean time) {
    for (String name :
        new String[] {
          "now", "checkedAt", "roundAtCheck", "watchedSave", "watchedSince", "committedAt"
        }) {
      PrivateFields.set(leader, name, 0L);
    }
    settleFollowed((Map<?, ?>) PrivateFields.get(leader, "progress"), rounds, time);
    Object announcement = PrivateFields.get(leader, "removalNotice");
    if (announcement != null) {
      PrivateFields.set(announcement, "since", 0L);
      settleFollowed((Map<?, ?>) PrivateFields.get(announcement, "leaving"), rounds, time);
    }
    Object reconfiguration = PrivateFields.get(leader, "reconfiguration");
    PrivateFields.set(reconfiguration, "quorumActiveAt", 0L);
    for (Object newcomer : ((Map<?, ?>) PrivateFields.get(reconfiguration, "newVoters")).values()) {
      PrivateFields.set(newcomer, "since", 0L);
    }
    PrivateFields.set(PrivateFields.get(leader, "transfer"), "since", 0L);
  }

  private static void settleFollowed(Map<?, ?> followed, boolean rounds, boolean time) {
    for (Object progress : followed.values()) {
      settleProgress(progress, time);
      boolean acknowledged = PrivateFields.getLong(progress, "ackedAt") >= 0;
      PrivateFields.set(progress, "ackedAt", acknowledged ? 0L : -1L);
      if (!rounds) {
        PrivateFields.set(progress, "ackedRound", 0L);
        PrivateFields.set(progress, "announcedIndex", 0L);
        PrivateFields.set(progress, "announcementsLeft", 0);
      }
    }
  }

  private static void settleProgress(Object progress, boolean time) {
    int count = (int) PrivateFields.getLong(progress, "inFlight");
    boolean underWay = count > 0 || (boolean) PrivateFields.get(progress, "waiting");
    boolean overdue =
        underWay && (time || PrivateFields.getLong(progress, "progressedAt") == OVERDUE);
    PrivateFields.set(progress, "progressedAt", overdue ? OVERDUE : 0L);
    int oldest = (int) PrivateFields.getLong(progress, "oldest");
    for (String name : new String[] {"sentIndexes", "sentBytes"}) {
      long[] ring = (long[]) PrivateFields.get(progress, name);
      long[] before = ring.clone();
      for (int i = 0; i < ring.length; i++) {
        ring[i] = i < count ? before[(oldest + i) % ring.length] : 0;
      }
    }
    PrivateFields.set(progress, "oldest", 0);
  }

  private static void settleSizes(Object sizes) {
    long[] totals = (long[]) PrivateFields.get(sizes, "totals");
    long base = PrivateFields.getLong(sizes, "base");
    long last = PrivateFields.getLong(sizes, "last");
    long[] fewer = new long[16];
    if (last - base >= fewer.length) {
      throw new AssertionError("a search of logs as long as " + last);
    }
    long start = totals[(int) (base & (totals.length - 1))];
    for (long i = base; i <= last; i++) {
      fewer[(int) (i & (fewer.length - 1))] = totals[(int) (i & (totals.length - 1))] - start;
    }
    PrivateFields.set(sizes, "totals", fewer);
  }
}

package io.balsa.raft.coordination;

import java.util.List;

/**
 * The locks of a process, for monitoring. Semaphores and elections count as locks.
 *
 * @param held the locks that the process holds, for example {@code lock/printer} or {@code
 *     election/reports}
 * @param waiting the number of requests that have no result yet
 * @param lost the number of locks that the process has lost since it started, because its session
 *     with the cluster ended, or because their {@linkplain Grant#setTimeLimit time limit} was over
 */
public record LockStatistics(List<String> held, int waiting, long lost) {}

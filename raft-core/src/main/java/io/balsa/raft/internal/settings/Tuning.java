package io.balsa.raft.internal.settings;

import io.balsa.raft.internal.clientsession.RequestLimits;
import io.balsa.raft.internal.environment.Limits;
import io.balsa.raft.internal.session.KeptResults;
import io.balsa.raft.internal.support.ByteBudget;
import io.balsa.raft.internal.support.ResultBudget;
import java.util.function.IntSupplier;

/**
 * The settings in which a standalone node differs from a group that shares its process with many.
 *
 * @param canQuiesce whether an idle group stops its heartbeats. The link must then report a silent
 *     process
 * @param batchesTicks whether ticks, status, members and snapshots wait for the next heartbeat
 *     while the node only replicates. Their data for all groups exceeds the caches of a processor
 * @param limitsUncommitted whether the uncommitted entries fill at most one fsync. An overload then
 *     waits in its group, and not in the connections and the log of all groups
 * @param trimsCache whether entries leave the cache as soon as no follower needs them
 * @param gathersBatches whether a leader waits for the callers of its last batch. Groups that share
 *     a log also share their fsyncs without that
 * @param spreadsLeaders see {@link io.balsa.raft.core.RaftOptions#spreadsLeaders}
 * @param sizeWindow see {@link io.balsa.raft.core.RaftOptions#sizeWindow}
 * @param retainedOnDisk the default of the retained log for a state on disk, in bytes for all
 *     groups together
 * @param groups returns the number of groups that share the storage; does not block
 * @param sessionCommands limits the commands in the sessions of all nodes of this process
 * @param resultsInTransit limits the results that wait for a full send queue, and those of which
 *     only some parts have arrived, in this process
 * @param callbackResults limits the large results that wait for their callbacks, in this process
 * @param keptResults has the results that are kept in case a session retries, in this process
 */
public record Tuning(
    boolean canQuiesce,
    boolean batchesTicks,
    boolean limitsUncommitted,
    boolean trimsCache,
    boolean gathersBatches,
    boolean spreadsLeaders,
    int sizeWindow,
    long retainedOnDisk,
    IntSupplier groups,
    RequestLimits sessionCommands,
    ByteBudget resultsInTransit,
    ResultBudget callbackResults,
    KeptResults keptResults) {

  public static Tuning ofNode(Limits limits) {
    return new Tuning(
        /* canQuiesce= */ false,
        /* batchesTicks= */ false,
        /* limitsUncommitted= */ false,
        /* trimsCache= */ false,
        /* gathersBatches= */ true,
        /* spreadsLeaders= */ false,
        /* sizeWindow= */ 1 << 16,
        retainedOnDisk(limits),
        () -> 1,
        RequestLimits.ofSessions(limits),
        new ByteBudget(2L * limits.largeCommandBytes()),
        new ResultBudget(2 * limits.proposedBytes()),
        new KeptResults(limits.applyBytes()));
  }

  /** Returns the settings of all groups of a host, which has the given limits as a whole. */
  public static Tuning ofHost(Limits limits, IntSupplier groups) {
    return new Tuning(
        /* canQuiesce= */ true,
        /* batchesTicks= */ true,
        /* limitsUncommitted= */ true,
        /* trimsCache= */ true,
        /* gathersBatches= */ false,
        /* spreadsLeaders= */ true,
        /* sizeWindow= */ 1 << 12,
        retainedOnDisk(limits),
        groups,
        RequestLimits.ofSessions(limits),
        new ByteBudget(2L * limits.largeCommandBytes()),
        new ResultBudget(2 * limits.proposedBytes()),
        new KeptResults(Math.max(limits.applyBytes(), limits.proposedBytes() / 2)));
  }

  private static long retainedOnDisk(Limits limits) {
    return 4 * limits.snapshotThresholdBytes();
  }
}

package io.balsa.raft.internal.request;

import io.balsa.raft.internal.monitor.Measurements;
import io.balsa.raft.internal.support.ByteBudget;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * The parts of a node that the requests of its application use.
 *
 * @param budget limits the memory of requests without a result
 * @param readTokenIndex the highest log index whose effects were visible to a caller. The node
 *     raises it before it returns a result, so that a later read token covers the result
 * @param callbacks completes the futures of callers
 * @param measurements measures the requests
 */
public record RequestContext(
    ByteBudget budget,
    LongAccumulator readTokenIndex,
    Executor callbacks,
    Measurements measurements) {}

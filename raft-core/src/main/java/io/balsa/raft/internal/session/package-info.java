/**
 * The cluster's side of sessions (dissertation section 6.3): the replicated {@code SessionTable},
 * and the formats of its entries, responses and snapshots. Not exported.
 *
 * <p>The table is part of the replicated state, and only the applier changes it. Its code must be
 * deterministic, so it may not depend on a local clock or on randomness. Time reaches it only
 * through the log, from the leader's {@code LogClock}. The caller's side is in {@code
 * internal.clientsession}.
 */
package io.balsa.raft.internal.session;

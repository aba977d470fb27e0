package io.balsa.raft.testkit.simulation;

import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.NodeStatus;
import io.balsa.raft.status.NodeStatus.Replication;
import io.balsa.raft.testkit.schedule.RunParameters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks after the faults that a connected follower does not wait for its missing entries.
 *
 * <ul>
 *   <li>The limit applies to each rise of the {@code matchIndex}, so the size of the log and of the
 *       state does not matter. The download of a snapshot is not checked.
 *   <li>The faults may have raised the leader's backoff for a follower. Only a new connection
 *       resets it, so a process that has seen faults has time until this backoff has ended.
 * </ul>
 */
final class CatchUpCheck {
  /** Four election timeouts, on the slowest clock. */
  private static final int LONGEST_BACKOFF = 5;

  /** Covers some round trips, disk operations and late threads. */
  private static final long DELAYS = 200 * RunParameters.MILLI;

  private record Wait(SimulatedProcess<?> follower, long term, long matchIndex) {}

  private final SimulatedCluster<?> cluster;
  private final long electionTimeout;
  private final List<? extends SimulatedProcess<?>> oldProcesses;
  private final long backoffEndsAt;
  private Map<Wait, Long> waitingSince = Map.of();

  /** Creates the check at the end of the faults. */
  CatchUpCheck(SimulatedCluster<?> cluster) {
    this.cluster = cluster;
    electionTimeout = cluster.parameters().electionTimeout().toNanos();
    oldProcesses = cluster.hosts().stream().map(SimulatedHost::processOrNull).toList();
    backoffEndsAt =
        cluster.timeline().now() + RunParameters.LONGEST + LONGEST_BACKOFF * electionTimeout;
  }

  /** Looks at all followers. Called periodically, once the delays of the faults are over. */
  void run() {
    Map<NodeId, SimulatedProcess<?>> processes = new HashMap<>();
    cluster.hosts().forEach(host -> processes.put(host.id(), host.processOrNull()));
    Map<Wait, Long> waits = new HashMap<>();
    long now = cluster.timeline().now();
    for (SimulatedHost<?> host : cluster.hosts()) {
      if (host.leads()) {
        NodeStatus leader = host.process().node().status();
        for (NodeStatus.Follower follower : leader.followers()) {
          SimulatedProcess<?> process = processes.get(follower.id());
          if (process != null
              && process.hasNode()
              && waitsForEntries(follower, process.node().status(), leader)) {
            Wait wait = new Wait(process, leader.term(), follower.matchIndex());
            waits.put(wait, waitingSince.getOrDefault(wait, now));
            requireInTime(wait, waits.get(wait), leader);
          }
        }
      }
    }
    waitingSince = waits;
  }

  /** A follower is connected if it knows the leader, and has responded within two heartbeats. */
  private boolean waitsForEntries(NodeStatus.Follower follower, NodeStatus own, NodeStatus leader) {
    return follower.behind() > 0
        && follower.replication() != Replication.SNAPSHOT
        && follower.silence().toNanos() <= electionTimeout / 5
        && own.term() == leader.term()
        && own.leader() != null;
  }

  /** A lost probe is repeated after at most three heartbeats; the limit allows five. */
  private void requireInTime(Wait wait, long since, NodeStatus leader) {
    long start = oldProcesses.contains(wait.follower) ? Math.max(since, backoffEndsAt) : since;
    long now = cluster.timeline().now();
    if (now - start > electionTimeout / 2 + DELAYS) {
      cluster.fail(
          new AssertionError(
              "%s responds to the leader, but has received no entry after index %d for %d ms: %s"
                  .formatted(
                      wait.follower,
                      wait.matchIndex,
                      (now - since) / RunParameters.MILLI,
                      leader)));
    }
  }
}

package io.balsa.raft.core;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Informs removed members that {@code C_new} is committed, so that they stop campaigning (section
 * 4.2.2). If the leader itself is removed, it informs the remaining members before it steps down.
 *
 * <ul>
 *   <li>Removed members still get entries, but their progress is not counted.
 *   <li>A member is informed once it has acknowledged a round that started after it had {@code
 *       C_new}.
 *   <li>After a few election timeouts the leader stops waiting.
 * </ul>
 */
final class RemovalNotice {
  /** Election timeouts after which the notice is overdue. */
  private static final int MAX_TIMEOUTS = 3;

  private final long index;
  private final long since;
  private final Map<NodeId, Progress> leaving = new TreeMap<>();
  private final Map<NodeId, Long> noticeRounds = new TreeMap<>();

  /** Creates the notice of a configuration for all tracked nodes that are not members of it. */
  RemovalNotice(long index, long now, Configuration configuration, Map<NodeId, Progress> followed) {
    this.index = index;
    since = now;
    leaving.putAll(followed);
    configuration.members().forEach(m -> leaving.remove(m.id()));
  }

  long index() {
    return index;
  }

  Map<NodeId, Progress> leaving() {
    return leaving;
  }

  /** Messages of this round tell each node that has the configuration that it is committed. */
  void roundStarts(long round, Map<NodeId, Progress> staying) {
    roundStartsFor(staying, round);
    roundStartsFor(leaving, round);
  }

  private void roundStartsFor(Map<NodeId, Progress> followed, long round) {
    followed.forEach((id, p) -> {
      if (p.matchIndex() >= index) {
        noticeRounds.putIfAbsent(id, round);
      }
    });
  }

  boolean isKnownTo(NodeId id, @Nullable Progress p) {
    Long round = noticeRounds.get(id);
    return round != null && p != null && p.ackedRound() >= round;
  }

  void dropInformedMembers() {
    leaving.entrySet().removeIf(e -> isKnownTo(e.getKey(), e.getValue()));
  }

  boolean isOverdue(long now, RaftOptions options) {
    return now - since >= (long) MAX_TIMEOUTS * options.electionTicks();
  }
}

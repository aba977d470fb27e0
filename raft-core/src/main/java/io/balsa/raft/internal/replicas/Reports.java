package io.balsa.raft.internal.replicas;

import io.balsa.raft.internal.protocol.Packet;
import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest report of each member to this leader. Reports may be lost: they are sent periodically,
 * and a new leader begins without any.
 */
public final class Reports {
  private final Map<NodeId, Packet.ReplicaReport> byMember = new TreeMap<>();

  /** The ticks in which each connected member has had time to send a report. */
  private final long patience;

  private long now;
  private long allDueAt;
  private long firstDueAt;

  /** Creates the reports for the ticks between two reports of a member. */
  public Reports(long period) {
    patience = 2 * period;
  }

  public void tick(long time) {
    now = time;
  }

  /** Gives the members time for their first reports to a new leader. */
  public void onNewTerm() {
    allDueAt = now + patience;
    firstDueAt = allDueAt;
  }

  /** Gives a member that may only just have joined a new group time for its first report. */
  public void awaitFounders() {
    firstDueAt = now + patience;
  }

  /** Forgets the report of a node, which may return with another version. */
  public void onDisconnected(NodeId peer) {
    if (byMember.remove(peer) != null) {
      allDueAt = now + patience;
    }
  }

  public void put(NodeId member, Packet.ReplicaReport report) {
    byMember.put(member, report);
  }

  public void retainMembers(Configuration configuration) {
    byMember.keySet().removeIf(id -> configuration.member(id) == null);
  }

  public void clear() {
    byMember.clear();
  }

  public Packet.@Nullable ReplicaReport of(NodeId member) {
    return byMember.get(member);
  }

  /** Returns a view of the reports, in the order of the members. */
  public Map<NodeId, Packet.ReplicaReport> all() {
    return Collections.unmodifiableMap(byMember);
  }

  /** Returns whether each connected member has had time to send a report. */
  boolean areAllDue() {
    return now >= allDueAt;
  }

  /** The same for the first reports of this term, which no broken connection delays. */
  boolean areFirstDue() {
    return now >= firstDueAt;
  }
}

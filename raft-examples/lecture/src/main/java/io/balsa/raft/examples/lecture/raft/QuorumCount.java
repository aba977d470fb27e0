package io.balsa.raft.examples.lecture.raft;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.examples.lecture.simulation.Json;
import io.balsa.raft.model.Member;
import java.util.List;

/** The number of voters that have each entry of the leader. */
final class QuorumCount {
  private final RaftCluster cluster;
  private final Server leader;

  QuorumCount(RaftCluster cluster, Server leader) {
    this.cluster = cluster;
    this.leader = leader;
  }

  void writeTo(Json view) {
    for (Entry entry : leader.disk().entries()) {
      view.startObject()
          .field("index", entry.index())
          .field("copies", copies(entry))
          .field("isCommitted", entry.index() <= leader.raft().commitIndex())
          .endObject();
    }
  }

  private String copies(Entry entry) {
    String copies = copies(entry, leader.raft().configuration().voters());
    return leader.raft().configuration().isJoint()
        ? copies(entry, leader.raft().configuration().outgoing()) + " + " + copies
        : copies;
  }

  private String copies(Entry entry, List<Member> voters) {
    long count =
        voters.stream()
            .map(m -> cluster.server(m.id().value()))
            .filter(server -> server != null && server.disk().contains(entry))
            .count();
    return count + "/" + voters.size();
  }
}

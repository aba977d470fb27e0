package io.balsa.raft.cli.view;

import io.balsa.raft.RaftException;
import io.balsa.raft.model.Member;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.status.GroupSummary;
import java.util.List;

/**
 * The response of one host or standalone node.
 *
 * @param id the id, or null if neither a group nor {@code --nodes} has one for the address
 * @param address the address in {@code --nodes}
 * @param groups the groups of the host; empty after a failure
 * @param failure the reason why the host did not respond, or null
 */
public record HostView(
    NodeId id, String address, List<GroupSummary> groups, RaftException failure) {
  public boolean responds() {
    return failure == null;
  }

  /** Returns the id if it is known, and otherwise the address. */
  public String name() {
    return id == null ? address : id.value();
  }

  boolean is(Member member) {
    return id == null ? address.equals(member.address()) : id.equals(member.id());
  }
}

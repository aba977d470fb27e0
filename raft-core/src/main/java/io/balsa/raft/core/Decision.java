package io.balsa.raft.core;

import io.balsa.raft.model.Configuration;
import io.balsa.raft.model.LogPosition;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.Role;
import io.balsa.raft.model.SnapshotMetadata;

/** A decision or an observation of the Raft algorithm, which a {@link RaftObserver} receives. */
public sealed interface Decision {

  /**
   * The node has a new role, or the same role in a new term.
   *
   * @param from the previous role
   * @param to the new role
   * @param term the term after the change
   * @param reason the reason, as text
   */
  record RoleChanged(Role from, Role to, long term, String reason) implements Decision {}

  /**
   * The node responded to a vote request or a pre-vote.
   *
   * @param candidate the node that requested the vote
   * @param granted whether the vote was granted
   * @param reason the reason, as text
   */
  record Voted(NodeId candidate, boolean granted, String reason) implements Decision {}

  /**
   * Entries were appended to the log.
   *
   * @param first the position of the first appended entry
   * @param last the position of the last appended entry
   */
  record Appended(LogPosition first, LogPosition last) implements Decision {}

  /**
   * Entries that conflict with the leader's log were removed.
   *
   * @param first the position of the first removed entry
   */
  record Truncated(LogPosition first) implements Decision {}

  /**
   * Entries that a snapshot covers were removed from the log.
   *
   * @param start the position right before the first remaining entry
   */
  record Compacted(LogPosition start) implements Decision {}

  /**
   * The log was replaced by a snapshot of the leader.
   *
   * @param snapshot the snapshot
   */
  record Installed(SnapshotMetadata snapshot) implements Decision {}

  /**
   * The commit index rose.
   *
   * @param index the new commit index
   */
  record Committed(long index) implements Decision {}

  /**
   * Another configuration took effect on this node.
   *
   * @param configuration the configuration
   */
  record Reconfigured(Configuration configuration) implements Decision {}

  /**
   * The node received a message.
   *
   * @param from the sender
   * @param message the message
   */
  record Heard(NodeId from, Message message) implements Decision {}

  /**
   * The node sent a message.
   *
   * @param to the receiver
   * @param message the message; an AppendEntries without its entries
   * @param lastIndex the index of the last entry of an AppendEntries, otherwise 0
   */
  record Sent(NodeId to, Message message, long lastIndex) implements Decision {}

  /**
   * One or more saves became durable.
   *
   * @param token the token of the last save
   * @param index the last durable index of the log
   */
  record Persisted(long token, long index) implements Decision {}

  /**
   * An invalid message was dropped.
   *
   * @param from the sender
   * @param reason the error, as text
   */
  record Refused(NodeId from, String reason) implements Decision {}

  /**
   * An event occurred that operators of the cluster should know about.
   *
   * @param text a description
   */
  record Noted(String text) implements Decision {}
}

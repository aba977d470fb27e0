package io.balsa.raft.core;

import io.balsa.raft.core.log.Entry;
import io.balsa.raft.core.log.HardState;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.model.SnapshotMetadata;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The actions that the driver must perform after one or more calls of {@link Raft#step}. The driver
 * may send the messages and replications at once and in any order, because their promises are
 * already durable. The driver must write a save after all earlier saves.
 *
 * @param messages complete messages to send
 * @param replications AppendEntries to fill from the log and to send
 * @param save the data to write, or null
 * @param fetch a snapshot to download from the leader, or null; requested repeatedly until the node
 *     has it or no longer needs it
 * @param compactionIndex the log entries up to this index may be deleted once the save is durable;
 *     0 if nothing changed
 * @param readable reads that may be executed
 * @param unreadable reads that failed
 * @param completed the outcomes of operations
 * @param notable role changes, refused messages and other rare decisions, to be logged
 * @param failure null, or a description of the broken invariant that stopped the node; it is the
 *     last effect
 */
public record Effects(
    List<Envelope> messages,
    List<Replication> replications,
    @Nullable Save save,
    @Nullable Fetch fetch,
    long compactionIndex,
    List<Readable> readable,
    List<Long> unreadable,
    List<Completed> completed,
    List<Decision> notable,
    @Nullable String failure) {

  /**
   * A message and its receiver.
   *
   * @param to the receiver
   * @param message the message
   */
  public record Envelope(NodeId to, Message message) {}

  /**
   * An AppendEntries message to which the driver adds the entries from the log. The driver must not
   * send the message after the node has left the term.
   *
   * @param to the receiver
   * @param header the message without its entries
   * @param lastIndex the last entry to send; fewer may be sent if they exceed the size limit
   */
  public record Replication(NodeId to, Message.AppendEntries header, long lastIndex) {}

  /**
   * A snapshot to download.
   *
   * @param from the leader that offers it
   * @param snapshot the snapshot
   */
  public record Fetch(NodeId from, SnapshotMetadata snapshot) {}

  /**
   * Data to write, in this order:
   *
   * <ol>
   *   <li>The hard state, which must be durable before the snapshot and the entries.
   *   <li>The snapshot, which replaces the whole log.
   *   <li>The entries. An entry at or below the end of the log replaces all entries from its index
   *       on.
   * </ol>
   *
   * @param token the number to return in {@link Event.Persisted}
   * @param hardState the new hard state, or null if it did not change
   * @param snapshot the received snapshot after which the log continues, or null
   * @param entries the entries, in the order in which they were appended
   * @param commitIndex the commit index to store with them, as a hint
   */
  public record Save(
      long token,
      @Nullable HardState hardState,
      @Nullable SnapshotMetadata snapshot,
      List<Entry> entries,
      long commitIndex) {}

  /**
   * Reads may be executed once the state machine has applied an index.
   *
   * @param id the id of the batch of reads
   * @param index the index
   * @param byLease whether the leader's lease confirms the reads, and not a quorum
   */
  public record Readable(long id, long index, boolean byLease) {}

  /**
   * An operation has succeeded or failed.
   *
   * @param id the id of the request
   * @param failure the reason of the failure, or null if the operation has succeeded
   * @param mayBeExecuted whether a failed operation may still succeed under another leader
   */
  public record Completed(long id, @Nullable String failure, boolean mayBeExecuted) {}

  /**
   * Returns whether the node has kept its role, and no operation has ended.
   *
   * @return true if the effects concern only entries and reads
   */
  public boolean isRoutine() {
    return notable.isEmpty() && completed.isEmpty() && fetch == null && failure == null;
  }
}

package io.balsa.raft.internal.environment;

/**
 * The limits of a node for memory, messages and files, in bytes. The limits for memory add up to
 * less than a quarter of the heap. {@link io.balsa.raft.core.log.Entry#size} defines the size of an
 * entry.
 *
 * @param proposedBytes the maximum memory of pending commands and reads
 * @param cacheBytes the maximum size of the cache for recent log entries
 * @param applyBytes the maximum size of the committed entries that wait for the state machine
 * @param batchBytes the maximum size of the entries in one message, in one read from disk, or in
 *     one batch for the state machine; a single larger entry is allowed
 * @param messagesInFlight the maximum number of unacknowledged messages with entries for each
 *     follower
 * @param commandBytes the maximum size of a command in one entry, and of a result in one packet.
 *     Larger ones are divided into parts
 * @param snapshotThresholdBytes the default of {@link
 *     io.balsa.raft.RaftNode.Builder#snapshotThreshold}
 * @param fsyncBytes the maximum size of the entries that share an fsync. Writing this many bytes
 *     must take far less than an election timeout. Entries that are saved together always share an
 *     fsync
 * @param segmentBytes the size of a log file
 */
public record Limits(
    long proposedBytes,
    long cacheBytes,
    long applyBytes,
    long batchBytes,
    int messagesInFlight,
    int commandBytes,
    long snapshotThresholdBytes,
    long fsyncBytes,
    long segmentBytes) {
  private static final long MIB = 1 << 20;

  /** The maximum size of a command. Nodes with a heap below 1 GiB accept less. */
  public static final int MAX_COMMAND_BYTES = 64 << 20;

  /** The largest {@code batchBytes}. Nodes with a heap below 64 MiB send less in one message. */
  public static final int MAX_BATCH_BYTES = 1 << 20;

  /**
   * Returns the maximum size of a command on this node. Commands above {@code commandBytes} are
   * stored in parts. All incomplete commands of the cluster together also have at most this size.
   *
   * @return the number of bytes
   */
  public int largeCommandBytes() {
    return (int) Math.max(commandBytes, proposedBytes);
  }

  /**
   * Returns the size of the chunks in which this node sends a snapshot.
   *
   * @return the number of bytes
   */
  public int snapshotChunkBytes() {
    return (int) Math.max(64, batchBytes); // smaller chunks are not worth a round trip
  }

  /**
   * Returns the limits for a heap of a given size.
   *
   * @param heapBytes the maximum size of the heap
   * @return the limits, with at most 64 MiB for each use of memory
   */
  public static Limits forHeap(long heapBytes) {
    return new Limits(
        Math.min(MAX_COMMAND_BYTES, heapBytes / 16),
        Math.min(8 * MIB, heapBytes / 16),
        Math.min(8 * MIB, heapBytes / 32),
        Math.min(MAX_BATCH_BYTES, heapBytes / 64),
        64,
        (int) Math.min(4 * MIB, heapBytes / 64),
        256 * MIB,
        8 * MIB,
        64 * MIB);
  }
}

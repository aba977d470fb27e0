package io.balsa.raft.transport.netty.codec;

import io.netty.util.internal.PlatformDependent;
import java.time.Duration;

/**
 * The limits of a transport. Every transport uses the {@link #DEFAULT} limits, except in tests.
 * Limits for unauthenticated connections are low, because each connection needs memory and a file
 * descriptor.
 *
 * @param messageBytes the maximum length of a message after the handshake, with room for the
 *     largest command or snapshot chunk
 * @param consensusQueueBytes the maximum size of the send queue of a peer's consensus lane, and the
 *     reserved part of its bulk lane; room for about ten thousand acknowledgements
 * @param bulkQueueBytes the maximum size of the send queue of a peer's bulk lane
 * @param totalQueueBytes the maximum size of all send queues together, beyond their reserved parts,
 *     so that groups with slow peers do not block others
 * @param clientBytes the maximum size of the incomplete requests and unread responses of all
 *     clients together. Above the limit, the node disconnects the client with the largest share
 * @param handshakes the maximum number of unfinished inbound handshakes. At the limit, a new
 *     connection replaces the oldest one, so that unauthenticated connections cannot block nodes
 * @param handshakesPerAddress the maximum number of unfinished inbound handshakes from one remote
 *     address
 * @param connections the maximum number of inbound connections
 * @param connectionsPerAddress the maximum number of inbound connections from one remote address
 * @param connectTimeout the maximum time to open a TCP connection
 * @param handshakeTimeout the maximum time for a whole handshake, including TLS
 * @param authorizerTimeout the maximum time for a decision of the {@code Authorizer}
 * @param keepAlive the time without a frame after which an empty one is sent
 * @param silence the time without a received byte after which a connection is closed
 * @param keyCheck the time between two checks of the key files
 * @param firstRetry the backoff after the first failed attempt to connect
 * @param lastRetry the longest backoff
 */
public record TransportLimits(
    int messageBytes,
    int consensusQueueBytes,
    int bulkQueueBytes,
    long totalQueueBytes,
    long clientBytes,
    int handshakes,
    int handshakesPerAddress,
    int connections,
    int connectionsPerAddress,
    Duration connectTimeout,
    Duration handshakeTimeout,
    Duration authorizerTimeout,
    Duration keepAlive,
    Duration silence,
    Duration keyCheck,
    Duration firstRetry,
    Duration lastRetry) {

  private static final int MESSAGE_BYTES = 16 << 20;

  public static final TransportLimits DEFAULT =
      new TransportLimits(
          MESSAGE_BYTES,
          1 << 20,
          16 << 20,
          128L << 20,
          clientBytes(memory()),
          2048,
          1024,
          8192,
          4096,
          Duration.ofSeconds(2),
          Duration.ofSeconds(5),
          Duration.ofSeconds(30),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofMillis(50),
          Duration.ofSeconds(1));

  /** The maximum length of a handshake message, and of the first inbound frame, in bytes. */
  public static final int HANDSHAKE_BYTES = 4096;

  /**
   * Returns a quarter of the given memory, but at least the size of two messages with the maximum
   * length.
   */
  public static long clientBytes(long memory) {
    return Math.max(2 * MESSAGE_BYTES, memory / 4);
  }

  /** Returns the smaller of direct memory and heap, since all bytes pass through both. */
  private static long memory() {
    return Math.min(PlatformDependent.maxDirectMemory(), Runtime.getRuntime().maxMemory());
  }

  public int queueBytes(Lane lane) {
    return lane == Lane.BULK ? bulkQueueBytes : consensusQueueBytes;
  }
}

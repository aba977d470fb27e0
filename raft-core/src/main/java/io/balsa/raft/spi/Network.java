package io.balsa.raft.spi;

import java.io.Closeable;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries frames between processes, for example over gRPC or WebSocket. {@code NetworkTransport.of}
 * turns a network into the transport of a node or host.
 *
 * <p>A network only moves bytes. The transport encodes packets, shakes hands, reconnects, sends
 * keep-alives and ends attempts that take too long.
 *
 * <ul>
 *   <li><b>Order.</b> A connection delivers its frames in order. A frame that is lost, duplicated,
 *       reordered or corrupt does no harm, but ends its connection.
 *   <li><b>Independence.</b> The frames of one connection do not wait behind those of another.
 *       Otherwise, data can delay heartbeats and cause elections.
 *   <li><b>Memory.</b> {@link Connection#send} may buffer without a limit, because the transport
 *       limits the bytes that the other side has not acknowledged.
 *   <li><b>Threads.</b> The event loop of the node calls {@link #connect} and the methods of all
 *       connections, so these methods must not block. Any thread may call a {@link Listener}.
 *   <li><b>Failures.</b> An exception of these methods ends only the connection. An {@link Error}
 *       fails the node.
 * </ul>
 *
 * <p>{@code NetworkContract} of the test kit tests an implementation.
 */
public interface Network extends Closeable {
  /** The size of the largest frame, in bytes: 32 KiB. */
  int MAX_FRAME_BYTES = 32 << 10;

  /**
   * Begins to accept connections. Called once, by the thread that creates the transport.
   *
   * @param acceptor takes each inbound connection, on any thread, and returns its listener
   * @throws IOException if the network cannot listen, for example because its port is in use
   */
  void listen(Function<Connection, Listener> acceptor) throws IOException;

  /**
   * Begins to open a connection. The network then calls {@link Listener#opened} or {@link
   * Listener#closed}, possibly before this method returns.
   *
   * @param address {@code host:port}, as in the list of members
   * @param listener receives the events of the connection
   * @return the connection
   */
  Connection connect(String address, Listener listener);

  /**
   * Stops listening and releases all resources, within a few seconds. Called once, on any thread,
   * after the transport has closed its connections.
   *
   * @throws IOException if the network fails
   */
  @Override
  void close() throws IOException;

  /** A connection, which carries frames in both directions. */
  interface Connection {
    /**
     * Sends a frame after the earlier ones.
     *
     * @param frame 1 to {@link #MAX_FRAME_BYTES} bytes; neither side modifies the array
     */
    void send(byte[] frame);

    /** Called after a series of frames, which the network may hold back until then. */
    default void flush() {}

    /**
     * Closes the connection after the earlier frames, or cancels the attempt to open it. Called
     * once, even after {@link Listener#closed}.
     */
    void close();

    /**
     * Returns the authenticated identity of the other side. Only a transport with an {@code
     * Authorizer} asks for it, after {@link Listener#opened} or the first frame.
     *
     * @return the identity; by default an anonymous one, which such a transport refuses
     * @throws GeneralSecurityException if the credentials contain no valid identity
     */
    default Principal principal() throws GeneralSecurityException {
      return new Principal.Anonymous();
    }

    /**
     * Returns the machine at the other end of an inbound connection, for log lines and for the
     * limit of connections from one address.
     *
     * @return its name or IP address, without a port
     */
    default String remoteHost() {
      return "an unknown address";
    }
  }

  /**
   * Receives the events of one connection, in order. The methods neither block nor throw, and
   * ignore events after the end of the connection.
   */
  interface Listener {
    /**
     * Reports that the connection accepts frames, and knows its {@linkplain Connection#principal
     * principal}. Required for an outbound connection, and optional for an inbound one.
     */
    void opened();

    /**
     * Receives a frame.
     *
     * @param frame the frame, whose array the network may reuse after the call. An empty array
     *     reports that other data has arrived, such as a part of a frame, which keeps a slow
     *     connection open
     */
    void received(byte[] frame);

    /**
     * Reports that the connection has ended, or could not be opened. A prompt report shortens a
     * failover. Without a report, the transport closes the connection after 5 s of silence.
     *
     * @param failure the fault for the log, or null if the other side has closed the connection or
     *     has disappeared
     */
    void closed(@Nullable Throwable failure);
  }
}

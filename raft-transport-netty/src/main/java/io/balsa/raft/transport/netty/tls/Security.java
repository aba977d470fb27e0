package io.balsa.raft.transport.netty.tls;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.transport.netty.Tls;
import io.netty.channel.Channel;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Encrypts and authenticates the sockets of a transport. The defaults belong to one without TLS.
 */
public interface Security {
  /** Returns the security of a node. The call fails if the node cannot use its keys. */
  static Security tls(Tls tls, BackgroundLogger log) throws IOException {
    return new TlsSecurity(new ReloadingCredentials(tls, log), tls, log).ofNode();
  }

  /** Returns the security of a client, which only opens connections. */
  static Security tlsOfClient(Tls tls, BackgroundLogger log) throws IOException {
    return new TlsSecurity(new ReloadingCredentials(tls, log), tls, log);
  }

  static Security none() {
    return () -> AccessRules.NONE;
  }

  AccessRules rules();

  /**
   * Starts to check the keys for changes.
   *
   * @param loop runs tasks on the thread that owns the channels
   * @param periodically repeats a task on that thread
   */
  default void start(Executor loop, Executor periodically) {}

  /** Adds the TLS handler to a new channel, before all other handlers. */
  default void protect(Channel channel, boolean outbound) {}

  /**
   * Returns the identity at the other end of a connection, or throws an exception with the reason
   * why its certificate is invalid.
   */
  default Principal principal(Channel channel) throws CertificateException {
    return new Principal.Anonymous();
  }

  /** Checks that the certificate of this node contains the id of this node. */
  default void checkOwn(NodeId id) {}

  /**
   * Returns the time at which this process's certificate expires, or null without one. Thread-safe.
   */
  default Instant certificateExpiry() {
    return null;
  }

  /** Returns the problems of the keys and certificates. Thread-safe. */
  default List<Problem> problems() {
    return List.of();
  }

  /** Reads the keys immediately. Returns true if the transport now uses new keys. */
  default boolean reload() {
    return false;
  }

  default void close() {}
}

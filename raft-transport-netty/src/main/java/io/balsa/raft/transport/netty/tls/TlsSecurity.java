package io.balsa.raft.transport.netty.tls;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.internal.support.IsolatedFuture;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.codec.Wire;
import io.balsa.raft.transport.netty.concurrent.BlockingCalls;
import io.balsa.raft.transport.netty.concurrent.DaemonThreads;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * TLS for all connections of a transport, with identities from certificates.
 *
 * <ul>
 *   <li>Handshakes and file access run on separate threads, so they never delay a heartbeat.
 *   <li>{@code channels} has all open channels. Only the loop's thread uses it.
 *   <li>After new keys are loaded, connections to peers that are no longer trusted are closed.
 * </ul>
 */
final class TlsSecurity implements Security {
  private static final int THREADS = 2;
  private static final Duration CLOSE_NOTIFY_TIMEOUT = Duration.ofSeconds(1);

  private final ReloadingCredentials keys;
  private final Tls tls;
  private final BackgroundLogger log;
  private final Set<Channel> channels = new LinkedHashSet<>();
  private final BlockingCalls threads;
  private volatile Executor loop;

  /** The credentials that all channels were checked with. */
  private volatile Credentials checked;

  /** The latest check of the keys. Only the loop's thread uses it. */
  private CompletableFuture<Void> check = IsolatedFuture.completedFuture(null);

  TlsSecurity(ReloadingCredentials keys, Tls tls, BackgroundLogger log) {
    this.keys = keys;
    this.tls = tls;
    this.log = log;
    this.checked = keys.current();
    this.threads = new BlockingCalls(DaemonThreads.named("balsa-tls"), THREADS);
  }

  /** Throws if this process's certificate is not a node's. */
  TlsSecurity ofNode() throws IOException {
    if (!(keys.current().self() instanceof Principal.Node)) {
      close();
      throw new IOException(
          ("the certificate in %s is for %s; a node needs a certificate for"
                  + " raft://%s/node/<node id>")
              .formatted(KeyMaterial.chainSource(tls), keys.current().self(), tls.clusterName()));
    }
    return this;
  }

  @Override
  public AccessRules rules() {
    return new AccessRules(tls.clusterName(), tls.authorizer());
  }

  @Override
  public void start(Executor channelLoop, Executor periodically) {
    loop = channelLoop;
    periodically.execute(this::beginCheck);
  }

  private void beginCheck() {
    if (check.isDone()) {
      check.join(); // an error of the previous check fails the transport
      check = CompletableFuture.runAsync(this::reload, threads);
    }
  }

  @Override
  public void protect(Channel channel, boolean outbound) {
    SslHandler handler = new SslHandler(keys.current().engine(outbound), threads);
    // One timeout, set elsewhere, covers the handshake of TLS and that of the protocol.
    handler.setHandshakeTimeoutMillis(0);
    handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_TIMEOUT.toMillis());
    channel.pipeline().addFirst(handler);
    channels.add(channel);
    channel.closeFuture().addListener(closed -> channels.remove(channel));
  }

  @Override
  public Principal principal(Channel channel) throws CertificateException {
    try {
      return Identities.of(certificates(channel)[0], tls);
    } catch (SSLPeerUnverifiedException e) {
      throw new CertificateException("the other side presented no certificate", e);
    }
  }

  private static SSLEngine engine(Channel channel) {
    return channel.pipeline().get(SslHandler.class).engine();
  }

  private static X509Certificate[] certificates(Channel channel) throws SSLPeerUnverifiedException {
    SSLSession session = engine(channel).getSession();
    return List.of(session.getPeerCertificates()).toArray(X509Certificate[]::new);
  }

  @Override
  public void checkOwn(NodeId id) {
    Principal self = keys.current().self();
    if (!self.equals(rules().principalOf(id))) {
      throw new IllegalArgumentException(
          "node %s cannot use the certificate in %s, which is for %s"
              .formatted(id, KeyMaterial.chainSource(tls), self));
    }
  }

  @Override
  public Instant certificateExpiry() {
    return keys.current().end();
  }

  @Override
  public List<Problem> problems() {
    return keys.problems(Instant.now());
  }

  @Override
  public boolean reload() {
    boolean changed = keys.reload();
    if (changed) {
      loop.execute(this::closeUntrusted);
    }
    return changed;
  }

  private void closeUntrusted() {
    Credentials now = keys.current();
    boolean isRenewal = now.trustsAllOf(checked); // keeps peers whose certificates have expired
    for (Channel channel : List.copyOf(channels)) {
      String reason = isRenewal ? null : distrustReason(channel, now);
      if (reason != null) {
        log.warn(
            "closed the connection to {}, because the new keys of this node do not trust it: {}",
            channel.remoteAddress(),
            reason);
        channel.close();
      }
    }
    checked = now;
  }

  /**
   * Returns the reason why a peer is not trusted, or null if it is trusted. A handshake that began
   * with the old keys starts again.
   */
  private static String distrustReason(Channel channel, Credentials now) {
    try {
      now.check(certificates(channel), engine(channel).getUseClientMode());
      return null;
    } catch (SSLPeerUnverifiedException e) {
      return "the handshake had begun with the old keys";
    } catch (CertificateException e) {
      return Wire.printable(e.getMessage());
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}

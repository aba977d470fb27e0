package io.balsa.raft.transport.netty.tls;

import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.Tls;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/**
 * A key pair, its certificate chain and the trusted authorities, checked and ready for use.
 *
 * <ul>
 *   <li>Connections use TLS 1.3 only, and both sides must present a trusted certificate.
 *   <li>This process's certificate is valid now, belongs to the key, names its cluster, and is
 *       trusted by its authorities.
 * </ul>
 */
final class Credentials {
  private static final String[] PROTOCOLS = {"TLSv1.3"};
  private static final Duration MAX_NOTICE = Duration.ofDays(14);

  private final KeyMaterial keys;
  private final SSLContext context;
  private final CertificateValidator trust;
  private final Principal self;

  /** The certificate of this process's chain that expires first. */
  private final X509Certificate firstToExpire;

  private final Instant begin;

  Credentials(Tls tls, KeyMaterial keys) throws IOException {
    this.keys = keys;
    List<X509Certificate> chain = keys.own().chain;
    begin = chain.get(0).getNotBefore().toInstant();
    firstToExpire = Collections.min(chain, Comparator.comparing(X509Certificate::getNotAfter));
    trust = new CertificateValidator(keys.trust());
    try {
      self = ownIdentity(chain.get(0), tls);
      checkTrusted(chain.toArray(X509Certificate[]::new), tls);
      context = SSLContext.getInstance("TLSv1.3");
      context.init(new KeyManager[] {keys.own()}, new TrustManager[] {trust}, null);
    } catch (GeneralSecurityException e) {
      throw new IOException(KeyMaterial.chainSource(tls) + ": " + e.getMessage(), e);
    }
  }

  private static Principal ownIdentity(X509Certificate own, Tls tls) throws CertificateException {
    Principal name = Identities.of(own, tls);
    String cluster =
        name instanceof Principal.Node node ? node.cluster() : ((Principal.Client) name).cluster();
    if (!cluster.equals(tls.clusterName())) {
      throw new CertificateException(
          "the certificate is for " + name + ", but the cluster name is " + tls.clusterName());
    }
    return name;
  }

  /** A node uses its certificate at both ends of connections. */
  private void checkTrusted(X509Certificate[] chain, Tls tls) throws CertificateException {
    try {
      check(chain, false);
      if (self instanceof Principal.Node) {
        check(chain, true);
      }
    } catch (CertificateException e) {
      throw new CertificateException(
          "not trusted by " + KeyMaterial.trustSource(tls) + ": " + e.getMessage(), e);
    } catch (RuntimeException e) { // the JDK reports an empty trust store in this way
      throw new CertificateException(
          "%s has failed: %s. If its store is empty, add the authority with \"keytool -importcert\""
              .formatted(KeyMaterial.trustSource(tls), e.getMessage()),
          e);
    }
  }

  /**
   * Returns whether these credentials can stay in use, because the certificates have not changed.
   * They then take over the trust manager, which may have newer revocation lists.
   */
  boolean continueWith(KeyMaterial latest) {
    boolean isSame = keys.hasSameCertificates(latest);
    if (isSame) {
      trust.delegate = latest.trust();
    }
    return isSame;
  }

  /** Returns the identity in this process's certificate. */
  Principal self() {
    return self;
  }

  /** Returns the time from which on this process's certificate is valid. */
  Instant begin() {
    return begin;
  }

  /** Returns the time at which this process's certificate or one of its issuers expires. */
  Instant end() {
    return firstToExpire.getNotAfter().toInstant();
  }

  /**
   * Returns the time from which on the certificate should have been replaced. Tools replace a
   * certificate after half to nine tenths of its lifetime.
   */
  Instant renewalDue() {
    Duration lastTenth =
        Duration.between(firstToExpire.getNotBefore().toInstant(), end()).dividedBy(10);
    return end().minus(lastTenth.compareTo(MAX_NOTICE) < 0 ? lastTenth : MAX_NOTICE);
  }

  /** Returns the TLS engine of a new connection. */
  SSLEngine engine(boolean outbound) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(outbound);
    engine.setNeedClientAuth(!outbound);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }

  /** Returns whether these credentials trust each authority that others trust. */
  boolean trustsAllOf(Credentials others) {
    return keys.authorities().containsAll(others.keys.authorities());
  }

  /** Returns whether a certificate of a trusted authority was recently refused for its dates. */
  boolean refusesForDates(Instant now) {
    return trust.refusesForDates(now);
  }

  /** Throws if a peer with these certificates is not trusted now. */
  void check(X509Certificate[] chain, boolean outbound) throws CertificateException {
    if (outbound) {
      trust.checkServerTrusted(chain, CertificateValidator.ANY_KEY);
    } else {
      trust.checkClientTrusted(chain, CertificateValidator.ANY_KEY);
    }
  }
}

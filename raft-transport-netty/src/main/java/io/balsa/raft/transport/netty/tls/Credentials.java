package io.balsa.raft.transport.netty.tls;

import io.balsa.raft.transport.netty.Principal;
import io.balsa.raft.transport.netty.Tls;
import io.balsa.raft.transport.netty.codec.Wire;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * A key pair, its certificate chain and the trusted authorities, checked and ready for use.
 *
 * <ul>
 *   <li>Connections use TLS 1.3 only, and both sides must present a trusted certificate.
 *   <li>The own certificate is valid now, belongs to the key, names the own cluster, and is trusted
 *       by the own authorities.
 * </ul>
 */
final class Credentials {
  private static final String[] PROTOCOLS = {"TLSv1.3"};
  private static final Duration MAX_NOTICE = Duration.ofDays(14);

  private final SSLContext context;
  private final CertificateValidator trust;
  private final Principal self;

  /** The certificate of the own chain that expires first. */
  private final X509Certificate firstToExpire;

  private final Instant begin;

  private Credentials(
      SSLContext context, CertificateValidator trust, Principal self, List<X509Certificate> chain) {
    this.context = context;
    this.trust = trust;
    this.self = self;
    begin = chain.get(0).getNotBefore().toInstant();
    firstToExpire = Collections.min(chain, Comparator.comparing(X509Certificate::getNotAfter));
  }

  static Credentials of(Tls tls, KeyFiles files) throws IOException {
    List<X509Certificate> chain = files.chain().certificates();
    X509Certificate own = chain.get(0);
    String algorithm = own.getPublicKey().getAlgorithm();
    if (!algorithm.equals("EC") && !algorithm.equals("RSA")) {
      throw files.chain().invalid("has an unsupported key type, " + algorithm + "; use EC or RSA");
    }
    PrivateKey key = files.key().privateKey(own.getPublicKey());
    try {
      checkBelongs(key, own, files);
      checkOrder(chain, files.chain());
      CertificateValidator trust = trust(files.authorities());
      Principal self = nameOf(own, tls.clusterName(), files.chain());
      checkTrusted(chain, trust, files);
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(keyManagers(key, chain), new TrustManager[] {trust}, null);
      return new Credentials(context, trust, self, chain);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "cannot use the key files %s, %s and %s: %s"
              .formatted(files.chain(), files.key(), files.authorities(), Wire.describe(e)),
          e);
    }
  }

  private static void checkBelongs(PrivateKey key, X509Certificate own, KeyFiles files)
      throws GeneralSecurityException, IOException {
    String algorithm = key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
    byte[] sample = own.getEncoded();
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(sample);
    byte[] signed = signature.sign();
    signature.initVerify(own.getPublicKey());
    signature.update(sample);
    if (!signature.verify(signed)) {
      throw files
          .key()
          .invalid("does not belong to the first certificate in " + files.chain().path());
    }
  }

  private static void checkOrder(List<X509Certificate> chain, PemFile file) throws IOException {
    for (int i = 1; i < chain.size(); i++) {
      try {
        chain.get(i - 1).verify(chain.get(i).getPublicKey());
      } catch (GeneralSecurityException e) {
        throw new IOException(
            file
                + " is not a chain: certificate "
                + (i + 1)
                + " is not the issuer of certificate "
                + i,
            e);
      }
    }
  }

  private static Principal nameOf(X509Certificate own, String clusterName, PemFile chain)
      throws IOException {
    Principal name;
    try {
      name = CertificateName.of(own);
    } catch (CertificateException e) {
      throw new IOException(chain + ": " + e.getMessage(), e);
    }
    String cluster =
        name instanceof Principal.Node node ? node.cluster() : ((Principal.Client) name).cluster();
    if (!cluster.equals(clusterName)) {
      throw chain.invalid("is for " + name + ", but the cluster name is " + clusterName);
    }
    return name;
  }

  private static CertificateValidator trust(PemFile authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    List<X509Certificate> certificates = authorities.certificates();
    for (int i = 0; i < certificates.size(); i++) {
      store.setCertificateEntry("authority-" + i, certificates.get(i));
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return new CertificateValidator((X509TrustManager) factory.getTrustManagers()[0]);
  }

  private static void checkTrusted(
      List<X509Certificate> chain, CertificateValidator trust, KeyFiles files) throws IOException {
    try {
      X509Certificate[] certificates = chain.toArray(X509Certificate[]::new);
      trust.checkClientTrusted(certificates, CertificateValidator.ANY_KEY);
      if (CertificateName.of(chain.get(0)) instanceof Principal.Node) {
        trust.checkServerTrusted(certificates, CertificateValidator.ANY_KEY);
      }
    } catch (CertificateException e) {
      throw new IOException(
          files.chain() + " is not trusted by " + files.authorities() + ": " + e.getMessage(), e);
    }
  }

  private static KeyManager[] keyManagers(PrivateKey key, List<X509Certificate> chain)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    store.setKeyEntry("self", key, new char[0], chain.toArray(X509Certificate[]::new));
    KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
    factory.init(store, new char[0]);
    return factory.getKeyManagers();
  }

  /** Returns a key store in memory. */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  /** Returns the identity in the own certificate. */
  Principal self() {
    return self;
  }

  /** Returns the time from which on the own certificate is valid. */
  Instant begin() {
    return begin;
  }

  /** Returns the time at which the own certificate or one of its issuers expires. */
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
    return List.of(trust.getAcceptedIssuers())
        .containsAll(List.of(others.trust.getAcceptedIssuers()));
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

package io.balsa.raft.transport.netty;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.transport.netty.certificates.Authority;
import io.balsa.raft.transport.netty.codec.TransportLimits;
import io.balsa.raft.transport.netty.tls.PemFile;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Nodes on loopback with TLS, and raw connections with TLS. */
public final class SecureNodes {
  /** As {@link TestNode#LIMITS}, with fewer connections. */
  public static final TransportLimits LIMITS = limits(Duration.ofHours(1), Duration.ofHours(1));

  public static final Authority AUTHORITY = new Authority("the cluster's authority");

  private SecureNodes() {}

  static TransportLimits lookingForKeysOften() {
    return limits(Duration.ofHours(1), Duration.ofMillis(20));
  }

  static TransportLimits limits(Duration handshake, Duration keyCheck) {
    return new TransportLimits(
        4 << 20,
        64 << 10,
        2 << 20,
        64L << 20,
        64L << 20,
        8,
        6,
        100,
        50,
        Duration.ofMillis(1000),
        handshake,
        Duration.ofMinutes(2),
        Duration.ofMillis(200),
        Duration.ofHours(1),
        keyCheck,
        Duration.ofMillis(10),
        Duration.ofMillis(100));
  }

  public static TestNode named(String id) throws IOException {
    return at(id, KeyDirectory.of(AUTHORITY, KeyDirectory.node(id)).tls(), new LogLines().logger());
  }

  static TestNode at(String id, Tls tls, BackgroundLogger log) throws IOException {
    return at(id, Security.tls(tls, log));
  }

  static TestNode at(String id, Security security) throws IOException {
    return TestNode.with(id, LIMITS, security);
  }

  /** Connects with these key files. */
  static RawConnection connect(TestNode node, KeyDirectory keys, String... protocols)
      throws IOException {
    return new RawConnection(socket(node, keys, protocols));
  }

  /** Connects with a new certificate of the cluster's authority. */
  static RawConnection connect(TestNode node, String uri) throws IOException {
    return connect(node, KeyDirectory.of(AUTHORITY, uri), "TLSv1.3");
  }

  private static SSLSocket socket(TestNode node, KeyDirectory keys, String... protocols)
      throws IOException {
    Socket plain = new Socket(InetAddress.getByName("127.0.0.1"), node.port());
    SSLSocket socket =
        (SSLSocket)
            context(keys).getSocketFactory().createSocket(plain, "127.0.0.1", node.port(), true);
    socket.setEnabledProtocols(protocols);
    return socket;
  }

  /** Uses the files without checking them. */
  public static SSLContext context(KeyDirectory keys) throws IOException {
    try {
      KeyStore own = KeyStore.getInstance("PKCS12");
      own.load(null, null);
      if (keys.file("own.pem").toFile().exists()) {
        List<X509Certificate> chain = PemFile.read("", keys.file("own.pem")).certificates();
        own.setKeyEntry(
            "own",
            PemFile.read("", keys.file("own.key")).privateKey(chain.get(0).getPublicKey()),
            new char[0],
            chain.toArray(X509Certificate[]::new));
      }
      KeyStore trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      trusted.setCertificateEntry(
          "ca", PemFile.read("", keys.file("ca.pem")).certificates().get(0));
      KeyManagerFactory keyFactory = KeyManagerFactory.getInstance("SunX509");
      keyFactory.init(own, new char[0]);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      TrustManager[] managers = trust.getTrustManagers();
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keyFactory.getKeyManagers(), managers, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }
}

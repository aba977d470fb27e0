package io.balsa.raft.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.spi.Principal;
import io.balsa.raft.transport.netty.certificates.Authority;
import io.balsa.raft.transport.netty.certificates.Authority.Issued;
import io.balsa.raft.transport.netty.codec.Hello;
import io.balsa.raft.transport.netty.codec.Refusal;
import io.balsa.raft.transport.netty.codec.Welcome;
import io.balsa.raft.transport.netty.tls.PemFile;
import io.balsa.raft.transport.netty.tls.Security;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real handshakes with PKCS #12 key stores, and with certificates that have only DNS names. */
@Tag("slow")
class CompanyCertificatesTest {
  private static final Authority COMPANY = new Authority("company");
  private static final char[] PASSWORD = "secret".toCharArray();
  private static final KeyStore.PasswordProtection QUICK_PROTECTION =
      new KeyStore.PasswordProtection(
          PASSWORD, "PBEWithHmacSHA256AndAES_256", new PBEParameterSpec(new byte[16], 1));
  private static final String NODE_1 = "DNS:orders-1.example.com";
  private static final String NODE_2 = "DNS:orders-2.example.com";
  private static final String SHOP = "DNS:shop.example.com";
  private static final IdentityMapper NAMES =
      IdentityMapper.dnsNames(List.of("orders-*.example.com"), List.of("shop.example.com"));

  private static X509Certificate parse(String pem) throws IOException {
    return new PemFile("", Path.of(""), pem).certificates().get(0);
  }

  private static KeyManagerFactory keys(Issued... entries) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (Issued entry : entries) {
      X509Certificate[] chain = {parse(entry.certificate())};
      PemFile key = new PemFile("", Path.of(""), entry.key());
      var own = new KeyStore.PrivateKeyEntry(key.privateKey(chain[0].getPublicKey()), chain);
      store.setEntry("key" + store.size(), own, QUICK_PROTECTION);
    }
    KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
    factory.init(store, PASSWORD);
    return factory;
  }

  private static TrustManagerFactory trusting(Authority... authorities) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (Authority authority : authorities) {
      store.setCertificateEntry("authority" + store.size(), parse(authority.certificate()));
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return factory;
  }

  private static Tls.Builder withKeyStore(Issued... entries) throws Exception {
    return Tls.builder()
        .clusterName(KeyDirectory.CLUSTER)
        .keyManagers(keys(entries)::getKeyManagers)
        .trustManagers(trusting(COMPANY)::getTrustManagers)
        .identities(NAMES);
  }

  private static Tls.Builder withFiles(Issued own) {
    return KeyDirectory.of(COMPANY, own).settings().identities(NAMES);
  }

  private static TestNode start(String id, Tls.Builder tls) throws IOException {
    return SecureNodes.at(id, tls.build(), new LogLines().logger());
  }

  private static Welcome welcome(TestNode node, Issued own, Hello hello) throws IOException {
    try (RawConnection other =
        SecureNodes.connect(node, KeyDirectory.of(COMPANY, own), "TLSv1.3")) {
      return other.send(hello).answer();
    }
  }

  private static void assertCannotStart(Tls.Builder tls, String... words) {
    assertThatThrownBy(() -> NettyTransport.bind("127.0.0.1:0", tls.build()).close())
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(words);
  }

  @Test
  void connectsNodesAndClientsWithKeyStoresAndFiles() throws Exception {
    KeyManagerFactory keys = keys(COMPANY.issueWithTraditionalKey("RSA", NODE_1));
    TrustManagerFactory trust = trusting(COMPANY);
    // docs/operate/security.md begins
    Tls tls =
        Tls.builder()
            .clusterName("orders")
            .keyManagers(keys::getKeyManagers) // a KeyManagerFactory
            .trustManagers(trust::getTrustManagers) // a TrustManagerFactory
            .identities(
                IdentityMapper.dnsNames(
                    List.of("orders-*.example.com"), // the nodes
                    List.of("shop.example.com", "ops.example.com"))) // the clients
            .authorizer(Authorizer.administrators("ops.example.com"))
            .build();
    // docs/operate/security.md ends
    Tls ofShop = withKeyStore(COMPANY.issueForOneSide(false, SHOP)).build();
    try (TestNode one = SecureNodes.at("orders-1", tls, new LogLines().logger());
        TestNode two = start("orders-2", withFiles(COMPANY.issue(NODE_2)));
        RaftClient shop =
            RaftClient.builder(one.address()).group(TestNode.GROUP).tls(ofShop).open()) {
      TestNode.connect(one, two);
      new EchoService(one);
      assertThat(shop.withTimeout(Duration.ofMinutes(2)).propose(new byte[] {7}).join())
          .containsExactly(7);
    }
  }

  @Test
  void se02_refusesOtherServicesWithTheirNames() throws Exception {
    Issued billing = COMPANY.issue("DNS:billing.example.com", "DNS:*.example.com");
    Hello ofPeer = BadInput.hello("orders-2", "orders-1");
    try (TestNode node = start("orders-1", withFiles(COMPANY.issue(NODE_1)))) {
      for (Hello hello :
          List.of(ofPeer, Hello.ofClient(Hello.CLIENT), Hello.ofClient(Hello.ADMIN))) {
        Welcome welcome = welcome(node, billing, hello);
        assertThat(welcome.refusal()).isEqualTo(Refusal.CERTIFICATE);
        assertThat(welcome.reason()).contains("CN=subject", "billing.example.com", "*.example.com");
      }
      assertThat(welcome(node, COMPANY.issue(SHOP), ofPeer).refusal())
          .isEqualTo(Refusal.CERTIFICATE);
      assertThat(node.inbox.connections).isEmpty();
    }
  }

  @Test
  void se02_faultyMapperRefusesOnlyThatCertificate() throws Exception {
    IdentityMapper faulty =
        (certificate, cluster) -> {
          String names = certificate.getSubjectAlternativeNames().toString();
          if (names.contains("throws")) {
            throw new IllegalStateException("on purpose");
          }
          return names.contains("anonymous")
              ? new Principal.Anonymous()
              : NAMES.identify(certificate, cluster);
        };
    Hello hello = Hello.ofClient(Hello.CLIENT);
    try (TestNode node = start("orders-1", withFiles(COMPANY.issue(NODE_1)).identities(faulty))) {
      assertThat(welcome(node, COMPANY.issue("DNS:throws"), hello).reason())
          .contains("throws", "on purpose");
      assertThat(welcome(node, COMPANY.issue("DNS:anonymous"), hello).isRefusal()).isTrue();
      assertThat(welcome(node, COMPANY.issue(SHOP), hello).isRefusal()).isFalse();
    }
  }

  @Test
  void checksTheExtendedKeyUsage() throws Exception {
    assertCannotStart(withFiles(COMPANY.issueForOneSide(true, NODE_1)), "Extended key usage");
    assertCannotStart(withFiles(COMPANY.issueForOneSide(false, NODE_1)), "Extended key usage");
    try (TestNode node = start("orders-1", withFiles(COMPANY.issue(NODE_1)))) {
      assertHandshakeFails(node, COMPANY.issueForOneSide(true, SHOP));
    }
  }

  private static void assertHandshakeFails(TestNode node, Issued own) {
    assertThatThrownBy(() -> welcome(node, own, Hello.ofClient(Hello.CLIENT)))
        .isInstanceOf(IOException.class);
  }

  @Test
  void choosesTheLatestKeyWithAnIdentity() throws Exception {
    Issued https = COMPANY.issue("DNS:www.example.com");
    Instant now = Instant.now();
    Issued expired = COMPANY.issue(now.minusSeconds(120), now.minusSeconds(60), NODE_1);
    try (TestNode one = start("orders-1", withKeyStore(https, expired, COMPANY.issue(NODE_1)));
        TestNode two = start("orders-2", withFiles(COMPANY.issue(NODE_2)))) {
      TestNode.connect(one, two);
    }
    assertCannotStart(withKeyStore(https), "www.example.com");
    assertCannotStart(
        withKeyStore(COMPANY.issue(NODE_1), COMPANY.issue(NODE_2)), "orders-1", "orders-2");
  }

  @Test
  void followsNewManagers() throws Exception {
    Authority next = new Authority("next");
    AtomicReference<KeyManagerFactory> keys = new AtomicReference<>(keys(COMPANY.issue(NODE_1)));
    AtomicReference<TrustManagerFactory> trust = new AtomicReference<>(trusting(COMPANY));
    Tls.Builder tls =
        withKeyStore()
            .keyManagers(() -> keys.get().getKeyManagers())
            .trustManagers(() -> trust.get().getTrustManagers());
    Security security = Security.tls(tls.build(), new LogLines().logger());
    try (TestNode one = SecureNodes.at("orders-1", security);
        TestNode two = start("orders-2", withFiles(COMPANY.issue(NODE_2)));
        TestNode three =
            start(
                "orders-3",
                KeyDirectory.of(next, "DNS:orders-3.example.com").settings().identities(NAMES))) {
      TestNode.connect(one, two);
      assertThat(security.reload()).isFalse();
      keys.set(keys(next.issue(NODE_1)));
      trust.set(trusting(next));
      assertThat(security.reload()).isTrue();
      assertThat(one.inbox.nextLoss()).isEqualTo(two.id());
      TestNode.connect(one, three);
    }
  }

  /** As after the download of a revocation list. */
  @Test
  void followsANewTrustManagerWithTheSameAuthorities() throws Exception {
    AtomicReference<TrustManager[]> trust =
        new AtomicReference<>(trusting(COMPANY).getTrustManagers());
    Tls tls = withKeyStore(COMPANY.issue(NODE_1)).trustManagers(trust::get).build();
    Security security = Security.tls(tls, new LogLines().logger());
    try (TestNode node = SecureNodes.at("orders-1", security)) {
      trust.set(new TrustManager[] {new RevokesAll(parse(COMPANY.certificate()))});
      security.reload();
      assertHandshakeFails(node, COMPANY.issue(SHOP));
    }
  }

  @Test
  void reportsAnEmptyTrustStore() throws Exception {
    Tls tls =
        withKeyStore(COMPANY.issue(NODE_1)).trustManagers(trusting()::getTrustManagers).build();
    assertThatThrownBy(() -> Security.tls(tls, new LogLines().logger()))
        .isInstanceOf(IOException.class);
  }

  private record RevokesAll(X509Certificate authority) implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("revoked");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("revoked");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[] {authority};
    }
  }

  @Test
  void rejectsFilesBesideManagers() throws Exception {
    assertThatThrownBy(withKeyStore().privateKey(Path.of("a.pem"))::build)
        .hasMessageContaining("keyManagers");
    assertThatThrownBy(withKeyStore().trustedAuthorities(Path.of("a.pem"))::build)
        .hasMessageContaining("trustManagers");
  }
}

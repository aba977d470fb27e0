package io.balsa.raft.transport.netty;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.internal.protocol.ProcessId;
import io.balsa.raft.model.NodeId;
import io.balsa.raft.transport.netty.certificates.Authority;
import io.balsa.raft.transport.netty.certificates.PastedKey;
import io.balsa.raft.transport.netty.tls.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** TR-09: missing, unreadable and unsuitable keys are errors, not warnings. */
class TlsSettingsTest {
  private static final Authority AUTHORITY = SecureNodes.AUTHORITY;

  private static void assertRefused(KeyDirectory keys, String... words) {
    assertThatThrownBy(() -> NettyTransport.bind("127.0.0.1:0", keys.tls()).close())
        .isInstanceOf(IOException.class)
        .message()
        .contains(words)
        .doesNotContain("BEGIN");
  }

  private static KeyDirectory good() {
    return KeyDirectory.of(AUTHORITY, KeyDirectory.node("n1"));
  }

  @Test
  void bindsWithTheDocumentedSettings(@TempDir Path keys) throws IOException {
    AUTHORITY.issue("raft://orders/node/n1").writeTo(keys, "n1");
    Files.writeString(keys.resolve("authorities.pem"), AUTHORITY.certificate());
    // docs/operate/security.md begins
    Tls tls =
        Tls.builder()
            .clusterName("orders")
            .certificateChain(keys.resolve("n1.pem"))
            .privateKey(keys.resolve("n1.key"))
            .trustedAuthorities(keys.resolve("authorities.pem"))
            .authorizer(Authorizer.administrators("ops"))
            .build();
    // docs/operate/security.md ends
    NettyTransport.bind("127.0.0.1:0", tls).close();
  }

  @Test
  void tr09_namesMissingSettings() {
    Path file = Path.of("x.pem");
    assertThatThrownBy(() -> Tls.builder().certificateChain(file).build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("clusterName, privateKey, trustedAuthorities");
    assertThatThrownBy(() -> Tls.builder().clusterName("c").privateKey(file).build())
        .hasMessageContaining("certificateChain, trustedAuthorities");
    assertThatThrownBy(() -> Tls.builder().clusterName("a/b")).hasMessageContaining("a/b");
    assertThatThrownBy(() -> Tls.builder().build())
        .hasMessageContaining("clusterName, certificateChain, privateKey, trustedAuthorities");
  }

  @Test
  void tr09_namesUnreadableFiles() throws IOException {
    for (String name : new String[] {"own.pem", "own.key", "ca.pem"}) {
      KeyDirectory gone = good();
      Files.delete(gone.file(name));
      assertRefused(gone, gone.file(name) + " does not exist");
      KeyDirectory directory = good();
      Files.delete(directory.file(name));
      Files.createDirectory(directory.file(name));
      assertRefused(directory, "cannot read", directory.file(name).toString());
      KeyDirectory empty = good();
      Files.writeString(empty.file(name), "");
      assertRefused(empty, empty.file(name) + " contains no");
    }
  }

  @ParameterizedTest
  @MethodSource("io.balsa.raft.transport.netty.certificates.PastedKey#forms")
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a path cannot contain a line break")
  void neverRepeatsAKeyThatWasGivenAsAPath(PastedKey key) {
    List<BiFunction<Tls.Builder, Path, Tls.Builder>> settings =
        List.of(
            Tls.Builder::privateKey,
            Tls.Builder::certificateChain,
            Tls.Builder::trustedAuthorities);
    for (var setting : settings) {
      Throwable refusal = catchThrowable(() -> setting.apply(Tls.builder(), Path.of(key.text())));
      assertThat(refusal)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("path")
          .hasMessageNotContaining(key.excerpt())
          .hasNoCause();
    }
  }

  @Test
  void acceptsPathsThatResembleAKey(@TempDir Path directory) throws IOException {
    Path existing = Files.createFile(directory.resolve("Ab1".repeat(30)));
    Path missing =
        Path.of("/Users/Ann/Library/Orders/production/certificates/current/nodes/n1.key");
    assertThatNoException()
        .isThrownBy(() -> Tls.builder().privateKey(existing).privateKey(missing));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void tr09_namesAMissingPermission() throws IOException {
    KeyDirectory keys = good();
    Path key = keys.file("own.key");
    Files.delete(key);
    Files.createSymbolicLink(key, Path.of("/proc/sys/vm/drop_caches")); // not even root may read it
    assertRefused(keys, "no permission to read", key + ". Check its owner");
  }

  @Test
  void tr09_namesCorruptFiles() throws IOException {
    for (String name : new String[] {"own.pem", "own.key", "ca.pem"}) {
      KeyDirectory cut = good();
      String text = Files.readString(cut.file(name));
      int middle = text.length() / 2;
      Files.writeString(cut.file(name), text.substring(0, middle) + text.substring(middle + 8));
      assertRefused(cut, cut.file(name).toString());
      KeyDirectory half = good();
      Files.writeString(half.file(name), text.substring(0, middle));
      assertRefused(half, half.file(name) + " has a PEM block that is incomplete");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsACombinedFileAsWindowsSavesIt(String charset) throws IOException {
    KeyDirectory keys = good();
    String text =
        "\uFEFFBag Attributes\n  friendlyName: n-1\n"
            + "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"
            + Files.readString(keys.file("own.key"))
            + "# the certificate\n"
            + Files.readString(keys.file("own.pem")).indent(2);
    for (String name : List.of("own.pem", "own.key")) {
      Files.write(keys.file(name), text.replace("\n", "\r\n").getBytes(charset));
    }
    Files.writeString(keys.file("ca.pem"), new Authority("old").certificate());
    Files.write(keys.file("ca.pem"), AUTHORITY.certificate().getBytes(charset), APPEND);
    assertThatNoException()
        .isThrownBy(() -> NettyTransport.bind("127.0.0.1:0", keys.tls()).close());
  }

  static Stream<Arguments> unusableAuthorities() {
    String pem = AUTHORITY.certificate();
    String body = pem.replaceAll("-----.*-----", "");
    return Stream.of(
        Arguments.of("TRUSTED CERTIFICATE", pem.replace("CERT", "TRUSTED CERT")),
        Arguments.of("PKCS7", pem.replace("CERTIFICATE", "PKCS7")),
        Arguments.of("X509 CRL", pem.replace("CERTIFICATE", "X509 CRL")),
        Arguments.of("incomplete", pem.replaceAll("-----END.*", "")),
        Arguments.of("incomplete", pem.replaceAll("-----BEGIN.*", "")),
        Arguments.of("incomplete", body),
        Arguments.of("commented out", pem.replaceAll("(?m)^", "# ")),
        Arguments.of("DER", new String(Base64.getMimeDecoder().decode(body), ISO_8859_1)),
        Arguments.of("Base64", Base64.getEncoder().encodeToString(pem.getBytes(ISO_8859_1))));
  }

  @ParameterizedTest(name = "{index}: {0}")
  @MethodSource("unusableAuthorities")
  void skipsNoAuthority(String cause, String text) throws IOException {
    for (String before : List.of("", AUTHORITY.certificate())) {
      KeyDirectory keys = good();
      Files.writeString(keys.file("ca.pem"), before + text, ISO_8859_1);
      assertRefused(keys, keys.file("ca.pem").toString(), cause);
    }
  }

  @Test
  void commentIsNoIncompleteBlock() throws IOException {
    Path file = good().file("ca.pem");
    Files.writeString(file, "subject=CN = BACK-END CA\n" + AUTHORITY.certificate());
    assertThat(PemFile.read("authorities", file).certificates()).hasSize(1);
  }

  @Test
  void namesAnEncryptedKeyInTheOlderFormat() throws IOException {
    KeyDirectory keys = good();
    String headers = "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\n";
    String key = Files.readString(keys.file("own.key")).replace("PRIVATE", "EC PRIVATE");
    Files.writeString(keys.file("own.key"), key.replaceFirst("\n", headers));
    assertRefused(keys, "ENCRYPTED", "openssl pkcs8");
  }

  @Tag("slow")
  @Test
  void namesAKeyOfAnotherSize() throws Exception {
    KeyDirectory keys =
        KeyDirectory.of(
            AUTHORITY, AUTHORITY.issueWithTraditionalKey("RSA", KeyDirectory.node("n1")));
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(1024);
    byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
    Files.writeString(
        keys.file("own.key"),
        "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(key)));
    assertRefused(keys, "does not belong");
  }

  /** By default, LibreSSL spells out the parameters of a curve, which Java refuses. */
  @Test
  void documentedCommandsNameTheirCurve() throws IOException {
    assertThat(Files.readAllLines(Path.of("../docs/operate/security.md")))
        .filteredOn(line -> line.contains("-newkey ec"))
        .isNotEmpty()
        .allMatch(line -> line.contains("-pkeyopt ec_param_enc:named_curve"));
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC"})
  void readsKeysInTheOlderFormats(String algorithm) throws IOException {
    Authority.Issued own = AUTHORITY.issueWithTraditionalKey(algorithm, KeyDirectory.node("n1"));
    assertThat(own.key()).startsWith("-----BEGIN " + algorithm + " PRIVATE KEY-----");
    try (TestNode n1 =
            SecureNodes.at("n1", KeyDirectory.of(AUTHORITY, own).tls(), new LogLines().logger());
        TestNode n2 = SecureNodes.named("n2")) {
      TestNode.connect(n1, n2);
    }
  }

  @Tag("slow")
  @Test
  void tr09_explainsUnsupportedKeyFormats() throws IOException {
    KeyDirectory encrypted = good();
    String text = Files.readString(encrypted.file("own.key"));
    Files.writeString(
        encrypted.file("own.key"), text.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"));
    assertRefused(
        encrypted, encrypted.file("own.key").toString(), "ENCRYPTED PRIVATE KEY", "openssl pkcs8");
    KeyDirectory other = good();
    Authority.Issued rsa = AUTHORITY.issueWithTraditionalKey("RSA", KeyDirectory.node("n1"));
    Files.writeString(other.file("own.key"), rsa.key());
    assertRefused(other, other.file("own.key").toString(), "not an EC key");
  }

  @Test
  void tr09_namesFilesThatDoNotMatch() throws IOException {
    KeyDirectory keys = good();
    Files.writeString(keys.file("own.key"), AUTHORITY.issue(KeyDirectory.node("n1")).key());
    assertRefused(
        keys, keys.file("own.key") + " does not belong to", keys.file("own.pem").toString());
    KeyDirectory other = good().trusting(new Authority("another"));
    assertRefused(
        other, other.file("own.pem").toString(), "not trusted by", other.file("ca.pem").toString());
    KeyDirectory chain = good();
    String own = Files.readString(chain.file("own.pem"));
    Files.writeString(chain.file("own.pem"), own + new Authority("another").certificate());
    assertRefused(chain, chain.file("own.pem") + " is not a chain: certificate 2");
  }

  @Test
  void tr09_namesExpiredAndFutureCertificates() {
    Instant now = Instant.now();
    Duration hour = Duration.ofHours(1);
    String n1 = KeyDirectory.node("n1");
    Instant over = now.minus(hour);
    KeyDirectory expired = KeyDirectory.of(AUTHORITY, AUTHORITY.issue(over.minus(hour), over, n1));
    assertRefused(expired, expired.file("own.pem").toString(), "node/n1", " expired at ");
    Instant soon = now.plus(hour);
    KeyDirectory early = KeyDirectory.of(AUTHORITY, AUTHORITY.issue(soon, soon.plus(hour), n1));
    assertRefused(early, early.file("own.pem").toString(), " is not valid before ");
  }

  @Test
  void se02_nodeNeedsExactlyOneIdentityInItsCluster() {
    assertRefused(KeyDirectory.of(AUTHORITY), "does not identify a node");
    assertRefused(KeyDirectory.of(AUTHORITY, "https://x/y"), "does not identify a node");
    assertRefused(
        KeyDirectory.of(AUTHORITY, "raft://orders/n1"), "does not identify", "raft://orders/n1");
    assertRefused(KeyDirectory.of(AUTHORITY, "raft://orders/node/a/b"), "does not identify");
    assertRefused(
        KeyDirectory.of(AUTHORITY, KeyDirectory.node("n1"), KeyDirectory.node("n2")),
        "several identities");
    assertRefused(KeyDirectory.of(AUTHORITY, "raft://bills/node/n1"), "raft://bills/node/n1");
    assertRefused(
        KeyDirectory.of(AUTHORITY, KeyDirectory.client("shop")), "raft://orders/client/shop");
  }

  @Test
  void se02_rejectsJoinUnderAnotherNodeId() throws IOException {
    try (TcpTransport transport = TcpTransport.bind("127.0.0.1:0", good().tls())) {
      ProcessId other = new ProcessId(new NodeId("n2"), 1);
      assertThatThrownBy(() -> transport.start(other, "g", new RecordingReceiver()))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("node n2")
          .hasMessageContaining("raft://orders/node/n1");
    }
  }

  @Test
  void ignoresOtherAlternativeNames() throws IOException {
    KeyDirectory keys =
        KeyDirectory.of(AUTHORITY, "spiffe://x/y", KeyDirectory.node("n1"), "https://z");
    NettyTransport.bind("127.0.0.1:0", keys.tls()).close();
    assertThat(keys.tls())
        .hasToString("TLS for cluster orders with the certificate in " + keys.file("own.pem"));
  }
}

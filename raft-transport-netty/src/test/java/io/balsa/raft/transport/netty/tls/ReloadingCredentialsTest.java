package io.balsa.raft.transport.netty.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.spi.BackgroundLogger;
import io.balsa.raft.transport.netty.KeyDirectory;
import io.balsa.raft.transport.netty.certificates.Authority;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadingCredentialsTest {
  private final Authority authority = new Authority("a");
  private final ReloadingCredentials credentials =
      new ReloadingCredentials(
          KeyDirectory.of(authority, KeyDirectory.node("n1")).tls(),
          new BackgroundLogger(getClass()));

  ReloadingCredentialsTest() throws IOException {}

  /** Presents a certificate that begins in an hour, followed by that of the trusted authority. */
  private void presentEarlyCertificate(Authority issuer) throws IOException {
    Instant begin = Instant.now().plusSeconds(3600);
    String own = issuer.issue(begin, begin.plusSeconds(60), KeyDirectory.node("n2")).certificate();
    present(own + authority.certificate(), "is not valid before");
  }

  private void present(String certificates, String refusal) throws IOException {
    X509Certificate[] chain =
        new PemFile("chain", Path.of("own.pem"), certificates)
            .certificates()
            .toArray(X509Certificate[]::new);
    assertThatThrownBy(() -> credentials.current().check(chain, false))
        .hasMessageContaining(refusal);
  }

  /** For example, the process has no direct memory left to read the files. */
  @Test
  void warnsOfAnUncheckedFailureOfTheRenewal(@TempDir Path directory) throws IOException {
    KeyDirectory keys = KeyDirectory.of(authority, KeyDirectory.node("n1"));
    ReloadingCredentials failing;
    try (FileSystem zip =
        FileSystems.newFileSystem(directory.resolve("keys.zip"), Map.of("create", "true"))) {
      Path chain = Files.copy(keys.tls().certificateChain(), zip.getPath("own.pem"));
      failing =
          new ReloadingCredentials(
              keys.settings().certificateChain(chain).build(), new BackgroundLogger(getClass()));
    }
    assertThat(failing.reload()).isFalse();
    assertThat(failing.warning()).contains("ClosedFileSystemException");
  }

  @Test
  void computesNothingWithTheKeyOfAStranger() throws IOException {
    present(Authority.withHostileKey().repeat(2), "is not valid before");
    assertThat(credentials.warning()).isEmpty();
  }

  /** A node with a late clock refuses all clients with new certificates. */
  @Test
  void warnsForAWhileOfARefusedCertificateThatIsNotValidYet() throws IOException {
    Instant now = Instant.now();
    presentEarlyCertificate(new Authority("a"));
    assertThat(credentials.warning(now)).as("a stranger with the same name").isEmpty();

    presentEarlyCertificate(authority);
    assertThat(credentials.warning(now)).contains("not valid yet", "time of day");
    assertThat(credentials.warning(Instant.now().plusSeconds(61))).isEmpty();
  }

  /** A node with an early clock refuses all clients with short certificates. */
  @Test
  void warnsForAWhileOfARefusedCertificateThatHasExpired() throws IOException {
    Instant now = Instant.now();
    Instant end = now.minusSeconds(3600);
    String name = KeyDirectory.node("n2");
    present(new Authority("a").issue(end.minusSeconds(60), end, name).certificate(), "expired");
    assertThat(credentials.warning(now)).as("a stranger with the same name").isEmpty();

    present(authority.issue(end.minusSeconds(60), end, name).certificate(), "expired");
    assertThat(credentials.warning(now)).contains("has expired", "time of day");
    assertThat(credentials.current().refusesForDates(end)).as("a corrected clock").isFalse();
    assertThat(credentials.warning(Instant.now().plusSeconds(61))).isEmpty();
  }

  @Test
  void warnsOfAnIntermediateAuthorityThatHasExpired() throws IOException {
    Instant end = Instant.now().minusSeconds(3600);
    Authority intermediate = new Authority("b");
    String own = intermediate.issue(KeyDirectory.node("n2")).certificate();
    present(own + new Authority("a").certify(intermediate, end), "CN=b issued by CN=a expired");
    assertThat(credentials.warning()).as("a stranger with the same name").isEmpty();

    present(own + authority.certify(intermediate, end), "CN=b issued by CN=a expired");
    assertThat(credentials.warning()).contains("has expired");
  }

  /** The node then refuses the certificates of all new clients. */
  @Test
  void warnsIfTheTimeOfDayWentBack() {
    assertThat(credentials.warning(Instant.now())).isEmpty();
    assertThat(credentials.warning(Instant.EPOCH)).contains("is not valid before", "time of day");
  }
}

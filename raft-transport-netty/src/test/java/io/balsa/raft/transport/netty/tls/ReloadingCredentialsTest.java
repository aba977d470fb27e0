package io.balsa.raft.transport.netty.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.support.BackgroundLogger;
import io.balsa.raft.status.NodeStatus.Condition;
import io.balsa.raft.status.NodeStatus.Problem;
import io.balsa.raft.transport.netty.KeyDirectory;
import io.balsa.raft.transport.netty.certificates.Authority;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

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

  @Test
  void computesNothingWithTheKeyOfAStranger() throws IOException {
    present(Authority.withHostileKey().repeat(2), "is not valid before");
    assertThat(conditions(Instant.now())).isEmpty();
  }

  /** A node with a late clock refuses all clients with new certificates. */
  @Test
  void warnsForAWhileOfARefusedCertificateThatIsNotValidYet() throws IOException {
    Instant now = Instant.now();
    presentEarlyCertificate(new Authority("a"));
    assertThat(conditions(now)).as("a stranger with the same name").isEmpty();

    presentEarlyCertificate(authority);
    assertThat(conditions(now)).containsExactly(Condition.CERTIFICATE);
    assertThat(conditions(Instant.now().plusSeconds(61))).isEmpty();
  }

  /** A node with an early clock refuses all clients with short certificates. */
  @Test
  void warnsForAWhileOfARefusedCertificateThatHasExpired() throws IOException {
    Instant now = Instant.now();
    Instant end = now.minusSeconds(3600);
    String name = KeyDirectory.node("n2");
    present(new Authority("a").issue(end.minusSeconds(60), end, name).certificate(), "expired");
    assertThat(conditions(now)).as("a stranger with the same name").isEmpty();

    present(authority.issue(end.minusSeconds(60), end, name).certificate(), "expired");
    assertThat(conditions(now)).containsExactly(Condition.CERTIFICATE);
    assertThat(credentials.current().refusesForDates(end)).as("a corrected clock").isFalse();
    assertThat(conditions(Instant.now().plusSeconds(61))).isEmpty();
  }

  @Test
  void warnsOfAnIntermediateAuthorityThatHasExpired() throws IOException {
    Instant end = Instant.now().minusSeconds(3600);
    Authority intermediate = new Authority("b");
    String own = intermediate.issue(KeyDirectory.node("n2")).certificate();
    present(own + new Authority("a").certify(intermediate, end), "CN=b issued by CN=a expired");
    assertThat(conditions(Instant.now())).as("a stranger with the same name").isEmpty();

    present(own + authority.certify(intermediate, end), "CN=b issued by CN=a expired");
    assertThat(conditions(Instant.now())).containsExactly(Condition.CERTIFICATE);
  }

  /** The node then refuses the certificates of all new clients. */
  @Test
  void warnsIfTheWallClockWentBack() {
    assertThat(conditions(Instant.now())).isEmpty();
    assertThat(conditions(Instant.EPOCH)).containsExactly(Condition.CERTIFICATE);
  }

  private List<Condition> conditions(Instant now) {
    return credentials.problems(now).stream().map(Problem::condition).toList();
  }
}
